import { existsSync, realpathSync, statSync } from "node:fs";
import { relative } from "node:path";
import type { Command } from "commander";
import { UserError } from "../../core/errors.ts";
import type { CompareCommandOptions } from "./compare-command.ts";
import { wholeNumber } from "../shell/option-values.ts";
import { sharedOption } from "../shell/shared-options.ts";

/** The options that two runs take. */
const OF_RUNS = new Set(["json", "quiet"]);

export const COMPARE_EXAMPLES = [
  ["tradeswarm compare", "the latest backtest beside the one before it on the same data"],
  ["tradeswarm compare runs/dip/2026-01-05T09-30-00Z runs/latest", "what has changed between two backtests"],
  ["tradeswarm compare continuous.yaml batches.yaml --seeds 20", "lists the significant differences"],
  ["tradeswarm compare a.yaml b.yaml --measure spread", "one question, with a narrower interval"],
] as const;

export function addCompareCommand(command: Command, exitWith: (code: number) => void): void {
  command
    .description(
      "show what differs between two runs, or run two scenarios on the same seeds and test their differences",
    )
    .argument("[a]", "the folder of a run, or a scenario file (YAML) (default: runs/latest)")
    .argument("[b]", "the run or scenario to compare with it (default: the latest other backtest on its data)")
    .addOption(sharedOption("seeds", "how many pairs of runs of two scenarios").argParser(wholeNumber).default(20))
    .addOption(sharedOption("seed", "the first seed").default(1))
    .addOption(sharedOption("measure"))
    .addOption(sharedOption("workers"))
    .action(async (first: string | undefined, second: string | undefined, options: CompareCommandOptions) => {
      const [a, b] = first !== undefined && second !== undefined ? [first, second] : await withPreviousRun(first);
      if ([a, b].every((path) => /\.(?:[cm]?[jt]s|py)$/.test(path)))
        throw new UserError(
          `expected two runs, found strategies: run tradeswarm backtest on ${a} and on ${b}, and then tradeswarm compare`,
        );
      if (isRun(a) || isRun(b)) {
        checkTwoRuns(command, [a, b]);
        const { compareRunsCommand } = await import("../inspect/compare-runs-command.ts");
        return exitWith(await compareRunsCommand({ a, b }, options));
      }
      const { compareCommand } = await import("./compare-command.ts");
      exitWith(await compareCommand([a, b], options));
    });
}

/** @returns the latest other backtest on the data of a run, or else on any, and that run @throws {UserError} if there is none */
async function withPreviousRun(run = "runs/latest"): Promise<[string, string]> {
  const { latestBacktestBeside, previousRunOf } = await import("../../runs/comparison/previous-run.ts");
  const folder = existsSync(run) && isRun(run) ? realpathSync(run) : undefined;
  const previous = folder && (previousRunOf(folder)?.folder ?? latestBacktestBeside(folder));
  if (previous !== undefined) return [relative(".", previous), run];
  throw new UserError(
    `there is no other backtest to compare ${run} with: run tradeswarm backtest before and after a change, or name two runs or two scenarios`,
  );
}

function isRun(path: string): boolean {
  return path.endsWith(".tsj") || (existsSync(path) && statSync(path).isDirectory());
}

/** @throws {UserError} for a scenario beside a run, and for each option that runs would ignore */
function checkTwoRuns(command: Command, paths: readonly string[]): void {
  const file = paths.find((path) => !isRun(path) && existsSync(path));
  if (file !== undefined)
    throw new UserError(`expected two runs or two scenarios, found a run and the file ${file}: run that first`);
  const given = command.options.filter((option) => command.getOptionValueSource(option.attributeName()) === "cli");
  const ignored = given.filter((option) => !OF_RUNS.has(option.attributeName())).map(({ long }) => long);
  if (ignored.length > 0) throw new UserError(`${ignored.join(", ")}: only for two scenarios, found two runs`);
}
