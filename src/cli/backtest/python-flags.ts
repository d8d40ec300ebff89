import { type Command, Option } from "commander";
import type { OutsideTest } from "../../backtest/checks/outside-tests.ts";
import { collect } from "../shell/option-values.ts";

/** The hidden options that the Python package gives to `backtest` and `sweep`. It gives `train` only `--no-notes`. */
export interface PythonFlags {
  readonly lookAheadTest?: readonly string[];
  readonly notes?: boolean;
}

export function addPythonFlags(command: Command): Command {
  const test = new Option("--look-ahead-test <json>", "internal: the result of the Python package's look-ahead test")
    .argParser((text, texts?: string[]) => collect(text, texts ?? []))
    .hideHelp();
  return addNotesFlag(command.addOption(test));
}

export function addNotesFlag(command: Command): Command {
  const text = "internal: hide notes about --extra-data, which a notebook shows itself";
  return command.addOption(new Option("--no-notes", text).hideHelp());
}

/** Python gives `--no-notes` with each call, and shows nothing of a run before the command has ended. */
export function isFromPython({ notes }: PythonFlags): boolean {
  return notes === false;
}

/** @throws {UserError} */
export async function outsideTestsOf({ lookAheadTest }: PythonFlags): Promise<OutsideTest[] | undefined> {
  if (lookAheadTest === undefined) return undefined;
  const { parseOutsideTest } = await import("../../backtest/checks/outside-tests.ts");
  return lookAheadTest.map((text) => parseOutsideTest(text));
}
