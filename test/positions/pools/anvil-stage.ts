import { erc20Abi, parseEther, parseGwei } from "viem";
import { expect } from "vitest";
import { testTokenCall } from "../../../src/chain/local/deploy-uniswap.ts";
import { V2_ABI } from "../../../src/chain/uniswap/abi.ts";
import { swapCall } from "../../../src/chain/uniswap/swaps.ts";
import { HONEST } from "../../../src/testing/chain/rpc-proxy.ts";
import { OWNER } from "../../../src/testing/chain/wallet-bench.ts";
import { eventually } from "../../../src/testing/desk/connected-desk.ts";
import { editWallet, type PoolChain, startPoolChain, WITHHOLDING } from "../../ethereum/pool-desk.ts";
import { CONFIRMATIONS, POOL_FEE, PoolPuppet, type PoolStage, poolScenario } from "./pool-stage.ts";
import type { PoolCase } from "./random-pools.ts";

/** A live desk with a real wallet, at Uniswap's V2 pool on anvil. */
export class AnvilStage implements PoolStage {
  readonly puppet = new PoolPuppet();
  readonly bench: PoolChain;
  #isGasDear = false;
  #isRunning = false;

  private constructor(bench: PoolChain) {
    this.bench = bench;
  }

  /** Everything ends with the test. */
  static async open(terms: Omit<PoolCase, "steps">): Promise<AnvilStage> {
    const stage = await AnvilStage.prepare(terms);
    await stage.start();
    return stage;
  }

  /** The desk has not started yet. */
  static async prepare(terms: Omit<PoolCase, "steps">): Promise<AnvilStage> {
    const stage = new AnvilStage(await startPoolChain("uniswap-v2", { order: "fees" }));
    const { rig, chain, market } = stage.bench;
    rig.scenario = poolScenario(terms, "agent.ts");
    rig.agent = stage.puppet.factory;
    // The slippage lets two large entries into one block.
    editWallet((text) =>
      text.replace(/confirmations: \d+/, `confirmations: ${CONFIRMATIONS}\ntipGwei: 1\nslippageBps: 100`),
    );
    for (const { address } of [market.tokens.WETH, market.tokens.USDC]) {
      await chain.send(testTokenCall(address, "mint", [chain.deployer.address, parseEther("100000")]));
      await chain.send(testTokenCall(address, "approve", [market.uniswap.v2Router, parseEther("100000")]));
    }
    await chain.mine(CONFIRMATIONS + 1);
    return stage;
  }

  get desk() {
    return this.bench.rig.desk;
  }

  get said(): readonly string[] {
    return this.bench.rig.log;
  }

  async block(move = 0): Promise<void> {
    const { chain, proxy } = this.bench;
    await this.#settle();
    await chain.control.setNextBlockBaseFeePerGas({ baseFeePerGas: parseGwei(this.#isGasDear ? "120" : "1") });
    if (move !== 0) await this.#move(move);
    await chain.mine();
    proxy.tamper = HONEST;
    await this.#settle();
  }

  async until(isMet: () => boolean): Promise<void> {
    await eventually(() => expect(isMet()).toBe(true));
  }

  async finalize(): Promise<void> {
    await this.bench.chain.mine(CONFIRMATIONS);
    await this.block();
  }

  setGas(gas: "dear" | "usual"): void {
    this.#isGasDear = gas === "dear";
  }

  async reorganise(depth: number): Promise<void> {
    await this.bench.chain.reorganise(depth);
    await this.#settle();
  }

  /** Nothing that the desk signs as it ends reaches the chain. */
  async crash(): Promise<void> {
    this.#isRunning = false;
    this.bench.proxy.tamper = () => undefined;
    await this.bench.rig.crash();
    this.bench.proxy.tamper = WITHHOLDING;
  }

  async start(): Promise<void> {
    this.bench.proxy.tamper = HONEST;
    await this.bench.rig.start();
    this.#isRunning = true;
  }

  kill(grade: "flatten" | "release"): void {
    if (grade === "flatten") this.bench.rig.flatten();
    else this.bench.rig.release();
  }

  async look(): Promise<{ price: number; held: number }> {
    const { chain, market } = this.bench;
    const { address } = market.tokens.WETH;
    const wei = await chain.client.readContract({
      address,
      abi: erc20Abi,
      functionName: "balanceOf",
      args: [OWNER.address],
    });
    const [weth, usdc] = await this.#reserves();
    return { price: (1e12 * usdc) / weth, held: Number(wei - parseEther("400")) / 1e18 };
  }

  async #reserves(): Promise<[weth: number, usdc: number]> {
    const { chain, market } = this.bench;
    const [{ address, token0 }] = market.pools;
    const [first, second] = await chain.client.readContract({ address, abi: V2_ABI, functionName: "getReserves" });
    return token0 === market.tokens.WETH.address ? [Number(first), Number(second)] : [Number(second), Number(first)];
  }

  /** The other trader outbids the desk. */
  async #move(percent: number): Promise<void> {
    const { chain, market } = this.bench;
    const tokens = [market.tokens.WETH.address, market.tokens.USDC.address];
    const [weth] = await this.#reserves();
    const amount = BigInt(Math.round(Math.abs(weth * (1 / Math.sqrt(1 + percent / 100) - 1))));
    const terms = percent < 0 ? ({ exact: "in", limit: 1n } as const) : ({ exact: "out", limit: 10n ** 20n } as const);
    const route = { version: 2, tokens: percent < 0 ? tokens : tokens.toReversed() } as const;
    const call = swapCall(market.uniswap, {
      ...terms,
      amount,
      route,
      recipient: chain.deployer.address,
      deadline: 1n << 40n,
    });
    const nonce = await chain.client.getTransactionCount({ address: chain.deployer.address, blockTag: "pending" });
    const fees = { maxFeePerGas: parseGwei("1000"), maxPriorityFeePerGas: parseGwei("500") };
    const serializedTransaction = await chain.deployer.signTransaction({
      ...call,
      ...fees,
      chainId: chain.chainId,
      nonce,
      gas: 500_000n,
    });
    await chain.client.sendRawTransaction({ serializedTransaction });
  }

  /** Waits until the desk has seen the newest block, and has sent what it will. */
  async #settle(): Promise<void> {
    if (!this.#isRunning) return;
    const { price } = await this.look();
    const { references } = this.desk.path.risk.desk;
    await eventually(() => expect(references[0].bidTicks / 100 / (1 - POOL_FEE) / price).toBeCloseTo(1, 4));
    await this.bench.rig.ready();
    const { orders } = this.desk.path.execution;
    await eventually(() => expect(orders.working.filter(({ isAcknowledged }) => !isAcknowledged)).toEqual([]));
  }
}
