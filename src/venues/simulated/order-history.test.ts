import { expect, test } from "vitest";

import { writeReplace } from "../../model/command.ts";
import { RECORD_WORDS, RecordKind } from "../../model/record.ts";
import { Reason } from "../../model/reason.ts";
import { ChargeWord, ReportWord, TradeWord } from "../../model/report.ts";
import { OrderHistory } from "./order-history.ts";
import { DONE_ORDERS_MAX } from "./past-records.ts";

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

test("the oldest finished orders are forgotten first", () => {
  const history = new OrderHistory(ACCOUNT, 1);
  const words = new Int32Array(RECORD_WORDS);
  const doubles = new Float64Array(words.buffer);
  words[ReportWord.owner] = ACCOUNT;
  for (let id = 1; id <= 3 * DONE_ORDERS_MAX; id++) {
    words[ReportWord.orderId] = id;
    for (const kind of [RecordKind.orderAccepted, RecordKind.orderCanceled]) {
      words[ReportWord.kind] = kind;
      history.onReport(words, doubles, 0, id);
    }
  }
  const last = 2 * DONE_ORDERS_MAX;
  expect([1, last, last + 1].map((id) => history.endedNs(0, id))).toEqual([undefined, undefined, last + 1]);
});

test("the fills since a time include those at that time", () => {
  const history = new OrderHistory(ACCOUNT, 1);
  const words = new Int32Array(RECORD_WORDS);
  words[ReportWord.kind] = RecordKind.trade;
  words[TradeWord.makerOwner] = ACCOUNT;
  for (const timeNs of [10, 20, 20, 30]) history.onReport(words, new Float64Array(words.buffer), 0, timeNs);
  expect([-Infinity, 10, 20, 21, 31].map((timeNs) => history.fillsSince(timeNs).length)).toEqual([4, 4, 3, 1, 0]);
});
