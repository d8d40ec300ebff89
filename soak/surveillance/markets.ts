import { globSync } from "node:fs";
import { join } from "node:path";

import { NS_PER_DAY } from "../../src/core/units.ts";
import { discardingJournal } from "../../src/kernel/journal-port.ts";
import { systemClock } from "../../src/kernel/system-clock.ts";
import { planContest } from "../../src/lab/contest/contest.ts";
import { OFFENCES } from "../../src/lab/studies/surveillance/offences.ts";
import { trialScenario } from "../../src/lab/studies/surveillance/trial-market.ts";
import { scenarioFrom } from "../../src/lab/study/fly-scenario.ts";
import type { DetectorName } from "../../src/market/surveillance/alert.ts";
import { DETECTOR_KINDS } from "../../src/market/surveillance/detector-kinds.ts";
import { fly } from "../../src/runs/flight.ts";
import { loadFiles } from "../../src/loading/inputs/load-files.ts";
import { readScenario } from "../../src/loading/inputs/read-scenario.ts";
import { withStandIn } from "../../src/loading/inputs/stand-ins.ts";
import { summarizeAlerts } from "../../src/results/summary/alerts.ts";
import { liveBooksOf } from "../../src/world/scenario/exchange-venues.ts";
import { agentNameOf } from "../../src/world/scenario/groups.ts";
import type { Scenario } from "../../src/world/scenario/schema.ts";
import { World } from "../../src/world/world.ts";

export const ROOT = join(import.meta.dirname, "..", "..");

/** The detectors that should find each kind of rogue. All other agents are honest. */
const FOUND_BY: Readonly<Record<string, readonly DetectorName[] | undefined>> = {
  spoofer: ["spoofing"],
  quoteStuffer: ["quoteStuffing"],
  washTrader: ["selfTrading", "circularTrading"],
  momentumIgniter: ["momentumIgnition"],
  frontRunner: ["frontRunning"],
  latencyArbitrageur: ["staleQuoteSniping"],
  fatFinger: ["fatFinger"],
  runawayLoop: ["runawayLoop"],
  commitGriefer: ["unrevealedCommits"],
  quoteFader: ["quoteFading"],
};

/** An alert that is toned down to a notice has not found its rogue. */
const NATURES = new Map(DETECTOR_KINDS.map(({ name, nature }) => [name, nature]));

export interface AuditedMarket {
  /** The scenario's path from the root, or `planted/` and an arm of the surveillance study. */
  readonly name: string;
  readonly scenario: Scenario;
}

/** Whom the detectors named in one run. */
export interface Verdict {
  readonly honest: number;
  /** For each honest agent that is blamed for an offence or an accident: its name and the finding. */
  readonly accused: readonly string[];
  readonly planted: number;
  readonly found: number;
}

/** Every shipped scenario that needs no outside data and no chain, and the markets of the surveillance study. */
export function auditedMarkets(): AuditedMarket[] {
  // The files in examples/swarm list members, and are no scenarios.
  const exclude = ["scenarios/ethereum/**", "examples/bridge/**", "examples/swarm/**"];
  const shipped = globSync("{scenarios,examples}/**/*.yaml", { cwd: ROOT, exclude })
    .toSorted()
    .map((name) => ({ name, scenario: readScenario(join(ROOT, name), undefined) }))
    .filter(({ scenario }) => scenario.recorded === undefined && liveBooksOf(scenario).length === 0)
    .filter(({ scenario }) => scenario.venues.every(({ localChain }) => localChain === undefined));
  const planted = OFFENCES.map(({ name, treatment }) => ({
    name: `planted/${name}`,
    scenario: scenarioFrom(trialScenario({ seed: 1, minutes: 10 }, treatment)),
  }));
  return [...shipped, ...planted];
}

/**
 * Runs a market with every detector on, for a day at most: the local exchange's lasts for months. A contest's entrants
 * take turns by seed, and no language model is asked.
 */
export async function judge(market: AuditedMarket, seed: number, untilNs = NS_PER_DAY): Promise<Verdict> {
  const entrants = planContest(market.scenario, {})?.entrants ?? [market];
  const given = entrants[seed % entrants.length].scenario;
  const scenario = { ...given, seed, population: given.population.map(withStandIn) };
  const { factories, services } = await loadFiles(scenario, join(ROOT, market.name), undefined);
  const world = new World(scenario, { journal: discardingJournal, factories, surveillance: "all" });
  await fly(world, { clock: systemClock, services, untilNs });
  const alerts = summarizeAlerts(world)?.alerts ?? [];
  const verdict = { honest: 0, accused: [] as string[], planted: 0, found: 0 };
  for (const { names, detectors } of tradersOf(world)) {
    const own = alerts.filter(({ agents }) => names.some((name) => agents.includes(name)));
    if (detectors.length > 0) {
      verdict.planted++;
      if (own.some(({ detector, nature }) => detectors.includes(detector) && nature === NATURES.get(detector)))
        verdict.found++;
      continue;
    }
    verdict.honest++;
    const blame = own.find(({ nature }) => nature !== "notice");
    if (blame !== undefined) verdict.accused.push(`${names[0]}, ${blame.detector}: ${blame.finding}`);
  }
  return verdict;
}

/** The traders that a venue can tell apart, under the names that alerts use: agents with an account, and desks. */
function tradersOf({ groups, desks, scenario }: World): { names: string[]; detectors: readonly DetectorName[] }[] {
  return [
    ...groups.flatMap(({ name, kind, accounts }) =>
      accounts.map((_, index) => ({ names: [agentNameOf(name, index + 1)], detectors: FOUND_BY[kind] ?? [] })),
    ),
    ...desks.map(({ name, accounts }) => ({
      names: accounts.map((account) => `account ${account}`),
      detectors: scenario.population.flatMap(({ desk, kind }) => (desk === name ? (FOUND_BY[kind] ?? []) : [])),
    })),
  ];
}
