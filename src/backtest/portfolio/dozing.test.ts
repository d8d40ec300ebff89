import { afterEach, expect, test, vi } from "vitest";
import { defineAgent } from "../../agents/define-agent.ts";
import type { Market } from "../../agents/market.ts";
import type { RunningAgent } from "../../agents/port.ts";
import { BarAgent } from "../../agents/strategy/bar-agent.ts";
import { HOUR_MS } from "../../core/bar-interval.ts";
import { RandomStream } from "../../core/random.ts";
import { randomBars } from "../../testing/random-history.ts";
import { runBacktest } from "../run-backtest.ts";

afterEach(() => void vi.restoreAllMocks());

type Look = (agent: RunningAgent, market: Market) => unknown;

const LOOKS: Record<string, Look> = {
  history: (agent, market) => agent.history(market, 20).map(({ closeMs, high, volume }) => [closeMs, high, volume]),
  holding: (agent, market) => agent.holding(market),
  equity: (agent) => agent.equity,
  late: (agent) => agent.late,
};

/** Each of three instances buys once, and at every 13th bar looks at all three, as a strategy with shared variables can. */
function seenWith(look: Look, staysAwake: boolean): unknown[] {
  const random = RandomStream.named(1, "testing", "dozing");
  const shape = { intervalMs: HOUR_MS, rows: 200, step: 0.01, isRagged: false, hasActions: false, offsetMs: 0 };
  const [bars, ...others] = ["A", "B", "C"].map((symbol) => randomBars(random, { ...shape, symbol }));
  const instances = new Map<Market, RunningAgent>();
  const seen: unknown[] = [];
  const agent = defineAgent(({ market, indicators }) => {
    indicators.sma(3);
    let count = 0;
    return {
      onBar(self) {
        instances.set(market, self);
        count++;
        if (count === 10) self.buy(market, { qty: 5 });
        if (count % 13 === 0) for (const [its, instance] of instances) seen.push(look(instance, its));
      },
    };
  });
  runBacktest({ agent, bars, others, staysAwake });
  return seen;
}

test.for(Object.keys(LOOKS))("`%s` is up to date while markets doze, also before an instance has its bar", (name) => {
  const dozed = vi.spyOn(BarAgent.prototype, "onDozedBar");
  const awake = seenWith(LOOKS[name], true);
  expect(awake).toHaveLength(15 * 9);
  expect(seenWith(LOOKS[name], false)).toEqual(awake);
  expect(dozed.mock.calls.length).toBeGreaterThan(400);
});
