import type { Moment } from "../src/runs/dashboard/state.ts";

/** A desk runs one agent for each symbol of a member, such as `fade.BTCUSDT-1`. People know only the member, `fade`. */
interface Copy {
  readonly member: string;
  /** Empty if one agent trades all of the member's symbols. */
  readonly symbol: string;
}

/** By the agent's name. */
let copies: ReadonlyMap<string, Copy> = new Map();

/** A page shows one run, whose agents decide how all names are shown. */
export function nameMembersOf({ agents, desks }: Moment): void {
  const swarmDesks = new Set(desks.filter(({ members }) => members !== undefined).map(({ name }) => name));
  copies = new Map(
    agents.flatMap(({ name, desk, strategy }): [string, Copy][] => {
      if (desk === null || !name.endsWith("-1")) return [];
      const isOfSymbol = name.startsWith(`${strategy}.`);
      const isOfMember = name === `${strategy}-1` && swarmDesks.has(desk);
      const hasSiblings = agents.some((other) => other.name === name.replace(/1$/, "2"));
      if (hasSiblings || !(isOfSymbol || isOfMember)) return [];
      return [[name, { member: strategy, symbol: name.slice(strategy.length + 1, -2) }]];
    }),
  );
}

/** An agent's name for a place that also shows its market. */
export function agentText(name: string): string {
  return copies.get(name)?.member ?? name;
}

/** The one symbol that this agent trades for its member, if it is such an agent. */
export function symbolOfAgent(name: string): string | undefined {
  return copies.get(name)?.symbol || undefined;
}

/** A text of the desk, such as an alert's, with members in place of their agents. */
export function withMemberNames(text: string): string {
  return text.replaceAll(/\w[\w.-]*-1\b/g, agentText);
}
