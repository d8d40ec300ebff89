import { Argument, type Command } from "commander";
import { wholeNumber } from "../shell/option-values.ts";
import { usedAs } from "../shell/path-use.ts";
import type { StudyCommandOptions } from "./study-command.ts";
import { sharedOption } from "../shell/shared-options.ts";

export const STUDY_EXAMPLES = [
  ["tradeswarm study", "lists the studies"],
  ["tradeswarm study latency-arbitrage", "measures the value of being faster"],
  ["tradeswarm study latency-arbitrage --seeds 50 --set jumpTicks=20", "more seeds, and wilder news"],
  ["tradeswarm study stylised-facts scenarios/rmsc04.yaml --seeds 10", "how realistic a scenario is"],
  ["tradeswarm study stylised-facts amzn.tsd", "the same scorecard for a real day"],
] as const;

export function addStudyCommand(command: Command, exitWith: (code: number) => void): Command {
  return command
    .description("run a built-in experiment on paired seeds, and report findings with confidence intervals")
    .argument("[name]", "study to run; leave it out to list them")
    .addArgument(
      usedAs(
        "input",
        new Argument(
          "[file]",
          "the scenario for stylised-facts or market-impact; stylised-facts also takes a .tsd recording",
        ),
      ),
    )
    .addOption(sharedOption("recording", "the recording that drives the scenario, or is scored by itself"))
    .addOption(sharedOption("seeds", "number of seeds (default: set by the study)").argParser(wholeNumber))
    .addOption(sharedOption("seed", "the first seed").default(1))
    .addOption(sharedOption("set", "set a study parameter; may be repeated").default([]))
    .addOption(
      sharedOption("workers", "number of threads, which does not affect the results (default: one per core)").argParser(
        wholeNumber,
      ),
    )
    .addOption(sharedOption("jobQueue").conflicts("workers"))
    .addOption(sharedOption("noCache", "with --queue, run again even if the queue has the results"))
    .addOption(
      usedAs("outputFolder", sharedOption("outFolder", "folder of the studies' results").default("runs/studies")),
    )
    .action(async (name: string | undefined, file: string | undefined, options: StudyCommandOptions) => {
      const { studyCommand } = await import("./study-command.ts");
      exitWith(await studyCommand(name, { ...options, file }));
    });
}
