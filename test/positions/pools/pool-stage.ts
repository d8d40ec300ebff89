// What a pool's trial needs of its chain, and the desk's side of it, which is the same for the model and for anvil.
import { defineAgent } from "../../../src/agents/define-agent.ts";
import type { AgentFactory, RunningAgent } from "../../../src/agents/port.ts";
import type { Market } from "../../../src/agents/market.ts";
import { onBarsOf } from "../../../src/agents/strategy/declared-agent.ts";
import type { Desk } from "../../../src/desk-host/desk.ts";
import type { PoolCase } from "./random-pools.ts";

export const CONFIRMATIONS = 24;
/** Of the V2 pool, which begins with 4,000 WETH at 2,500 USDC. */
export const POOL_FEE = 0.003;

export interface PoolStage {
  readonly desk: Desk;
  readonly puppet: PoolPuppet;
  /** The desk's log. */
  readonly said: readonly string[];
  /** Lets the desk act, and mines a block in which another trader first moves the price by so many per cent. */
  block(move?: number): Promise<void>;
  /** Lets the desk work without a block. */
  until(isMet: () => boolean): Promise<void>;
  /** Mines until all that has happened is final. */
  finalize(): Promise<void>;
  setGas(gas: "dear" | "usual"): void;
  reorganise(depth: number): Promise<void>;
  crash(): Promise<void>;
  start(): Promise<void>;
  kill(grade: "flatten" | "release"): void;
  /** By the chain: the pool's price without its fee, and the WETH that the wallet has gained. */
  look(): Promise<{ readonly price: number; readonly held: number }>;
}

export type Call = (agent: RunningAgent, market: Market) => void;

/** A strategy whose agents all make the calls that they are given. */
export class PoolPuppet {
  readonly calls: Call[] = [];
  readonly fills: { price: number; qty: number; side: string; exit: string | undefined }[] = [];
  readonly refusals: string[] = [];
  readonly #made = new Map<string, number>();

  readonly factory: AgentFactory = onBarsOf(
    defineAgent(({ market, name }) => ({
      onStart: (agent) => void agent.setTimer(1),
      onTimer: (agent) => {
        agent.setTimer(1e8);
        const made = this.#made.get(name) ?? 0;
        if (agent.isWarmingUp || made === this.calls.length) return;
        this.#made.set(name, made + 1);
        this.calls[made](agent, market);
      },
      onBar: () => undefined,
      onOrder: (_, { status, reason }) => {
        if (status === "denied" || status === "rejected") this.refusals.push(`${status} as ${reason}`);
      },
      onFill: (_, { price, qty, side, exit }) => void this.fills.push({ price, qty, side, exit }),
    })),
    { interval: "1s" },
  );

  haveAllCalled(agents: number): boolean {
    return [...this.#made.values()].filter((made) => made === this.calls.length).length === agents;
  }
}

export function poolScenario({ agents, collar, isLongOnly }: Omit<PoolCase, "steps">, file: string): string {
  const limits = collar === undefined ? "" : `{ scope: portfolio, limit: collarMax, value: ${collar}% }`;
  const holdings = isLongOnly === true ? "" : "sellsHoldings: true,";
  return `
version: 1
name: pool
venues:
  - name: POOL
    exchange: uniswap-v2
    wallet: local
    instruments: [{ symbol: ETHUSD, base: WETH, quote: USDC, tick: 0.01, lot: 0.0001, referencePrice: 2500 }]
agents: [{ name: trader, file: ${file}, desk: alpha, count: ${agents}, timeout: 1m, barInterval: 1s }]
desks: [{ name: alpha, reconcileEvery: 1s, ${holdings} cash: { USDC: 1 }, limits: [${limits}] }]
`;
}
