import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { basename, join, resolve } from "node:path";
import { type Address, encodeFunctionData, parseAbi, formatEther, formatUnits, getAddress, isAddress } from "viem";
import { amountText, ETHER, parseAmount } from "../../chain/erc20.ts";
import { listedToken } from "../../chain/keys/policy.ts";
import { serveSigner } from "../../chain/keys/signer-socket.ts";
import type { Outcome } from "../../chain/transactions/journal.ts";
import type { TransactionRequest } from "../../chain/transactions/sender.ts";
import { positionAmounts } from "../../chain/uniswap/position.ts";
import { contractWith } from "../../chain/wallet/contracts.ts";
import { createWallet } from "../../chain/wallet/create.ts";
import {
  type Deposit,
  type LiquidityPlan,
  planDeposit,
  planV2Withdrawal,
  planV3Withdrawal,
} from "../../chain/wallet/liquidity-plans.ts";
import { listPositions } from "../../chain/wallet/positions.ts";
import {
  bySymbol,
  readSettings,
  SETTINGS_FILE,
  walletFolder,
  type WalletSettings,
} from "../../chain/wallet/settings.ts";
import { unlockSigner, Wallet } from "../../chain/wallet/wallet.ts";
import { ExitCode, UserError } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";
import { isOpenOrder } from "../../connectors/ethereum/range-keeper.ts";
import { onInterrupt } from "../shell/interrupt.ts";
import { createTerminal, table } from "../shell/terminal.ts";

export interface WalletOptions {
  readonly json?: boolean | undefined;
  readonly final?: boolean | undefined;
  readonly id?: string | undefined;
  readonly fee?: string | undefined;
  readonly range?: string | undefined;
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
      settings: { chainId, coin, contracts, policy },
    } = wallet;
    const { head, finalNumber, balanceWei } = await sender.refresh();
    const balances: Record<string, string> = { [coin.symbol]: formatEther(balanceWei) };
    const allowances: { token: string; spender: string; amount: string }[] = [];
    for (const token of policy.tokens) {
      balances[token.symbol] = formatUnits(await wallet.balanceOf(token, head.hash), token.decimals);
      for (const [spender, contract] of Object.entries(contracts)) {
        const amount = formatUnits(await wallet.allowance(token, contract.address), token.decimals);
        if (amount !== "0") allowances.push({ token: token.symbol, spender, amount });
      }
    }
    const positions = (await listPositions(wallet, head.hash)).map(({ tokenId, tokens, pool, ...position }) => {
      const { amount0, amount1 } = positionAmounts(pool.sqrtPriceX96, position, "down");
      return {
        id: String(tokenId),
        fee: pool.fee,
        holds: [amountText(tokens[0], amount0), amountText(tokens[1], amount1)],
      };
    });
    const pending = sender.pending.map(({ nonce, id, attempts }) => ({ nonce, id, hash: attempts.at(-1)?.hash }));
    const reserved = sender.reservations.map(({ id, amounts }) => ({
      id,
      amounts: [ETHER, ...policy.tokens]
        .filter(({ symbol }) => (amounts[symbol] ?? 0n) > 0n)
        .map((asset) => amountText(asset === ETHER ? coin : asset, amounts[asset.symbol] ?? 0n)),
    }));
    const rows = [
      ["account", address],
      ["chain", `${chainId}, at block ${head.number}, final up to ${finalNumber}`],
      ...Object.entries(balances),
      ...positions.map(({ id, fee, holds }) => [
        `position ${id}`,
        `${holds.join(" and ")}, in the pool with fee ${fee}`,
      ]),
      ...allowances.map(({ token, spender, amount }) => ["allowance", `${amount} ${token} for ${spender}`]),
      ...reserved.map(({ id, amounts }) => ["reserved", `${amounts.join(" and ")} for ${printable(id)}`]),
      ...pending.map(({ nonce, id, hash }) => ["pending", `nonce ${nonce}, ${hash} (${printable(id)})`]),
    ];
    if (options.json === true)
      terminal.outJson({
        address,
        chainId,
        block: Number(head.number),
        balances,
        positions,
        allowances,
        reserved,
        pending,
      });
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
    const token =
      action === "send" && symbol === settings.coin.symbol ? undefined : bySymbol(settings.policy.tokens, symbol);
    const amount = parseAmount(token ?? settings.coin, payment.amount);
    if (token === undefined) await sender.submit({ id, calls: [{ to, value: amount }] });
    else if (action === "send") await wallet.transfer({ id, token, to, amount });
    else await sender.submit({ id, calls: await wallet.approvalCalls(token, to, amount) });
    log(`waiting; if this is interrupted, continue with tradeswarm wallet resume ${name}`);
    return report(wallet, [id], "succeeded", options);
  });
}

/** `tradeswarm wallet wrap` and `unwrap` */
export function wrapCommand(
  name: string,
  action: "wrap" | "unwrap",
  text: string,
  options: WalletOptions,
): Promise<number> {
  const abi = parseAbi(["function deposit() payable", "function withdraw(uint256)"]);
  const amount = parseAmount(ETHER, text);
  return withWallet(name, (wallet) => {
    const to = contractWith(wallet.settings, "tokens", action);
    const call =
      action === "wrap"
        ? { to, value: amount, data: encodeFunctionData({ abi, functionName: "deposit" }) }
        : { to, data: encodeFunctionData({ abi, functionName: "withdraw", args: [amount] }) };
    const change = {
      token: listedToken(wallet.settings.policy, to),
      holder: wallet.address,
      least: action === "wrap" ? amount : -amount,
    };
    return sendAndReport(wallet, { calls: [call], changes: [change] }, options);
  });
}

