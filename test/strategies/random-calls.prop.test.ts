import { expect, test } from "vitest";
import type { RunningAgent } from "../../src/agents/port.ts";
import { RandomStream } from "../../src/core/random.ts";
import { extent } from "../../src/testing/extent.ts";
import { CandleDesk } from "../../src/testing/desk/candle-desk.ts";
import type { Steps } from "./script.ts";
import { HOSTS, scripted } from "./script.ts";

const CLOSES = 10;
const SEEDS = Array.from({ length: extent({ quick: 2, suite: 10, soak: 200 }) }, (_, at) => at + 1);

/** On spot only, where no close competes with them. The simulated dealer leaves the book between quotes, when such a bid would trigger stops. */
const restsBids = (seed: number): boolean => seed % 4 === 1;

/** Up to three calls at each close. `seen` gets what the strategy holds, and the calls that led to it. */
function randomStrategy(seed: number, isShorting: boolean) {
  const seen: { after: string; qty: number; exits: unknown[]; orders: string }[] = [];
  const calls: string[][] = [[]];
  const stepAt =
    (bar: number): Steps[0] =>
    (agent: RunningAgent, ...markets) => {
      if (agent.isWarmingUp) return;
      const random = RandomStream.named(seed, "calls", String(bar));
      const weight = (): number => random.integer(isShorting ? -2 : 0, 2) / 8;
      const signs = markets.map((market, at) => {
        const { qty, stopPrice, profitPrice } = agent.holding(market);
        const orders = agent.orders
          .flatMap((order) => (order.market === market ? (order.price ?? order.triggerPrice) : []))
          .join();
        seen[2 * bar + at] = {
          after: `${bar} ${market.symbol}: ${calls[bar].join()}`,
          qty,
          exits: [stopPrice, profitPrice],
          orders,
        };
        return Math.sign(qty);
      });
      calls[bar + 1] = Array.from({ length: random.integer(0, 3) }, () => {
        const [at, A, B] = [random.integer(0, 1), weight(), weight()];
        const [market, sign] = [markets[at], signs[at] || 1];
        const close = Math.round(10 * agent.history(market, 1)[0].close) / 10;
        const [stopPrice, profitPrice] = [close - sign * 0.25, close + sign * 0.25];
        const add = { side: sign > 0 ? "buy" : "sell", orderType: "market", qty: 50 } as const;
        const choices = Object.entries({
          [`target ${A} ${B}`]: () => {
            agent.target({ A, B }, { tolerance: 0.005 });
            signs.splice(0, 2, Math.sign(A), Math.sign(B));
          },
          close: () => {
            agent.close(market);
            signs[at] = 0;
          },
          stop: () => signs[at] && agent.setExits(market, { stopPrice }),
          both: () => signs[at] && agent.setExits(market, { stopPrice, profitPrice }),
          add: () => agent.submit(market, add),
          bracket: () => agent.submit(market, { ...add, exits: { stopPrice, profitPrice } }),
          trim: () => agent.submit(market, { ...add, side: sign > 0 ? "sell" : "buy", qty: 30, reduceOnly: true }),
          bid: () => restsBids(seed) && agent.submit(market, { side: "buy", qty: 10, price: close - 1 }),
          cancel: () => agent.cancelAll(market),
        });
        const [name, call] = choices[Math.max(0, random.integer(-1, choices.length - 1))];
        call();
        return `${name} ${market.symbol}`;
      });
    };
  return {
    seen,
    agent: scripted(Object.fromEntries(Array.from({ length: CLOSES }, (_, bar) => [bar + 1, stepAt(bar)]))),
  };
}

test.each(SEEDS)("random calls leave the same holdings, exits and orders on every host, seed %i", (seed) => {
  const kind = seed % 2 === 0 ? "contract" : "spot";
  const random = RandomStream.named(seed, "prices", "");
  const closesFrom = (price: number): number[] =>
    Array.from({ length: CLOSES }, () => price + random.integer(-2, 2) / 10);
  const prices = { closes: { A: closesFrom(103), B: closesFrom(97) }, past: 0 };
  const [tested, simulated, live] = Array.from({ length: 3 }, () => randomStrategy(seed, kind === "contract"));
  HOSTS.backtest(tested.agent, prices);
  if (!restsBids(seed)) HOSTS.simulation(simulated.agent, prices);
  new CandleDesk(live.agent, prices, { kind }).start().runTo();

  // Fill prices differ a little, and with them the equity by which targets are sized.
  const expected = tested.seen.map((each) => ({ ...each, qty: each.qty && (expect.closeTo(each.qty, -1) as number) }));
  expect(expected).toHaveLength(2 * CLOSES);
  for (const [host, { seen }] of Object.entries({ ...(!restsBids(seed) && { simulated }), live }))
    expect([host, seen]).toEqual([host, expected]);
});
