import { type AgentNames, namesOfAgent } from "../src/desk/model/agent-names.ts";
import type { Moment } from "../src/runs/dashboard/state.ts";

/** By the agent's name. */
let names: ReadonlyMap<string, AgentNames> = new Map();

/** A page shows one run, whose agents decide how all names are shown. */
export function nameMembersOf(now: Moment): void {
  names = new Map(
    now.desks.flatMap(({ name: desk, members }) => {
      const agents = now.agents.filter((agent) => agent.desk === desk);
      return agents.map(({ name }) => [name, namesOfAgent({ agents, members }, name)] as const);
    }),
  );
}

/** An agent's name for a place that also shows its market. */
export function agentText(name: string): string {
  return names.get(name)?.shown ?? name;
}

/** An agent's name for any other place. */
export function agentTitle(name: string): string {
  return names.get(name)?.title ?? name;
}

/** The one symbol that this agent trades for its member, if it is such an agent. */
export function symbolOfAgent(name: string): string | undefined {
  return names.get(name)?.symbol;
}
