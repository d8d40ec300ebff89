import { encodeFunctionData, parseEther, parseGwei } from "viem";
import { describe, expect, test } from "vitest";

import { arbitrum, BASE, rationed } from "../../testing/chain/providers.ts";
import { HONEST } from "../../testing/chain/rpc-proxy.ts";
import { OWNER, RECEIVER, walletBench } from "../../testing/chain/wallet-bench.ts";
import { ODD_TOKEN } from "../../testing/compiled/odd-token.ts";
import { transferCall } from "../erc20.ts";
import { PENDING_MAX, type TransactionRequest } from "./sender.ts";

const pay = (id: string, value = 1n): TransactionRequest => ({ id, calls: [{ to: RECEIVER, value }] });

const NODES = {
  Arbitrum: () => arbitrum(),
  anvil: () => HONEST,
  "rationed Arbitrum": () => rationed(arbitrum()),
  "rationed Base": () => rationed(BASE),
};

describe.each(Object.entries(NODES))("on %s", (_, node) => {
  async function setUp(fields?: object) {
    const bench = await walletBench();
    const wallet = await bench.open({ endpoints: [(await bench.proxy(node())).url], ...fields });
    const { sender } = wallet;
    const mine = async (blocks = 1): Promise<void> => {
      await bench.chain.mine(blocks);
      await sender.poll();
    };
    const drop = (): Promise<unknown> => bench.chain.client.transport.request({ method: "anvil_dropAllTransactions" });
    return { ...bench, wallet, sender, mine, drop };
  }

  test("a transaction is pending again after a reorganisation, and final only with its block", async () => {
    const { sender, chain, mine, logs } = await setUp();
    await sender.submit(pay("a"));
    await mine(2);
    expect(sender.status("a")).toMatchObject({ state: "mined", blockNumber: 11n });
    await chain.reorganise(2);
    await sender.poll();
    expect(sender.status("a")).toEqual({ state: "pending" });
    await mine(4);
    expect(sender.status("a")).toMatchObject({ state: "mined", blockNumber: 13n });
    await mine();
    expect(sender.status("a")?.state).toBe("final");
    expect(logs).toEqual(["reorganisation of depth 2 at block 11"]);
    await chain.reorganise(5);
    await expect(sender.poll()).rejects.toThrow("block 13 was final and has been replaced");
  });

  test("refusals among concurrent requests of two senders leave no gap, and an id is sent once", async () => {
    const { sender, open, mine } = await setUp();
    const other = (await open()).sender;
    const stranger = { id: "x", calls: [{ to: `0x${"1".repeat(40)}` as const }] };
    await Promise.allSettled([
      ...[pay("a"), stranger, pay("b"), pay("both")].map((request) => sender.submit(request)),
      ...[pay("c"), pay("y", parseEther("20000")), pay("d"), pay("both")].map((request) => other.submit(request)),
    ]);
    await mine();
    expect([sender.view?.nonce, sender.pending]).toEqual([5, []]);
    await expect(sender.submit(pay("a", 2n))).rejects.toThrow("belongs to a different transaction");
  });

  test("the simulation counts pending transactions, and refuses what was not expected", async () => {
    const { wallet, sender, token } = await setUp();
    const transfer = { token, to: RECEIVER, amount: 600_000_000n };
    await wallet.transfer({ id: "a", ...transfer });
    await expect(wallet.transfer({ id: "b", ...transfer })).rejects.toThrow(
      /ERC20InsufficientBalance.* 400000000, 600000000/,
    );
    await expect(sender.submit({ id: "b", calls: [transferCall(token, RECEIVER, 1n)] })).rejects.toThrow(
      "by -0.000001 ODD, expected at least 0",
    );
    await expect(sender.submit(pay("b", parseEther("10001")))).rejects.toThrow("has 10000 ETH");
    await expect(sender.submit(pay("b", parseEther("10000")))).rejects.toThrow("has 10000 ETH");
    for (let index = 1; index < PENDING_MAX; index++) await sender.submit(pay(`${index}`));
    await expect(sender.submit(pay("b"))).rejects.toThrow("at most 16");
  });

  test("a stuck transaction is replaced with 12.5 % more, up to the fee limit", async () => {
    const { sender, chain, mine, logs } = await setUp({ feeGweiMax: 20, tipGwei: 1 });
    await sender.submit(pay("a"));
    for (let round = 0; round < 2; round++) {
      await chain.control.setNextBlockBaseFeePerGas({ baseFeePerGas: parseGwei("40") });
      await mine(3);
    }
    expect(sender.pending[0].attempts).toMatchObject([
      {},
      { maxFeePerGas: 17_777_777_776n, maxPriorityFeePerGas: 1_125_000_001n },
    ]);
    expect(logs).toContain("nonce 0 is stuck: a replacement would exceed feeGweiMax of 20");
    await expect(sender.submit(pay("b"))).rejects.toThrow("exceed feeGweiMax");
    await mine(6);
    await mine();
    expect(sender.status("a")).toMatchObject({ result: "succeeded" });
  });

  test("a transaction that is stuck at the fee limit can still be canceled", async () => {
    const { sender, chain, mine } = await setUp({ feeGweiMax: 20 });
    await sender.submit(pay("a"));
    await chain.control.setNextBlockBaseFeePerGas({ baseFeePerGas: parseGwei("40") });
    await mine(3);
    await sender.cancel(["a"]);
    await mine(8);
    await mine();
    expect(sender.status("a")).toMatchObject({ result: "canceled" });
  });

  test("a dropped transaction is sent again if the account cannot afford to replace it", async () => {
    const { sender, chain, mine, drop } = await setUp();
    await sender.submit(pay("a"));
    const [{ gas, attempts, dataFeeWei = 0n }] = sender.pending;
    await drop();
    await chain.control.setBalance({ address: OWNER.address, value: gas * attempts[0].maxFeePerGas + dataFeeWei + 1n });
    await mine(3);
    await mine();
    expect(sender.status("a")).toMatchObject({ result: "succeeded" });
  });

  test("a transaction is canceled on request, or when it is stuck and would revert", async () => {
    const { wallet, sender, chain, token, mine, drop } = await setUp();
    await sender.submit(pay("a"));
    await sender.cancel(["a"]);
    await mine();
    await wallet.transfer({ id: "b", token, to: RECEIVER, amount: 1n });
    await drop();
    await chain.execute({
      to: token.address,
      data: encodeFunctionData({ abi: ODD_TOKEN.abi, functionName: "setBlocked", args: [RECEIVER] }),
    });
    await mine(2);
    await mine();
    expect([sender.status("a"), sender.status("b")]).toMatchObject([{ result: "canceled" }, { result: "canceled" }]);
  });

  test("another program's transaction displaces ours, and the gap that a dropped one leaves is filled", async () => {
    const { sender, chain, mine, drop } = await setUp();
    await sender.submit(pay("a"));
    await drop();
    const { transactionHash } = await chain.execute({ to: RECEIVER }, OWNER);
    await chain.execute({ to: RECEIVER }, OWNER);
    await sender.submit(pay("b"));
    expect(sender.status("a")).toMatchObject({ result: "displaced", hash: transactionHash });
    await drop();
    await chain.reorganise(1);
    await sender.poll();
    await mine();
    expect([sender.status("gap 1"), sender.status("b")]).toMatchObject([
      { result: "succeeded" },
      { result: "succeeded" },
    ]);
  });

  test("empty transfers are simulated too: a gap's filler is refused if it would revert, and a cancel is reported", async () => {
    const { sender, chain, drop, logs } = await setUp();
    await chain.execute({ to: RECEIVER }, OWNER);
    await sender.submit(pay("a"));
    await drop();
    await chain.reorganise(1);
    // PUSH0 PUSH0 REVERT
    await chain.control.setCode({ address: OWNER.address, bytecode: "0x5f5ffd" });
    await chain.mine();
    await sender.cancel(["a"]);
    expect(logs.join("\n")).toMatch(/nonce 0 is waiting: .* would revert.*\nthe cancel of nonce 1 will revert/);
    expect(sender.pending).toMatchObject([{ id: "a", attempts: [{}, { isCancel: true }] }]);
  });
});
