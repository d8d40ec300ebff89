import type { Command } from "commander";
import { VIEM } from "../../chain/packages.ts";
import { withOptionalPackages } from "../../store/optional-package.ts";
import { milliseconds, wholeNumber } from "../shell/option-values.ts";
import type { SignOptions } from "./settlement-command.ts";
import type { WalletOptions } from "./wallet-command.ts";
import { sharedOption } from "../shell/shared-options.ts";

export const WALLET_EXAMPLES = {
  wallet: [
    ["tradeswarm wallet new main", "a key encrypted with TRADESWARM_PASSPHRASE, and settings to edit"],
    ["tradeswarm wallet show local", "checks the chain, and lists balances and pending transactions"],
    ["tradeswarm wallet approve local 0 USDC v3Router", "revokes an allowance"],
    ["tradeswarm wallet liquidity add local 1 WETH 2500 USDC", "deposits into their V2 pool"],
    ["tradeswarm wallet signer main", "keeps the key and its policy in a separate process"],
  ],
} as const;

/** Adds `wallet` with its subcommands. */
export function addWalletCommands(command: (name: string) => Command, exitWith: (code: number) => void): void {
  const wallet = command("wallet").description("manage an Ethereum account: key, signer, tokens and transactions");
  const commands = () => withOptionalPackages("a wallet", [VIEM], () => import("./wallet-command.ts"));
  const sub = (name: string, description: string, parent = wallet): Command =>
    parent.command(name).description(description).argument("<wallet>", "the wallet's name");
  const printing = (name: string, description: string, parent = wallet): Command =>
    sub(name, description, parent).addOption(sharedOption("json"));
  const sending = (name: string, description: string, parent = wallet): Command =>
    printing(name, description, parent).option("--final", "wait until the transaction is final, not just mined");

  sub("new", "create a wallet with a new encrypted key").action(async (name: string) =>
    (await commands()).newCommand(name),
  );
  printing("show", "check the chain, and list balances, positions, allowances and pending transactions").action(
    async (name: string, options: WalletOptions) => exitWith(await (await commands()).showCommand(name, options)),
  );
  for (const [action, description, target] of [
    ["send", "transfer ether or a token", "<receiver>"],
    ["approve", "set an exact allowance; 0 revokes it", "<spender>"],
  ] as const)
    sending(action, description)
      .argument("<amount>", "such as 12.5")
      .argument("<asset>", "a symbol from the wallet's settings")
      .argument(target, "an address, or a contract's name in the settings")
      .addOption(sharedOption("transactionId"))
      .action(async (name: string, amount: string, symbol: string, to: string, options: WalletOptions) =>
        exitWith(await (await commands()).payCommand(name, { action, amount, symbol, to }, options)),
      );
  for (const [action, description] of [
    ["resume", "resend pending transactions until they are mined"],
    ["cancel", "replace the pending transactions with empty ones"],
  ] as const)
    sending(action, description).action(async (name: string, options: WalletOptions) =>
      exitWith(await (await commands()).pendingCommand(name, action, options)),
    );
  for (const [action, description] of [
    ["wrap", "turn ether into wrapped ether"],
    ["unwrap", "turn wrapped ether into ether"],
  ] as const)
    sending(action, description)
      .argument("<amount>", "such as 1.5")
      .addOption(sharedOption("transactionId"))
      .action(async (name: string, amount: string, options: WalletOptions) =>
        exitWith(await (await commands()).wrapCommand(name, action, amount, options)),
      );

  const settlement = wallet
    .command("settlement")
    .description("deposit, sign, cancel and settle orders in the Settlement contract");
  const orders = () => withOptionalPackages("a wallet", [VIEM], () => import("./settlement-command.ts"));
  for (const action of ["deposit", "withdraw"] as const)
    sending(action, `${action} a token`, settlement)
      .argument("<amount...>", "amount and token, such as 2500 USDC")
      .addOption(sharedOption("transactionId"))
      .action(async (name: string, amount: string[], options: WalletOptions) =>
        exitWith(await (await orders()).fundsCommand(name, action, amount, options)),
      );
  sub("sign", "sign an order, and print it as JSON for the solver", settlement)
    .requiredOption("--sell <amount...>", "the order's size, such as 1 WETH")
    .requiredOption("--buy <amount...>", "minimum to receive for the whole order, such as 2500 USDC")
    .option("--valid <duration>", "how long it can be filled (default: 1h)", milliseconds)
    .option("--nonce <number>", "the order's number (default: a random one)", wholeNumber)
    .action(async (name: string, options: SignOptions) => exitWith(await (await orders()).signCommand(name, options)));
  printing("show", "list the deposits, and the status of orders", settlement)
    .argument("[orders...]", "files of signed orders")
    .action(async (name: string, files: string[], options: WalletOptions) =>
      exitWith(await (await orders()).showCommand(name, files, options)),
    );
  sending("cancel", "cancel a signed order on the chain", settlement)
    .argument("<order>", "its file")
    .action(async (name: string, file: string, options: WalletOptions) =>
      exitWith(await (await orders()).cancelCommand(name, file, options)),
    );
  sending("match", "as the solver, settle two orders against each other at the maker's price", settlement)
    .argument("<maker>", "the file of a signed order")
    .argument("<taker>", "the file of an opposite one")
    .action(async (name: string, maker: string, taker: string, options: WalletOptions) =>
      exitWith(await (await orders()).matchCommand(name, [maker, taker], options)),
    );

  const liquidity = wallet.command("liquidity").description("add liquidity to a Uniswap pool, or remove it");
  sending("add", "deposit two tokens at the pool's price: in V2, or with --fee and --range in V3", liquidity)
    .argument("<base-amount>", "maximum amount of the base token, such as 1")
    .argument("<base>", "the base token, such as WETH")
    .argument("<quote-amount>", "maximum amount of the quote token")
    .argument("<quote>", "the quote token, such as USDC")
    .option("--fee <millionths>", "the V3 pool's fee, such as 500")
    .option("--range <low-high>", "the V3 position's price range for the base token, such as 2400-2600")
    .action(
      async (
        ...[name, baseAmount, base, quoteAmount, quote, options]: [
          string,
          string,
          string,
          string,
          string,
          WalletOptions,
        ]
      ) =>
        exitWith(
          await (
            await commands()
          ).addLiquidityCommand(
            name,
            [
              [baseAmount, base],
              [quoteAmount, quote],
            ],
            options,
          ),
        ),
    );
  sending("remove", "withdraw a whole position with its fees", liquidity)
    .argument("<position>", "as wallet show lists it: the symbol of V2 shares, or a V3 position's number")
    .action(async (name: string, position: string, options: WalletOptions) =>
      exitWith(await (await commands()).removeLiquidityCommand(name, position, options)),
    );
  sub("signer", "run a signer that holds the key and signs only what its policy allows, until Ctrl-C").action(
    async (name: string) => exitWith(await (await commands()).signerCommand(name)),
  );
}
