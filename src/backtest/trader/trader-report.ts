import { NO_USAGE } from "../../agents/ai/model-protocol.ts";
import { knownCostMicroUsd } from "../../agents/ai/prices.ts";
import { moneyText, numberText, percentText, plural, signed } from "../../core/figure-text.ts";
import { modelCaveats } from "../../results/performance/findings/models.ts";
import type { Finding } from "../../model/finding.ts";
import type { ReportTable } from "../../results/report/table.ts";
import type { BacktestRecord } from "../run-backtest.ts";
import { rangeText } from "../repeat/dice.ts";
import { outcomeOf } from "./evaluation.ts";
import type { Baselines, Outcome, Pairing, Regimes } from "./evaluation.ts";
import type { TraderRun } from "./run-trader.ts";
import { uncheckedColumns } from "../inputs/extra-data.ts";

export interface Evaluation {
  readonly baselines: Baselines;
  readonly regimes: Regimes;
}

/** A run's record with the stamps, findings and tables that only an AI trader has. */
export function reportedRecord(
  run: TraderRun,
  { baselines, regimes }: Evaluation,
  more: Required<Pick<BacktestRecord, "assumptions" | "tables">>,
): BacktestRecord {
  const { record, totals } = run;
  const { stamps } = modelCaveats([totals]);
  return {
    ...record,
    stamps,
    findings: [
      ...modelFindings(run),
      ...findingsOf(run, baselines),
      ...uncheckedColumns(record.ownColumns, record.ownTexts),
      ...(record.findings ?? []),
    ],
    assumptions: [...(more.assumptions ?? []), ...(record.assumptions ?? [])],
    tables: [
      baselinesTable(record, baselines),
      regimesTable(regimes),
      modelTable(run),
      ...(record.tables ?? []),
      ...(more.tables ?? []),
    ],
  };
}

export function failedDecisions({ totals }: Pick<TraderRun, "totals">): number {
  return Object.values(totals.abstentions).reduce((sum, count) => sum + count, 0);
}

/** Null if the price is unknown. */
export function costUsd({ trader, totals }: TraderRun): number | null {
  return knownCostMicroUsd(trader.settings.model, NO_USAGE) === undefined ? null : totals.costMicroUsd / 1e6;
}

export function pairingTable(
  runs: readonly TraderRun[],
  label: string,
  { weeklyGap, verdict, caveat }: Pairing,
): ReportTable {
  const { mean, low, high, count } = weeklyGap;
  const interval = count < 2 ? "no interval" : `95% interval ${change(low)} to ${change(high)}`;
  return {
    title: `Against ${label}: ${verdict === "no clear difference" ? verdict : `${runs[0].trader.name} is ${verdict}`}`,
    remark: caveat ?? `${change(mean)} a week over ${plural(count, "paired week")}, ${interval}`,
    head: ["", "return", ...(runs[0].repeat === undefined ? [] : ["all runs"]), "trades", "model cost"],
    rows: runs.map((run) => [
      `${run.trader.name}${run.totals.isStandIn ? " (stand-in)" : ""}`,
      change(outcomeOf(run.record).totalReturn),
      ...(run.repeat === undefined ? [] : [rangeText(run.repeat)]),
      numberText(run.record.trades.length, 0),
      costText(run),
    ]),
  };
}

/** What any report on a run must say about its model. */
export function modelFindings(run: TraderRun): Finding[] {
  return [
    ...modelCaveats(run.allTotals).findings,
    ...run.allTotals.flatMap((totals) => [...failureFindings({ totals })]),
  ];
}

/** A swarm's record with what must be said about its AI traders. */
export function reportedSwarm(run: TraderRun, assumptions: NonNullable<BacktestRecord["assumptions"]>): BacktestRecord {
  const { record, allTotals } = run;
  const off = allTotals.map(({ agent }) => `--weight ${agent}=0`).join(" ");
  const sentence = `Look-ahead, warm-up, delay and the swarm without each member were not checked, since each rerun would need new answers: ${off} checks the other members.`;
  return {
    ...record,
    stamps: [...new Set([...(record.stamps ?? []), ...modelCaveats(allTotals).stamps])],
    findings: [
      ...modelFindings(run),
      ...(record.findings ?? []),
      { check: "reruns", severity: "not checked", sentence },
    ],
    assumptions: [...assumptions, ...(record.assumptions ?? [])],
    tables: [
      {
        ...modelTable(run),
        rows: allTotals.map((totals) =>
          modelRow(`${totals.agent}, ${modelName(totals)}`, totals, totals.isPriceUnknown === true),
        ),
      },
      ...(record.tables ?? []),
    ],
  };
}