/** `tradeswarm wallet liquidity add` */
export function addLiquidityCommand(
  name: string,
  offers: readonly (readonly [amount: string, symbol: string])[],
  options: WalletOptions,
): Promise<number> {
  const v3 = v3TermsOf(options);
  return changeLiquidity(name, options, (wallet) => {
    const [base, quote] = offers.map(([amount, symbol]) => {
      const token = bySymbol(wallet.settings.policy.tokens, symbol);
      return { token, amount: parseAmount(token, amount) };
    });
    return planDeposit(wallet, { base, quote, v3 });
  });
}

/** `tradeswarm wallet liquidity remove` */
export function removeLiquidityCommand(name: string, position: string, options: WalletOptions): Promise<number> {
  return changeLiquidity(name, options, async (wallet) => {
    if (!/^\d{1,30}$/.test(position))
      return planV2Withdrawal(wallet, bySymbol(wallet.settings.policy.tokens, position));
    if (await isOpenOrder(wallet, BigInt(position)))
      throw new UserError(`position ${position} is a desk's open order: withdraw it with tradeswarm kill`);
    return planV3Withdrawal(wallet, BigInt(position));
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

function v3TermsOf({ fee, range }: WalletOptions): Deposit["v3"] {
  if (fee === undefined && range === undefined) return undefined;
  if (!/^\d{1,6}$/.test(fee ?? ""))
    throw new UserError(`--fee: expected millionths, such as 500, found ${printable(fee ?? "none")}`);
  const prices =
    /^([\d.]{1,40})-([\d.]{1,40})$/
      .exec(range ?? "")
      ?.slice(1)
      .map(Number) ?? [];
  if (prices[0] > 0 && prices[0] < prices[1]) return { fee: Number(fee), prices };
  throw new UserError(
    `--range: expected two rising prices above 0, such as 2400-2600, found ${printable(range ?? "none")}`,
  );
}

function changeLiquidity(
  name: string,
  options: WalletOptions,
  plan: (wallet: Wallet) => Promise<LiquidityPlan>,
): Promise<number> {
  return withWallet(name, async (wallet) => {
    const { spender, approved, ...request } = await plan(wallet);
    const exitCode = await sendAndReport(wallet, request, options);
    try {
      for (const revocation of await wallet.revoke(approved, spender)) await wallet.waitFor(revocation, "mined");
    } catch (error) {
      // A failing exit code would invite a second deposit.
      log(`an allowance may be left: ${(error as Error).message}`);
    }
    return exitCode;
  });
}

export async function withWallet(name: string, use: (wallet: Wallet) => Promise<number>): Promise<number> {
  const wallet = await Wallet.open(readSettings(walletFolder(name)), log);
  try {
    return await use(wallet);
  } finally {
    await wallet.close();
  }
}

/** Submits a request and waits for it. @returns the exit code */
export async function sendAndReport(
  wallet: Wallet,
  request: Omit<TransactionRequest, "id">,
  options: WalletOptions,
): Promise<number> {
  const { id = randomUUID() } = options;
  await wallet.sender.submit({ id, ...request });
  log(`waiting; if this is interrupted, continue with tradeswarm wallet resume ${basename(wallet.settings.folder)}`);
  return report(wallet, [id], "succeeded", options);
}

async function report(
  wallet: Wallet,
  ids: readonly string[],
  wanted: Outcome["result"],
  options: WalletOptions,
): Promise<number> {
  const results = [];
  for (const id of ids) {
    const { result, hash, blockNumber, feeWei, received } = await wallet.waitFor(
      id,
      options.final === true ? "final" : "mined",
    );
    const moved = wallet.settings.policy.tokens.flatMap((token) => {
      const amount = received[token.address] ?? 0n;
      return amount === 0n ? [] : [`${amount > 0n ? "+" : ""}${amountText(token, amount)}`];
    });
    results.push({ id, result, hash, block: Number(blockNumber), fee: formatEther(feeWei), moved });
    if (options.json === true) continue;
    terminal.out(`${result} in block ${blockNumber}, gas ${amountText(wallet.settings.coin, feeWei)}: ${hash}`);
    if (moved.length > 0) terminal.out(moved.join(", "));
  }
  if (options.json === true) terminal.outJson(results);
  return results.every(({ result }) => result === wanted) ? ExitCode.ok : ExitCode.failed;
}

export function addressOf({ contracts }: Pick<WalletSettings, "contracts">, text: string): Address {
  if (Object.hasOwn(contracts, text)) return contracts[text].address;
  if (isAddress(text)) return getAddress(text);
  const orName = Object.keys(contracts).length > 0 ? " or a contract's name" : "";
  const hint = text.startsWith("0x") ? "" : "; tradeswarm wallet show prints a wallet's address";
  throw new UserError(
    `expected an address with a valid checksum${orName}, found ${printable(text.slice(0, 42))}${hint}`,
  );
}
