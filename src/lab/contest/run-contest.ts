import { sum } from "../../core/statistics/descriptive.ts";
import type { Summary } from "../../results/summary/summary.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import type { World } from "../../world/world.ts";
import type { Contest, Entrant } from "./contest.ts";

/** One entrant's result in one seed. */
export interface ContestRun {
  readonly seed: number;
  /** Below the contest's folder. */
  readonly folder: string;
  readonly tape: string;
  /** The desk's, after fees and model costs; null if a position had no price. */
  readonly profit: number | null;
  readonly modelCostUsd: number;
  readonly isPriceUnknown?: true;
  /** Bought plus sold, by orders that ended. */
  readonly turnoverLots: number;
  readonly roundTrips: number;
  readonly intents: number;
  readonly denied: number;
  readonly decisions: number;
  readonly abstentions: number;
  readonly expectations: number;
  readonly expectationsMet: number;
  /** Whether an agent was set aside or the scenario's `expect` was not met. */
  readonly hasFailed: boolean;
}

/** The runs of one seed, by entrant. */
export type Round = ReadonlyMap<string, ContestRun>;

interface Flown {
  readonly world: World;
  readonly summary: Summary;
}

/** Runs seed by seed. An interrupted seed is dropped, so that all entrants are judged on the same markets. */
export async function runContest(
  { desk, seeds, entrants }: Contest,
  fly: (scenario: Scenario, folder: string) => Promise<Flown>,
): Promise<readonly Round[]> {
  const rounds: Round[] = [];
  for (const seed of seeds) {
    const round = new Map<string, ContestRun>();
    for (const entrant of entrants) {
      const folder = `${entrant.name}/seed-${seed}`;
      const flown = await fly({ ...withTurnover(entrant, round), seed }, folder);
      if (flown.summary.ended === "interrupted") return rounds;
      round.set(entrant.name, { seed, folder, ...measure(flown, desk) });
    }
    rounds.push(round);
  }
  return rounds;
}

function withTurnover({ scenario, turnover }: Entrant, round: Round): Scenario {
  const copied = turnover && round.get(turnover.of);
  if (copied === undefined) return scenario;
  const parameters = { turnoverLots: copied.turnoverLots, roundTrips: Math.max(1, copied.roundTrips) };
  const population = scenario.population.map((group) =>
    group.name === turnover?.group ? { ...group, parameters } : group,
  );
  return { ...scenario, population };
}

function measure({ world, summary }: Flown, desk: string): Omit<ContestRun, "seed" | "folder"> {
  const index = summary.desks.findIndex(({ name }) => name === desk);
  const { profit, agents, aiTraders = [] } = summary.desks[index];
  const { roster, strategies } = world.desks[index];
  const scores = roster.strategies.map((_, strategy) => strategies.standingOf(strategy).score);
  return {
    tape: summary.tape,
    profit: Number.isNaN(Number(profit)) ? null : Number(profit),
    modelCostUsd: sum(aiTraders.map((each) => each.costMicroUsd)) / 1e6,
    ...(aiTraders.some((each) => each.isPriceUnknown) && { isPriceUnknown: true }),
    turnoverLots: sum(scores.map((each) => each.filledLots)),
    // An order may have no fill or several, so the smaller count is closer to that of the orders that traded.
    roundTrips: Math.ceil(sum(scores.map(({ orders, fills }) => Math.min(orders, fills))) / 2),
    intents: sum(agents.map((each) => each.intents)),
    denied: sum(agents.flatMap((each) => Object.values(each.denied))),
    decisions: sum(aiTraders.map((each) => each.decisions)),
    abstentions: sum(aiTraders.flatMap((each) => Object.values(each.abstentions))),
    expectations: sum(aiTraders.map((each) => each.expectations)),
    expectationsMet: sum(aiTraders.map((each) => each.expectationsMet)),
    hasFailed: summary.setAside !== undefined || summary.expectations.some(({ isMet }) => !isMet),
  };
}
