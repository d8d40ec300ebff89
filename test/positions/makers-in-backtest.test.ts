// Random ladders on random books, judged by the fills and by what the strategy hears.
import { expect, test } from "vitest";
import { defineAgent } from "../../src/api/agents.ts";
import { backtest } from "../../src/api/lab.ts";
import { extent } from "../../src/testing/extent.ts";
import { Workplace } from "../e2e/command-line.ts";
import { START_MS, rowsOf, snapshot, writeRows } from "../makers/made-up-books.ts";
import { Dice } from "./dice.ts";

const place = new Workplace();
const SEEDS = extent({ quick: 4, suite: 20, soak: 1_000 });
const EVERY_MS = 500;
/** On each side, in two levels. */
const WANTED = 6;

/** Half a minute in which trades of any size reach any depth. None comes at the instant of a call. */
function randomBook(dice: Dice, name: string): string {
  const lines = snapshot(0);
  for (let ms = 7; ms < 30_000; ms += dice.pick([20, 60, 200])) {
    const sign = dice.pick([1, -1]);
    const price = 1_000 + sign * dice.between(1, 9, 0);
    lines.push(`${ms} trade ${sign > 0 ? "buy" : "sell"} ${price} ${dice.pick([1, 2, 30])}`);
  }
  return writeRows(place.file(name), rowsOf(lines), { rowsPerChunk: 256 });
}

test("between two calls no more fills than was stated, and the orders keep to the rate", async () => {
  let fullSides = 0;
  for (let seed = 1; seed <= SEEDS; seed++) {
    const dice = new Dice(seed);
    const arrivalsNs: number[] = [];
    const levels = (sign: number) => [2, 4].map((qty) => ({ price: 1_000 + sign * dice.between(1, 8, 0), qty }));
    const strategy = defineAgent(({ market }) => ({
      onBook: (agent) =>
        void agent.quote(market, { bids: levels(-1), asks: levels(1), tolerance: dice.pick(["0bp", "15bp"]) }),
      onOrder: (agent, { status }) =>
        void ((status === "accepted" || status === "replaced") && arrivalsNs.push(agent.nowNs)),
    }));
    const ordersMax = seed % 2 === 0 ? 30 : 300;
    const { fills } = await backtest({
      strategy,
      books: { every: `${EVERY_MS}ms` },
      data: randomBook(dice, `${seed}.tsd`),
      market: { latencyMs: dice.pick([10, 150]), orderRate: `${ordersMax}/10s` },
      cash: 1e6,
      check: false,
    });
    const byCall = Map.groupBy(fills, ({ side, timeMs }) => `${side} ${Math.floor((timeMs - START_MS) / EVERY_MS)}`);
    const totals = Array.from(byCall.values(), (own) => own.reduce((sum, { qty }) => sum + qty, 0));
    expect(Math.max(...totals), `seed ${seed}`).toBeLessThanOrEqual(WANTED);
    expect(
      arrivalsNs.filter((atNs, at) => atNs - arrivalsNs[at - ordersMax] < 10e9),
      `seed ${seed}`,
    ).toEqual([]);
    fullSides += totals.filter((total) => total === WANTED).length;
  }
  expect(fullSides).toBeGreaterThan(3 * SEEDS);
});

test("nothing is quoted until the indicators are ready", async () => {
  const strategy = defineAgent(({ market, indicators }) => {
    const average = indicators.sma(4);
    return { onBook: (agent) => void agent.quote(market, { bids: [{ price: average.value - 3, qty: 1 }] }) };
  });
  const data = randomBook(new Dice(1), "warm.tsd");
  const { fills } = await backtest({ strategy, books: {}, bars: { interval: "1s" }, data, check: false });
  expect(Math.floor((fills[0].timeMs - START_MS) / 1_000)).toBe(4);
});
