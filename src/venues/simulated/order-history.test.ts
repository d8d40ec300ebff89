import { expect, test } from "vitest";

import { writeReplace } from "../../model/command.ts";
import { RECORD_WORDS, RecordKind } from "../../model/record.ts";
import { Reason } from "../../model/reason.ts";
import { ChargeWord, ReportWord } from "../../model/report.ts";
import { OrderHistory } from "./order-history.ts";

const ACCOUNT = 2;

test("a replace that comes twice, or after a later one, is none, and one that was refused has changed nothing", () => {
  const history = new OrderHistory(ACCOUNT, 1);
  const words = new Int32Array(RECORD_WORDS);
  const report = (kind: number): void => {
    words.fill(0);
    words[ReportWord.kind] = kind;
    words[ReportWord.owner] = ACCOUNT;
    words[ReportWord.orderId] = 7;
    history.onReport(words, new Float64Array(words.buffer), 0, 0);
  };
  const isTaken = (revision: number): boolean => {
    writeReplace(words, 0, { instrument: 0, owner: ACCOUNT, orderId: 7, priceTicks: 1, qtyLots: 1, revision });
    return history.onReplace(words, 0);
  };
  report(RecordKind.orderAccepted);
  expect([isTaken(2), isTaken(1), isTaken(2)]).toEqual([true, false, false]);
  expect(history.stateOf(0, 7).revision).toBe(0);
  report(RecordKind.orderReplaced);
  expect(history.stateOf(0, 7).revision).toBe(2);
  expect(isTaken(3)).toBe(true);
  expect(history.stateOf(0, 7).revision).toBe(2);
});

test("charges add up, funding apart, with the time of the last of each", () => {
  const history = new OrderHistory(ACCOUNT, 1);
  const words = new Int32Array(RECORD_WORDS);
  const doubles = new Float64Array(words.buffer);
  const charge = (reason: number, units: number, atNs: number): void => {
    words.fill(0);
    words[ChargeWord.kind] = RecordKind.charge;
    words[ChargeWord.owner] = ACCOUNT;
    words[ChargeWord.reason] = reason;
    doubles[ChargeWord.units >> 1] = units;
    history.onReport(words, doubles, 0, atNs);
  };
  charge(Reason.funding, 30, 100);
  charge(Reason.funding, -30, 200);
  charge(Reason.orderToTradeRatio, 5, 300);
  expect(history.charged).toEqual([{ funding: { units: 0, atNs: 200 }, other: { units: 5, atNs: 300 } }]);
});
