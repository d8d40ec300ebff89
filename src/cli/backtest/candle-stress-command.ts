import { ExitCode, UserError } from "../../core/errors.ts";
import { beginPhase } from "../../core/phase.ts";
import { withConsole } from "../../backtest/host/agent-console.ts";
import { loadInputs } from "../../backtest/inputs/backtest-inputs.ts";
import { codeFiles } from "../../backtest/replay/backtest-manifest.ts";
import { checkCostConfirmed } from "../../backtest/model-calls/paid-calls.ts";
import { checkCandles, HISTORY_RULES } from "../../backtest/histories/other-history.ts";
import { type CandleStress, runsAtMost, runStress, type StressPlan } from "../../backtest/stress/run-stress.ts";
import { DEFAULT_SHOCKS, shockOf } from "../../backtest/stress/shocks.ts";
import { candleStressPage } from "../../backtest/stress/stress-page.ts";
import { doubtOf, stressFindings, stressTables, worstLossLines } from "../../backtest/stress/stress-text.ts";
import { stateKind } from "../../results/kinds/run-files.ts";
import { findingText, printedFindings } from "../../results/performance/findings/finding-text.ts";
import type { Finding } from "../../model/finding.ts";
import { ReportClock } from "../../results/report/results/clock.ts";
import { heightMark } from "../../results/report/sparkline.ts";
import { wrap } from "../../results/report/results/results-text.ts";
import { RunDirectory } from "../../runs/run-directory.ts";
import { withStoreUrls } from "../../store/s3/store-paths.ts";
import { ProgressBar } from "../shell/progress.ts";
import { commandLine } from "../shell/shell-word.ts";
import { tableText } from "../shell/table-text.ts";
import { createTerminal, styled } from "../shell/terminal.ts";
import { logInstruments, periodWarnings, warningsOf } from "./backtest-command.ts";
import { isYamlOrJson, payingMemberOf } from "./backtest-options.ts";
import { DataNotices } from "./data-notices.ts";
import { freqtradeText, withoutFreqtrade } from "./freqtrade-text.ts";
import { CONFIRM_COST } from "./luck-options.ts";
import { marketModelOf } from "./market-options.ts";
import type { TraderCommandOptions } from "./trader-command.ts";
import { withWorkers } from "./with-workers.ts";
import { keepFiles } from "../../loading/inputs/moved-files.ts";
import { isSwarmFile } from "../../loading/inputs/swarm-file.ts";
import { stepAfterStress } from "./step-by-verdict.ts";
import type { Tested } from "./steps-after.ts";
import { openAdvisers } from "./open-advisers.ts";
import { strategyRequest } from "./strategy-request.ts";

const COLUMNS = 80;
const DRAWN_COLUMNS = 60;

export interface CandleStressOptions extends TraderCommandOptions {
  readonly histories: number;
  readonly stress?: readonly string[] | undefined;
}

type Extent = Pick<StressPlan, "histories" | "shocks">;

interface Stressed {
  readonly stress: CandleStress;
  /** Left out for an AI trader. */
  readonly tested?: Tested;
}

/** `tradeswarm stress <strategy> --data` @returns the exit code */
export async function candleStressCommand(
  file: string,
  options: CandleStressOptions,
  args: readonly string[],
  named: readonly string[] = [file],
): Promise<number> {
  const terminal = createTerminal(options);
  const notices = new DataNotices(terminal, {});
  const shocks = Array.from(new Set(options.stress ?? DEFAULT_SHOCKS), (text) => shockOf(text));
  const extent = { histories: options.histories, shocks };
  const isScenario = isYamlOrJson(file) && !isSwarmFile(file);
  const code = isScenario ? [] : codeFiles(file);
  const hasTrader = isScenario || (await payingMemberOf(file, options)) !== undefined;
  const { stress, tested } = await (hasTrader ? stressTrader : stressStrategy)(file, options, extent, notices);

  const command = commandLine(args);
  const { record, ...figures } = stress;
  const findings = stressFindings(stress);
  const directory = RunDirectory.create(options.runs, `${record.name}-stress`, new Date());
  const summary = {
    ...(record.madeUp !== undefined && { madeUp: record.madeUp }),
    format: 1,
    command,
    strategy: record.name,
    currency: record.currency,
    from: new Date(record.startMs).toISOString(),
    to: new Date(record.endMs).toISOString(),
    ...figures,
    findings: printedFindings(findings),
    method: HISTORY_RULES.redrawn,
    run: withStoreUrls(directory.path),
  };
  keepFiles(directory.path, code);
  stateKind(directory.path, "candle-stress");
  directory.writeJson("stress.json", summary);
  directory.writeReport(candleStressPage(stress, command));
  if (options.json !== true) logInstruments(terminal, record);
  if (options.json === true) terminal.outJson(summary);
  else
    terminal.out(`${stressText(stress, notices.withoutRepeats({ findings }).findings)}\nReport: ${directory.report}`);
  if (stress.failures.length > 0) return ExitCode.failed;
  // The backtest of a hedged pair leads here instead of to paper.
  const next = stress.margins && tested && stepAfterStress({ ...tested, named, options }, findings);
  if (options.json !== true && !terminal.isQuiet && next !== undefined) terminal.out(next);
  return doubtOf(stress) === undefined ? ExitCode.ok : ExitCode.inconclusive;
}

