import { expect, test } from "vitest";

import type { RecordRing } from "../core/record-ring.ts";
import { ReportWord, TradeWord } from "../model/report.ts";
import { FEE_ACCOUNT, Ledger } from "./ledger.ts";
import { OrderFees } from "./order-fees.ts";

/** Where the record lies in its ring. */
const AT = 32;

/** A lot costs 2 and an order 10. Every fill is of 3 lots, worth 15. */
function openVenue({ cashUnits = 1_000, orderUnitsMin = 0 } = {}) {
  const ledger = new Ledger(1);
  const owners = { taker: ledger.openAccount(), maker: ledger.openAccount() };
  for (const owner of Object.values(owners)) ledger.deposit(owner, 0, cashUnits);
  const fees = new OrderFees({ lotUnits: 2, orderUnits: 10, orderUnitsMin }, ledger, 0);
  return {
    owners,
    balances: () => [owners.taker, owners.maker, FEE_ACCOUNT].map((account) => ledger.balance(account, 0)),
    /** Fills the taker's order 7 and the maker's order 8, after a fee by value of 1 each. @returns their whole fees */
    fill: (changes: Partial<Record<keyof typeof TradeWord, number>> = {}): number[] => {
      const words = new Int32Array(2 * AT);
      const doubles = new Float64Array(words.buffer);
      const fields = {
        qtyLots: 3,
        takerOwner: owners.taker,
        makerOwner: owners.maker,
        takerOrderId: 7,
        makerOrderId: 8,
        takerLeavesLots: 1,
        makerLeavesLots: 1,
        ...changes,
      };
      for (const [name, value] of Object.entries(fields)) words[AT + TradeWord[name as keyof typeof TradeWord]] = value;
      const places = [TradeWord.takerFeeUnits, TradeWord.makerFeeUnits].map((word) => (AT + word) / 2);
      for (const place of places) doubles[place] = 1;
      for (const owner of [fields.takerOwner, fields.makerOwner]) ledger.transfer(owner, FEE_ACCOUNT, 0, 1);
      fees.onTrade({ words, doubles } as RecordRing, AT, 15);
      return places.map((place) => doubles[place]);
    },
    reduceMaker: (leavesLots: number): void => {
      const words = new Int32Array(2 * AT);
      words[AT + ReportWord.owner] = owners.maker;
      words[AT + ReportWord.orderId] = 8;
      words[AT + ReportWord.leavesLots] = leavesLots;
      fees.onReduced(words, AT);
    },
  };
}

test("an order pays its own fee once, until it is filled or canceled", () => {
  const { fill, reduceMaker, balances } = openVenue();
  expect(fill({ takerLeavesLots: 0 })).toEqual([17, 17]);
  reduceMaker(1);
  expect(fill()).toEqual([17, 7]);
  reduceMaker(0);
  expect(fill()).toEqual([7, 17]);
  expect(fill({ takerOrderId: 9 })).toEqual([17, 7]);
  expect(balances()).toEqual([1_000 - 58, 1_000 - 48, 106]);
});

test("a minimum covers later fills, whose fee by value is given back", () => {
  const { fill, balances } = openVenue({ orderUnitsMin: 30 });
  expect([fill()[0], fill()[0], fill()[0]]).toEqual([30, 0, 1]);
  expect(balances()).toEqual([969, 969, 62]);
});

test("nobody pays more than they have, or more than a trade with themselves is worth", () => {
  expect(openVenue({ cashUnits: 5 }).fill()).toEqual([5, 5]);
  const { fill, owners } = openVenue();
  expect(fill({ makerOwner: owners.taker })).toEqual([15, 15]);
});
