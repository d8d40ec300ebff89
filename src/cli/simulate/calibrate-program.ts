import { Argument, type Command } from "commander";
import { withReadingOptions } from "../data/data-program.ts";
import { usedAs } from "../shell/path-use.ts";
import type { CalibrateCommandOptions } from "./calibrate-command.ts";
import { sharedOption } from "../shell/shared-options.ts";
import { rate } from "../shell/option-values.ts";

export const CALIBRATE_EXAMPLES = [
  ["tradeswarm calibrate amzn.tsd --out amzn.yaml", "fits a twin to a recorded order book, and scores it"],
  ["tradeswarm calibrate btcusdt-1h.csv --spread 0.5bp", "from candles, with an assumed book"],
] as const;

export function addCalibrateCommand(command: Command, exitWith: (code: number) => void): void {
  withReadingOptions(command)
    .description("fit a simulated market (a twin) to a recording, and score it on the held-out half")
    .addArgument(usedAs("input", new Argument("<file>", "a .tsd file, a recording that import reads, or candles")))
    .addOption(sharedOption("outFile", "scenario to write, with its report beside it (default: named after the input)"))
    .option("--spread <rate>", "for candles: the spread to assume, such as 2bp", rate(0, 5))
    .addOption(sharedOption("tick", "for candles: the price step (default: inferred)"))
    .addOption(sharedOption("lot", "for candles: the quantity step (default: inferred)"))
    .option("--no-report", "only fit the twin, which is faster")
    .option("--force", "replace an existing scenario and report")
    .action(async (file: string, options: CalibrateCommandOptions) => {
      const { calibrateCommand } = await import("./calibrate-command.ts");
      exitWith(await calibrateCommand(file, options, command.parent?.args ?? []));
    });
}
