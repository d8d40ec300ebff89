import type { AgentFactory } from "../../agents/port.ts";
import { discardingJournal } from "../../kernel/journal-port.ts";
import { parseScenario } from "../../world/scenario/parse.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { World } from "../../world/world.ts";
import { scenarioText, VENUE } from "../scenario-text.ts";

export interface DeskWorldOptions {
  /** Agents on the desk, by name. */
  readonly inside: Readonly<Record<string, AgentFactory>>;
  /** Agents beside it, with accounts of their own. */
  readonly outside?: Readonly<Record<string, AgentFactory>>;
  /** Fields of the desk, as YAML in one line. */
  readonly desk?: string;
  readonly venues?: readonly string[];
  readonly network?: string;
  readonly duration?: string;
  readonly seed?: number;
  /** More sections of the scenario, as YAML. */
  readonly rest?: string;
}

const RICH = "account: { cash: 100000000, inventory: 100000, inventoryCredit: 100000 }";

/** A market with only the test's participants, one millisecond apart. */
export function deskWorld(options: DeskWorldOptions): World {
  return new World(deskScenario(options), { journal: discardingJournal, factories: factoriesOf(options) });
}

export function factoriesOf({ inside, outside }: DeskWorldOptions): ReadonlyMap<string, AgentFactory> {
  return new Map(Object.entries({ ...inside, ...outside }));
}

export function deskScenario(options: DeskWorldOptions): Scenario {
  const { inside, outside = {}, desk = "", duration = "10m", seed = 1, venues = [VENUE], rest = "" } = options;
  const agents = [
    ...Object.keys(inside).map((name) => `{ file: ${name}, name: ${name}, desk: alpha }`),
    ...Object.keys(outside).map((name) => `{ file: ${name}, name: ${name}, ${RICH} }`),
  ];
  const { network = "{ kind: constant, delay: 1ms }" } = options;
  const market = scenarioText({ agents, population: [], fundamentals: [], duration, seed, venues, network });
  const cash = "cash: { USD: 10000000 }, credit: { ACME: 100000 }";
  return parseScenario(`${market}desks: [{ name: alpha, ${cash}${desk && `, ${desk}`} }]\n${rest}`, "desk.yaml");
}
