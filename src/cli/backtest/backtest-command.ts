import { basename } from "node:path";
import { joinedPair } from "../../core/symbol-spelling.ts";
import { arePairsOfCoins } from "../shell/next-step.ts";
import { ExitCode, UserError } from "../../core/errors.ts";
import { beginPhase } from "../../core/phase.ts";
import { withConsole } from "../../backtest/host/agent-console.ts";
import {
  barsOf,
  loadInputs,
  type BacktestInputs,
  type BacktestSources,
} from "../../backtest/inputs/backtest-inputs.ts";
import { codeFiles } from "../../backtest/replay/backtest-manifest.ts";
import { backtestSummary, storeBacktest, type StoredBacktest } from "../../backtest/results/backtest-output.ts";
import { runChecked, type CheckedBacktest, type Checks } from "../../backtest/checked-backtest.ts";
import { instrumentRows } from "../../backtest/instruments/describe-instruments.ts";
import { MARKET_LAYERS } from "../../backtest/layers/market-layers.ts";
import { connectedPeerOf } from "../../backtest/model-calls/paid-calls.ts";
import { DAY_MS, timeText } from "../../data/time/bar-time.ts";
import type { Parcel } from "../../lab/fleet/work.ts";
import { isTrader, type Swarm } from "../../loading/inputs/swarm-file.ts";
import type { ManifestFile } from "../../loading/manifest.ts";
import type { Results } from "../../results/performance/results.ts";
import type { Finding } from "../../model/finding.ts";
import type { DashboardAddress } from "../../dashboard/dashboard-server.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { keepYoungGenerationSmall, withBacktestFlags } from "../shell/collector-flags.ts";
import { onInterrupt, READER_GONE } from "../shell/interrupt.ts";
import { ProgressBar } from "../shell/progress.ts";
import { commandLine } from "../shell/shell-word.ts";
import { createTerminal } from "../shell/terminal.ts";
import type { BacktestFlags } from "./backtest-options.ts";
import { marketModelOf, readsBook, type MarketFlags } from "./market-options.ts";
import { checkRequest, type LuckRequest } from "../../backtest/luck/luck-request.ts";
import { CONFIRM_COST } from "./luck-options.ts";
import { openFleet } from "./open-fleet.ts";
import { isFromPython, outsideTestsOf, type PythonFlags } from "./python-flags.ts";
import { DataNotices } from "./data-notices.ts";
import type { BacktestRecord } from "../../backtest/backtest-record.ts";
import { divisionText, type VenuePart } from "../../backtest/venues/backtest-venues.ts";
import { stepByVerdict } from "./step-by-verdict.ts";
import { type Check, pendingFinding } from "../../backtest/checks/check.ts";
import { mayMeetDefaultLimits } from "../../backtest/checks/default-limits.ts";
import { Interrupted } from "../../backtest/engine/interruption.ts";
import { LUCK } from "../../backtest/luck/luck.ts";
import { asOneRun, hasAnswers, REPEAT } from "../../backtest/repeat/one-run.ts";
import { openRepeats } from "../../backtest/repeat/open-repeats.ts";
import type { AdviceFlags } from "./advice-flags.ts";
import { backtestText, uncheckedLine } from "./backtest-text.ts";
import { previousRunLine } from "./previous-run-line.ts";
import { CtrlC } from "./ctrl-c.ts";
import { openAdvisers } from "./open-advisers.ts";
import { NeedsDesk } from "../../backtest/swarm/needs-desk.ts";
import { readsFundingRate } from "../../backtest/replay/strategy-sources.ts";
import { strategyRequest } from "./strategy-request.ts";

const INSTRUMENT_ROWS_MAX = 6;

export interface BacktestCommandOptions extends AdviceFlags, BacktestFlags, LuckRequest, MarketFlags, PythonFlags {
  readonly against?: readonly string[];
  readonly repeat?: number;
  readonly workers?: number;
  readonly check?: boolean;
  readonly cache?: boolean;
  readonly dashboard?: boolean;
  readonly port?: DashboardAddress;
  readonly runs: string;
  readonly json?: boolean;
  readonly quiet?: boolean;
}

