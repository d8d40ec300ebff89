import type { CandleQuestion } from "../../../src/agents/strategy/candle-service.ts";
import type { LineMessage } from "../../../src/connectors/remote/exchange-adapter.ts";
import { RecordKind } from "../../../src/model/record.ts";
import { Side } from "../../../src/model/side.ts";
import { structuredRecords } from "../../../src/model/structured.ts";
import { AGENT_FILE, UnattendedDesk } from "../../../src/testing/desk/unattended-desk.ts";
import { parseScenario } from "../../../src/world/scenario/parse.ts";
import { demand } from "../judge/evidence.ts";
import { ModelChain } from "./model-chain.ts";
import { CONFIRMATIONS, PoolPuppet, type PoolStage, poolScenario } from "./pool-stage.ts";
import type { PoolCase } from "./random-pools.ts";

const BLOCK_SECONDS = 4;

/** A live desk at a model of a pool, in simulated time. A pool states no rules, and shows its curve as a book. */
class PoolDesk extends UnattendedDesk {
  declare readonly account: ModelChain;

  override changeRules(): this {
    return this;
  }

  override move(): this {
    if (!this.isRunning) return this;
    const [bids, asks] = [Side.sell, Side.buy].map((side) => this.#levelsOf(side));
    const head = { market: 0, sequence: 0, eventNs: this.nowNs, receiveNs: this.nowNs };
    const touch = { bidTicks: bids[0].priceTicks, askTicks: asks[0].priceTicks, bidLots: 1e3, askLots: 1e3 };
    this.#tell({ kind: "marketData", event: { kind: "bookSnapshot", ...head, bids, asks } });
    this.#tell({ kind: "marketData", event: { kind: "quote", ...head, ...touch } });
    this.account.follow(() => {
      for (const fill of this.desk.path.portfolio.provisionalAt(0)) {
        const kind = this.account.verdictOf(fill);
        if (kind !== undefined) this.#tell({ kind, fill });
      }
    });
    return this;
  }

  /** Each level is as large as all before it. */
  #levelsOf(side: Side): { priceTicks: number; lots: number }[] {
    const valueOf = (lots: number): number => lots * this.account.quote(side, lots);
    const round = side === Side.buy ? Math.ceil : Math.floor;
    return Array.from({ length: 11 }, (_, level) => {
      const [from, to] = [level === 0 ? 0 : 500 << level, 1_000 << level];
      return { priceTicks: round((valueOf(to) - valueOf(from)) / (to - from)), lots: to - from };
    });
  }

  #tell(message: LineMessage): void {
    this.hand(structuredRecords(RecordKind.structured, message), 0);
  }
}

export class ModelStage implements PoolStage {
  readonly puppet = new PoolPuppet();
  readonly rig: PoolDesk;

  constructor(terms: Omit<PoolCase, "steps">) {
    this.rig = new PoolDesk({
      scenario: parseScenario(poolScenario(terms, AGENT_FILE), "pool.yaml"),
      agent: this.puppet.factory,
      openAccount: (...parts) => new ModelChain(...parts),
      serve: (question) => ({ rows: this.#candles(question as CandleQuestion) }),
    });
    this.rig.onStart = () => void this.rig.move();
    this.rig.start().run(3);
  }

  get desk() {
    return this.rig.desk;
  }

  get chain(): ModelChain {
    return this.rig.account;
  }

  get said(): readonly string[] {
    if (!this.rig.isRunning) return [];
    const alerts = Array.from(this.desk.monitor.alerts.active, ({ kind, detail }) => `${kind.name}: ${detail}`);
    return [...this.desk.record.notices.keys(), ...alerts];
  }

  block(move = 0): Promise<void> {
    this.rig.run(BLOCK_SECONDS - 1);
    this.chain.mine(move);
    this.rig.move().run(1);
    return Promise.resolve();
  }

  until(isMet: () => boolean): Promise<void> {
    for (let tries = 0; tries < 600 && !isMet(); tries++) this.rig.run(0.1);
    demand(isMet(), "the strategy gets its turn", {});
    return Promise.resolve();
  }

  finalize(): Promise<void> {
    for (let block = 0; block < CONFIRMATIONS; block++) this.chain.mine(0);
    return this.block();
  }

  setGas(gas: "dear" | "usual"): void {
    this.chain.isGasDear = gas === "dear";
  }

  reorganise(depth: number): Promise<void> {
    this.chain.reorganise(depth);
    this.rig.move();
    return Promise.resolve();
  }

  crash(): Promise<void> {
    this.rig.crash();
    return Promise.resolve();
  }

  start(): Promise<void> {
    this.rig.start();
    return Promise.resolve();
  }

  kill(grade: "flatten" | "release"): void {
    this.rig.kill(grade);
  }

  look(): Promise<{ price: number; held: number }> {
    const { lots, value, heldLots } = this.chain.state;
    return Promise.resolve({ price: value / lots / 100, held: heldLots / 1e4 });
  }

  #candles({ fromMs, toMs, intervalMs }: CandleQuestion): number[][] {
    const price = Math.round(this.chain.state.value / this.chain.state.lots) / 100;
    const length = Math.floor((toMs - fromMs) / intervalMs);
    return Array.from({ length }, (_, at) => [fromMs + at * intervalMs, price, price, price, price, 0]);
  }
}
