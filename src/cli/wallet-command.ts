import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { join, resolve } from "node:path";
import { type Address, formatEther, formatUnits, getAddress, isAddress } from "viem";
import { ETHER, parseAmount } from "../chain/erc20.ts";
import { serveSigner } from "../chain/keys/signer-socket.ts";
import type { Outcome } from "../chain/transactions/journal.ts";
import { createWallet } from "../chain/wallet/create.ts";
import { bySymbol, readSettings, SETTINGS_FILE, walletFolder, type WalletSettings } from "../chain/wallet/settings.ts";
import { unlockSigner, Wallet } from "../chain/wallet/wallet.ts";
import { ExitCode, UserError } from "../core/errors.ts";
import { printable } from "../core/printable.ts";
import { onInterrupt } from "./interrupt.ts";
import { createTerminal, table } from "./terminal.ts";

export interface WalletOptions {
  readonly json?: boolean | undefined;
  readonly final?: boolean | undefined;
  readonly id?: string | undefined;
}

interface Payment {
  readonly action: "send" | "approve";
  readonly amount: string;
  readonly symbol: string;
  readonly to: string;
}

const terminal = createTerminal({});
const log = (text: string): void => terminal.log(text);

/** `tradeswarm wallet new` */
export function newCommand(name: string): void {
  const folder = walletFolder(name);
  terminal.out(createWallet(folder));
  log(`back up ${folder} and the passphrase, edit its ${SETTINGS_FILE}, then run tradeswarm wallet show ${name}`);
}

/** `tradeswarm wallet show`, which signs and sends nothing. */
export function showCommand(name: string, options: WalletOptions): Promise<number> {
  return withWallet(name, async (wallet) => {
    const {
      address,
      sender,
      settings: { chainId, contracts, policy },
    } = wallet;
    const { head, finalNumber, balanceWei } = await sender.refresh();
    const balances: Record<string, string> = { ETH: formatEther(balanceWei) };
    const allowances: { token: string; spender: string; amount: string }[] = [];
    for (const token of policy.tokens) {
      balances[token.symbol] = formatUnits(await wallet.balanceOf(token, head.hash), token.decimals);
      for (const [spender, contract] of Object.entries(contracts)) {
        const amount = formatUnits(await wallet.allowance(token, contract.address), token.decimals);
        if (amount !== "0") allowances.push({ token: token.symbol, spender, amount });
      }
    }
    const pending = sender.pending.map(({ nonce, id, attempts }) => ({ nonce, id, hash: attempts.at(-1)?.hash }));
    const rows = [
      ["account", address],
      ["chain", `${chainId}, at block ${head.number}, final up to ${finalNumber}`],
      ...Object.entries(balances),
      ...allowances.map(({ token, spender, amount }) => ["allowance", `${amount} ${token} for ${spender}`]),
      ...pending.map(({ nonce, id, hash }) => ["pending", `nonce ${nonce}, ${hash} (${printable(id)})`]),
    ];
    if (options.json === true)
      terminal.outJson({ address, chainId, block: Number(head.number), balances, allowances, pending });
    else terminal.out(table(rows, { align: "left" }));
    return ExitCode.ok;
  });
}

/** `tradeswarm wallet send` and `approve` */
export function payCommand(name: string, payment: Payment, options: WalletOptions): Promise<number> {
  const { action, symbol } = payment;
  const { id = randomUUID() } = options;
  return withWallet(name, async (wallet) => {
    const { sender, settings } = wallet;
    const to = addressOf(settings, payment.to);
    const token = action === "send" && symbol === ETHER.symbol ? undefined : bySymbol(settings.policy.tokens, symbol);
    const amount = parseAmount(token ?? ETHER, payment.amount);
    if (token === undefined) await sender.submit({ id, calls: [{ to, value: amount }] });
    else if (action === "send") await wallet.transfer({ id, token, to, amount });
    else await sender.submit({ id, calls: await wallet.approvalCalls(token, to, amount) });
    log(`waiting; if this is interrupted, continue with tradeswarm wallet resume ${name}`);
    return report(wallet, [id], "succeeded", options);
  });
}

/** `tradeswarm wallet resume` and `cancel` */
export function pendingCommand(name: string, action: "resume" | "cancel", options: WalletOptions): Promise<number> {
  return withWallet(name, async (wallet) => {
    const { sender } = wallet;
    await sender.refresh();
    const ids = [...new Set(sender.pending.map(({ id }) => id))];
    log(`pending transactions: ${sender.pending.length}`);
    if (action === "cancel") await sender.cancel(ids);
    return report(wallet, ids, action === "cancel" ? "canceled" : "succeeded", options);
  });
}

/** `tradeswarm wallet signer` */
export async function signerCommand(name: string): Promise<number> {
  const settings = readSettings(walletFolder(name));
  if (settings.signer === undefined)
    throw new UserError(`${join(settings.folder, SETTINGS_FILE)} names no socket: add the line signer: signer.sock`);
  const path = resolve(settings.folder, settings.signer);
  const signer = unlockSigner(settings);
  const stop = await serveSigner(signer, path, log);
  const interrupt = onInterrupt();
  log(`signing for ${signer.address} on chain ${settings.chainId} at ${path}`);
  await once(interrupt.signal, "abort");
  stop();
  signer.close();
  interrupt.release();
  return ExitCode.interrupted;
}

async function withWallet(name: string, use: (wallet: Wallet) => Promise<number>): Promise<number> {
  const wallet = await Wallet.open(readSettings(walletFolder(name)), log);
  try {
    return await use(wallet);
  } finally {
    await wallet.close();
  }
}

async function report(
  wallet: Wallet,
  ids: readonly string[],
  wanted: Outcome["result"],
  options: WalletOptions,
): Promise<number> {
  const results = [];
  for (const id of ids) {
    const { result, hash, blockNumber, feeWei } = await wallet.waitFor(id, options.final === true ? "final" : "mined");
    results.push({ id, result, hash, block: Number(blockNumber), fee: formatEther(feeWei) });
    if (options.json !== true)
      terminal.out(`${result} in block ${blockNumber}, gas ${formatEther(feeWei)} ETH: ${hash}`);
  }
  if (options.json === true) terminal.outJson(results);
  return results.every(({ result }) => result === wanted) ? ExitCode.ok : ExitCode.failed;
}

function addressOf({ contracts }: WalletSettings, text: string): Address {
  if (Object.hasOwn(contracts, text)) return contracts[text].address;
  if (isAddress(text)) return getAddress(text);
  throw new UserError(
    `expected an address with a valid checksum or a contract's name, found ${printable(text.slice(0, 42))}`,
  );
}
