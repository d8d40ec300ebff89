import { formatDuration } from "../../core/duration.ts";
import { errorMessage, type Problem, UserError } from "../../core/errors.ts";
import type { ExternalInput } from "../../kernel/external-input.ts";
import { FaultCommands } from "../../world/fault-commands.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { readText } from "./read-text.ts";
import { PROBLEMS_MAX, SCENARIO_CHARS_MAX } from "../../world/scenario/finding.ts";

/**
 * Reads a file of faults, a command a line, each with its time; empty lines and those that begin with # are left out.
 * @throws {UserError} with every line that is wrong
 */
export function readFaultScript(file: string, scenario: Scenario): ExternalInput[] {
  const commands = new FaultCommands(scenario);
  const problems: Problem[] = [];
  const inputs: ExternalInput[] = [];
  for (const [index, line] of readScript(file).split("\n").entries()) {
    if (problems.length >= PROBLEMS_MAX) break;
    const text = line.trim();
    if (text === "" || text.startsWith("#")) continue;
    const report = (path: string, message: string): unknown => problems.push({ path, message, line: index + 1 });
    try {
      const { atNs, begin } = commands.read(text);
      if (atNs === undefined) report("", `expected a time such as at 10m, found none in ${JSON.stringify(text)}`);
      else if (atNs >= scenario.duration)
        report("at", `expected less than ${formatDuration(scenario.duration)}, the run's end`);
      else inputs.push({ timeNs: atNs, directive: begin(atNs) });
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      if (error.problems.length === 0) report("", error.message);
      for (const { path, message } of error.problems) report(path, message);
    }
  }
  if (problems.length > 0) throw new UserError(`${file} has faults that cannot be`, { problems });
  // The sort keeps the order of the lines where times are equal.
  return inputs.sort((a, b) => a.timeNs - b.timeNs);
}

function readScript(file: string): string {
  try {
    return readText(file, SCENARIO_CHARS_MAX);
  } catch (error) {
    throw new UserError(`${file} cannot be read: ${errorMessage(error)}`);
  }
}
