import type { Outcome } from "./run-file.ts";
import type { Failure } from "./state.ts";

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

/** @param files how many were chosen */
export function totalLine(outcomes: readonly Outcome[], files: number): string {
  const count = (kind: Outcome["kind"]): number => outcomes.filter((outcome) => outcome.kind === kind).length;
  return `Of ${files} files, ${count("passed")} passed, ${count("failed")} failed, and ${count("stopped")} were stopped before their end without a failure.`;
}
