import { UserError } from "../../core/errors.ts";
import { routedGraph } from "../../world/routed-graph.ts";
import { checkScenario } from "../../world/scenario/check.ts";
import { desk as deskSchema } from "../../world/scenario/desk-schema.ts";
import { exchangesOf } from "../../world/scenario/exchange-venues.ts";
import type { ReadFile } from "../../world/scenario/graph-file.ts";
import { agentNameOf } from "../../world/scenario/groups.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { isPythonFile } from "../python/python-modules.ts";

type Group = Scenario["agents"][number];

/** `size` is a common name, so its kinds stand for it. */
const DESK_ORDER = /["'](?:fixedFraction|volatilityTarget|kelly)["']|[{,]\s*(?:exits|algorithm|trailTicks|oco)\s*[:,}]/;

/**
 * Gives a desk to each agent whose text shows that it needs one. `withBarDesks` finds the other agents on bars.
 * For a real exchange, desks and their limits must be written out.
 */
export function withOwnDesks(scenario: Scenario, readFile: ReadFile): Scenario {
  return scenario.agents
    .filter((group) => mayHaveOwnDesk(scenario, group) && needsDesk(group, readFile))
    .reduce(withOwnDesk, scenario);
}

export function mayHaveOwnDesk(scenario: Scenario, { desk, count, colocation, leaksTo, account }: Group): boolean {
  if (scenario.contest !== undefined || exchangesOf(scenario).length > 0) return false;
  // A desk would pool the accounts of a group, and drop these settings.
  return count === 1 && (desk ?? colocation ?? leaksTo ?? account.owner) === undefined;
}

function needsDesk({ file }: Group, readFile: ReadFile): boolean {
  try {
    const code = readFile(file).replaceAll(/\s\/\/.*/g, "");
    return /\bonBar\b/.test(code) && DESK_ORDER.test(code);
  } catch {
    // Loading the file reports why.
    return false;
  }
}

/** @returns the same scenario if that is impossible */
export function withOwnDesk(scenario: Scenario, group: Group): Scenario {
  if (isPythonFile(group.file)) return withDeskInItsPlace(scenario, group);
  // Its place or its faults would no longer apply.
  const hosted = isNamedIn(scenario.network, group) ? undefined : withNewDesk(scenario, group);
  return hosted !== undefined && checkScenario(hosted).length === 0 ? hosted : scenario;
}

/**
 * For an agent in Python, which cannot run without a desk. Its desk takes over its place and its faults.
 * @returns the same scenario if it can have no desk
 * @throws {UserError} if the network does something to the agent that it cannot do to a desk
 */
function withDeskInItsPlace(scenario: Scenario, group: Group): Scenario {
  const hosted = withNewDesk(scenario, group);
  if (hosted === undefined) return scenario;
  const { name } = hosted.desks[hosted.desks.length - 1];
  const moved = { ...hosted, network: withActorRenamed(scenario, group, name) };
  const findings = checkScenario(moved);
  if (findings.length === 0) return moved;
  if (findings.some(({ path }) => path[0] !== "network")) return scenario;
  throw new UserError(
    `network: ${group.name} is in Python, and so runs on a desk. A fault can isolate, pause or slow down a desk, but neither crash it nor skew its clock`,
  );
}

function isNamedIn(network: Scenario["network"], { name }: Group): boolean {
  return JSON.stringify(network)
    .split(/(?:-1)?"/)
    .includes(name);
}

/** Places keep their names, even one that is named like the agent. */
function withActorRenamed(scenario: Scenario, group: Group, name: string): Scenario["network"] {
  const { network } = scenario;
  const agent = agentNameOf(group.name, 1);
  const renamed = (actor: string): string => (actor === group.name || actor === agent ? name : actor);
  const rekeyed = <Value>(byActor: Readonly<Record<string, Value>>): Record<string, Value> => ({
    ...Object.fromEntries(Object.entries(byActor).map(([actor, value]) => [renamed(actor), value])),
    // The agent's own entry wins over its group's.
    ...(Object.hasOwn(byActor, agent) && { [name]: byActor[agent] }),
  });
  if (network.kind === "matrix") return { ...network, at: rekeyed(network.at) };
  if (network.kind !== "routed") return network;
  const places = new Set(routedGraph(scenario, network).graph.places.map((place) => place.name));
  const redirected = <Fault extends { readonly kind: string; readonly who?: string[] }>(fault: Fault): Fault => {
    const who = fault.who?.map((each) => (fault.kind === "isolate" && places.has(each) ? each : renamed(each)));
    return who === undefined ? fault : { ...fault, who };
  };
  return {
    ...network,
    at: rekeyed(network.at),
    access: rekeyed(network.access),
    transport: { ...network.transport, forgers: network.transport.forgers.map(renamed) },
    faults: network.faults.map(redirected),
    randomFaults: network.randomFaults.map(redirected),
  };
}

/** The scenario is not checked yet. */
function withNewDesk(scenario: Scenario, group: Group): Scenario | undefined {
  const { venue, symbol, account, computeDelay } = group;
  const instrument = scenario.venues
    .flatMap(({ name, instruments }) => (name === (venue ?? name) ? instruments : []))
    .find((each) => each.symbol === (symbol ?? each.symbol));
  const name = ["", ..."bcdefghijklmnopqrstuvwxyz".split("")]
    .map((letter) => `desk${letter}`)
    .find((free) => scenario.desks.every((other) => other.name !== free));
  if (instrument === undefined || name === undefined) return undefined;
  const { base, quote } = instrument;
  const desk = {
    ...deskSchema.parse({ name, reports: quote }),
    computeDelay,
    cash: { [quote]: account.cash, [base]: account.inventory },
    credit: { [quote]: account.cashCredit, [base]: account.inventoryCredit },
    cancelOnDisconnect: account.cancelOnDisconnect,
  };
  const agents = scenario.agents.map((each) => (each === group ? { ...group, desk: name } : each));
  return { ...scenario, agents, desks: [...scenario.desks, desk] };
}
