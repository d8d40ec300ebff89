import { unitsText } from "../../core/units-text.ts";
import type { Alert } from "../../desk/monitor/alert-book.ts";
import { errorRateMillionths, fillRateMillionths, slippageMillionths } from "../../desk/strategies/strategy-score.ts";
import type { StrategyState } from "../../desk/model/strategy-state.ts";
import type { SwitchReason } from "../../desk/model/switch-reason.ts";
import type { Desk } from "../../desk-host/desk.ts";
import type { Held } from "../../desk-host/strategy-holds.ts";
import type { AuditSummary } from "./audit-summary.ts";
import type { DeskBookSummary } from "./desk-books.ts";
import { booksOf } from "./desk-books.ts";
import type { FeedsSummary } from "./feeds-summary.ts";
import { summarizeFeeds } from "./feeds-summary.ts";
import type { LimitChangeSummary } from "./limit-changes.ts";
import { limitChangesOf } from "./limit-changes.ts";
import type { DecisionTotals } from "../../desk-host/decision-log.ts";
import type { EnsembleSummary } from "./ensemble-summary.ts";
import { summarizeEnsemble } from "./ensemble-summary.ts";
import { type LockedIn, lockedInOf } from "./locked-in.ts";
import { type MemberSummary, summarizeMembers } from "./swarm-summary.ts";
import type { AgentCounts } from "../../desk-host/desk-record.ts";
import { type About, aboutOf } from "../../desk/model/agent-names.ts";

/** What a desk came to. Amounts are decimal text in the asset in which it reports. */
export interface DeskSummary extends FeedsSummary, EnsembleSummary {
  readonly name: string;
  readonly asset: string;
  readonly profit: string;
  /** Left out unless positions in two pools offset each other. */
  readonly lockedIn?: readonly LockedIn[];
  /** What the strategy layer had to say, and how often. */
  readonly notices?: Readonly<Record<string, number>>;
  readonly agents: readonly DeskAgentSummary[];
  /** Also one for each agent and adviser. Left out on a desk with neither. */
  readonly aiTraders?: readonly DecisionTotals[];
  readonly strategies: readonly DeskStrategySummary[];
  /** Only on the desk of a swarm. */
  readonly members?: readonly MemberSummary[];
  /** Where the profit came from, by strategy and for the house. */
  readonly books: readonly DeskBookSummary[];
  /** Large orders that were worked off in parts, as they ended. */
  readonly executions: readonly DeskExecutionSummary[];
  /** How often accounts were compared, how often that halted the desk, and what was found, by kind. */
  readonly reconciliations: number;
  readonly halts: number;
  readonly mismatches: Readonly<Record<string, number>>;
  readonly quarantined: number;
  /** By kind. */
  readonly alarms: Readonly<Record<string, number>>;
  readonly limitChanges: readonly LimitChangeSummary[];
  /** What a person should have looked at: alerts that were over at the end, and then those that lasted. */
  readonly alerts: readonly DeskAlertSummary[];
  /** By kind of channel: notifications that were, or would have been, sent. */
  readonly notifications: Readonly<Record<string, number>>;
  /** Where the scenario expects something. */
  readonly audit?: AuditSummary | undefined;
}

/** What a strategy has come to since it was last enabled; in shadow: what it would have. Shares are in percent. */
export interface DeskStrategySummary extends Held {
  readonly name: string;
  readonly state: StrategyState;
  /** Why it was last switched; undefined where it is as the scenario has it. */
  readonly reason: SwitchReason | undefined;
  readonly profit: string;
  readonly orders: number;
  readonly fills: number;
  readonly fillRatePercent: number | undefined;
  readonly slippageBps: number | undefined;
  readonly errorRatePercent: number | undefined;
}

export interface DeskAlertSummary extends About {
  readonly alert: string;
  readonly severity: string;
  readonly subject: string;
  readonly detail: string;
  /** See `Alert.command`. */
  readonly command?: string;
  readonly sinceNs: number;
  /** Null where it lasted to the end. */
  readonly endedNs: number | null;
  readonly count: number;
  /** The runbook's path from the project's root. */
  readonly runbook: string;
}

export interface DeskExecutionSummary {
  readonly agent: string;
  readonly algorithm: string;
  readonly orderedLots: number;
  readonly filledLots: number;
  /** Against the mid at the decision, in basis points: of what was filled, and of the whole order. */
  readonly slippageBps: number;
  readonly shortfallBps: number;
}

