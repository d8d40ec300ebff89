import type { LocalDays } from "../../model/trading-day.ts";
import type { DeskSummary } from "./desk-summary.ts";
import type { DecisionTotals } from "../../desk-host/decision-log.ts";
import type { FillText, ValuedFill } from "../events/desk-fills.ts";
import type { MakerParts } from "../performance/maker/maker-parts.ts";
import { addedCounts } from "../../desk-host/desk-record.ts";

/** The files in which a desk process leaves its results. Amounts are decimal text, times count from the market's start. */
export const RESULT_FILES = {
  summary: "summary.json",
  equity: "equity.ndjson",
  fills: "fills.ndjson",
  transfers: "transfers.ndjson",
  funding: "funding.ndjson",
  plots: "plots.ndjson",
  charts: "charts.ndjson",
  latestOrders: "latest-orders.ndjson",
  maker: "maker.json",
} as const;

/** A desk's summary over all its epochs in one market. */
export interface SessionSummary extends DeskSummary {
  /** Set if the desk trades on made-up prices: one sentence on how. */
  readonly madeUp?: string | undefined;
  readonly market: string;
  readonly timeNs: number;
  /** Processes that have contributed. */
  readonly epochs: number;
  /** False while the desk runs, and after it was killed. */
  readonly hasEnded: boolean;
  readonly mode?: "paper" | "live" | undefined;
  /** The desk's first instrument. */
  readonly instrument?: string;
  /** By symbol, where a market's days are not those of UTC. */
  readonly marketDays?: Readonly<Record<string, LocalDays>> | undefined;
  /** The sum of the agents' `capital`, if each has one. Returns are measured against it. */
  readonly capital?: number | undefined;
  /** The present capital, if an earlier start had more. `capital` is then the highest. */
  readonly loweredCapital?: number | undefined;
  /** The funding that a paper account lacks, as sentences. */
  readonly fundingWarnings?: readonly string[];
}

/** A valuation, in the reporting asset. */
export interface EquityRow {
  readonly timeNs: number;
  readonly epoch: number;
  /** The value of all accounts at mid prices. */
  readonly equity: string;
  /** Profit since the start at exit prices and net of fees: in all, and by agent. */
  readonly profit: string;
  readonly agents: Readonly<Record<string, string>>;
  /** Only on the desk of a swarm. */
  readonly members?: readonly (readonly [name: string, equity: string, profit: string])[];
  /** By symbol: the bid and ask behind the profit, as numbers. */
  readonly quotes?: Readonly<Record<string, readonly number[]>>;
  /** Only on a maker's desk: the parts of the profit, in the asset's smallest units. */
  readonly maker?: MakerParts;
}

export interface FillRow extends FillText {
  readonly epoch: number;
  /** Counts the agent's rows, from 1. */
  readonly number: number;
  readonly valued?: ValuedFill;
  /** The fees that nobody could price, which `fee` lacks. */
  readonly unpricedFees?: readonly { readonly asset: string; readonly amount: string }[];
  /** Only in a transfer, which changes a position without a trade: `fee`, `dust`, `outside`, `holds` or `split`. */
  readonly cause?: string;
}

/** One agent's part in a payment of funding. After a crash the same one may be written again. */
export interface FundingRow extends Pick<FillRow, "timeNs" | "epoch" | "agent" | "strategy" | "venue" | "symbol"> {
  /** The other side: the venue, or the members that held the opposite position. */
  readonly party: "venue" | "members";
  /** In the quote asset; negative if it was received. */
  readonly paid: string;
  /** The same in the reporting asset. */
  readonly valued: number;
}

/** The latest alerts and executions that a summary keeps. */
const LISTED_MAX = 1_000;

/** Adds what earlier epochs counted. Profits and scores need no adding, since the journal carries them over, and the desk's record has the agents' counts. */
export function continueSummary(earlier: SessionSummary, now: DeskSummary): DeskSummary {
  const alerts = earlier.alerts.map((alert) => ({ ...alert, endedNs: alert.endedNs ?? earlier.timeNs }));
  return {
    ...now,
    ...(earlier.aiTraders && { aiTraders: continueDecisions(earlier.aiTraders, now.aiTraders ?? []) }),
    executions: [...earlier.executions, ...now.executions].slice(-LISTED_MAX),
    alerts: [...alerts, ...now.alerts].slice(-LISTED_MAX),
    reconciliations: earlier.reconciliations + now.reconciliations,
    halts: earlier.halts + now.halts,
    quarantined: earlier.quarantined + now.quarantined,
    mismatches: addedCounts(earlier.mismatches, now.mismatches),
    alarms: addedCounts(earlier.alarms, now.alarms),
    notifications: addedCounts(earlier.notifications, now.notifications),
  };
}

function continueDecisions(earlier: readonly DecisionTotals[], now: readonly DecisionTotals[]): DecisionTotals[] {
  // A restart may give an adviser another model, which must not inherit the answers of the last.
  const keyOf = ({ agent, adviser, model }: DecisionTotals): string =>
    adviser === undefined ? agent : `${agent} ${adviser} ${model}`;
  const byKey = new Map(earlier.map((totals) => [keyOf(totals), totals]));
  for (const totals of now) {
    const before = byKey.get(keyOf(totals));
    const sum = { ...totals, abstentions: addedCounts(before?.abstentions ?? {}, totals.abstentions) };
    if (before?.isPriceUnknown) sum.isPriceUnknown = true;
    if (before?.hasAnswered === true) sum.hasAnswered = true;
    if (before?.worstCases !== undefined) sum.worstCases = before.worstCases + (totals.worstCases ?? 0);
    sum.lastFailure ??= before?.lastFailure ?? null;
    for (const key of [
      "decisions",
      "refusedCalls",
      "tokens",
      "costMicroUsd",
      "expectations",
      "expectationsMet",
    ] as const)
      sum[key] += before?.[key] ?? 0;
    byKey.set(keyOf(totals), sum);
  }
  return [...byKey.values()];
}
