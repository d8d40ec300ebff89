// A table in Python must trade as a strategy with handlers does that makes the same calls.
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import type { AgentFactory } from "../../src/agents/port.ts";
import { OrderTape } from "../../src/backtest/order-tape.ts";
import { type BacktestOptions, runBacktest } from "../../src/backtest/run-backtest.ts";
import { Stretch } from "../../src/backtest/stretch.ts";
import { HOUR_MS } from "../../src/core/bar-interval.ts";
import { AwaitedPython } from "../../src/runs/python/awaited-python.ts";
import { keepTables } from "../../src/runs/python/kept-tables.ts";
import { pythonAgent } from "../../src/runs/python/python-agent.ts";
import { extent } from "../../src/testing/extent.ts";
import { randomBacktest } from "../../src/testing/random-backtest.ts";
import { signalsByHandlers, signalSettings, weightsByHandlers } from "./random-tables.ts";

const SEEDS = Array.from({ length: extent({ suite: 100, soak: 5_000 }) }, (_, seed) => seed);
/** A window at each close costs a call of pandas for each bar. */
const WINDOWS_EVERY = 31;

afterEach(() => void vi.restoreAllMocks());

function tableIn(file: string): AgentFactory {
  return pythonAgent(join(import.meta.dirname, file)).create;
}

function outcomeOf(options: BacktestOptions) {
  const tape = new OrderTape();
  const record = runBacktest({ ...options, timeoutMs: 600_000, onCommand: tape.onCommand });
  return { seed: options.seed, orders: tape.digest, record };
}

function signalOptions(seed: number): BacktestOptions {
  const { options } = randomBacktest(seed, seed % 3 === 0);
  const settings = signalSettings(seed, options.intervalMs ?? NaN);
  // If the period begins within a bar, handlers get the rest of that bar's funding with the next one.
  const isStaggered = options.others?.some(({ firstMs }) => firstMs % HOUR_MS > 0) === true;
  const beginsInBar = options.fromMs !== undefined && (isStaggered || options.intervalMs !== options.bars.intervalMs);
  return { ...options, parameters: { ...settings, plots: settings.plots && !beginsInBar } };
}

test("signals send and earn the same as handlers, on any markets and with any settings", () => {
  using _ = keepTables();
  let fills = 0;
  for (const seed of SEEDS) {
    const options = signalOptions(seed);
    const expected = outcomeOf({ ...options, agent: signalsByHandlers, staysAwake: true });
    expect(outcomeOf({ ...options, agent: tableIn("random_signals.py") })).toEqual(expected);
    if (seed % WINDOWS_EVERY === 0)
      expect(outcomeOf({ ...options, agent: tableIn("random_signals.py"), hasTableWindows: true })).toEqual(expected);
    fills += expected.record.fills.length;
  }
  expect(fills / SEEDS.length).toBeGreaterThan(20);
});

test("so do weights", () => {
  using _ = keepTables();
  let fills = 0;
  for (const seed of SEEDS.filter((each) => each % 2 === 0)) {
    const parameters = { seed, rate: [0.05, 0.3, 1][seed % 3], tolerance: seed % 4 === 0 ? 0 : 0.03 };
    const options = { ...randomBacktest(seed, seed % 3 === 0).options, parameters };
    const expected = outcomeOf({ ...options, agent: weightsByHandlers, staysAwake: true });
    expect(outcomeOf({ ...options, agent: tableIn("random_weights.py") })).toEqual(expected);
    if (seed % WINDOWS_EVERY === 0)
      expect(outcomeOf({ ...options, agent: tableIn("random_weights.py"), hasTableWindows: true })).toEqual(expected);
    fills += expected.record.fills.length;
  }
  expect((2 * fills) / SEEDS.length).toBeGreaterThan(20);
});

test("quiet bars reach neither Python nor the strategy, unless it must stay awake", () => {
  const { bars } = randomBacktest(1).options;
  const rare = { rates: [0.02, 0.02, 0, 0], size: { qty: 1 }, exits: null, has_prices: false, plots: true };
  const options = { bars, parameters: { ...signalSettings(1, bars.intervalMs), ...rare }, cash: 100_000 };
  const asked = vi.spyOn(AwaitedPython.prototype, "ask");
  const skips = vi.spyOn(Stretch.prototype, "skip");
  const { record } = outcomeOf({ ...options, agent: tableIn("random_signals.py") });
  expect(record.fills.length).toBeGreaterThan(1);
  expect(asked.mock.calls.length).toBeLessThanOrEqual(4);
  const skipped = skips.mock.results.reduce(
    (sum, each) => sum + (each.type === "return" ? (each.value?.count ?? 0) : 0),
    0,
  );
  expect(skipped / bars.count).toBeGreaterThan(0.85);

  skips.mockClear();
  expect(outcomeOf({ ...options, agent: tableIn("random_signals.py"), staysAwake: true }).record).toEqual(record);
  expect(skips).not.toHaveBeenCalled();
});
