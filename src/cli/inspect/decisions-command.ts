import { existsSync, globSync, statSync } from "node:fs";
import { join } from "node:path";

import { stringify } from "yaml";

import { ExitCode, UserError } from "../../core/errors.ts";
import { DECISIONS_FILE, readDecisions } from "../../runs/decisions/decision-file.ts";
import type { DecisionRecord } from "../../runs/decisions/decision-record.ts";
import { decisionsText } from "./decisions-text.ts";
import { createTerminal } from "../shell/terminal.ts";
import { refuseContest } from "../../runs/run-directory.ts";
import { isRefusal, orderSteps, unusedReply } from "../../runs/decisions/question-parts.ts";
import { BACKTEST_FILE } from "../../results/kinds/run-files.ts";
import { DeskFolder } from "../../live/desk/desk-folder.ts";
import { paperRunOf } from "../../live/paper/paper-folders.ts";

export interface DecisionsCommandOptions {
  readonly agent?: string | undefined;
  readonly adviser?: string | undefined;
  readonly traded?: boolean | undefined;
  readonly failed?: boolean | undefined;
  readonly search?: string | undefined;
  readonly denied?: boolean | undefined;
  readonly lessons?: boolean | undefined;
  readonly json?: boolean | undefined;
}

/** `tradeswarm decisions <run>` @returns the exit code */
export async function decisionsCommand(given: string, options: DecisionsCommandOptions): Promise<number> {
  const terminal = createTerminal({});
  if (!existsSync(given)) throw new UserError(`there is no folder ${given}`);
  const hasOwn = !statSync(given).isDirectory() || existsSync(join(given, DECISIONS_FILE));
  const folder = hasOwn ? given : (paperRunOf(new DeskFolder(given)) ?? given);
  refuseContest(folder);
  const files = globSync([DECISIONS_FILE, `results/${DECISIONS_FILE}`, `desks/*/${DECISIONS_FILE}`], {
    cwd: folder,
  }).map((file) => join(folder, file));
  if (files.length === 0)
    throw new UserError(
      `${folder} has no ${DECISIONS_FILE}: expected the folder of a run or a desk in which an AI trader has decided or an adviser was asked`,
    );
  const read = await Promise.all(files.map(readDecisions));
  for (const [index, { damagedLines }] of read.entries())
    if (damagedLines.length > 0)
      terminal.log(`${files[index]}:${damagedLines[0]}: damaged; lines left out in all: ${damagedLines.length}`);
  const all = read.flatMap(({ records }) => records);
  const agents = [...new Set(all.map(({ agent }) => agent))];
  if (options.agent !== undefined && !agents.includes(options.agent))
    throw new UserError(`--agent: expected ${agents.join(" or ")}, found ${options.agent}`);
  const advisers = [...new Set(all.flatMap(({ adviser }) => adviser ?? []))];
  if (options.adviser !== undefined && !advisers.includes(options.adviser))
    throw new UserError(
      advisers.length === 0
        ? `--adviser: no adviser was asked in ${folder}`
        : `--adviser: expected ${advisers.join(" or ")}, found ${options.adviser}`,
    );
  const hasOnlyQuestions = advisers.length > 0 && all.every(({ adviser }) => adviser !== undefined);
  // The members of a swarm may be backtested one after the other.
  if (hasOnlyQuestions) all.sort((a, b) => Date.parse(a.time) - Date.parse(b.time));
  if (options.lessons === true) {
    if (hasOnlyQuestions) throw new UserError("--lessons: only an AI trader has lessons, and this run has advisers");
    if (options.agent === undefined && agents.length > 1)
      throw new UserError(`--lessons: choose ${agents.join(" or ")} with --agent`);
    const lessons =
      all.findLast((record) => record.lessons !== undefined && record.agent === (options.agent ?? record.agent))
        ?.lessons ?? [];
    if (options.json === true) terminal.outJson({ lessons });
    else terminal.out(stringify(lessons).trimEnd());
    return ExitCode.ok;
  }
  const decisions = all.filter((record) => matches(record, options));
  if (options.json === true) terminal.outJson({ decisions });
  else {
    terminal.out(decisionsText(decisions, all));
    const showsFills = decisions.some(({ adviser, fills }) => adviser !== undefined && fills.length > 0);
    if (showsFills && existsSync(join(folder, BACKTEST_FILE)))
      terminal.out("On candles, a fill is reported at the close of the candle in which it happened.");
  }
  return ExitCode.ok;
}

function matches(record: DecisionRecord, options: DecisionsCommandOptions): boolean {
  const { agent = record.agent, adviser = record.adviser, search, denied, traded, failed } = options;
  const wasRefused = record.calls.some(({ result }) => "rule" in result) || orderSteps(record).some(isRefusal);
  return (
    agent === record.agent &&
    adviser === record.adviser &&
    (search === undefined || searchedText(record).includes(search.toLowerCase())) &&
    (denied !== true || wasRefused) &&
    (traded !== true || record.fills.length > 0) &&
    (failed !== true || record.failure !== null)
  );
}

function searchedText(record: DecisionRecord): string {
  const { id, time, wokenBy, observation, reason, failure, calls, outsideTexts = [] } = record;
  const ofQuestion =
    record.adviser === undefined ? [] : [record.tag, record.snapshot, record.answer, unusedReply(record)];
  return JSON.stringify([
    id,
    time,
    wokenBy,
    observation,
    reason,
    failure,
    calls,
    outsideTexts,
    ofQuestion,
  ]).toLowerCase();
}