export interface DeskAgentSummary extends AgentCounts {
  readonly name: string;
  /** What language models have taken from its profit, in the desk's asset. */
  readonly modelCost?: number;
  readonly strategy: string;
  readonly profit: string;
}

/** @param impactOf the part of an agent's profit that is only the desk's own impact on the price, and is left out */
export function summarizeDesk(
  desk: Desk,
  audit?: AuditSummary,
  impactOf: (agent: number) => number = () => 0,
): DeskSummary {
  const { record, roster, path } = desk;
  const { assets } = path.portfolio.listing.assets;
  const { code, decimals } = assets[path.risk.desk.valuation.reportingAsset];
  const text = (units: number): string =>
    Number.isFinite(units) ? unitsText(BigInt(Math.round(units)), decimals) : "?";
  const profitOf = (agent: number): number => desk.equity.profitOf(agent) - impactOf(agent);
  const impactOfStrategy = (strategy: number): number =>
    roster.agents.reduce((sum, _, agent) => sum + (roster.strategyOf[agent] === strategy ? impactOf(agent) : 0), 0);
  const agents = roster.agents.flatMap((name, agent): DeskAgentSummary[] => {
    const strategy = roster.strategies[roster.strategyOf[agent]];
    if (strategy === undefined) return [];
    const modelCost = desk.expenses.millionthsOf(agent) / 1e6;
    return [
      {
        name,
        strategy,
        profit: text(profitOf(agent)),
        ...(modelCost > 0 && { modelCost }),
        ...record.countsOf(agent),
      },
    ];
  });
  const members = summarizeMembers(desk, text, impactOfStrategy);
  const lockedIn = lockedInOf(desk, text);
  const alarms = Object.fromEntries(record.alarmCounts);
  return {
    name: desk.name,
    asset: code,
    profit: text(roster.agents.reduce((sum, _, agent) => sum + profitOf(agent), 0)),
    ...(lockedIn.length > 0 && { lockedIn }),
    agents,
    ...(record.notices.size > 0 && { notices: Object.fromEntries(record.notices) }),
    ...(desk.decisions.totals.length > 0 && { aiTraders: desk.decisions.totals }),
    strategies: roster.strategies.map((name, strategy) => {
      const { state, last, score, profitUnits } = desk.strategies.standingOf(strategy);
      const per = (millionths: number | undefined, unit: number): number | undefined => millionths && millionths / unit;
      return {
        name,
        state,
        reason: last?.reason,
        profit: text(profitUnits - impactOfStrategy(strategy)),
        orders: score.orders,
        fills: score.fills,
        fillRatePercent: per(fillRateMillionths(score), 10_000),
        slippageBps: per(slippageMillionths(score), 100),
        errorRatePercent: per(errorRateMillionths(score), 10_000),
      };
    }),
    ...(members && { members }),
    ...summarizeEnsemble(desk, text),
    books: booksOf(desk, text, impactOf),
    executions: record.executions.map(({ agent, algorithm, report }) => ({
      agent: roster.agents[agent],
      algorithm,
      orderedLots: report.orderedLots,
      filledLots: report.filledLots,
      slippageBps: report.slippageMillionths / 100,
      shortfallBps: report.shortfallMillionths / 100,
    })),
    reconciliations: record.reconciliations,
    halts: record.halts,
    mismatches: Object.fromEntries(record.mismatches),
    quarantined: record.quarantined,
    ...summarizeFeeds(desk.ingest, desk.feedReports()),
    alarms,
    limitChanges: limitChangesOf(desk, decimals),
    alerts: [...desk.monitor.alerts.ended, ...desk.monitor.alerts.active].map(summarizeAlert),
    notifications: Object.fromEntries(desk.monitor.notifications),
    audit,
  };
}

function summarizeAlert({
  kind,
  subject,
  detail,
  command,
  sinceNs,
  endedNs,
  count,
  ...about
}: Alert): DeskAlertSummary {
  const { name: alert, severity, runbook } = kind;
  return {
    alert,
    severity,
    subject,
    ...aboutOf(about),
    detail,
    ...(command !== undefined && { command }),
    sinceNs,
    endedNs: endedNs ?? null,
    count,
    runbook,
  };
}
