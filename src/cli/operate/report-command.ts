import { existsSync, globSync, realpathSync } from "node:fs";
import { dirname, join } from "node:path";
import { z } from "zod";
import { ExitCode, UserError } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";
import { storedResult } from "../../dashboard/run-result.ts";
import { unfoldedText } from "../../results/report/results/results-text.ts";
import { hasFile, readRunJson } from "../../results/kinds/run-files.ts";
import { kindOf, runMeantBy, reportPathOf, type RunKind } from "../../results/kinds/run-kinds.ts";
import { numberText, percentText, signed } from "../../core/figure-text.ts";
import { RESULT_FILES } from "../../results/summary/session-results.ts";
import { readSummary, writeSessionReport } from "../../live/results/session-report.ts";
import { createTerminal, table } from "../shell/terminal.ts";
import { resultFigures } from "../../results/performance/results.ts";

interface ReportOptions {
  readonly json?: boolean;
}

const FIGURES: readonly (readonly [field: string, label: string, text: (value: number) => string])[] = [
  ["totalReturn", "net return", (value) => signed(percentText(value))],
  ["maxDrawdown", "max drawdown", percentText],
  ["sharpe", "Sharpe ratio", numberText],
  ["trades", "closed trades", (value) => numberText(value, 0)],
];

/** `tradeswarm report <run>`, for a run of any kind. @returns the exit code */
export async function reportCommand(path: string, options: ReportOptions): Promise<number> {
  const run = runMeantBy(path);
  const { equity } = RESULT_FILES;
  const files = existsSync(run) ? globSync([equity, `desks/*/${equity}`], { cwd: realpathSync(run) }).sort() : [];
  const deskFolders = files.map((file) => join(run, dirname(file)));
  if (deskFolders.length > 0) return renewDeskReports(deskFolders, options);

  const kind = kindOf(run);
  if (kind === undefined) throw new UserError(`${path} is no run: expected a folder such as runs/latest`);
  return showStoredReport(run, kind, options);
}

/** Only a desk's report can fall behind. Any other run has written its own when it ended. */
function showStoredReport(run: string, kind: RunKind, { json }: ReportOptions): number {
  const terminal = createTerminal({});
  const report = reportPathOf(run);
  if (!existsSync(report))
    throw new UserError(`${run} is ${kind.noun}, and has no report. ${adviceWithoutReport(kind)}`, {
      exitCode: ExitCode.inconclusive,
    });
  const { detail = "", problem, performance = {}, limited = {} } = kind.describe?.(run) ?? {};
  if (problem !== undefined) terminal.log(`warning: ${printable(problem)}`);
  if (json === true) {
    const { resultFile } = kind;
    const hasResult = resultFile !== undefined && hasFile(run, resultFile);
    terminal.outJson({ kind: kind.name, report, result: hasResult ? readRunJson(run, resultFile, z.unknown()) : null });
    return ExitCode.ok;
  }
  const figures = FIGURES.flatMap(([field, label, text]) => {
    const value = performance[field];
    if (typeof value !== "number") return [];
    const other = limited[field];
    return [[label, text(value) + (typeof other === "number" ? `, with the desk's limits ${text(other)}` : "")]];
  });
  const summary = kind.name === "backtest" ? storedResult(run)?.summary : undefined;
  if (summary !== undefined) terminal.out(unfoldedText(summary, kind.name));
  terminal.out(`${run} is ${kind.noun}`);
  if (detail !== "") terminal.out(printable(detail));
  terminal.out(table([...(summary === undefined ? figures : []), ["full report", report]], { align: "left" }));
  return ExitCode.ok;
}

function adviceWithoutReport({ name, replay }: RunKind): string {
  if (name === "desk" && typeof replay === "object") return replay.instead;
  if (replay === "tapes") return "No desk has valued its accounts yet: see tradeswarm status";
  if (replay === "journal")
    return "It may have been cut off, or still be going: tradeswarm dashboard shows its journal";
  return "Wait for it to end, or repeat its command";
}

async function renewDeskReports(folders: readonly string[], { json }: ReportOptions): Promise<number> {
  const terminal = createTerminal({});
  const desks: object[] = [];
  for (const folder of folders) {
    const summary = readSummary(folder);
    const report = summary && (await writeSessionReport(folder, summary));
    if (report === undefined) terminal.log(`${folder}: the desk has not valued its accounts yet`);
    else desks.push({ ...summary, ...resultFigures(report) });
    if (report !== undefined && json !== true) terminal.out(report.text);
  }
  if (json === true) terminal.outJson({ desks });
  return desks.length === folders.length ? ExitCode.ok : ExitCode.inconclusive;
}
