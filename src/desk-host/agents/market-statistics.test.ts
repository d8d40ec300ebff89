import { expect, test } from "vitest";
import type { MarketEvent } from "../../desk/model/market-event.ts";
import { FeatureStore } from "../../desk/signal/features/feature-store.ts";
import { MarketStatistics } from "./market-statistics.ts";

const HEAD = { market: 0, sequence: 0, eventNs: 5e9, receiveNs: 5e9 };
const MARK: MarketEvent = { ...HEAD, kind: "markPrice", markTicks: 100.5 };

test("a mark price is known for 30 seconds, and a funding rate until it is paid", () => {
  let nowNs = 5e9;
  const statistics = new MarketStatistics(() => nowNs);
  statistics.onMarketEvent(MARK);
  statistics.onMarketEvent({ ...HEAD, kind: "fundingRate", rate: 0.0001, nextNs: 60e9 });
  const funding = { rate: 0.0001, nextNs: 60e9 };
  nowNs = 35e9;
  expect(statistics.of(0)).toEqual({ markTicks: 100.5, funding });
  nowNs = 36e9;
  expect(statistics.of(0)).toEqual({ funding });
  nowNs = 61e9;
  expect(statistics.of(0)).toEqual({});
});

test("the feature of the mark price lasts as long", () => {
  const features = new FeatureStore(1);
  features.declare({ name: "mark", kind: "markPrice" });
  features.onMarketEvent(MARK, 5e9);
  features.onMarketEvent({ ...HEAD, kind: "fundingRate", rate: 0.0001, nextNs: 60e9 }, 20e9);
  expect([35e9, 36e9].map((nowNs) => features.valueAt(0, 0, nowNs))).toEqual([100.5, Number.NaN]);
});