/**
 * `tradeswarm backtest <agent>`. The run is stored once it has succeeded, and then checked and printed.
 * @param named the files as the user has listed them
 * @returns the exit code
 */
export async function backtestCommand(
  file: string,
  options: BacktestCommandOptions,
  args: readonly string[],
  named: readonly string[] = [file],
): Promise<number> {
  const terminal = createTerminal(options);
  const request = await strategyRequest(file, options);
  const { sources: files, swarm } = request;
  const sources = {
    ...files,
    readsBook: readsBook(options),
  };
  const bar = new ProgressBar(terminal);
  const started = new Date();
  try {
    const code = codeFiles(file);
    const loaded = await withConsole("stderr", () =>
      loadInputs(sources, (share) => bar.update(share, "reading"), request.code),
    );
    const marketModel = marketModelOf(options, { ...loaded, isSwarm: swarm !== undefined });
    const settled = { ...request.settingsFor(loaded), marketModel };
    const unadvised = { file, inputs: loaded, settings: settled };
    await using paying = new AsyncDisposableStack();
    const advice = paying.use(await openAdvisers(unadvised, options, bar));
    const { inputs, settings } = advice ?? unadvised;
    const show = (share: number, text: string): void => bar.update(share, text);
    if (options.repeat !== undefined && options.queueUrl !== undefined)
      throw new UserError(
        "--queue: the runs of --repeat share one cache and one cap, which other machines cannot reach: leave it out",
      );
    const repeated = await openRepeats({ file, inputs, settings, show }, options.repeat);
    bar.clear();
    // V8 may otherwise double it during a long recording, although no more is in use.
    if (inputs.book !== undefined) keepYoungGenerationSmall();
    const notices = new DataNotices(terminal, options);
    notices.beforeRun(inputs, [
      ...symbolWarnings(sources),
      ...periodWarnings(inputs, sources),
      ...warningsOf(inputs, code, swarm),
    ]);
    const paysForLayers = options.compare === true && connectedPeerOf(file) !== undefined;
    checkRequest(options, { file, inputs, runs: paysForLayers ? 1 + MARKET_LAYERS.length : 1, option: CONFIRM_COST });
    const checks = {
      isChecked: options.check !== false,
      isThorough: options.check === true,
      isCompared: options.compare === true,
      isCostConfirmed: options.confirmCost === true,
      outsideTests: await outsideTestsOf(options),
    };
    const isPlayedOnce = !checks.isChecked && !checks.isCompared && (options.against ?? options.repeat) === undefined;
    const [book, ...otherBooks] = [inputs.book, ...(inputs.otherBooks ?? [])].map(
      (each) => each && { ...each, isPlayedOnce },
    );
    const isTold = options.json !== true && !terminal.isQuiet;
    const storing = { runs: options.runs, started, command: commandLine(args), code, sources, inputs, settings };
    const isReportLate = checks.isChecked && isFromPython(options);
    using checking = new DisposableStack();
    let kept: { readonly stored: StoredBacktest; readonly ctrlC: CtrlC } | undefined;
    const keep = (sofar: CheckedBacktest, pending: readonly Check[]): NonNullable<typeof kept> => {
      const ctrlC = checking.use(new CtrlC());
      // A reader such as `head` leaves early, and the report is still completed.
      process.stdout.on(READER_GONE, goOn);
      checking.defer(() => process.stdout.off(READER_GONE, goOn));
      const stored = storeBacktest(withUnfinished(sofar, options), { ...storing, isReportLate });
      advice?.storeDecisions(stored.directory.path);
      bar.clear();
      const { record } = sofar;
      // A queue's worker could not print the division at the start.
      if (isTold) logInstruments(terminal, options.queueUrl === undefined ? { ...record, venues: undefined } : record);
      notices.notes(record.findings);
      const isLast = pending.length === 0 && unfinishedFindings(sofar, options).length === 0;
      if (isTold && !isLast) terminal.log(uncheckedLine(stored.results));
      kept = { stored, ctrlC };
      return kept;
    };
    using _ = beginPhase("running the backtest");
    let checked =
      options.queueUrl === undefined
        ? await withBacktestFlags(barsOf(inputs), () =>
            runChecked({
              ...checks,
              file,
              inputs: { ...inputs, book, otherBooks },
              settings,
              show,
              onRun: (sofar, pending) => keep(sofar, pending).ctrlC,
              onDecision: advice?.onDecision,
              choices: repeated?.choices,
              onDivided: isTold
                ? (venues, currency) => logInstruments(terminal, { instruments: [], venues, currency })
                : undefined,
            }),
          )
        : await runQueued(
            options.queueUrl,
            (await import("../../lab/fleet/pack-work.ts")).packAgent(sources, inputs, settings),
            checks,
            { ...options, bar },
          );
    const { stored, ctrlC } = kept ?? keep(checked, []);
    const { directory } = stored;
    const complete = (): Results => stored.complete(withUnfinished(checked, options));
    let results =
      checks.isChecked || checks.isCompared || mayMeetDefaultLimits(checked.record) ? complete() : stored.results;

    const { against, luck } = options;
    if (repeated !== undefined) {
      checked = await repeated.completed(checked, ctrlC);
      results = complete();
    }
    if (advice !== undefined && against !== undefined) {
      checked = await unlessInterrupted(checked, ctrlC, () => advice.compared(checked, show, ctrlC));
      results = complete();
    }
    if (luck !== undefined && repeated?.stop === undefined) {
      const { withLuck } = await import("../../backtest/luck/backtest-luck.ts");
      const { withWorkers } = await import("./with-workers.ts");
      const job = { sources, inputs, settings, bar, runs: luck };
      checked = await unlessInterrupted(checked, ctrlC, () =>
        withWorkers(job, options, (workers) => withLuck(checked, { ...options, luck }, workers, options.runs)),
      );
      results = complete();
    }
    bar.clear();
    await paying.disposeAsync();
    const unfinished = unfinishedFindings(checked, options);
    if (options.json === true) terminal.outJson(backtestSummary(checked, results, directory.path));
    else
      terminal.out(
        `${backtestText(checked, results, notices)}${previousRunLine(directory.path)}Report: ${directory.report}`,
      );
    checking.dispose();
    if (repeated?.stop !== undefined) throw repeated.stop;
    if (ctrlC.signal.aborted || unfinished.length > 0) {
      terminal.log("Interrupted. The result is kept, with the checks that had ended.");
      return ExitCode.interrupted;
    }

    const { record } = checked;
    if (isTold && advice !== undefined)
      terminal.out(`Questions and answers: ${commandLine(["decisions", directory.path])}`);
    const next = isTold
      ? stepByVerdict({ file, named, args, options, record, inputs, settings, results, luck: checked.luck })
      : undefined;
    if (next !== undefined) terminal.out(next);
    if (options.dashboard === true)
      return await (await import("../start/dashboard-command.ts")).showBacktest(directory.path, options);
    return ExitCode.ok;
  } catch (error) {
    // Python expects the result of a backtest, and is told the command like any other program.
    if (!(error instanceof NeedsDesk) || isFromPython(options)) throw error;
    bar.clear();
    const { backtestOnDesk } = await import("./desk-backtest.ts");
    return await backtestOnDesk({ reason: error.reason, named, args }, options);
  } finally {
    bar.clear();
  }
}

