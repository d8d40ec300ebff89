import { adviserCaveats, advisersTable, adviserSummaries } from "../../results/performance/findings/advisers.ts";
import { DecisionLog } from "../../desk-host/decision-log.ts";
import type { BacktestOptions, BacktestRecord } from "../backtest-record.ts";
import { advisersOf } from "./advised.ts";
import type { Asking } from "../host/bar-mail.ts";

const NEVER_ASKED = {
  check: "advisers",
  severity: "warning",
  sentence: "No adviser was asked after the warm-up, so these results say nothing about a model.",
} as const;

/** Plays a backtest, and adds to its record what the advisers have answered and cost. */
export function* withAdviceTotals(
  options: BacktestOptions,
  play: (options: BacktestOptions) => Asking<BacktestRecord>,
): Asking<BacktestRecord> {
  const log = new DecisionLog();
  if (options.onDecision !== undefined) log.listeners.add(options.onDecision);
  const record = yield* play({ ...options, onDecision: (event) => log.add(event) });
  const memberOf = (agent: string): string | undefined =>
    record.members?.find(({ agents }) => agents.includes(agent))?.name;
  const advisers = adviserSummaries(log.totals, memberOf);
  if (advisers.length === 0 && advisersOf(options.agent).length === 0) return record;
  if (advisers.length === 0) return { ...record, advisers, findings: [NEVER_ASKED, ...(record.findings ?? [])] };
  const { stamps, findings } = adviserCaveats(advisers);
  return {
    ...record,
    advisers,
    stamps: [...(record.stamps ?? []), ...stamps],
    findings: [...findings, ...(record.findings ?? [])],
    tables: [...(record.tables ?? []), advisersTable(advisers)],
  };
}
