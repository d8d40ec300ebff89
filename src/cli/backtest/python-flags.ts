import { type Command, Option } from "commander";
import type { OutsideTest } from "../../backtest/checks/outside-tests.ts";
import { collect } from "../shell/option-values.ts";

/** The hidden options that the Python package gives to `backtest`, `sweep` and `train`. */
export interface PythonFlags {
  readonly lookAheadTest?: readonly string[];
  readonly notes?: boolean;
}

export function addPythonFlags(command: Command): Command {
  return command
    .addOption(
      new Option("--look-ahead-test <json>", "internal: the result of the Python package's look-ahead test")
        .argParser((test, tests?: string[]) => collect(test, tests ?? []))
        .hideHelp(),
    )
    .addOption(
      new Option("--no-notes", "internal: hide notes about --extra-data, which a notebook shows itself").hideHelp(),
    );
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