function goOn(): void {
  // Without a listener, the program would exit.
}

/** Of `--repeat`, `--against` and `--luck`, if they were asked for and have not ended. */
function unfinishedFindings({ repeat, against, luck }: CheckedBacktest, options: BacktestCommandOptions): Finding[] {
  const findings: Finding[] = [];
  if (options.repeat !== undefined && repeat === undefined) findings.push(pendingFinding({ name: REPEAT }));
  if (options.against !== undefined && against === undefined) findings.push(pendingFinding({ name: "against" }));
  if (options.luck !== undefined && luck === undefined) findings.push(pendingFinding({ name: LUCK }));
  return findings;
}

function withUnfinished(checked: CheckedBacktest, options: BacktestCommandOptions): CheckedBacktest {
  const findings = [...unfinishedFindings(checked, options), ...(checked.record.findings ?? [])];
  const reported = { ...checked, record: { ...checked.record, findings } };
  return options.repeat === undefined && hasAnswers(checked) ? asOneRun(reported) : reported;
}

/** @returns the backtest with a further test, or as it was after Ctrl-C */
async function unlessInterrupted(
  checked: CheckedBacktest,
  { signal }: CtrlC,
  test: () => Promise<CheckedBacktest>,
): Promise<CheckedBacktest> {
  try {
    return signal.aborted ? checked : await test();
  } catch (error) {
    const isStopped = error instanceof UserError && (signal.aborted || error.exitCode === ExitCode.interrupted);
    if (error instanceof Interrupted || isStopped) return checked;
    throw error;
  }
}

