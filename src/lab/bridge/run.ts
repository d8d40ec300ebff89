import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { DEADLINE_MARGINS } from "../../chain/cross-chain/swap-offer.ts";
import { swapId } from "../../chain/cross-chain/swap-store.ts";
import { amountText, parseAmount } from "../../chain/erc20.ts";
import { LOCAL_CHAIN_IDS } from "../../chain/local/anvil.ts";
import { LocalChain } from "../../chain/local/local-chain.ts";
import { arbitrage } from "./arbitrageur.ts";
import { type Holdings, holdingsOf, ownedIn, readBooks, sumOf } from "./books.ts";
import type { BridgePhase } from "./define-bridge-agent.ts";
import { OwnAgent } from "./own-agent.ts";
import { type Acts, Party, type Scene } from "./party.ts";
import { provide } from "./provider.ts";
import { type BridgeResult, resultOf } from "./result.ts";
import { ASSETS, type BridgeScenario, SYMBOLS } from "./scenario.ts";
import { ADDRESSES, deploySide, mineAt, PARTIES, type PartyName, poolCall, type Side, writeWallets } from "./sides.ts";

/** 2026-01-01, an hour after the genesis blocks. */
const START_SECONDS = 1_767_225_600;

export interface BridgeRunOptions {
  readonly log?: (seconds: number, text: string) => void;
  readonly signal?: AbortSignal;
}

/**
 * Plays a scenario on two local nodes, block by block, and goes on after its duration until no transfer is open.
 * @throws {UserError} if `agent.file` holds no agent that can be made
 */
export async function runBridge(scenario: BridgeScenario, options: BridgeRunOptions = {}): Promise<BridgeResult> {
  const { file } = scenario.agent;
  const own = file === undefined ? undefined : await OwnAgent.load(file, scenario);
  const root = mkdtempSync(join(tmpdir(), "tradeswarm-bridge-"));
  const nodes: LocalChain[] = [];
  let run: BridgeRun | undefined;
  try {
    for (const chainId of LOCAL_CHAIN_IDS)
      nodes.push(
        await LocalChain.start({ chainId, genesisSeconds: START_SECONDS - 3600, flags: ["--prune-history=64"] }),
      );
    const sides = await Promise.all(nodes.map((node, index) => deploySide(node, scenario, index)));
    for (const side of sides) await writeWallets(side, root, scenario.confirmations);
    run = new BridgeRun(scenario, sides, root, { ...options, own });
    return await run.play();
  } finally {
    await run?.close();
    await Promise.all(nodes.map((node) => node.stop()));
    rmSync(root, { recursive: true, force: true });
  }
}

type RunOptions = BridgeRunOptions & { readonly own: OwnAgent | undefined };

class BridgeRun {
  readonly #scenario: BridgeScenario;
  readonly #sides: readonly Side[];
  readonly #root: string;
  readonly #options: RunOptions;
  readonly #parties: Record<PartyName, Party>;
  readonly #downUntil = { agent: 0, bridge: 0 };
  readonly #problems: string[] = [];
  #seconds = 0;
  #openingSum: Holdings | undefined;

  constructor(scenario: BridgeScenario, sides: readonly Side[], root: string, options: RunOptions) {
    this.#scenario = scenario;
    this.#sides = sides;
    this.#root = root;
    this.#options = options;
    this.#parties = { agent: this.#newParty("agent"), bridge: this.#newParty("bridge") };
  }