async function stressStrategy(
  file: string,
  options: CandleStressOptions,
  extent: Extent,
  notices: DataNotices,
): Promise<Stressed> {
  if (options.trader !== undefined) throw new UserError(`--trader needs a scenario with an AI trader, found ${file}`);
  const request = await strategyRequest(file, options);
  const { sources, swarm } = request;
  const bar = new ProgressBar(createTerminal(options));
  const loaded = await withConsole("stderr", () =>
    loadInputs(sources, (share) => bar.update(share, "reading"), request.code),
  ).finally(() => bar.clear());
  if (loaded.usualLayer !== undefined)
    throw new UserError(
      "stress --data redraws candles, and cannot serve a strategy with books: backtest it on the recording of a wild day, or stress it on a twin with --market",
    );
  checkCandles([loaded.bars, ...loaded.others], "stress --data");
  const unadvised = {
    file,
    inputs: loaded,
    settings: { ...request.settingsFor(loaded), marketModel: marketModelOf(options, loaded) },
  };
  await using advice = await openAdvisers(unadvised, options, bar);
  const { inputs, settings } = advice ?? unadvised;
  const isConfirmed = options.confirmCost === true;
  checkCostConfirmed({ file, inputs, runs: runsAtMost(extent), isConfirmed, option: CONFIRM_COST });
  notices.beforeRun(inputs, [...periodWarnings(inputs, sources), ...warningsOf(inputs, codeFiles(file), swarm)]);
  using _ = beginPhase("running the stress tests");
  const stress = await withWorkers({ sources, inputs, settings, bar, runs: runsAtMost(extent) }, options, (workers) =>
    runStress({ ...workers, ...extent }),
  );
  return { stress, tested: { record: stress.record, inputs, settings } };
}

async function stressTrader(
  file: string,
  options: CandleStressOptions,
  extent: Extent,
  notices: DataNotices,
): Promise<Stressed> {
  const { openTraders } = await import("./trader-command.ts");
  const { plan, traders } = await openTraders(file, options);
  const { inputs, sources } = plan;
  checkCandles([inputs.bars, ...inputs.others], "stress --data");
  traders.checkCostConfirmed(runsAtMost(extent), options);
  notices.beforeRun(inputs, [...periodWarnings(inputs, sources), ...inputs.warnings]);
  return { stress: await traders.lend((workers) => runStress({ ...workers, ...extent })) };
}

function stressText(stress: CandleStress, findings: readonly Finding[]): string {
  const { record, worst } = stress;
  const indented = (text: string): string[] => wrap(text, COLUMNS - 2).map((line) => `  ${line}`);
  const [headline, ...details] = worstLossLines(stress);
  const subject = `${record.name} on ${record.market ?? record.instrument}, ${new ReportClock(record).period}`;
  const drawings = worst === null ? [] : [`equity  ${drawn(worst.path.equity)}`, `market  ${drawn(worst.path.price)}`];
  const paragraphs = [
    record.madeUp === undefined ? [] : wrap(record.madeUp, COLUMNS),
    [styled("bold", headline), ...[...details, ...drawings].flatMap((line) => indented(line))],
    withoutFreqtrade(findings).flatMap((finding) => indented(`${finding.severity}: ${findingText(finding)}`)),
    [freqtradeText(findings)].filter((text) => text !== ""),
    ...stressTables(stress).map(({ title, remark = "", ...content }) => [
      styled("bold", title),
      ...indented(remark),
      tableText({ ...content, terminalRows: Infinity }),
    ]),
    wrap(subject, COLUMNS),
  ];
  return paragraphs
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join("\n"))
    .join("\n\n");
}

/** One line of blocks. Each shows the lowest of the values that it stands for. */
function drawn(values: readonly number[]): string {
  const step = Math.ceil(values.length / DRAWN_COLUMNS);
  const lows = Array.from({ length: Math.ceil(values.length / step) }, (_, at) =>
    Math.min(...values.slice(at * step, (at + 1) * step)),
  );
  const scale = { low: Math.min(...lows), high: Math.max(...lows) };
  return lows.map((low) => heightMark(low, scale)).join("");
}
