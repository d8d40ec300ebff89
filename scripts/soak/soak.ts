import { randomInt } from "node:crypto";

import type { Choice } from "./choice.ts";
import { commandOf, SEED_VARIABLE } from "./choice.ts";
import type { FileRun, Outcome } from "./run-file.ts";
import { SoakError } from "./soak-error.ts";
import type { Failure } from "./state.ts";
import { changeState, readState } from "./state.ts";
import { failureLines, outcomeLines, totalLine } from "./summary.ts";

export interface Soak {
  readonly root: string;
  readonly choice: Choice;
  readonly files: readonly string[];
  /** Infinity if there is no limit. */
  readonly minutes: number;
  /** Aborts at Ctrl-C and its like. */
  readonly interruption: AbortSignal;
  readonly runFile: (run: FileRun) => Promise<Outcome>;
  readonly print: (line: string) => void;
}

const SECONDS_PER_MINUTE = 60;

/**
 * Runs the files one by one, with new seeds, and notes each failure at once. Each file gets an equal slice of the time that
 * is left, so a file that ends early leaves more to the later ones.
 *
 * @returns whether none of the chosen files has a failure, from this soak or an earlier one
 * @throws {SoakError} if the state is damaged, or if no test has the chosen name
 */
export async function runSoak(soak: Soak): Promise<boolean> {
  const { root, choice, files, print } = soak;
  const outcomes: Outcome[] = [];
  let secondsLeft = soak.minutes * SECONDS_PER_MINUTE;
  for (const [index, file] of files.entries()) {
    if (soak.interruption.aborted) break;
    const seed = seedFor(soak, file);
    print(`[${index + 1}/${files.length}] ${file}`);
    const secondsMax = Math.max(0, secondsLeft) / (files.length - index);
    const outcome = await runAndNoteFailure(soak, { file, seed, secondsMax });
    secondsLeft -= outcome.seconds;
    outcomes.push(outcome);
    for (const line of outcomeLines(outcome)) print(line);
  }
  if (choice.testName !== undefined && outcomes.every((each) => each.kind === "passed" && each.passed === 0))
    throw new SoakError(`No test that ran has a name that matches "${choice.testName}".`);

  const failures = readState(root).failures.filter(({ file }) => files.includes(file));
  for (const line of ["", ...failureLines(failures), totalLine(outcomes, files.length)]) print(line);
  return failures.length === 0;
}

/** A failure is forgotten only when its own command passes, since a pass with other seeds says nothing about it. */
async function runAndNoteFailure(
  { root, choice, interruption, runFile }: Soak,
  { file, seed, secondsMax }: { readonly file: string; readonly seed: number; readonly secondsMax: number },
): Promise<Outcome> {
  const alone = choiceOfFile(choice, file, seed);
  const { testName, variables } = alone;
  const outcome = await runFile({ root, file, testName, variables, secondsMax, signal: interruption });
  if (outcome.kind === "stopped") return outcome;

  const command = commandOf(alone);
  const found: Failure[] =
    outcome.kind === "failed" ? [{ file, seed, command, test: outcome.test, log: outcome.log }] : [];
  changeState(root, (state) => {
    const others = state.failures.filter((failure) => failure.command !== command);
    return { failures: [...others, ...found] };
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
