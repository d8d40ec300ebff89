import { Command, InvalidArgumentError, Option } from "commander";
import { usedAs } from "../shell/path-use.ts";
import { addBacktestFlags } from "../backtest/backtest-options.ts";
import { addNotesFlag } from "../backtest/python-flags.ts";
import type { TrainOptions } from "./train-command.ts";
import { sharedOption } from "../shell/shared-options.ts";
import { rate, fixedInterval } from "../shell/option-values.ts";

export const TRAIN_EXAMPLES = [
  ["tradeswarm train --data data/ --ahead 4h --out up.json", "a model and its report, from default features"],
  [
    "tradeswarm train mine.ts --data day.tsd --ahead 10s --table rows.parquet",
    "a strategy's features, for training elsewhere",
  ],
  [
    "tradeswarm train mine.ts --data day.tsd --ahead 10s --onnx trees.onnx --out up.onnx",
    "evaluates a model that was trained elsewhere",
  ],
] as const;

/** The flags of a backtest that say how data is read, and what trading costs. */
const SHARED = new Set(
  "data extraData extraDelay from to fee slippage instruments instrument symbol columns timeZone dateOrder decimalMark stamps priceScale".split(
    " ",
  ),
);

export function addTrainCommand(command: Command, exitWith: (code: number) => void): void {
  command
    .description("train a model to forecast prices, and test it out of sample")
    .argument("[strategy]", "a file that exports `features` (default: features that suit the data)")
    .requiredOption("--ahead <length>", "how far to forecast, such as 10s or 4h", fixedInterval)
    .addOption(sharedOption("outFile", "the model, such as up.json; its report is written beside it"))
    .addOption(
      new Option("--model <kind>", "logistic forecasts the direction, ridge the return")
        .choices(["logistic", "ridge"])
        .default("logistic"),
    )
    .option("--penalty <number>", "regularisation strength (default: 0.01)", numberIn(0, 1_000))
    .addOption(
      new Option("--online [rate]", "keep learning from each outcome, in the test and in later runs")
        .preset("0.001")
        .argParser(numberIn(1e-6, 1)),
    )
    .addOption(
      new Option(
        "--onnx <file>",
        "evaluate this ONNX model instead of training one; --out gets a copy with its feature names",
      ).conflicts(["model", "online"]),
    )
    .addOption(usedAs("outputFile", new Option("--table <file>", "write features, labels and split as Parquet")))
    .addOption(
      sharedOption(
        "holdOut",
        "share of the rows to hold out for the test, taken from the end (default: 30%)",
      ).argParser(rate(5, 90)),
    )
    .option(
      "--interval <length>",
      "time between rows (default: the strategy's bars, the candles, or 1s for an order book)",
      fixedInterval,
    );
  for (const option of addBacktestFlags(new Command()).options)
    if (SHARED.has(option.attributeName())) command.addOption(option);
  addNotesFlag(command).action(async (strategy: string | undefined, options: TrainOptions) => {
    exitWith(await (await import("./train-command.ts")).trainCommand(strategy, options, command.parent?.args ?? []));
  });
}

function numberIn(least: number, most: number): (text: string) => number {
  return (text) => {
    if (text.trim() !== "" && Number(text) >= least && Number(text) <= most) return Number(text);
    throw new InvalidArgumentError(`Expected a number from ${least} to ${most}.`);
  };
}
