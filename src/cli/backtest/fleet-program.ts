import type { Command } from "commander";
import { Argument } from "commander";
import { usedAs } from "../shell/path-use.ts";
import type { WorkerCommandOptions } from "./worker-command.ts";
import { sharedOption } from "../shell/shared-options.ts";

export const FLEET_EXAMPLES = {
  worker: [["tradeswarm worker --queue redis://10.0.0.5", "runs what sweep, study and backtest send to that queue"]],
  upload: [
    ["tradeswarm upload btc-1h.csv s3://lab/data/", "copies a file or a folder to the store"],
    ["tradeswarm upload", "sends what earlier commands could not"],
  ],
} as const;

export function addFleetCommands(command: (name: string) => Command, exitWith: (code: number) => void): void {
  command("worker")
    .description("run sweeps, studies and backtests from a queue")
    .addOption(
      sharedOption("jobQueue", "the Redis server, as redis://host:port/database or rediss://…").makeOptionMandatory(),
    )
    .addOption(sharedOption("workers", "jobs to run at once (default: one per core)"))
    .addOption(sharedOption("quiet"))
    .action(async (options: WorkerCommandOptions) => {
      const { workerCommand } = await import("./worker-command.ts");
      exitWith(await workerCommand(options));
    });

  command("upload")
    .description("copy files to an S3-compatible store, or finish interrupted uploads")
    .argument("[path]", "file or folder")
    .addArgument(
      usedAs("text", new Argument("[url]", "destination in the store; end it with / to keep the file's name")),
    )
    .action(async (path: string | undefined, url: string | undefined) => {
      const { uploadCommand } = await import("./upload-command.ts");
      exitWith(await uploadCommand(path, url));
    });
}
