import { Option, type Command } from "commander";

import { SEVERITIES } from "../../chain/audit/finding.ts";
import type { AuditCommandOptions } from "./audit-command.ts";
import { aboveZero, collect } from "../shell/option-values.ts";
import { runArgument } from "../shell/path-use.ts";
import type { SettleCommandOptions } from "./settle-command.ts";

export const CONTRACTS_EXAMPLES = {
  audit: [
    ["tradeswarm audit contracts/", "re-entrancy and its relatives, with line and reason"],
    ["tradeswarm audit src/Vault.sol --remap @oz/=vendor/oz/ --fail-on medium", "one file, strictly"],
  ],
  settle: [["tradeswarm settle runs/latest", "the run's trades on a local chain, and their cost in gas"]],
} as const;

export function addSettleCommand(command: Command, exitWith: (code: number) => void): void {
  command
    .description("settle a recorded run's trades on a local chain, and compare the balances with its ledger")
    .addArgument(runArgument())
    .option("--batch <trades>", "maximum number of trades per batch", aboveZero, 1000)
    .action(async (run: string, options: SettleCommandOptions) => {
      const { settleCommand } = await import("./settle-command.ts");
      exitWith(await settleCommand(run, options));
    });
}

export function addAuditCommand(command: Command, exitWith: (code: number) => void): void {
  command
    .description("check Solidity for re-entrancy, unchecked calls, tx.origin, open initialisers and missing guards")
    .argument("<paths...>", ".sol files, folders, or a Foundry or Hardhat project")
    .option("--remap <prefix=folder>", "resolve imports with this prefix in this folder; may be repeated", collect, [])
    .option("--solc <folder>", "the npm package of another solc; may be repeated", collect, [])
    .option("--no-slither", "do not add the findings of Slither, even if it is installed")
    .addOption(
      new Option("--fail-on <severity>", "exit with code 1 on findings of this severity or higher")
        .choices(SEVERITIES)
        .default("high"),
    )
    .action(async (paths: string[], options: AuditCommandOptions) => {
      const { auditCommand } = await import("./audit-command.ts");
      exitWith(await auditCommand(paths, options));
    });
}
