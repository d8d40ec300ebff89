import { Registry } from "prom-client";
import { expect, test } from "vitest";

import { createMetrics } from "./create-metrics.ts";
import { MEASURED_ORDERS_MAX, TickStopwatch } from "./tick-stopwatch.ts";

/** A stopwatch on a clock that moves by 1 ms at each look, and what it has booked by stage: count and milliseconds. */
function stage(): { watch: TickStopwatch; booked: () => Promise<Record<string, [count: number, ms: number]>> } {
  const registry = new Registry();
  const metrics = createMetrics(registry);
  let nowMs = 0;
  const booked = async (): Promise<Record<string, [number, number]>> => {
    const { values } = await metrics.stage.get();
    const sums = values.filter(({ metricName }) => metricName?.endsWith("_sum"));
    const counts = values.filter(({ metricName }) => metricName?.endsWith("_count"));
    return Object.fromEntries<[number, number]>(
      sums.map(({ labels, value }, place) => [
        String(labels.stage),
        [counts[place].value, Math.round(value * 1e6) / 1e3],
      ]),
    );
  };
  return { watch: new TickStopwatch("alpha", metrics, () => ++nowMs), booked };
}

test("an order that a tick leads to is measured by stage, and nothing before it has left", async () => {
  const { watch, booked } = stage();
  watch.began();
  watch.ingested();
  watch.began();
  watch.ingested();
  watch.intended();
  watch.allowed(1);
  expect(await booked()).toEqual({});
  // The journal takes its time, and other ticks come meanwhile.
  watch.began();
  watch.sent(1);
  const each = [1, 1];
  expect(await booked()).toEqual({ ingest: each, signal: each, risk: each, execution: [1, 2], total: [1, 5] });
});

test("what a timer leads to has no tick, and a second attempt is not measured again", async () => {
  const { watch, booked } = stage();
  watch.began();
  watch.ingested();
  watch.began();
  watch.intended();
  watch.allowed(1);
  watch.sent(1);
  watch.sent(1);
  expect(await booked()).toEqual({ risk: [1, 1], execution: [1, 1] });
});

test("orders that never leave are forgotten", async () => {
  const { watch, booked } = stage();
  for (let order = 0; order <= MEASURED_ORDERS_MAX; order++) watch.allowed(order);
  watch.sent(0);
  expect(await booked()).toEqual({});
  watch.sent(1);
  expect(await booked()).toHaveProperty("risk");
});
