import type { Command } from "commander";
import type { DashboardCommandOptions } from "./dashboard-command.ts";
import { runArgument } from "../shell/path-use.ts";
import { sharedOption } from "../shell/shared-options.ts";

export function addDashboardCommand(command: Command, exitWith: (code: number) => void): void {
  command
    .description("list all runs and desks in the browser, or show one")
    .addArgument(runArgument("folder of a run, such as runs/latest (default: all runs)").argOptional())
    .addOption(sharedOption("dashboardPort"))
    .action(async (run: string | undefined, options: DashboardCommandOptions) => {
      const { dashboardCommand, listCommand } = await import("./dashboard-command.ts");
      exitWith(await (run === undefined ? listCommand(options) : dashboardCommand(run, options)));
    });
}
