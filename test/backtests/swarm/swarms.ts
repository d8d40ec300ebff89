import type { AgentFactory } from "../../../src/agents/port.ts";
import type { Member, Rebalancing } from "../../../src/runs/inputs/swarm-file.ts";
import { swarmModuleOf } from "../../../src/runs/inputs/swarm-module.ts";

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
