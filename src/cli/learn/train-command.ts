import { takerCostOf } from "../../backtest/instruments/bar-market.ts";
import { hash } from "node:crypto";
import { resolve } from "node:path";
import { timeText } from "../../data/time/bar-time.ts";
import { namesText } from "../../core/names-text.ts";
import { ExitCode, UserError } from "../../core/errors.ts";
import { withConsole } from "../../backtest/host/agent-console.ts";
import { collectSamples } from "../../lab/train/collect-samples.ts";
import { trainModel } from "../../lab/train/train-model.ts";
import { type Declarations, loadDeclarations, loadTrainingData } from "../../lab/train/training-inputs.ts";
import { trainingPage } from "../../lab/train/training-page.ts";
import { reasonsOf, taskText, trainingFindings, trainingTables, leakFindings } from "../../lab/train/training-text.ts";
import type { LinearKind } from "../../learning/linear/linear-model.ts";
import { checkFit, modelText, onnxWithCard, readModel, uncheckedFeatures } from "../../learning/model-file.ts";
import type { Predictor } from "../../learning/predictor.ts";
import { modelBytes } from "../../loading/inputs/agent-models.ts";
import { ProgressBar } from "../shell/progress.ts";
import { commandLine } from "../shell/shell-word.ts";
import { createTerminal, styled, table } from "../shell/terminal.ts";
import { writeOutput } from "../shell/write-output.ts";
import { isSwarmFile } from "../../loading/inputs/swarm-file.ts";
import { requestOfFlags, type BacktestFlags } from "../backtest/backtest-options.ts";
import { recordTrials } from "../../loading/inputs/feature-checks.ts";
import type { Finding } from "../../model/finding.ts";
import { OWN_DATA, ownNotes, uncheckedColumns } from "../../backtest/inputs/extra-data.ts";
import type { PythonFlags } from "../backtest/python-flags.ts";
import { madeUpOf } from "../../data/samples/made-up.ts";

/** Features that are functions are tried for so many of the symbols. */
const TRIAL_SYMBOLS = 3;

export interface TrainOptions extends Omit<BacktestFlags, "rate" | "set" | "limit">, Pick<PythonFlags, "notes"> {
  readonly ahead: number;
  readonly out?: string;
  readonly model: LinearKind;
  readonly penalty?: number;
  readonly online?: number;
  readonly onnx?: string;
  readonly table?: string;
  readonly holdOut?: number;
  readonly json?: boolean;
  readonly quiet?: boolean;
}

