import type { Command } from "commander";
import type { CompareCommandOptions } from "./compare-command.ts";
import { aboveZero, wholeNumber } from "../shell/option-values.ts";

export const COMPARE_EXAMPLES = [
  ["tradeswarm compare continuous.yaml batches.yaml --seeds 20", "lists the significant differences"],
  ["tradeswarm compare a.yaml b.yaml --measure spread", "one question, with a narrower interval"],
] as const;

export function addCompareCommand(command: Command, exitWith: (code: number) => void): void {
  command
    .description("run two scenarios on the same seeds, and show which differences are statistically significant")
    .argument("<a>", "scenario file (YAML)")
    .argument("<b>", "the scenario to compare with it")
    .option("--seeds <count>", "how many pairs of runs", wholeNumber, 20)
    .option("--seed <number>", "the first seed", wholeNumber, 1)
    .option("--measure <text>", "only the measures whose name contains this")
    .option("--workers <count>", "number of parallel runs (default: one per core)", aboveZero)
    .action(async (a: string, b: string, options: CompareCommandOptions) => {
      const { compareCommand } = await import("./compare-command.ts");
      exitWith(await compareCommand([a, b], options));
    });
}
