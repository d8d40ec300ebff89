// A live desk in simulated time whose strategy has advisers. Its bars last four seconds.
import { expect } from "vitest";
import type { DecisionEvent } from "../../src/agents/decision-event.ts";
import type { AgentFactory } from "../../src/agents/port.ts";
import { RandomStream } from "../../src/core/random.ts";
import { CandleDesk, type CandleDeskOptions } from "../../src/testing/desk/candle-desk.ts";
import { closeOf, failuresOf } from "../strategies/script.ts";
import { failure, MODEL, reply } from "./advised.ts";

export const FLAT = Array<number>(60).fill(50);

interface Options extends CandleDeskOptions {
  readonly budget?: object;
  readonly closes?: Record<string, number[]>;
}

export function deskOf(
  agent: AgentFactory,
  { budget, closes = { A: FLAT }, serve = () => reply({ share: 1 }), ...options }: Options = {},
) {
  const requests: unknown[] = [];
  const steps: DecisionEvent[] = [];
  const rig = new CandleDesk(
    agent,
    { closes, past: 4 },
    {
      group: `strategy: mine, advice: ${JSON.stringify({ model: MODEL, budget })}`,
      serve: (request) => {
        requests.push(request);
        return serve(request);
      },
      onDesk: ({ decisions }) => decisions.listeners.add((step) => void steps.push(step)),
      ...options,
    },
  );
  return { rig: rig.start(), requests, steps };
}

export const alertsOf = ({ desk }: CandleDesk): string[] =>
  Array.from(desk.monitor.alerts.active, ({ kind }) => kind.name);
export const spentOf = ({ desk }: CandleDesk): number =>
  [...desk.memory.entries()].reduce(
    (sum, entry) => sum + (entry.kind === "expensesKept" ? entry.totalMillionths : 0),
    0,
  );
export const TWO_COPIES = { closes: { A: FLAT, B: FLAT }, agents: ["name: a, symbol: A", "name: b, symbol: B"] };

/** Runs two copies through bad and slow answers, late candles and restarts. They must not fail, or pass their budget. */
export function throughFaults(agent: AgentFactory, seed: number, python?: CandleDeskOptions["serve"]): CandleDesk {
  const random = RandomStream.named(seed, "advice", "faults");
  const bad = [reply({ share: 7 }), reply("Buy!"), failure("rateLimited"), failure("unavailable"), failure("refused")];
  const { rig } = deskOf(agent, {
    ...TWO_COPIES,
    budget: { usdPerDay: 0.1 },
    serve: (request) => python?.(request) ?? bad.at(random.integer(0, 20)) ?? reply({ share: 1 }),
    modelMs: () => random.integer(0, random.chance(0.25) ? 9_000 : 600),
    lagMs: (_, closeMs) => 500 * ((closeOf(closeMs) * 7 + seed) % 4),
    diesAfter: random.integer(10, 90),
  });
  for (let bars = 3; bars < 40; bars += random.integer(200, 700) / 100) {
    expect(failuresOf(rig.runTo(bars))).toEqual([]);
    expect(spentOf(rig)).toBeLessThanOrEqual(100_000);
    if (random.chance(0.5)) expect(rig.standby().memory.hash()).toBe(rig.desk.memory.hash());
    else (random.chance(0.5) ? rig.crash() : rig.end()).runTo(bars + random.integer(0, 150) / 100).start();
  }
  return rig;
}
