import { createHash } from "node:crypto";
import { appendFileSync, createReadStream, existsSync } from "node:fs";
import { join } from "node:path";
import { UserError } from "../../core/errors.ts";
import { DECISIONS_FILE } from "../../runs/decisions/decision-file.ts";
import { hashFile } from "../../loading/inputs/load-files.ts";
import { boundedLines, BytesMax } from "../../store/bounded-read.ts";
import type { RecordedAnswer } from "../model-calls/answers.ts";
import type { DataSources } from "../inputs/backtest-data.ts";
import type { BacktestInputs } from "../inputs/backtest-inputs.ts";
import type { StoredTrader } from "../replay/backtest-manifest.ts";
import { storeBacktest } from "../results/backtest-output.ts";
import { loadCandles, withTrader } from "./cast-trader.ts";
import type { TraderRun } from "./run-trader.ts";

/** One `RecordedAnswer` a line. Years of them could outgrow the manifest. */
const ANSWERS_FILE = "answers.jsonl";
const LINES_PER_WRITE = 500;

/** Writes an ordinary backtest's folder, and adds the answers and decisions. */
export function storeTrader(
  run: TraderRun,
  storing: Omit<Parameters<typeof storeBacktest>[1], "code">,
): ReturnType<typeof storeBacktest> {
  const answers = run.answers.map((answer) => Buffer.from(`${JSON.stringify(answer)}\n`));
  const answersSha256 = answers.reduce((sum, line) => sum.update(line), createHash("sha256")).digest("hex");
  const stored = storeBacktest(
    { ...run, answers: [] },
    { ...storing, inputs: withTrader(storing.inputs, run.trader), code: [], trader: { ...run.trader, answersSha256 } },
  );
  writeLines(join(stored.directory.path, ANSWERS_FILE), answers);
  writeLines(join(stored.directory.path, DECISIONS_FILE), run.steps);
  return stored;
}

/** Writes a swarm's folder, which has the answers in its manifest, and adds the decisions. */
export function storeSwarmWithTraders(
  run: TraderRun,
  storing: Parameters<typeof storeBacktest>[1],
): ReturnType<typeof storeBacktest> {
  const stored = storeBacktest(run, storing);
  writeLines(join(stored.directory.path, DECISIONS_FILE), run.steps);
  return stored;
}

/** Needs neither the scenario nor the cache. @throws {UserError} if the answers are missing or have changed */
export async function reloadTrader(
  trader: StoredTrader,
  run: string,
  sources: DataSources,
): Promise<BacktestInputs & { answers: RecordedAnswer[] }> {
  const path = join(run, ANSWERS_FILE);
  if (!existsSync(path) || (await hashFile(path)) !== trader.answersSha256)
    throw new UserError(`the backtest cannot be repeated: ${path} is missing or was changed after the run`);
  const answers: RecordedAnswer[] = [];
  for await (const line of boundedLines(createReadStream(path), BytesMax.text, path))
    if (line !== "") answers.push(JSON.parse(line) as RecordedAnswer);
  return { ...withTrader(await loadCandles(sources), trader), answers };
}

function writeLines(path: string, lines: readonly Buffer[]): void {
  for (let at = 0; at <= lines.length; at += LINES_PER_WRITE)
    appendFileSync(path, Buffer.concat(lines.slice(at, at + LINES_PER_WRITE)));
}
