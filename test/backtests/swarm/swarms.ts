import type { AgentFactory } from "../../../src/agents/port.ts";
import { DEFAULT_MODEL } from "../../../src/backtest/layers/market-layers.ts";
import { HOUR_MS } from "../../../src/core/bar-interval.ts";
import { RandomStream } from "../../../src/core/random.ts";
import { ALLOCATION_RULES } from "../../../src/desk/strategies/allocation-rules.ts";
import type { Member, Rebalancing } from "../../../src/loading/inputs/swarm-file.ts";
import { swarmModuleOf } from "../../../src/loading/inputs/swarm-module.ts";
import { randomBacktest } from "../../../src/testing/random-backtest.ts";
import { randomStrategy } from "../../../src/testing/random-strategy.ts";

export type GivenMember = Partial<Member> & { readonly create: AgentFactory<never> };

/** A swarm of functions, as a backtest's agent. */
export function swarm(given: Record<string, GivenMember | AgentFactory<never>>, rebalancing?: Rebalancing) {
  const entries = Object.entries(given)
    .map(([name, member]) => [name, typeof member === "function" ? { create: member } : member] as const)
    .toSorted(([a], [b]) => (a < b ? -1 : 1));
  const defaults = { weight: 1, parameters: {}, symbols: undefined, intervalMs: undefined, limits: {} };
  const members = entries.map(([name, member]) => ({ name, file: `${name}.ts`, ...defaults, ...member }));
  const modules = new Map(
    entries.map(([name, { create }]) => [name, { create: create as AgentFactory, services: {} }]),
  );
  return swarmModuleOf({ swarm: { name: "swarm", members, rebalancing }, modules }).create;
}

/** A loss limit that is never reached. It makes the members go close by close. */
export const IN_STEP = { drawdownMax: 1e12 };

/** Three random strategies on random markets, which differ in weight, interval and symbols. Seeded ones act alike under every name. */
export function randomSwarm(seed: number, { isSeeded = false } = {}) {
  const { options } = randomBacktest(seed);
  const random = RandomStream.named(seed, "testing", "swarm");
  const pick = <Item>(...items: Item[]): Item => items[random.integer(0, items.length - 1)];
  const all = [options.bars, ...(options.others ?? [])];
  const isAligned = all.every(({ firstMs }) => firstMs % HOUR_MS === 0);
  const members = Object.fromEntries(
    ["a", "b", "c"].map((name, at) => {
      const intervalMs = options.bars.intervalMs * (isAligned ? pick(1, 1, 2) : 1);
      const { agent, seen } = randomStrategy({
        activity: pick(0.03, 0.2),
        curiosity: 1,
        reach: 0.05,
        size: pick(0.5, 1) * (options.leverage ?? 1),
        kind: pick("strategy", "portfolio"),
        series: "none",
        hours: intervalMs / HOUR_MS,
        ...(isSeeded && { seed: 3 * seed + at }),
      });
      const symbols = pick(undefined, [pick(...all).symbol]);
      return [name, { create: agent, seen, weight: pick(1, 2, 0.3), intervalMs, symbols }];
    }),
  );
  const rebalancing = { everyMs: options.bars.intervalMs * pick(3, 24), rule: pick(...ALLOCATION_RULES) };
  return { options: { ...options, limits: {} }, members, rebalancing, symbols: all.map(({ symbol }) => symbol) };
}

/** Each law of impact. */
export const LAWS = {
  "square root": { ...DEFAULT_MODEL, layer: "impact" },
  Almgren: { ...DEFAULT_MODEL, layer: "impact", outstanding: 1e7 },
  reactive: { ...DEFAULT_MODEL, layer: "reactive", halfLifeMs: 2 * HOUR_MS },
  resilient: { ...DEFAULT_MODEL, layer: "reactive", halfLifeMs: 2 * HOUR_MS, permanentShare: 0 },
  "power law": { ...DEFAULT_MODEL, layer: "reactive", permanentShare: 0, decayExponent: 0.25 },
} as const;
