import { expect, test } from "vitest";
import { createProgram } from "../program.ts";
import { warnOfRepeatedOptions } from "./repeated-options.ts";

async function warningsOf(line: string): Promise<string[]> {
  const warnings: string[] = [];
  const program = createProgram(() => undefined);
  warnOfRepeatedOptions(program, (text) => void warnings.push(text));
  for (const command of program.commands.flatMap((each) => (each.commands.length > 0 ? each.commands : each)))
    command.action(() => undefined);
  await program.parseAsync(line.split(" "), { from: "user" });
  return warnings;
}

test.each([
  ["run a.yaml --seed 1 --seed=2 --seed 3", "--seed was given 3 times, and the last value counts: 3"],
  ["run a.yaml --metrics 1 --metrics 2", "--metrics was given twice, and the last value counts"],
  ["backtest a.ts --data a --fee 1% --fee 2%", "--fee was given twice, and the last value counts: 2%"],
  ["paper a.ts --cash 1 --cash 2", "--cash was given twice, and the last value counts: 2"],
  ["sweep a.ts --data a --lot x=1 --lot y=1 --lot X=2", "--lot was given twice, and the last value counts: X=2"],
  ["stress a.ts --leverage 2 --leverage x=1 --leverage 3", "--leverage was given twice, and the last value counts: 3"],
  ["backtest a.ts --data a --funding a --funding b", "--funding was given twice, and the last value counts: b"],
  ["live a.ts --exchange x --exchange y --exchange X", "--exchange was given twice, and the last value counts: X"],
  ["check-flight --exchange x --exchange x", "--exchange was given twice, and the last value counts: x"],
  ["data download A --from 2023 --from 2024", "--from was given twice, and the last value counts: 2024"],
  ["live a.yaml --bus a --bus nats://me:hidden@host", "--bus was given twice, and the last value counts"],
])("%s", async (line, warning) => {
  expect(await warningsOf(line)).toEqual([warning]);
});

test("lists and switches may be repeated", async () => {
  const lists =
    "--data a --data b --set a=1 --set b=2 --weight a=1 --weight b=2 --extra-data a --extra-delay 1h --extra-data b --extra-delay 2h";
  expect(await warningsOf(`backtest a.ts ${lists} --json --json`)).toEqual([]);
});
