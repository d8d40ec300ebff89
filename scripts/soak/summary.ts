import type { Choice } from "./choice.ts";
import { commandOf } from "./choice.ts";
import type { Outcome } from "./run-file.ts";
import type { Failure, Round } from "./state.ts";

export interface Progress {
  readonly choice: Choice;
  readonly files: readonly string[];
  readonly round: Round;
  /** How many files the round has still to run. */
  readonly left: number;
}

/** What is printed below a file's name once it has run. */
export function outcomeLines(outcome: Outcome): string[] {
  const time = `${outcome.seconds.toFixed(0)} s`;
  if (outcome.kind === "stopped") return [`    stopped after ${time}`];
  if (outcome.kind === "failed") return [outcome.output, `    FAILED after ${time}`];
  const skipped = outcome.skipped === 0 ? "" : `, ${outcome.skipped} skipped`;
  const notices = outcome.output.split("\n").filter((line) => line.startsWith("SKIPPED"));
  return [...notices, `${outcome.passed} passed${skipped} in ${time}`].map((line) => `    ${line}`);
}

export function failureLines(failures: readonly Failure[]): string[] {
  return failures.flatMap(({ test, command, log }) => [
    `FAILED: ${test}`,
    `    output: ${log}`,
    `    repeat: ${command}`,
  ]);
}

export function roundLines({ choice, files, round, left }: Progress): string[] {
  const tooLong = files.filter((file) => file in round.tooLong);
  const warnings = tooLong.flatMap((file) => [
    `NOT FINISHED: ${file} needs more than --minutes ${round.tooLong[file]}.`,
    `    run it without a limit: ${commandOf({ ...choice, paths: [file] })}`,
  ]);
  const end =
    tooLong.length === 0 ? "is done" : `has ended with ${tooLong.length} of ${files.length} files not finished`;
  const place =
    left === 0
      ? `Round ${round.number} ${end}. The same command begins a new one.`
      : `Round ${round.number} has ${left} of ${files.length} files left. The same command goes on there.`;
  return [...warnings, place];
}
