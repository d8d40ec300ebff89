import { assert } from "../../core/assert.ts";
import { type AgentNames, namesOfAgent } from "./agent-names.ts";

/** An agent and its strategy. */
export interface DeskAgent {
  readonly name: string;
  readonly strategy: string;
}

/** A desk's earlier roster, numbered as in its journal. */
export interface EarlierRoster {
  /** The house first. */
  readonly agents: readonly string[];
  readonly strategies: readonly string[];
  readonly strategyOf: readonly number[];
}

const EMPTY_ROSTER: EarlierRoster = { agents: ["house"], strategies: [], strategyOf: [-1] };

/**
 * The desk's agents. Agents share the desk's accounts at the venues as sub-accounts; number 0 is the house, which
 * belongs to no strategy. Numbers are never reused: a removed agent keeps its number and results, and a new agent gets
 * the next one.
 */
export class Roster {
  /** By number: the house, and then the agents. */
  readonly agents: readonly string[];
  readonly strategies: readonly string[];
  /** By agent: its strategy's number; -1 for the house. */
  readonly strategyOf: readonly number[];
  /** Removed agents. */
  readonly former: ReadonlySet<number>;
  /** By agent: what people call it. */
  readonly names: readonly AgentNames[];

  /** @param members only of a swarm */
  constructor(agents: readonly DeskAgent[], earlier = EMPTY_ROSTER, members?: readonly unknown[]) {
    const strategyNames = new Map(agents.map(({ name, strategy }) => [name, strategy]));
    assert(
      strategyNames.size === agents.length && !strategyNames.has("house"),
      "no two agents have the same name, and none is the house",
    );
    this.agents = [...new Set([...earlier.agents, ...strategyNames.keys()])];
    this.strategies = [...new Set([...earlier.strategies, ...strategyNames.values()])];
    this.strategyOf = this.agents.map((name, agent) => {
      const strategy = strategyNames.get(name);
      return strategy === undefined ? earlier.strategyOf[agent] : this.strategies.indexOf(strategy);
    });
    this.former = new Set(
      [...this.agents.keys()].filter((agent) => agent > 0 && !strategyNames.has(this.agents[agent])),
    );
    const all = this.agents.map((name, agent) => ({ name, strategy: this.strategies[this.strategyOf[agent]] }));
    this.names = this.agents.map((name) => namesOfAgent({ agents: all, members }, name));
  }

  /** The names of an agent of this desk, or of any other. */
  namesOf(agent: string): AgentNames {
    return this.names[this.agents.indexOf(agent)] ?? { shown: agent, title: agent };
  }
}

/** The house owns all that no agent does: claims on its behalf, adjustments and rounding remainders. */
export const HOUSE = 0;
