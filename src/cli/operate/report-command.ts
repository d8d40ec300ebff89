import { existsSync, globSync, realpathSync } from "node:fs";
import { dirname, join } from "node:path";
import { ExitCode, UserError } from "../../core/errors.ts";
import { RESULT_FILES } from "../../runs/summary/session-results.ts";
import { readSummary, writeSessionReport } from "../../server/results/session-report.ts";
import { createTerminal } from "../shell/terminal.ts";
import { resultFigures } from "../../runs/performance/results.ts";

/** `tradeswarm report <run>` @returns the exit code */
export async function reportCommand(run: string, { json }: { readonly json?: boolean }): Promise<number> {
  const terminal = createTerminal({});
  const { equity } = RESULT_FILES;
  const files = existsSync(run) ? globSync([equity, `desks/*/${equity}`], { cwd: realpathSync(run) }).sort() : [];
  if (files.length === 0)
    throw new UserError(`${run}: expected the results of tradeswarm paper or live --results, found no ${equity}`);
  const desks: object[] = [];
  for (const folder of files.map((file) => join(run, dirname(file)))) {
    const summary = readSummary(folder);
    const report = summary && (await writeSessionReport(folder, summary));
    if (report === undefined) terminal.log(`${folder}: the desk has not valued its accounts yet`);
    else desks.push({ ...summary, ...resultFigures(report) });
    if (report !== undefined && json !== true) terminal.out(report.text);
  }
  if (json === true) terminal.outJson({ desks });
  return desks.length === files.length ? ExitCode.ok : ExitCode.inconclusive;
}
