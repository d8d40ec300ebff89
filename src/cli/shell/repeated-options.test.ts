import { expect, test } from "vitest";
import { createProgram } from "../program.ts";
import { refuseRepeatedOptions } from "./repeated-options.ts";

async function parse(line: string): Promise<void> {
  const program = createProgram(() => undefined);
  refuseRepeatedOptions(program);
  for (const command of program.commands.flatMap((each) => (each.commands.length > 0 ? each.commands : each)))
    command.action(() => undefined);
  await program.parseAsync(line.split(" "), { from: "user" });
}

test.each([
  ["run a.yaml --seed 1 --seed=2 --seed 3", "--seed takes one value, found 1 and 2 and 3"],
  ["run a.yaml --metrics 1 --metrics 2", "--metrics takes one value, found 2 values"],
  ["backtest a.ts --data a --fee 1% --fee 2%", "--fee takes one value, found 1% and 2%"],
  ["paper a.ts --cash 1 --cash 2", "--cash takes one value, found 1 and 2"],
  ["sweep a.ts --data a --lot x=1 --lot y=1 --lot X=2", "--lot takes one value, found x=1 and X=2"],
  ["stress a.ts --leverage 2 --leverage x=1 --leverage 3", "--leverage takes one value, found 2 and 3"],
  ["backtest a.ts --data a --funding a --funding b", "--funding takes one value, found a and b"],
  ["data download A --from 2023 --from 2024", "--from takes one value, found 2023 and 2024"],
  ["live a.yaml --bus a --bus nats://me:hidden@host", "--bus takes one value, found 2 values"],
])("%s is refused", async (line, message) => {
  await expect(parse(line)).rejects.toHaveProperty("message", `${message}: keep one`);
});

test("lists, switches and equal values may be repeated", async () => {
  const lists =
    "--data a --data b --set a=1 --set b=2 --weight a=1 --weight b=2 --extra-data a --extra-delay 1h --extra-data b --extra-delay 2h";
  await expect(
    parse(
      `backtest a.ts ${lists} --queue redis://host --queue exact --symbol A --symbol B --json --json --to 2024 --to 2024`,
    ),
  ).resolves.toBeUndefined();
});
