import type { Command } from "commander";
import type { ChainUpOptions } from "./chain-up-command.ts";
import { wholeNumber } from "../shell/option-values.ts";
import { sharedOption } from "../shell/shared-options.ts";

export const CHAIN_EXAMPLES = [
  ["tradeswarm chain up", "a local chain with tokens, Uniswap and the settlement contract"],
  ["tradeswarm chain up --port 0 --json", "on any free port, with its addresses as JSON"],
  ["tradeswarm chain bridge scenarios/ethereum/two-chains.yaml", "arbitrage between two chains, over a bridge"],
] as const;

export function addChainCommand(command: Command, exitWith: (code: number) => void): void {
  command
    .description("work with Ethereum chains")
    .command("up")
    .description("run a local chain with tokens, Uniswap V2 and V3 and the settlement contract, until Ctrl-C")
    .addOption(sharedOption("serverPort", "port to listen on, on loopback; 0 picks a free one").default(8545))
    .option("--chain-id <number>", "the chain's id", wholeNumber, 31_337)
    .option("--block-time <seconds>", "time between two blocks", wholeNumber, 1)
    .option("--fund <address...>", "give ether and tokens to these accounts too", [])
    .option("--wallet <name...>", "write funded wallets for this chain: a trader's, a second trader's, the solver's")
    .addOption(sharedOption("json", "print the addresses as one line of JSON"))
    .action(async (options: ChainUpOptions) => {
      const { chainUpCommand } = await import("./chain-up-command.ts");
      exitWith(await chainUpCommand(options));
    });
  command
    .command("bridge")
    .description(
      "run a scenario in which your agent or a built-in one trades on two local chains, and moves its inventory over a bridge",
    )
    .argument("<scenario>", "a YAML file with chains, agent, bridge and events")
    .addOption(sharedOption("json", "print the result as JSON, with the books of each block"))
    .action(async (file: string, options: { json?: boolean }) => {
      const { bridgeCommand } = await import("./bridge-command.ts");
      exitWith(await bridgeCommand(file, options));
    });
}
