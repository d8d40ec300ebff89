import { sum } from "../../core/statistics/descriptive.ts";
import { agentNamesOf } from "../../world/scenario/groups.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { withPairsJoined } from "../performance/hedged-trades.ts";
import { profitFactor } from "../performance/statistics/profit-factor.ts";
import { winRate } from "../performance/statistics/win-rate.ts";
import type { TrackRecord } from "../performance/track-record.ts";
import type { DeskSummary } from "./desk-summary.ts";
import { findingText } from "../performance/findings/finding-text.ts";

/** The names that a desk gets if it is made for one group, which its user knows better by the group's name. */
const OWN_DESK = /^desk[b-z]?$/;

/** Takes the place of a verdict where the user's desks and groups trade for different owners. */
export interface RivalsSummary {
  readonly parties: readonly Rival[];
  /** What limits the worth of these figures, such as a look at the future. */
  readonly notes: readonly string[];
}

/** A desk, or a group under `agents` that has none. */
export interface Rival {
  readonly name: string;
  readonly isDesk: boolean;
  readonly asset: string;
  readonly profit: string;
  /** Null if it counts in another currency than the run's results, which then do not follow its trades. */
  readonly trading: RivalTrading | null;
}

export interface RivalTrading {
  readonly fills: number;
  readonly fees: number;
  /** Closed ones. */
  readonly trades: number;
  readonly winRate: number | null;
  readonly profitFactor: number | null;
}

interface Totals {
  readonly desks: readonly DeskSummary[];
  readonly groups: readonly Pick<Rival, "name" | "asset" | "profit">[];
}

/** @returns undefined if the run has one strategy: one desk, one group, or groups of one `account.owner` */
export function summarizeRivals(
  scenario: Scenario,
  { desks, groups }: Totals,
  record: TrackRecord,
): RivalsSummary | undefined {
  const specs = new Map(scenario.agents.map((spec) => [spec.name, spec]));
  const own = groups.flatMap((group) => {
    const spec = specs.get(group.name);
    return spec === undefined ? [] : { ...group, isDesk: false, names: agentNamesOf(spec), owner: spec.account.owner };
  });
  const owners = new Set(own.map((group) => group.owner ?? group));
  if (desks.length + owners.size < 2) return undefined;

  const hosted = desks.map((desk) => {
    const guests = scenario.agents.filter((group) => group.desk === desk.name);
    const isOwnDesk = OWN_DESK.test(desk.name) && guests.length === 1 && guests[0].count === desk.agents.length;
    const names = desk.agents.map(({ name }) => name);
    return { ...desk, name: isOwnDesk ? guests[0].name : desk.name, isDesk: !isOwnDesk, names };
  });
  const fillsByAgent = Map.groupBy(record.fills, ({ agent }) => agent);
  const tradesByAgent = Map.groupBy(withPairsJoined(record).trades, ({ agent }) => agent);
  const tradingOf = (agents: readonly string[]): RivalTrading => {
    const fees = agents.flatMap((agent) => fillsByAgent.get(agent) ?? []).map(({ fee }) => fee);
    const profits = agents.flatMap((agent) => tradesByAgent.get(agent) ?? []).map(({ profit }) => profit);
    return {
      fills: fees.length,
      fees: sum(fees),
      trades: profits.length,
      winRate: winRate(profits),
      profitFactor: profitFactor(profits),
    };
  };
  const parties = [...hosted, ...own].map(({ name, isDesk, asset, profit, names }) => ({
    name,
    isDesk,
    asset,
    profit,
    trading: asset === record.currency ? tradingOf(names) : null,
  }));
  return { parties, notes: notesOf(record) };
}

function notesOf({ stamps = [], findings = [] }: TrackRecord): string[] {
  // These two speak of the sum, or of "a strategy".
  const kept = findings.filter(
    ({ check, severity }) => severity !== "passed" && check !== "market" && check !== "impact",
  );
  return [...new Set([...stamps, ...kept.map(findingText)])];
}
