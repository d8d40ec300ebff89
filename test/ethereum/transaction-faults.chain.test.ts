import { type ChildProcess, spawn } from "node:child_process";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { erc20Abi, type Hex, parseGwei, parseTransaction } from "viem";
import { expect, onTestFinished, test } from "vitest";
import type { Tamper } from "../../src/testing/chain/rpc-proxy.ts";
import { OWNER, walletBench } from "../../src/testing/chain/wallet-bench.ts";
import { extent } from "../../src/testing/extent.ts";

const { payments, killEvery } = extent({
  suite: { payments: 300, killEvery: 83 },
  soak: { payments: 10_000, killEvery: 331 },
});
/** Transactions per request. */
const BATCH = 5;
/** The node mines after this many requests for its head, so that a slow machine meets the same faults. */
const POLLS_PER_BLOCK = 6;

test(`${payments} payments under faults and kills: none is lost, doubled or left hanging`, async () => {
  const { chain, folder, token, proxy, open } = await walletBench();
  const faults = {
    cut: 0,
    answerLost: 0,
    swallowed: 0,
    receiptHidden: 0,
    poolDropped: 0,
    feeSpike: 0,
    reorganised: 0,
    killed: 0,
  };
  const chances = { ...faults };
  /** Faults recur with coprime periods, so that they meet in ever new combinations. */
  const strikes = (fault: keyof typeof faults, period: number): boolean =>
    ++chances[fault] % period === 0 && ++faults[fault] > 0;
  /** Everything that was broadcast, by nonce. */
  const sent: Set<Hex>[] = [];
  let polls = 0;
  let payer: ChildProcess | undefined;
  onTestFinished(() => void payer?.kill("SIGKILL"));
  const isBlockDue = (): boolean => polls >= POLLS_PER_BLOCK || (payer?.exitCode ?? payer?.signalCode) !== null;

  const tamper: Tamper = async (request, forward) => {
    if (request.params?.[0] === "latest") polls++;
    if (strikes("cut", 151)) return undefined;
    if (request.method === "eth_getTransactionReceipt" && strikes("receiptHidden", 61)) return { result: null };
    if (request.method !== "eth_sendRawTransaction") return forward(request);
    const raw = request.params?.[0] as Hex;
    const { nonce = 0 } = parseTransaction(raw);
    const isNew = !(nonce in sent);
    (sent[nonce] ??= new Set()).add(raw);
    if (isNew && strikes("killed", killEvery)) {
      // In turn: before the node has the transaction, after it has, and somewhere in the next payments.
      const victim = payer;
      setTimeout(() => victim?.kill("SIGKILL"), faults.killed % 3 === 2 ? 10 + faults.killed : 0);
      if (faults.killed % 3 === 0) return undefined;
    }
    if (strikes("swallowed", 43)) return { result: "0x" };
    const answer = await forward(request);
    return strikes("answerLost", 37) ? undefined : answer;
  };
  const proxies = [await proxy(), await proxy()];
  const { sender } = await open({ endpoints: proxies.map(({ url }) => url), feeGweiMax: 1000 });
  for (const each of proxies) each.tamper = tamper;

  for (
    let baseFee = "1", spikeBlocks = 0;
    typeof payer?.exitCode !== "number";
    baseFee = spikeBlocks-- > 0 ? "20" : "1"
  ) {
    // A restarted payer does not know how far it got, and repeats its last payments.
    if (payer === undefined || payer.signalCode !== null)
      payer = spawn(
        process.execPath,
        [
          join(import.meta.dirname, "payer.ts"),
          folder,
          ...[Math.max(0, Math.floor(sent.length / BATCH) - 2) * BATCH + 1, payments, BATCH].map(String),
        ],
        { stdio: "inherit" },
      );
    polls = 0;
    while (!isBlockDue()) await sleep(20);
    if (strikes("poolDropped", 7)) await chain.client.transport.request({ method: "anvil_dropAllTransactions" });
    if (strikes("feeSpike", 17)) spikeBlocks = 4;
    if (strikes("reorganised", 11)) await chain.reorganise(1 + (faults.reorganised % 3));
    await chain.control.setNextBlockBaseFeePerGas({ baseFeePerGas: parseGwei(baseFee) });
    await chain.mine();
  }
  expect(payer.exitCode).toBe(0);

  const transfers = await chain.client.getContractEvents({
    address: token.address,
    abi: erc20Abi,
    eventName: "Transfer",
    args: { from: OWNER.address },
    fromBlock: 0n,
  });
  expect(transfers.map(({ args }) => Number(args.value))).toEqual(
    Array.from({ length: payments }, (_, index) => index + 1),
  );
  expect(await chain.client.getTransactionCount({ address: OWNER.address, blockTag: "pending" })).toBe(payments);
  for (const { args, transactionHash: hash, blockHash } of transfers.filter((_, index) => (index + 1) % BATCH === 0))
    expect(sender.status(`${args.value}`)).toMatchObject({ state: "final", result: "succeeded", hash, blockHash });

  // anvil takes any higher fee, so the network's rule is checked here.
  let replaced = 0;
  for (const attempts of sent.map((raws) => Array.from(raws, parseTransaction)))
    for (const [index, next] of attempts.slice(1).entries()) {
      replaced++;
      for (const fee of ["maxFeePerGas", "maxPriorityFeePerGas"] as const)
        expect(8n * next[fee]!).toBeGreaterThanOrEqual(9n * attempts[index][fee]!);
    }
  expect(Object.entries({ ...faults, replaced }).filter(([, count]) => count === 0)).toEqual([]);
  process.stderr.write(`${payments} payments: ${JSON.stringify({ ...faults, replaced })}\n`);
});