export function logInstruments(
  terminal: ReturnType<typeof createTerminal>,
  {
    instruments,
    venues,
    currency,
  }: Pick<BacktestRecord, "instruments" | "currency"> & { readonly venues?: readonly VenuePart[] | undefined },
): void {
  if (venues !== undefined) terminal.log(`Cash: ${divisionText(venues, currency)}`);
  const rows = instrumentRows(instruments);
  for (const [symbols, text] of rows.slice(0, INSTRUMENT_ROWS_MAX)) terminal.log(`${symbols}: ${text}`);
  if (rows.length > INSTRUMENT_ROWS_MAX) terminal.log("The report describes the other instruments.");
}

async function runQueued(
  url: string,
  parcel: Parcel,
  checks: Checks,
  options: BacktestCommandOptions & { readonly bar: ProgressBar },
): Promise<CheckedBacktest> {
  const { signal, release } = onInterrupt();
  try {
    await using fleet = await openFleet(url, parcel, { ...options, signal });
    return await fleet.run({ kind: "backtest", ...checks });
  } finally {
    release();
  }
}

/** `--symbol` also names the rows of a file that has no symbols, so it would pass one coin's prices off as another's. */
function symbolWarnings({ data, reading: { symbol } }: BacktestSources): string[] {
  const [pair] = /^[A-Z\d]+USD[TC]/.exec(basename(data[0])) ?? [];
  if (symbol === undefined || pair === undefined || data.length > 1) return [];
  const isOther = arePairsOfCoins([symbol]) && joinedPair(symbol) !== pair;
  return isOther ? [`--symbol: ${data[0]} is named after ${pair}: check that it holds ${symbol}`] : [];
}

/** A period that reaches beyond the data by more than a long weekend. */
export function periodWarnings(inputs: BacktestInputs, { reading }: BacktestSources): string[] {
  const { bars, others, trainedUntilMs } = inputs;
  const { fromMs = Infinity, toMs = -Infinity } = reading;
  const traded = [bars, ...others].filter(({ role }) => role === undefined);
  const [firstMs, lastMs] = [
    Math.min(...traded.map((each) => each.firstMs)),
    Math.max(...traded.map((each) => each.lastMs)),
  ];
  const slackMs = bars.intervalMs + 4 * DAY_MS;
  const beginsLater = trainedUntilMs === undefined && firstMs - fromMs > slackMs;
  return [
    ...(beginsLater ? [`--from: the data begins later, at ${timeText(firstMs)}`] : []),
    ...(toMs - lastMs > slackMs ? [`--to: the data ends earlier, at ${timeText(lastMs)}`] : []),
  ];
}

export function warningsOf(
  { warnings, funding }: BacktestInputs,
  code: readonly ManifestFile[],
  swarm?: Swarm,
): string[] {
  if (funding !== undefined) return [...warnings];
  const strategies = swarm?.members.filter((member) => !isTrader(member)).map(({ file }) => codeFiles(file)) ?? [code];
  const doubts = strategies
    .filter((files) =>
      readsFundingRate(files.map(({ path }) => boundedFile(path, BytesMax.text).toString()).join("\n")),
    )
    .map(([{ name }]) => `${name} reads the funding rate, and there is none without --funding`);
  return [...new Set(doubts), ...warnings];
}
