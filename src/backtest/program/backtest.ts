import * as z from "zod";
import { throwDescribed, UserError } from "../../core/errors.ts";
import { performanceOf } from "../../results/performance/performance.ts";
import { resultsOf } from "../../results/performance/results.ts";
import type { MemberTrack, TrackFill, TrackRecord } from "../../results/performance/track-record.ts";
import { codeFiles } from "../replay/backtest-manifest.ts";
import { backtestSummary, storeBacktest } from "../results/backtest-output.ts";
import type { BacktestSummary } from "../results/backtest-output.ts";
import { runChecked } from "../checked-backtest.ts";
import { withLuck } from "../luck/backtest-luck.ts";
import { checkRequest, type LuckRequest } from "../luck/luck-request.ts";
import { prepare } from "./options.ts";
import type { LabOptions } from "./options.ts";
import { CONFIRM_COST, LUCK_SHAPE, workersFor } from "./workers.ts";
import { type DatedTrade, RecordDays } from "../../results/performance/record-days.ts";
import { openAdvice } from "../advice/open-advice.ts";
import { A_REPEAT_COUNT, isRepeatCount } from "../repeat/repeat-count.ts";
import { asOneRun, hasAnswers } from "../repeat/one-run.ts";
import { openRepeats } from "../repeat/open-repeats.ts";

export interface BacktestCall extends LabOptions, LuckRequest {
  /** `false` skips the reruns, as `--no-check` does; `true` adds those of `--check`. */
  readonly check?: boolean;
  /** Fixed answers to compare the advisers' model with, such as "risk.share=1". */
  readonly against?: string | readonly string[];
  /** How many times to run a strategy that has advisers or services, to measure the model's dice. */
  readonly repeat?: number;
}

/** What a run did. Times are Unix milliseconds, and money is in the account's currency. */
export interface Trading extends Pick<TrackRecord, "weights"> {
  readonly trades: readonly DatedTrade[];
  readonly openTrades: readonly DatedTrade[];
  readonly fills: readonly (TrackFill & { readonly tradingDay: string })[];
  /** At the start, where `tradingDay` is empty, and at the end of each trading day. */
  readonly equity: readonly {
    readonly timeMs: number;
    readonly equity: number;
    readonly benchmark: number;
    readonly tradingDay: string;
  }[];
  /** Of a swarm, by member and at the times of `equity`: its profit so far, and what 1 given to it has grown to. */
  readonly memberCurves?: Readonly<Record<string, Pick<MemberTrack, "profit" | "growth">>>;
}

export type BacktestResult = BacktestSummary & Trading;

/**
 * Runs a backtest, as `tradeswarm backtest` does.
 * @example const { performance, trades } = await backtest({ strategy: "dip.ts", data: "data/", fee: "0.05%" });
 * @throws {UserError} for bad options or data, and if the strategy fails
 */
export function backtest(options: BacktestCall): Promise<BacktestResult> {
  return runBacktestCall(options).catch(throwDescribed);
}

async function runBacktestCall(options: BacktestCall): Promise<BacktestResult> {
  const started = new Date();
  using prepared = await prepare("backtest", options, {
    check: z.boolean(),
    against: z.string().or(z.array(z.string())),
    repeat: z.custom(isRepeatCount, `expected ${A_REPEAT_COUNT}`),
    ...LUCK_SHAPE,
  });
  const { file, sources } = prepared;
  const { runs, check, luck, against } = options;
  const request = { ...options, against: typeof against === "string" ? [against] : against };
  await using advice = await openAdvice({ ...prepared, request, runs });
  const { inputs, settings } = advice ?? prepared;
  const data = sources.data.filter((source) => typeof source === "string");
  const hasArrays =
    data.length < sources.data.length || (sources.extraData ?? []).some((each) => each.data !== undefined);
  if (runs !== undefined && (file === undefined || hasArrays))
    throw new UserError("backtest: runs: a stored run must be repeatable, so its strategy and data must be files");
  checkRequest(options, { file, inputs, runs: 1, option: CONFIRM_COST });
  const repeated = await openRepeats({ file, inputs, settings }, options.repeat);
  const first = await runChecked({
    file,
    inputs,
    settings,
    isChecked: check !== false,
    isThorough: check === true,
    isCompared: false,
    isCostConfirmed: options.confirmCost,
    keepsConsole: true,
    keepsCharts: runs !== undefined,
    onDecision: advice?.onDecision,
    choices: repeated?.choices,
  });
  const alone = (await repeated?.completed(first)) ?? (hasAnswers(first) ? asOneRun(first) : first);
  const real = (await advice?.compared(alone)) ?? alone;
  const checked =
    luck === undefined || repeated?.stop !== undefined
      ? real
      : await withLuck(
          real,
          { ...options, luck },
          workersFor({ file, inputs, settings, confirmCost: options.confirmCost }),
          runs,
        );
  const stored =
    runs === undefined || file === undefined
      ? undefined
      : storeBacktest(checked, {
          runs,
          started,
          command: "backtest() in a program",
          code: codeFiles(file),
          sources: { ...sources, data },
          inputs,
          settings,
        });
  if (stored !== undefined) advice?.storeDecisions(stored.directory.path);
  if (repeated?.stop !== undefined) throw repeated.stop;
  const results =
    stored?.results ?? resultsOf({ ...checked.record, trials: { sharpes: [performanceOf(checked.record).sharpe] } });
  return { ...backtestSummary(checked, results, stored?.directory.path), ...tradingOf(checked.record) };
}

export function tradingOf(record: TrackRecord): Trading {
  const { weights, daily, startingCash } = record;
  const days = new RecordDays(record);
  const equity = daily.timeMs.map((timeMs, day) => ({
    timeMs,
    equity: daily.equity[day],
    benchmark: (startingCash * daily.price[day]) / daily.price[0],
    tradingDay: days.ofPoint(timeMs, day),
  }));
  const trades = record.trades.map((trade) => days.dated(trade));
  const openTrades = record.openTrades.map((trade) => days.dated(trade));
  const fills = record.fills.map((fill) => ({ ...fill, tradingDay: days.ofFill(fill) }));
  const curves = record.members?.map(({ name, profit, growth }) => [name, { profit, growth }] as const);
  return { trades, openTrades, fills, weights, equity, ...(curves && { memberCurves: Object.fromEntries(curves) }) };
}
