import { checkScenario } from "../../world/scenario/check.ts";
import { desk as deskSchema } from "../../world/scenario/desk-schema.ts";
import { exchangesOf } from "../../world/scenario/exchange-venues.ts";
import type { ReadFile } from "../../world/scenario/graph-file.ts";
import type { Scenario } from "../../world/scenario/schema.ts";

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
  const { venue, symbol, account, computeDelay } = group;
  // Its place or its faults would no longer apply.
  if (
    JSON.stringify(scenario.network)
      .split(/(?:-1)?"/)
      .includes(group.name)
  )
    return scenario;
  const instrument = scenario.venues
    .flatMap(({ name, instruments }) => (name === (venue ?? name) ? instruments : []))
    .find((each) => each.symbol === (symbol ?? each.symbol));
  const name = ["", ..."bcdefghijklmnopqrstuvwxyz".split("")]
    .map((letter) => `desk${letter}`)
    .find((free) => scenario.desks.every((other) => other.name !== free));
  if (instrument === undefined || name === undefined) return scenario;
  const { base, quote } = instrument;
  const desk = {
    ...deskSchema.parse({ name, reports: quote }),
    computeDelay,
    cash: { [quote]: account.cash, [base]: account.inventory },
    credit: { [quote]: account.cashCredit, [base]: account.inventoryCredit },
    cancelOnDisconnect: account.cancelOnDisconnect,
  };
  const agents = scenario.agents.map((each) => (each === group ? { ...group, desk: name } : each));
  const hosted = { ...scenario, agents, desks: [...scenario.desks, desk] };
  return checkScenario(hosted).length === 0 ? hosted : scenario;
}
