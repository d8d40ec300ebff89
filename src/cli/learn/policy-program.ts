import type { Command } from "commander";
import { aboveZero, collect } from "../shell/option-values.ts";
import type { EvaluateOptions, TrainOptions } from "./policy-command.ts";
import { sharedOption } from "../shell/shared-options.ts";
import { usedAs } from "../shell/path-use.ts";

export const POLICY_EXAMPLES = [
  ["tradeswarm policy train execution --out buyer.json", "learns to buy in rmsc04, and compares with TWAP"],
  ["tradeswarm policy train portfolio --data data/ --out weights.json", "on candles; the last third is held out"],
  ["tradeswarm policy evaluate buyer.onnx --scenario mine.yaml", "a policy from Python, in another market"],
  ["tradeswarm policy agent buyer.json > buyer.ts", "a file for run, paper and live"],
] as const;

export function addPolicyCommand(command: Command): void {
  command.description("train and evaluate policies by reinforcement learning");
  const commands = () => import("./policy-command.ts");

  inMarket(command.command("train"))
    .description("train a linear policy by the cross-entropy method, then evaluate it")
    .argument("<task>", "execution, market-making or portfolio")
    .addOption(sharedOption("outFile", "the policy's .json file").makeOptionMandatory())
    .addOption(sharedOption("seed", "random seed; the same seed gives the same policy").default(1))
    .option("--rounds <count>", "number of training rounds", aboveZero, 12)
    .option("--candidates <count>", "number of candidate policies per round", aboveZero, 24)
    .option("--episodes <count>", "number of episodes per candidate", aboveZero, 4)
    .action(async (task: string, options: TrainOptions) => (await commands()).trainCommand(task, options));

  inMarket(command.command("evaluate"))
    .description("compare a policy with its task's baselines on the same unseen episodes")
    .argument("<policy>", "a .json or .onnx file")
    .action(async (file: string, options: EvaluateOptions) => (await commands()).evaluateCommand(file, options));

  command
    .command("agent")
    .description("print an agent that trades a policy, to be saved in the current folder")
    .argument("<policy>", "a .json or .onnx file")
    .action(async (file: string) => (await commands()).agentCommand(file));

  command
    .command("serve")
    .description("serve learning environments over stdin and stdout, for the Python package")
    .action(async () => (await commands()).serveCommand());
}

function inMarket(command: Command): Command {
  return command
    .option(
      "--scenario <file>",
      "market for the execution and market-making tasks (default: rmsc04, or the recording alone)",
    )
    .option(
      "--data <file>",
      "an imported recording, or candles for the portfolio task; repeat it for more candle files",
      collect,
      [],
    )
    .addOption(usedAs("input", sharedOption("extraData")))
    .addOption(sharedOption("extraDelay"))
    .addOption(sharedOption("set", "a task setting, such as lots=500 or fee=0.05%; may be repeated").default([]))
    .addOption(sharedOption("limit", "a risk limit, such as orderLotsMax=100; may be repeated").default([]))
    .option("--tests <count>", "number of test episodes, if there is enough data", aboveZero, 100)
    .option("--record <folder>", "record the first test episode as a run in this folder")
    .addOption(sharedOption("json"))
    .addOption(sharedOption("quiet"));
}
