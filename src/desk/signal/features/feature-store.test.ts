import { expect, test } from "vitest";

import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../../../core/units.ts";
import type { FeatureDeclaration } from "./feature-spec.ts";
import { FEATURE_KIND_NAMES, FEATURE_KINDS } from "./feature-kinds.ts";
import { problemsOfFeature } from "./feature-spec.ts";
import { FEATURES_MAX, FeatureStore } from "./feature-store.ts";
import { QUIET_STEPS_MAX } from "./steps.ts";

test("the same feature may be declared twice, and another one of that name may not", () => {
  const store = new FeatureStore(1);
  store.declare({ name: "trend", kind: "ema" });
  store.declare({ name: "trend", kind: "ema", everyNs: NS_PER_SECOND, length: 20 });
  expect(store.specs).toHaveLength(1);
  expect(() => store.declare({ name: "trend", kind: "ema", length: 21 })).toThrow("declared twice");
  expect(() => store.declare({ name: "trend", kind: "sma" })).toThrow("declared twice");
});

test("a store takes its most features, and no more", () => {
  const store = new FeatureStore(1);
  for (let count = 0; count < FEATURES_MAX; count++) store.declare({ name: `f${count}`, kind: "mid" });
  expect(() => store.declare({ name: "one more", kind: "mid" })).toThrow(`at most ${FEATURES_MAX}`);
});

test.each([
  [{ kind: "mid", length: 3 }, "length: the feature mid takes none"],
  [{ kind: "ema", fast: 3 }, "fast: the feature ema takes none"],
  [{ kind: "ema", everyNs: NS_PER_MILLISECOND - 1 }, "everyNs: expected from 1ms to 24h"],
  [{ kind: "ema", length: 0 }, `length: expected a whole number from 1 to ${QUIET_STEPS_MAX}, found 0`],
  [{ kind: "ema", length: QUIET_STEPS_MAX + 1 }, "length: expected"],
  [{ kind: "macd", length: 12 }, "fast: expected less than the length of 12, found 12"],
  [{ kind: "bollingerUpper", deviations: -1 }, "deviations: expected a number above 0"],
] satisfies readonly (readonly [Omit<FeatureDeclaration, "name">, string])[])("%j is refused", (fields, message) => {
  const problems = problemsOfFeature({ name: "x", ...fields }).map((problem) => problem.join(": "));
  expect(problems).toEqual([expect.stringContaining(message)]);
  expect(() => new FeatureStore(1).declare({ name: "x", ...fields })).toThrow(message);
});

test("a declaration of words that are none is refused: an agent's types are gone when it runs", () => {
  const declare = (fields: object) => () => new FeatureStore(1).declare({ name: "x", kind: "ema", ...fields });
  expect(declare({ kind: "emma" })).toThrow("the feature x: there is no kind emma");
  expect(declare({ every: "10s" })).toThrow("the feature x has no every");
});

const WINDOWED = FEATURE_KIND_NAMES.filter((kind) => FEATURE_KINDS[kind].takes.length !== undefined);

test.each(WINDOWED)("%s has no value after a restart until its window is full again", (kind) => {
  const store = new FeatureStore(1);
  store.declare({ name: kind, kind });
  const length = FEATURE_KINDS[kind].takes.length ?? 0;
  const known: number[] = [];
  // The desk begins in the middle of a second, and receives a quote and a trade in each.
  for (let second = 0; second < 2 * length; second++) {
    const nowNs = (1_000.4 + second) * NS_PER_SECOND;
    const head = { market: 0, sequence: second, eventNs: nowNs, receiveNs: nowNs };
    const bidTicks = 100 + (second % 3);
    store.onMarketEvent({ ...head, kind: "quote", bidTicks, askTicks: bidTicks + 2, bidLots: 5, askLots: 7 }, nowNs);
    store.onMarketEvent({ ...head, kind: "trade", tradeId: "", priceTicks: 101, qtyLots: 1, aggressor: 0 }, nowNs);
    if (!Number.isNaN(store.valueAt(0, 0, nowNs))) known.push(second);
  }
  expect(known[0]).toBeGreaterThanOrEqual(length);
  expect(known.length).toBeGreaterThan(length / 2);
});

test.each(WINDOWED)("%s resumes after an outage, whether or not it was read meanwhile", (kind) => {
  /** A quote and a trade each second, and between the 75th and the next an outage. */
  const valueAfter = (outageSeconds: number, looks: number): number => {
    const store = new FeatureStore(1);
    store.declare({ name: kind, kind });
    let nowNs = 0;
    for (let second = 0; second < 80; second++) {
      nowNs += NS_PER_SECOND;
      if (second === 75) {
        store.onFeedState(0, true, nowNs - 1);
        for (let look = 0; look < looks; look++)
          store.valueAt(0, 0, nowNs + (look * outageSeconds * NS_PER_SECOND) / looks);
        nowNs += outageSeconds * NS_PER_SECOND;
        store.onFeedState(0, false, nowNs);
      }
      const head = { market: 0, sequence: second, eventNs: nowNs, receiveNs: nowNs };
      const bidTicks = 100 + (second % 7);
      store.onMarketEvent({ ...head, kind: "quote", bidTicks, askTicks: bidTicks + 2, bidLots: 5, askLots: 7 }, nowNs);
      store.onMarketEvent(
        { ...head, kind: "trade", tradeId: "", priceTicks: bidTicks, qtyLots: 1, aggressor: 0 },
        nowNs,
      );
    }
    return store.valueAt(0, 0, nowNs);
  };
  const value = valueAfter(0, 0);
  expect(value).not.toBeNaN();
  expect([valueAfter(300, 0), valueAfter(300, 7), valueAfter(2 * QUIET_STEPS_MAX, 1)]).toEqual([value, value, value]);
});

test("the longest window is let pass", () => {
  expect(problemsOfFeature({ name: "x", kind: "vwap", everyNs: NS_PER_MILLISECOND, length: QUIET_STEPS_MAX })).toEqual(
    [],
  );
});
