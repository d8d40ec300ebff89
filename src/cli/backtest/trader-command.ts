import { join } from "node:path";
import { ExitCode, UserError } from "../../core/errors.ts";
import { codeFiles } from "../../backtest/replay/backtest-manifest.ts";
import { backtestSummary } from "../../backtest/results/backtest-output.ts";
import { baselinesOf, comparisonOf, regimesOf } from "../../backtest/trader/evaluation.ts";
import { randomBaselines } from "../../backtest/trader/random-baseline.ts";
import { storeSwarmWithTraders, storeTrader } from "../../backtest/trader/stored-trader.ts";
import {
  costUsd,
  failedDecisions,
  pairingTable,
  reportedRecord,
  reportedSwarm,
} from "../../backtest/trader/trader-report.ts";
import { checkCandles } from "../../backtest/histories/other-history.ts";
import { checkAllHistories } from "../../backtest/luck/luck-request.ts";
import { withLuck } from "../../backtest/luck/backtest-luck.ts";
import { isSwarmFile } from "../../loading/inputs/swarm-file.ts";
import { moneyText, plural } from "../../core/figure-text.ts";
import { summaryOf } from "../../results/performance/result-summary.ts";
import { resultsText } from "../../results/report/results/results-text.ts";
import type { ReportTable } from "../../results/report/table.ts";
import { commandLine } from "../shell/shell-word.ts";
import { reportTableText } from "../shell/table-text.ts";
import { createTerminal } from "../shell/terminal.ts";
import { logInstruments, periodWarnings } from "./backtest-command.ts";
import type { BacktestCommandOptions } from "./backtest-command.ts";
import { luckLines } from "./luck-text.ts";
import { previousRunLine } from "./previous-run-line.ts";
import { repeatText } from "./repeat-text.ts";
import { marketModelOf } from "./market-options.ts";
import { planSwarmTraders } from "./trader-swarm.ts";
import { planTraders } from "./trader-plan.ts";
import type { TraderFlags, TraderPlan } from "./trader-plan.ts";
import { type CacheReach, TraderRuns } from "./trader-runs.ts";
import { ownNotes } from "../../backtest/inputs/extra-data.ts";
import { CACHE_FILE } from "../../backtest/model-calls/capped-model.ts";

export interface TraderCommandOptions extends BacktestCommandOptions, TraderFlags {
  readonly dryRun?: boolean;
}

/** `tradeswarm backtest <scenario>`. Of a trader that is stopped, only the answers are written. @returns the exit code */
export async function traderCommand(
  file: string,
  options: TraderCommandOptions,
  args: readonly string[],
): Promise<number> {
  const [terminal, started] = [createTerminal(options), new Date()];
  const code = isSwarmFile(file) ? codeFiles(file) : undefined;
  const { plan, traders } = await openTraders(file, options);
  const { sources, inputs, settings, entrants, usdMax, tokensMax } = plan;
  const { luck, dryRun: isDry = false } = options;
  checkAllHistories(options);
  if (luck !== undefined) {
    checkCandles([inputs.bars, ...inputs.others], "the luck test");
    traders.checkCostConfirmed(luck + 1, options);
  }
  const cached = await traders.rehearse();
  terminal[isDry && options.json !== true ? "out" : "log"](planText(plan, cached));
  for (const warning of [...periodWarnings(inputs, sources), ...inputs.warnings]) terminal.log(`warning: ${warning}`);
  for (const note of ownNotes(inputs.dataFindings)) terminal.log(note);
  if (isDry) {
    if (options.json === true)
      terminal.outJson({
        expected: entrants.map(({ expected }) => expected),
        runs: plan.runs,
        cached,
        usdMax,
        tokensMax,
      });
    return ExitCode.ok;
  }

  const { runs, stop } = await traders.finish();
  if (luck !== undefined && stop === undefined)
    runs[0] = await traders.lend((workers) => withLuck(runs[0], { ...options, luck }, workers, options.runs));
  const store = (at: number, tables: readonly ReportTable[]): ReturnType<typeof storeTrader> & { summary: object } => {
    const storing = { runs: options.runs, started, command: commandLine(args), sources, inputs, settings };
    if (code !== undefined) {
      const run = { ...runs[at], record: reportedSwarm(runs[at], entrants[at].rows) };
      const stored = storeSwarmWithTraders(run, { ...storing, code });
      return {
        ...stored,
        summary: { ...backtestSummary(run, stored.results, stored.directory.path), models: run.allTotals },
      };
    }
    const randoms = randomBaselines(runs[at].record, inputs, settings);
    const evaluation = {
      baselines: baselinesOf(runs[at].record, randoms),
      regimes: regimesOf(runs[at].record, randoms),
    };
    const run = {
      ...runs[at],
      record: reportedRecord(runs[at], evaluation, { assumptions: entrants[at].rows, tables }),
    };
    const stored = storeTrader(run, storing);
    const model = { ...run.totals, costUsd: costUsd(run) };
    return {
      ...stored,
      summary: { ...backtestSummary(run, stored.results, stored.directory.path), model, ...evaluation },
    };
  };
  // Once every trader has a whole run, a stop in the further ones still leaves the full report.
  if (stop !== undefined && runs.length < entrants.length) {
    for (const [at, { trader }] of runs.entries())
      terminal.log(`${trader.name} has finished. Report: ${store(at, []).directory.report}`);
    throw stop;
  }
  const rivals = runs.slice(1).map((run, at) => {
    const [{ label }, pairing] = [entrants[at + 1], comparisonOf(runs[0], run)];
    const { summary, directory } = store(at + 1, []);
    return {
      table: pairingTable([runs[0], run], label, pairing),
      line: `Report of ${run.trader.name}: ${directory.report}`,
      // The rival's own `verdict` takes the place of the pairing's.
      summary: { label, ...pairing, comparison: pairing.verdict, ...summary },
    };
  });
  // Stored last, so that it is the latest run.
  const { directory, results, summary } = store(
    0,
    rivals.map((rival) => rival.table),
  );
  if (options.json === true) terminal.outJson({ ...summary, against: rivals.map((rival) => rival.summary) });
  else {
    if (!terminal.isQuiet) logInstruments(terminal, runs[0].record);
    const { doubts } = summaryOf(results);
    const ofRepeat = repeatText(results, doubts);
    const tables = (results.record.tables ?? []).map((each) => `${reportTableText(each)}\n`);
    terminal.out(
      [
        resultsText(results) + luckLines(runs[0].luck, results, doubts).slice(0, -1),
        ...tables,
        ...(ofRepeat === "" ? [] : [`${ofRepeat}\n`]),
        ...rivals.map(({ line }) => line),
        `${rivals.length === 0 ? previousRunLine(directory.path) : ""}Report: ${directory.report}`,
      ].join("\n"),
    );
    if (!terminal.isQuiet) terminal.out(`Next: ${commandLine(["decisions", directory.path])}`);
  }
  if (stop !== undefined) throw stop;
  const dead = runs.flatMap((run) => run.allTotals).find((totals) => failedDecisions({ totals }) === totals.decisions);
  if (dead !== undefined)
    throw new UserError(`every decision of ${dead.agent} failed, the last with: ${dead.lastFailure}`, {
      exitCode: ExitCode.failed,
    });
  return options.dashboard === true
    ? (await import("../start/dashboard-command.ts")).showBacktest(directory.path, options)
    : ExitCode.ok;
}

