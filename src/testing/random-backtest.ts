import { DAY_MS, HOUR_MS } from "../core/bar-interval.ts";
import { RandomStream } from "../core/random.ts";
import type { BacktestOptions } from "../backtest/run-backtest.ts";
import { HISTORY_START_MS, randomBars, randomFunding } from "./random-history.ts";
import { randomStrategy } from "./random-strategy.ts";

const ROWS = 240;

/**
 * A random strategy on random markets, with random settings. The same seed gives the same again.
 * @param mayDoze makes it a portfolio, mostly with settings under which markets doze
 */
export function randomBacktest(seed: number, mayDoze = false): { options: BacktestOptions; seen: () => string } {
  const random = RandomStream.named(seed, "testing", "backtest");
  const pick = <Item>(...items: Item[]): Item => items[random.integer(0, items.length - 1)];
  const happens = (chance: number): boolean => random.uniform() < chance;
  const intervalMs = pick(HOUR_MS, HOUR_MS, DAY_MS);
  const step = pick(0.002, 0.01, 0.03);
  // Only an instrument that is alone on its account sleeps in stretches.
  const isAlone = happens(0.5) && !mayDoze;
  const count = isAlone ? 1 : pick(mayDoze ? 3 : 1, 2, 4);
  const rarely = isAlone || mayDoze ? 0.1 : 0.3;
  const isStaggered = intervalMs === HOUR_MS && happens(0.2);
  const hasActions = !isAlone && happens(0.4);
  const shapes = Array.from({ length: count }, (_, at) => ({
    symbol: `S${at}`,
    intervalMs,
    rows: ROWS,
    step,
    isRagged: happens(0.5),
    hasActions,
    offsetMs: isStaggered ? (at % 2) * 0.5 * HOUR_MS : 0,
  }));
  const [bars, ...others] = shapes.map((shape) => randomBars(random, shape));
  const barMs = intervalMs * (!isStaggered && happens(rarely) ? 2 : 1);
  const leverage = pick(1, 1, 3, 20);
  const { agent, seen } = randomStrategy({
    activity: mayDoze ? pick(0.01, 0.03, 0.1) : pick(0.02, 0.08, 0.3),
    curiosity: mayDoze ? pick(0.05, 0.3) : 1,
    reach: step * pick(3, 10),
    size: leverage / pick(1, count),
    kind: isAlone
      ? pick("strategy", "strategy", "bare")
      : mayDoze
        ? pick("strategy", "portfolio", "strategy", "bare")
        : pick("strategy", "portfolio"),
    series: pick("none", "none", "function", "chain"),
    hours: barMs / HOUR_MS,
  });
  const dateOf = (row: number): string => new Date(HISTORY_START_MS + row * intervalMs).toISOString().slice(0, 10);
  const stated = pick<object>({}, {}, {}, { inUniverse: [`${dateOf(30)}..${dateOf(150)}`] }, { currency: "EUR" });
  const options: BacktestOptions = {
    agent,
    bars,
    others,
    seed,
    leverage,
    cash: 100_000,
    intervalMs: barMs,
    delayBars: mayDoze ? Number(happens(0.1)) : pick(0, 0, 0, 1, 2),
    borrow: mayDoze ? 0 : pick(0, 0, 0.1),
    cashRate: happens(rarely) ? 0.05 : undefined,
    slippage: pick(0, 0.0005),
    intrabar: pick("worst", "best"),
    limits: happens(2 * rarely)
      ? pick<BacktestOptions["limits"]>({ dailyLossMax: "2%" }, { grossExposureMax: 150_000 })
      : {},
    funding: happens(mayDoze ? 0.1 : 0.3) ? randomFunding(random, shapes[0]) : undefined,
    fromMs: pick(undefined, HISTORY_START_MS + 40 * intervalMs),
    currency: "USD",
    fixedRates: { EUR: 1.1 },
    instruments: [{ S0: isAlone ? {} : stated }],
  };
  return { options, seen };
}