function* failureFindings(run: Pick<TraderRun, "totals">): Iterable<Finding> {
  const { decisions, lastFailure } = run.totals;
  const failed = failedDecisions(run);
  if (failed > 0)
    yield {
      check: "model",
      severity: 2 * failed > decisions ? "critical" : "warning",
      sentence: `${numberText(failed, 0)} of ${plural(decisions, "decision")} failed, the last with: ${lastFailure}.`,
    };
}

function* findingsOf(run: TraderRun, { random, randomBeaten }: Baselines): Iterable<Finding> {
  const { history, model } = run.totals;
  if (costUsd(run) === null)
    yield {
      check: "model cost",
      severity: "warning",
      sentence: `The price of ${model} is unknown, so the results leave out its cost: set model.usdPerMillionTokens.`,
    };
  if (history?.isContaminated === false)
    yield {
      check: "contamination",
      severity: "passed",
      sentence: `The data begins after the knowledge of ${model} ends in ${history.knowledgeEnds}.`,
    };
  const isAhead = randomBeaten === random.length;
  if (run.record.fills.length > 0)
    yield {
      check: "random baseline",
      severity: isAhead ? "passed" : "warning",
      sentence: `It beat ${randomBeaten} of ${random.length} random traders with the same turnover${isAhead ? "" : ", which chance can explain"}.`,
    };
  yield {
    check: "reruns",
    severity: "note",
    sentence: "Warm-up and delay were not checked, since each rerun would need new answers.",
  };
}

function baselinesTable(
  { name, instrument, currency }: BacktestRecord,
  { trader, hold, random, randomBeaten }: Baselines,
): ReportTable {
  const row = (label: string, { totalReturn, traded }: Outcome): string[] => [
    label,
    change(totalReturn),
    numberText(traded, 0),
  ];
  return {
    title: "Baselines",
    remark: `it beat ${randomBeaten} of ${random.length} random traders; hold pays no costs`,
    head: ["", "return", `traded, ${currency}`],
    rows: [
      row(name, trader),
      row(`hold ${instrument}`, hold),
      row("random, best", random[random.length - 1]),
      row("random, median", random[random.length >> 1]),
      row("random, worst", random[0]),
    ],
  };
}

function regimesTable({ periodDays, flatWithin, rows }: Regimes): ReportTable {
  return {
    title: "By market",
    remark: `mean return in ${periodDays} days; flat is within ${percentText(flatWithin)}`,
    head: ["", "periods", "trader", "hold", "random"],
    rows: rows.map(({ market, periods, trader, hold, random }) => [
      market,
      String(periods),
      change(trader),
      change(hold),
      change(random),
    ]),
  };
}

function modelTable(run: TraderRun): ReportTable {
  return {
    title: "Model",
    remark: "cached answers count at their first cost",
    head: ["", "decisions", "failed", "tokens", "cost"],
    rows: [modelRow(modelName(run.totals), run.totals, costUsd(run) === null)],
  };
}

function modelName({ isStandIn, model }: TraderRun["totals"]): string {
  return isStandIn ? "stand-in" : model;
}

function modelRow(label: string, totals: TraderRun["totals"], isPriceUnknown: boolean): string[] {
  const counts = [totals.decisions, failedDecisions({ totals }), totals.tokens];
  const cost = isPriceUnknown ? "unknown" : `${moneyText(totals.costMicroUsd / 1e6)} USD`;
  return [label, ...counts.map((count) => numberText(count, 0)), cost];
}

function costText(run: TraderRun): string {
  return costUsd(run) === null ? "unknown" : `${moneyText(costUsd(run))} USD`;
}

function change(fraction: number | null): string {
  return signed(percentText(fraction));
}
