import type { Command } from "commander";
import { Option } from "commander";
import type { ExchangeCommandOptions } from "./exchange-command.ts";
import { collect, positive, wholeNumber } from "../shell/option-values.ts";
import { sharedOption } from "../shell/shared-options.ts";

export const EXCHANGE_EXAMPLES = [
  ["tradeswarm exchange --port 8080", "prints a key, a secret and its address"],
  ["tradeswarm exchange --account alice", "adds an account, also while it runs"],
  ['tradeswarm exchange --inject "skip-ids count=3"', "drops three depth events"],
  ['tradeswarm exchange --inject "maintenance for=5m"', "turns every client away for five minutes"],
  ["tradeswarm exchange --fresh --pace 1440", "a new session with a day a minute"],
] as const;

export function addExchangeCommand(command: Command, exitWith: (code: number) => void): void {
  command
    .description("serve a simulated market over Binance's spot and USD-M protocols, for bots in any language")
    .argument("[scenario]", "scenario file (default: the shipped scenarios/exchange.yaml)")
    .addOption(sharedOption("serverPort", "port to listen on; 0 picks a free one (default: 8080)"))
    .option("--fix-port <port>", "also accept FIX sessions on this port; 0 picks a free one", wholeNumber)
    .addOption(new Option("--stand-in", "internal: set by rehearse").conflicts("host").hideHelp())
    .option(
      "--fix-dictionary <file>",
      "check a plain FIX session's messages against this QuickFIX XML; may be repeated",
      collect,
      [],
    )
    .option("--host <address>", "address to listen on (default: 127.0.0.1)")
    .option("--tls <file>", "serve https, wss and FIX with the certificate and private key in this PEM file")
    .option(
      "--account <name>",
      "add an account and print its key, even while the exchange is running; may be repeated",
      collect,
      [],
    )
    .option(
      "--holds <asset=amount>",
      "the new account's only starting balances, such as USDT=10000; may be repeated",
      collect,
      [],
    )
    .option("--public-key <file>", "with --account: register an RSA or Ed25519 key instead of issuing a secret")
    .addOption(
      new Option("--permission <level>", "with --account: what the key may do (default: trade)").choices([
        "read",
        "trade",
        "withdraw",
      ]),
    )
    .option("--inject <fault>", "send a fault to the running exchange: KIND [NAME=VALUE ...]", collect, [])
    .addOption(sharedOption("pace", "speed of the market's clock; 1440 makes a day pass in a minute"))
    .option("--limits <factor>", "multiply Binance's rate limits, for load tests", positive)
    .addOption(sharedOption("seed"))
    .addOption(sharedOption("duration", "override the scenario's duration, such as 30d for a twin"))
    .addOption(sharedOption("fresh"))
    .action(async (file: string | undefined, options: ExchangeCommandOptions) => {
      const { exchangeCommand } = await import("./exchange-command.ts");
      exitWith(await exchangeCommand(file, options));
    });
}
