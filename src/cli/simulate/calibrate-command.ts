import { existsSync, statSync } from "node:fs";
import { basename, resolve } from "node:path";
import { ExitCode, UserError } from "../../core/errors.ts";
import { beginPhase } from "../../core/phase.ts";
import { parseColumns } from "../../data/columns/named-columns.ts";
import { type CalibrateOptions, calibrate } from "../../lab/twin/calibrate.ts";
import { twinFindings } from "../../lab/twin/report/findings.ts";
import { twinPage } from "../../lab/twin/report/twin-page.ts";
import type { TwinOptions } from "../../lab/twin/twin.ts";
import { onInterrupt } from "../shell/interrupt.ts";
import { nextStep } from "../shell/next-step.ts";
import { ProgressBar } from "../shell/progress.ts";
import { commandLine } from "../shell/shell-word.ts";
import { createTerminal } from "../shell/terminal.ts";
import { writeOutput } from "../shell/write-output.ts";
import { twinText } from "./calibrate-text.ts";

/** Of the progress bar, where a report follows. */
const FIT_SHARE = 0.35;

export interface CalibrateCommandOptions extends Pick<
  CalibrateOptions,
  "symbol" | "timeZone" | "dateOrder" | "decimalMark" | "stamps" | "priceScale" | "tick" | "lot"
> {
  readonly out?: string;
  /** As a share of the price. */
  readonly spread?: number;
  readonly columns?: string;
  readonly report: boolean;
  readonly force?: boolean;
  readonly json?: boolean;
  readonly quiet?: boolean;
}

/** `tradeswarm calibrate`. Any verdict is a success. @returns the exit code */
export async function calibrateCommand(
  file: string,
  options: CalibrateCommandOptions,
  args: readonly string[],
): Promise<number> {
  const { out = defaultName(file), symbol, timeZone, dateOrder, spread, report: isJudged } = options;
  const page = `${out}.html`;
  if (!/\.ya?ml$/.test(out)) throw new UserError(`--out: expected a name that ends in .yaml, found ${out}`);
  for (const path of isJudged ? [out, page] : [out]) checkFree(path, file, options);
  const columns = options.columns === undefined ? undefined : parseColumns(options.columns);
  const terminal = createTerminal(options);
  const bar = new ProgressBar(terminal);
  using _ = beginPhase("fitting the twin", { isLong: true });
  const { signal, release } = onInterrupt();
  const showing = (from: number, to: number, state: string): TwinOptions => ({
    onProgress: (share, stage) => {
      if (signal.aborted) throw new UserError(`interrupted: ${state}`, { exitCode: ExitCode.interrupted });
      bar.update(from + share * (to - from), stage);
    },
  });
  try {
    const fitting = showing(0, isJudged ? FIT_SHARE : 1, "nothing was written");
    const twin = await calibrate(file, {
      symbol,
      timeZone,
      dateOrder,
      decimalMark: options.decimalMark,
      stamps: options.stamps,
      priceScale: options.priceScale,
      columns,
      tick: options.tick,
      lot: options.lot,
      spreadBps: spread && spread * 1e4,
      ...fitting,
    });
    fitting.onProgress?.(1, "writing the scenario");
    writeOutput(out, twin.text);
    const stale = existsSync(page) ? `; ${page} is that of an earlier twin` : "";
    const unjudged = `${out} was written without a report${stale}`;
    const judgement = isJudged ? await twin.judge(showing(FIT_SHARE, 1, unjudged)) : undefined;
    bar.clear();
    if (judgement === undefined) terminal.log(`note: ${unjudged}`);
    else writeOutput(page, twinPage(twin, judgement, commandLine(args)));
    if (options.json === true) {
      const files = { scenario: out, report: judgement && page };
      const findings = judgement && twinFindings(judgement);
      terminal.outJson({ symbol: twin.symbol, source: twin.source, files, findings, notes: twin.notes, ...judgement });
    } else {
      const files = `Scenario: ${out}${isJudged ? `\nReport: ${page}` : ""}`;
      terminal.out(`${twinText(twin, judgement)}\n\n${files}\n${nextStep(["run", out, "--seed", "7"])}`);
    }
    return ExitCode.ok;
  } finally {
    bar.clear();
    release();
  }
}

function defaultName(file: string): string {
  return `${basename(resolve(file)).replace(/\.\w+(?:\.(?:gz|zst|zip))?$/, "")}.yaml`;
}

/** Users put their fees and agents into a twin's file, so even one that this command wrote is kept. */
function checkFree(path: string, input: string, { force }: CalibrateCommandOptions): void {
  if (!existsSync(path)) return;
  if (resolve(path) === resolve(input))
    throw new UserError(`${path} is the input: expected market data, and another name for --out`);
  if (!statSync(path).isFile()) throw new UserError(`--out: ${path} exists and is not a file`);
  if (force !== true) throw new UserError(`${path} exists: choose another name with --out, or replace it with --force`);
}
