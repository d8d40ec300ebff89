import type { Command } from "commander";
import { Argument, Option } from "commander";
import { UserError } from "../../core/errors.ts";
import { isTableTemplate, STRATEGY_SYMBOLS } from "./new-templates.ts";

export const NEW_EXAMPLES = [
  ["tradeswarm new strategy dip", "writes dip.ts, a strategy on bars"],
  ["tradeswarm new strategy dip --python", "writes dip.py, a function on a pandas frame"],
  ["tradeswarm new strategy spread --from pairs", "one that trades two symbols"],
  ["tradeswarm new swarm book", "writes book.yaml, and four textbook strategies as its members"],
  ["tradeswarm new agent my-agent", "writes an agent on quotes, a scenario that runs it, and its test"],
  ["tradeswarm new trader mine", "writes mine.yaml, an AI trader for backtest and paper"],
] as const;

export function addNewCommand(command: Command, exitWith: (code: number) => void): void {
  command
    .description("create a strategy, a swarm, an agent, an AI trader or a broker from a template")
    .addArgument(
      new Argument("<what>", "strategy, swarm, agent, trader or broker").choices([
        "strategy",
        "swarm",
        "agent",
        "trader",
        "broker",
      ]),
    )
    .argument("<name>", "its name, optionally with a folder, such as agents/my-agent")
    .addOption(
      new Option("--from <template>", "the strategy to start from (default: dip, or in Python dip_table)").choices(
        Object.keys(STRATEGY_SYMBOLS),
      ),
    )
    .option(
      "--python",
      "write it in Python: as a table for pandas, or with handlers from dip, rotation, carry, ladder, hedged-maker, headlines or team",
    )
    .action(async (what: string, name: string, { from, python }: { from?: string; python?: true }) => {
      const extension = python || name.endsWith(".py") || isTableTemplate(from) ? "py" : "ts";
      if (what !== "strategy" && python) throw new UserError("--python is for new strategy");
      if (what !== "strategy" && from !== undefined) throw new UserError("--from is for new strategy");
      const { newAgentCommand, newBrokerCommand, newStrategyCommand, newSwarmCommand, newTraderCommand } =
        await import("./new-command.ts");
      if (what === "trader") exitWith(newTraderCommand(name));
      else if (what === "broker") exitWith(newBrokerCommand(name));
      else if (what === "swarm") exitWith(newSwarmCommand(name));
      else exitWith(what === "agent" ? newAgentCommand(name) : newStrategyCommand(name, from, extension));
    });
}