/** `tradeswarm train`. Any verdict is a success. @returns the exit code */
export async function trainCommand(
  strategy: string | undefined,
  options: TrainOptions,
  args: readonly string[],
): Promise<number> {
  checkNames(options);
  const { out, model: kind, penalty, online: rate, holdOut: testShare = 0.3 } = options;
  const terminal = createTerminal(options);
  const bar = new ProgressBar(terminal);
  const outside = options.onnx === undefined ? undefined : openOutside(options.onnx);
  if (strategy !== undefined && isSwarmFile(strategy))
    throw new UserError(
      `${strategy} is a swarm, and a model learns from one strategy's features: name one of its members`,
    );
  const { sources, settings } = await requestOfFlags("", { ...options, rate: [], set: [], limit: [] });
  const { data, rows, warmUp } = await withConsole("stderr", async () => {
    const declared: Declarations = strategy === undefined ? {} : await loadDeclarations(strategy);
    const read = await loadTrainingData(sources, (share) => bar.update(share, "reading"));
    const onProgress = (share: number): void => bar.update(share, "computing features");
    return {
      warmUp: declared.bars?.warmUp,
      data: read,
      rows: collectSamples(read, { ...declared, aheadMs: options.ahead, settings, onProgress }),
    };
  }).finally(() => bar.clear());
  const names = Object.keys(rows.features);
  if (outside !== undefined) checkFit(outside.predictor, names, outside.path);
  if (rows.samples.length > 200_000) terminal.log(`Training on ${rows.samples.length} rows.`);
  const { sha256: dataSha256 } = data;
  const fees = 2 * takerCostOf(data.bars, settings);
  const { report, split, card, file } = trainModel(rows, {
    kind,
    penalty,
    rate,
    testShare,
    fees,
    sha256: dataSha256,
    outside: outside?.predictor,
  });

  const symbols = [...new Set(rows.samples.map(({ symbol }) => symbol))];
  const terms = { symbols: symbols.slice(0, TRIAL_SYMBOLS), warmUp };
  const trials = await withConsole("stderr", () => recordTrials(resolve(strategy ?? ""), card, terms));
  const bytes =
    outside === undefined ? modelText({ ...file, trials }) : onnxWithCard(outside.bytes, { ...card, trials });
  const modelSha256 = hash("sha256", bytes);
  const title = namesText(symbols);
  const madeUp = madeUpOf(data);
  if (options.notes !== false) for (const note of ownNotes(rows.findings)) terminal.log(note);
  const ofData = [...new Set([...data.dataFindings, ...(rows.findings ?? [])])];
  const findings = [
    ...ofData.filter(({ check, severity }) => severity !== "note" || (check === OWN_DATA && options.notes === false)),
    ...uncheckedColumns(rows.ownColumns),
    ...((rows.ownColumns ?? []).length === 0 ? [] : leakFindings(report)),
    ...trainingFindings(report),
    ...uncheckedFeatures({ ...card, trials }).map((name) => uncheckedFinding(name)),
  ];
  const files = { model: out, report: out && `${out}.html`, table: options.table };
  if (files.table !== undefined)
    await (await import("../../lab/train/write-table.ts")).writeTable(files.table, split, names);
  if (files.model !== undefined) writeOutput(files.model, bytes);
  const origins = {
    Command: commandLine(args),
    "SHA-256 of the data": dataSha256,
    "SHA-256 of the model": modelSha256,
  };
  if (files.report !== undefined) writeOutput(files.report, trainingPage(report, { madeUp, title, findings, origins }));

  const unseenFrom = new Date(card.trained.toMs).toISOString();
  const paragraphs = [
    ...(madeUp === undefined ? [] : [[madeUp]]),
    [`${title}: ${taskText(report)}`],
    ...Object.values(trainingTables(report)).map((cells) => [table(cells)]),
    [
      styled("bold", `Verdict: ${report.verdict}`),
      ...reasonsOf(report),
      ...findings.map(({ sentence }) => `! ${sentence}`),
    ],
    [
      ...(files.table === undefined ? [] : [`Table: ${files.table}`]),
      ...(out === undefined
        ? ["No model was written: name its file with --out."]
        : [`Model: ${out}; its backtests begin at ${timeText(card.trained.toMs)}`, `Report: ${files.report}`]),
    ],
  ];
  if (options.json === true)
    terminal.outJson({
      madeUp,
      ...report,
      findings,
      unseenFrom,
      dataSha256,
      modelSha256,
      files,
    });
  else terminal.out(paragraphs.map((lines) => lines.join("\n")).join("\n\n"));
  return ExitCode.ok;
}

function uncheckedFinding(name: string): Finding {
  const sentence = `A later change to ${name} will go unnoticed: on made-up bars it fails, stays constant, or differs from run to run.`;
  return { check: "features", severity: "warning", sentence };
}

/** An agent's loader tells the kinds of model apart by their names. */
function checkNames({ out, onnx, table: parquet, data, extraData = [] }: TrainOptions): void {
  const inputs = new Set([...data, ...extraData, onnx ?? []].flat().map((path) => resolve(path)));
  for (const [flag, path, ending] of [
    ["--onnx", onnx, ".onnx"],
    ["--out", out, onnx === undefined ? ".json" : ".onnx"],
    ["--table", parquet, ".parquet"],
  ] as const) {
    if (path === undefined) continue;
    if (!path.endsWith(ending)) throw new UserError(`${flag}: expected a name that ends in ${ending}, found ${path}`);
    if (flag !== "--onnx" && inputs.has(resolve(path)))
      throw new UserError(`${flag}: ${path} is an input, and would be overwritten`);
  }
}

function openOutside(path: string): { path: string; bytes: Buffer; predictor: Predictor } {
  const bytes = modelBytes(path);
  const { predictor, card } = readModel(bytes, path);
  if (card !== undefined)
    throw new UserError(`--onnx: ${path} was written by tradeswarm train; name the file that was exported`);
  return { path, bytes, predictor };
}