  async play(): Promise<BridgeResult> {
    const { duration, blockTime, bridge, events } = this.#scenario;
    const { own } = this.#options;
    const byBlock = Map.groupBy(events, ({ at }) => Math.floor(at / blockTime));
    const openingWei = await this.#agentsEther();
    const scenes: Scene[] = [];
    let tradingEnd = duration;
    for (; ; this.#seconds += blockTime) {
      this.#options.signal?.throwIfAborted();
      const due = byBlock.get(this.#seconds / blockTime) ?? [];
      for (const event of due) await this.#disturb(event);
      await Promise.all(this.#sides.map((side) => mineAt(side, START_SECONDS + this.#seconds)));
      const scene = await this.#look();
      scenes.push(scene);
      await this.#checkSum(scene);
      for (const name of PARTIES) {
        const outages = due.flatMap((event) => ("kill" in event && event.kill === name ? [event.for] : []));
        await this.#turn(name, scene, outages.length === 0 ? undefined : Math.max(...outages));
      }
      if (own?.failure !== undefined) tradingEnd = Math.min(tradingEnd, this.#seconds);
      const calmSince = Math.max(tradingEnd, ...Object.values(this.#downUntil));
      const isBusy = Object.values(this.#parties).some((party) => party.openSwaps.length > 0 || party.hasPending);
      if (this.#seconds >= calmSince && !isBusy) break;
      if (this.#seconds < calmSince + 3 * DEADLINE_MARGINS.initiator * bridge.margin) continue;
      this.#problems.push("a transfer or a trade is still open, long after its deadline");
      break;
    }
    if (own?.failure !== undefined) this.#problems.unshift(own.failure);
    const gasWei = openingWei - (await this.#agentsEther());
    return resultOf({ scenes, parties: this.#parties, gasWei, problems: this.#problems });
  }

  async close(): Promise<void> {
    for (const name of PARTIES) await this.#parties[name].close();
  }

  /** A party that is killed, for `outage` seconds, gets as far as its first act. */
  async #turn(name: PartyName, scene: Scene, outage: number | undefined): Promise<void> {
    const party = this.#parties[name];
    if (this.#seconds >= this.#downUntil[name]) {
      await party.wake();
      for await (const act of name === "agent" ? this.#agentsActs(scene) : provide(party, scene)) {
        this.#log(`the ${name} ${act}`);
        if (outage !== undefined) break;
      }
    }
    if (outage === undefined) return;
    await party.close();
    this.#parties[name] = this.#newParty(name);
    if (name === "agent") this.#options.own?.forget();
    this.#downUntil[name] = Math.max(this.#downUntil[name], this.#seconds + outage);
    this.#log(`the ${name} is killed`);
  }

  #agentsActs(scene: Scene): Acts {
    const { own } = this.#options;
    const party = this.#parties.agent;
    if (own === undefined) return arbitrage(party, scene, this.#phase());
    return own.play(party, scene, this.#phase(), (text) => this.#log(`the agent ${text}`));
  }

  #phase(): BridgePhase {
    const { duration, bridge } = this.#scenario;
    if (this.#seconds < duration) return "trading";
    // A bridge that never answers would be asked for ever.
    return this.#seconds < duration + DEADLINE_MARGINS.initiator * bridge.margin ? "rebalancing" : "closing";
  }

  async #disturb(event: BridgeScenario["events"][number]): Promise<void> {
    for (const side of this.#sides) {
      if ("reorganise" in event && event.reorganise === side.name) {
        await side.node.reorganise(event.depth);
        this.#log(`${side.name} is reorganised to a depth of ${event.depth}`);
      } else if ("on" in event && event.on === side.name) {
        const amount = parseAmount(ASSETS[event.of], event.sell);
        const delivery = { recipient: side.node.deployer.address, deadline: BigInt(START_SECONDS + this.#seconds) };
        await side.node.send(poolCall(side, event.of, { exact: "in", amount, limit: 1n, ...delivery }));
        this.#log(`somebody sells ${event.sell} ${event.of} on ${side.name}`);
      }
    }
  }

  async #look(): Promise<Scene> {
    const sides = this.#sides;
    const [agent, bridge] = await Promise.all(
      PARTIES.map((name) => readBooks(sides, ADDRESSES[name], this.#parties[name].openSwaps)),
    );
    const reserves = await Promise.all(sides.map((side) => holdingsOf(side, side.pool.address)));
    const offers = this.#parties.agent.openSwaps;
    const unanswered = offers.filter((terms) => !this.#parties.bridge.store.has(swapId({ terms, role: "responder" })));
    const clock = { seconds: this.#seconds, time: START_SECONDS + this.#seconds };
    return { scenario: this.#scenario, sides, ...clock, agent, bridge, reserves, offers, unanswered };
  }

  /** The locks' own balances are left out, so the sum holds only if each locked token is in exactly one party's books. */
  async #checkSum({ agent, bridge, reserves }: Scene): Promise<void> {
    const others = await Promise.all(this.#sides.map((side) => holdingsOf(side, side.node.deployer.address)));
    const sum = sumOf([ownedIn(agent), ownedIn(bridge), ...reserves, ...others]);
    this.#openingSum ??= sum;
    for (const symbol of SYMBOLS) {
      const gap = sum[symbol] - this.#openingSum[symbol];
      if (gap !== 0n)
        this.#problems.push(`after ${this.#seconds} s the sum is off by ${amountText(ASSETS[symbol], gap)}`);
    }
  }

  async #agentsEther(): Promise<bigint> {
    const [first, second] = await Promise.all(
      this.#sides.map(({ node }) => node.client.getBalance({ address: ADDRESSES.agent })),
    );
    return first + second;
  }

  #newParty(name: PartyName): Party {
    return new Party(join(this.#root, name), this.#sides);
  }

  #log(text: string): void {
    this.#options.log?.(this.#seconds, text);
  }
}
