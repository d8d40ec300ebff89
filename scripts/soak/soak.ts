import { randomInt } from "node:crypto";

import type { Choice } from "./choice.ts";
import { commandOf, SEED_VARIABLE } from "./choice.ts";
import type { FileRun, Outcome } from "./run-file.ts";
import { SoakError } from "./soak-error.ts";
import type { Failure, Round } from "./state.ts";
import { changeState, readState } from "./state.ts";
import { failureLines, outcomeLines, roundLines } from "./summary.ts";

export interface Soak {
  readonly root: string;
  readonly choice: Choice;
  readonly files: readonly string[];
  /** Infinity if there is no limit. */
  readonly minutes: number;
  /** Aborts when the minutes are over. */
  readonly timeUp: AbortSignal;
  /** Aborts at Ctrl-C and its like. */
  readonly interruption: AbortSignal;
  readonly runFile: (run: FileRun) => Promise<Outcome>;
  readonly print: (line: string) => void;
}

/**
 * Runs the files that the round has left, one by one, and notes each result at once.
 *
 * The file that is running when the time is up is stopped, and the next soak begins with it. If it was this soak's first
 * file, it has had all the minutes: the round goes on without it unless a soak has more, and every summary names it.
 *
 * @returns whether none of the chosen files has a failure, from this soak or an earlier one
 * @throws {SoakError} if the state is damaged, or if no test has the chosen name
 */
export async function runSoak(soak: Soak): Promise<boolean> {
  const { root, choice, files, print } = soak;
  let round = roundToRun(soak);
  const due = filesLeft(soak, round);
  print(`Soak, round ${round.number}: ${due.length} of ${files.length} files to run.`);

  let withoutMatch = 0;
  for (const [index, file] of due.entries()) {
    const isFirst = index === 0;
    if (soak.interruption.aborted || (soak.timeUp.aborted && !isFirst)) break;
    print(`[${files.length - due.length + index + 1}/${files.length}] ${file}`);
    const outcome = await runAndNoteFailure(soak, file);
    if (outcome.kind === "passed" && outcome.passed === 0) withoutMatch += 1;
    if (outcome.kind !== "stopped") round = withEnded(round, file);
    else if (isFirst && !soak.interruption.aborted) round = withTooLong(round, file, soak.minutes);
    changeState(root, (state) => ({ ...state, rounds: { ...state.rounds, [commandOf(choice)]: round } }));
    for (const line of outcomeLines(outcome)) print(line);
  }
  if (choice.testName !== undefined && withoutMatch === files.length) {
    throw new SoakError(`No test that ran has a name that matches "${choice.testName}".`);
  }

  const failures = readState(root).failures.filter(({ file }) => files.includes(file));
  const summary = roundLines({ choice, files, round, left: filesLeft(soak, round).length });
  for (const line of ["", ...failureLines(failures), ...summary]) print(line);
  return failures.length === 0;
}

function roundToRun(soak: Soak): Round {
  const last: Round | undefined = readState(soak.root).rounds[commandOf(soak.choice)];
  if (last !== undefined && filesLeft(soak, last).length > 0) return last;
  return { number: (last?.number ?? 0) + 1, ended: [], tooLong: {} };
}

function filesLeft({ files, minutes }: Soak, round: Round): string[] {
  return files.filter((file) => !round.ended.includes(file) && minutes > (round.tooLong[file] ?? 0));
}

function withEnded(round: Round, file: string): Round {
  const tooLong = Object.fromEntries(Object.entries(round.tooLong).filter(([other]) => other !== file));
  return { ...round, ended: [...round.ended, file], tooLong };
}

function withTooLong(round: Round, file: string, minutes: number): Round {
  return { ...round, tooLong: { ...round.tooLong, [file]: minutes } };
}

/** A failure is forgotten only when its own command passes, since a pass with other seeds says nothing about it. */
async function runAndNoteFailure(soak: Soak, file: string): Promise<Outcome> {
  const { root, choice } = soak;
  const seed = seedFor(soak, file);
  const alone = choiceOfFile(choice, file, seed);
  const signal = AbortSignal.any([soak.timeUp, soak.interruption]);
  const outcome = await soak.runFile({ root, file, testName: alone.testName, variables: alone.variables, signal });
  if (outcome.kind === "stopped") return outcome;

  const command = commandOf(alone);
  const found: Failure[] =
    outcome.kind === "failed" ? [{ file, seed, command, test: outcome.test, log: outcome.log }] : [];
  changeState(root, (state) => {
    const others = state.failures.filter((failure) => failure.command !== command);
    return { ...state, failures: [...others, ...found] };
  });
  return outcome;
}

/** A file that has failed keeps its seed until it passes. */
function seedFor({ root, choice }: Soak, file: string): number {
  if (SEED_VARIABLE in choice.variables) return Number(choice.variables[SEED_VARIABLE]);
  const { failures } = readState(root);
  const failure = failures.find(({ command, seed }) => command === commandOf(choiceOfFile(choice, file, seed)));
  return failure?.seed ?? randomInt(1e9);
}

function choiceOfFile(choice: Choice, file: string, seed: number): Choice {
  return { ...choice, paths: [file], variables: { ...choice.variables, [SEED_VARIABLE]: String(seed) } };
}
