import { expect, test } from "vitest";

import { RandomStream } from "../../core/random.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import { RowFlag, RowKind } from "../../store/columnar/recording-chunk.ts";
import { estimate } from "../../results/performance/statistics/estimate.ts";
import { DayTape } from "./day-tape.ts";
import { estimateOver } from "./days.ts";
import { FACT_PURCHASES } from "./facts.ts";
import { withoutImpact } from "./impact.ts";
import { hillIndex, powerLawExponent } from "./moments.ts";
import { tapeRecording } from "./recorded-day.ts";
import { namesWith, scoreFindings, scoresOf } from "./scorecard.ts";

test("coin tosses at Poisson times show only the two facts of a random walk", () => {
  const chance = new RandomStream([1, 2, 3, 4]);
  const tape = new DayTape();
  for (let trade = 0, timeNs = 0, mid = 100_000; trade < 20_000; trade++) {
    timeNs += chance.exponential(10 * NS_PER_SECOND);
    const sign = chance.chance(0.5) ? 1 : -1;
    tape.advance(timeNs, mid - 1, mid + 1);
    // One sweep of two orders.
    tape.execute(sign, 1);
    tape.execute(sign, chance.integer(1, 100));
    mid += sign;
  }
  const found = withoutImpact(FACT_PURCHASES, tape);
  expect(found["response1"]).toBeCloseTo(0.1, 2);
  expect(found["gapVariation"]).toBeCloseTo(1, 1);
  expect(found["signsLag1"]).toBeCloseTo(0, 1);
  const scores = scoresOf(Object.fromEntries(Object.entries(found).map(([name, value]) => [name, [value]])));
  expect(namesWith(scores, "yes")).toEqual(["unpredictable returns", "diffusive prices"]);
  expect(scoreFindings(scores).at(-1)).toBe("2 of 10 facts in band");
});

test("the estimators recover known exponents", () => {
  expect(hillIndex(Array.from({ length: 10_000 }, (_, i) => (i + 1) ** (-1 / 3)))).toBeCloseTo(3, 1);
  expect(powerLawExponent([1, 4, 16], [3, 6, 12])).toBeCloseTo(0.5, 9);
});

test("the interval of a plain mean is Student's", () => {
  const executions = [1, 4, 2, 9];
  expect(estimateOver({ executions }, (read) => read("executions")).high).toBeCloseTo(estimate(executions).high, 9);
});

test("a recorded execution of an ask is a purchase, at the mid that stood before it", () => {
  const times = Float64Array.of(0, 0, 1e9, 61e9);
  const tape = tapeRecording({
    rows: 4,
    firstRow: 0,
    eventTime: times,
    receiveTime: times,
    kind: Uint8Array.of(RowKind.orderAdd, RowKind.orderAdd, RowKind.orderExecute, RowKind.orderDelete),
    side: Uint8Array.of(0, 1, 1, 0),
    price: Int32Array.of(98, 102, 102, 98),
    qty: Float64Array.of(5, 5, 3, 5),
    orderId: Float64Array.of(1, 2, 2, 1),
    sequence: Float64Array.of(1, 2, 3, 4),
    flags: new Uint8Array(4).fill(RowFlag.lastOfFrame),
  });
  expect(tape).toMatchObject({
    signs: [1],
    midsBefore: [100],
    mids: [100],
    volumes: [3],
    ordersAdded: 2,
    ordersCanceled: 1,
  });
});