/** Reads and checks everything before anything is paid. @throws {UserError} */
export async function openTraders(
  file: string,
  options: TraderCommandOptions,
): Promise<{ plan: TraderPlan; traders: TraderRuns }> {
  const plan = await (isSwarmFile(file) ? planSwarmTraders : planTraders)(file, options);
  if (options.queueUrl !== undefined || (marketModelOf(options, plan.inputs)?.layer ?? "bars") !== "bars")
    throw new UserError("an AI trader's backtest runs here, on plain bars: leave out --queue and --market");
  return { plan, traders: new TraderRuns(plan, join(options.runs, CACHE_FILE), createTerminal(options)) };
}

function planText({ entrants, runs, usdMax, tokensMax }: TraderPlan, cached: CacheReach): string {
  const lines = entrants.flatMap(({ rows }) => rows.map(([name, text]) => `${name}: ${text}`));
  if (runs > 1)
    lines.push(`Repeats: ${runs} runs${entrants.length > 1 ? " of each trader" : ""}, at ${runs} times that cost`);
  const restUsd = entrants.reduce(
    (sum, { expected }, at) => sum + runs * (expected.usd?.[0] ?? 0) * (1 - cached.shares[at]),
    0,
  );
  const done = cached.shares.reduce((sum, share) => sum + share, 0) / entrants.length;
  const roomUsd = Math.max(0, usdMax - cached.usd);
  const rest = restUsd > 0 ? `; the rest costs about ${moneyText(restUsd)} USD or more` : "";
  const reach =
    done === 1
      ? `${runs === 1 ? "the whole run" : "all runs"}, so nothing will be paid`
      : `${Math.floor(100 * done)}% of the ${runs === 1 ? "run" : "runs"} and count towards the cap${rest}`;
  if (cached.answers > 0) lines.push(`Cached: earlier answers (${cached.answers}) cover ${reach}`);
  const caps = [
    ...(entrants.some(({ expected }) => expected.usd !== null) ? [`${moneyText(usdMax)} USD (--max-cost)`] : []),
    ...(tokensMax < Infinity ? [`${plural(tokensMax, "token")} (--max-tokens)`] : []),
  ];
  const outlook =
    restUsd > roomUsd
      ? `; it is likely to stop at about ${Math.floor(100 * (done + ((1 - done) * roomUsd) / restUsd))}%, and can be resumed`
      : "";
  // What the traders share is said once.
  const told = lines.filter((line, at) => line.startsWith("Expected") || lines.indexOf(line) === at);
  return [...told, `Cap: ${caps.join(" and ")}${outlook}`].join("\n");
}
