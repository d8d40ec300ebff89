import type { Command } from "commander";
import { Option } from "commander";
import type { DashboardCommandOptions } from "./dashboard-command.ts";
import { address } from "../shell/option-values.ts";
import { runArgument } from "../shell/path-use.ts";

export function portOption(): Option {
  return new Option(
    "--port <address>",
    "the dashboard's port, or host:port (default: 0, which picks a free port)",
  ).argParser(address);
}

export function addDashboardCommand(command: Command, exitWith: (code: number) => void): void {
  command
    .description("list all runs and desks in the browser, or show one")
    .addArgument(runArgument("folder of a run, such as runs/latest (default: all runs)").argOptional())
    .addOption(portOption())
    .action(async (run: string | undefined, options: DashboardCommandOptions) => {
      const { dashboardCommand, listCommand } = await import("./dashboard-command.ts");
      exitWith(await (run === undefined ? listCommand(options) : dashboardCommand(run, options)));
    });
}
