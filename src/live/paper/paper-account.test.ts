import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";

import { connect } from "../../store/desk-journal/journal-database.ts";
import { RunsFolder } from "../../testing/recorded-run.ts";
import type { InstrumentFilters } from "../../connectors/connector.ts";
import type { PaperOrder } from "./paper-account.ts";
import { PaperAccount } from "./paper-account.ts";

const ES = { symbol: "ES", base: "ES", quote: "USD", isContract: true, multiplier: "50" } as InstrumentFilters;
const DAX = { symbol: "DAX", base: "DAX", quote: "EUR", isContract: true, multiplier: "25" } as InstrumentFilters;
const ETH = { symbol: "ETHUSD", base: "ETH", quote: "USD" } as InstrumentFilters;

function openAccount() {
  const folder = new RunsFolder();
  const terms = { file: join(folder.path, "paper.db"), cash: { USD: "10000" }, chargesBoughtAsset: false };
  const account = new PaperAccount(terms);
  onTestFinished(() => {
    account.close();
    folder[Symbol.dispose]();
  });
  let count = 0;
  /** The nth trade has the id n and happens at n ms. A sale has a negative quantity. */
  const trade = (filters: InstrumentFilters, signedQty: number, price: number, fee = "0"): PaperOrder => {
    const id = String(++count);
    const qty = String(Math.abs(signedQty));
    const side = signedQty > 0 ? "buy" : "sell";
    const both = { symbol: filters.symbol, orderId: id, clientOrderId: id, side, qty, price: String(price) } as const;
    const order: PaperOrder = { ...both, filledQty: qty, status: "filled", timeInForce: "IOC", cancelsOwn: false };
    account.book(order, [{ ...both, fillId: id, fee, feeAsset: "USD", isMaker: false, timeMs: count }], filters);
    return order;
  };
  const balances = () => Object.fromEntries(account.balances.map(({ asset, total }) => [asset, Number(total)]));
  const position = (symbol: string) => [account.position(symbol).qty, account.position(symbol).entryPrice].map(Number);
  return { account, terms, trade, balances, position };
}

describe.each([
  ["long", 1],
  ["short", -1],
])("%s", (_, sign) => {
  test.each([
    { what: "added to", qty: 4, points: 0, left: 8, entry: 105 },
    { what: "reduced", qty: -1, points: 10, left: 3, entry: 100 },
    { what: "closed", qty: -4, points: 40, left: 0, entry: 0 },
    { what: "reversed", qty: -6, points: 40, left: -2, entry: 110 },
  ])("four futures that are $what ten points higher realize $points points", ({ qty, points, left, entry }) => {
    const { trade, balances, position } = openAccount();
    trade(ES, sign * 4, 100, "8");
    trade(ES, sign * qty, 110);
    expect(balances()).toEqual({ USD: 10_000 - 8 + sign * points * 50 });
    expect(position("ES")).toEqual([sign * left + 0, entry]);
  });

  test("each contract has its own cost, multiplier and currency", () => {
    const { trade, balances } = openAccount();
    trade(ES, sign, 100);
    trade(DAX, -sign, 200, "3");
    trade(ES, -sign, 101);
    trade(DAX, sign, 204);
    expect(balances()).toEqual({ USD: 10_000 - 3 + sign * 50, EUR: -sign * 100 });
  });

  test("coins are exchanged for cash, and are no position", () => {
    const { trade, balances, position } = openAccount();
    trade(ETH, sign * 0.5, 3_000, "1.5");
    expect(balances()).toEqual({ USD: 10_000 - 1.5 - sign * 1_500, ETH: sign * 0.5 });
    expect(position("ETHUSD")).toEqual([0, 0]);
  });
});

test("old fills and closed orders are forgotten, and open orders are kept", () => {
  const { account, trade } = openAccount();
  const open: PaperOrder = { ...trade(ES, 1, 100), orderId: "open", status: "open" };
  account.save(open, 1);
  const recent = trade(ES, 1, 100);
  trade(DAX, 1, 100);
  account.forgetBefore(2);
  expect(account.openOrders).toEqual([open]);
  expect(account.order({ symbol: "ES", orderId: "1" })).toBeUndefined();
  expect(account.order({ symbol: "ES", clientOrderId: "2" })).toEqual(recent);
  for (const query of [{ sinceMs: 0 }, { orderId: "2" }])
    expect(account.fills("ES", query)).toMatchObject([{ fillId: "2" }]);
});

test("a fill that cannot be booked leaves no trace", () => {
  const { account, trade, balances } = openAccount();
  expect(() => trade(ETH, 1, NaN, "1")).toThrow("NaN");
  expect([balances(), account.fills("ETHUSD", { sinceMs: 0 })]).toEqual([{ USD: 10_000 }, []]);
});

test("an account is opened again without new cash, unless its format is unknown", () => {
  const { account, terms, trade } = openAccount();
  trade(ETH, 1, 100);
  const again = new PaperAccount(terms);
  expect([again.name, again.balances]).toEqual([account.name, account.balances]);
  expect(again.name).toMatch(/^[0-9a-f]{16}$/);
  again.close();
  again.close();
  expect(() => again.balances).toThrow("not open");
  const database = connect(terms.file);
  database.exec("PRAGMA user_version = 9");
  database.close();
  expect(() => new PaperAccount(terms)).toThrow(/cannot be opened: .* has format 9/);
});
