import { type Command, Option } from "commander";
import type { OutsideTest } from "../../lab/backtest/checks/outside-tests.ts";
import { collect } from "../shell/option-values.ts";

/** The hidden options that the Python package gives to `backtest`, `sweep` and `train`. */
export interface PythonFlags {
  readonly lookAheadTest?: readonly string[];
  readonly notes?: boolean;
}

export function addPythonFlags(command: Command): Command {
  return command
    .addOption(
      new Option("--look-ahead-test <json>", "the outcome of a test that the Python package has made")
        .argParser((test, tests?: string[]) => collect(test, tests ?? []))
        .hideHelp(),
    )
    .addOption(
      new Option("--no-notes", "print no notes on own data, which a notebook shows with the result").hideHelp(),
    );
}

/** @throws {UserError} */
export async function outsideTestsOf({ lookAheadTest }: PythonFlags): Promise<OutsideTest[] | undefined> {
  if (lookAheadTest === undefined) return undefined;
  const { parseOutsideTest } = await import("../../lab/backtest/checks/outside-tests.ts");
  return lookAheadTest.map((text) => parseOutsideTest(text));
}
