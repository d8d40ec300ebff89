// Plays positions in a pool, and judges them by the chain's balances.
import { protectionOf } from "../../../src/desk/contingent/protection.ts";
import { isTriggered } from "../../../src/desk/model/contingent-order.ts";
import { demand } from "../judge/evidence.ts";
import { type Failure, violationOf } from "../trial.ts";
import { ModelStage } from "./model-stage.ts";
import { POOL_FEE, type PoolStage } from "./pool-stage.ts";
import type { Entry, PoolAct, PoolCase } from "./random-pools.ts";

/** Far fewer than it takes for a block to be final. Two agents' exits go in turn, and a collar cuts them into parts. */
const FEW_BLOCKS = 10;
/** A price this near to a level may or may not have reached it. */
const NEAR = 0.001;
/** The most by which the largest entry moves the pool. */
const IMPACT = 0.007;

export interface PoolOutcome extends Failure<PoolCase> {
  /** Why positions were closed. */
  readonly exits: readonly string[];
  /** The steps in which an exit had to wait for a final block. */
  readonly waits: number;
}

export async function tryPoolCase(played: PoolCase): Promise<PoolOutcome & { readonly revivals: number }> {
  const stage = new ModelStage(played);
  const outcome = await playPoolCase(played, stage);
  const { wrongs, repeated, revivals } = stage.chain;
  const ofOrders = await violationOf(() => {
    demand(wrongs.length === 0, "a pool gets only orders that it can take, within the bound", { wrongs });
    demand(repeated.length === 0, "no order is sent twice", { repeated });
    demand(stage.rig.standbyHash() === stage.desk.memory.hash(), "a standby has the same state", {});
  });
  return { ...outcome, violation: outcome.violation ?? ofOrders, revivals };
}

export async function playPoolCase(played: PoolCase, stage: PoolStage): Promise<PoolOutcome> {
  const trial = new PoolTrial(played, stage);
  const violation = await violationOf(async () => {
    for (const { entry, acts } of played.steps) await trial.step(entry, acts);
  });
  const { fills, refusals } = stage.puppet;
  const exits = fills.flatMap(({ exit }) => exit ?? []);
  return { played, violation, said: [[...refusals, ...stage.said]], exits, waits: trial.waits };
}

class PoolTrial {
  waits = 0;
  readonly #played: PoolCase;
  readonly #stage: PoolStage;
  #isRunning = true;
  /** 1 for long positions. */
  #sign = 1;
  #levels = { stops: [0], targets: [Infinity] };
  /** Whether the positions must be closed by now, and whether any may be. */
  #isDue = false;
  #mayLeave = false;
  /** Whether only a reorganisation, a purchase or a second agent can explain a long wait. */
  #mayWait = false;

  constructor(played: PoolCase, stage: PoolStage) {
    this.#played = played;
    this.#stage = stage;
  }

  async step(entry: Entry, acts: readonly PoolAct[]): Promise<void> {
    await this.#enter(entry);
    const { held } = await this.#stage.look();
    for (const act of acts) await this.#act(act);
    this.#stage.setGas("usual");
    await this.#act({ desk: "start" });
    await this.#block();
    await this.#block();
    if (!this.#mayLeave) {
      const now = await this.#stage.look();
      demand(now.held === held, "nothing is closed without a cause", { ...now, ...this.#levels });
    }
    if (!this.#isDue && !(await this.#isAtTarget())) await this.#judgeRest();
    await this.#leave();
  }

  async #enter({ side, qty, stop, target, away }: Entry): Promise<void> {
    const stage = this.#stage;
    const { agents } = this.#played;
    const sign = side === "buy" ? 1 : -1;
    [this.#sign, this.#isDue, this.#mayLeave, this.#mayWait] = [sign, false, false, side === "sell" || agents > 1];
    this.#levels = { stops: [], targets: [] };
    const { price: startPrice } = await stage.look();
    const price = away === undefined ? undefined : Number((startPrice * (1 - (sign * away) / 100)).toFixed(2));
    const exits = { stopLoss: `${stop}%`, ...(target !== undefined && { takeProfit: `${target}%` }) };
    // An entry's own impact must fit the collar.
    const ownQty = this.#played.collar === undefined ? qty : Math.min(qty, 4);
    await this.#call((agent, market) => agent[side](market, { qty: ownQty, exits, ...(price && { price }) }));
    if (away !== undefined) {
      await this.#block();
      demand((await stage.look()).held === 0, "a limit order waits for its price", { price });
      await this.#block(-sign * (away + 100 * (POOL_FEE + 2 * IMPACT)));
    }
    const fills = stage.puppet.fills.length;
    const isIn = (): boolean => this.#booked().every((lots) => lots === sign * ownQty * 1e4);
    demand(await this.#within(FEW_BLOCKS, isIn), "an entry gets through", { booked: this.#booked() });
    const beyond = stage.puppet.fills.slice(fills).filter((fill) => sign * (fill.price - (price ?? fill.price)) > 0);
    demand(beyond.length === 0, "a limit order keeps its limit", { price, beyond });
    await stage.finalize();
    this.#levels = this.#levelsAtDesk();
    const hasAll =
      this.#levels.stops.length >= agents && (target === undefined || this.#levels.targets.length >= agents);
    demand(hasAll, "each position has its exits", this.#levels);
    await this.#watch();
  }

  /** A position that is still there has its stop, whatever has happened to earlier exits. */
  async #judgeRest(): Promise<void> {
    const { desk } = this.#stage;
    const { contingent } = desk.agents;
    const isCovered = (): boolean =>
      protectionOf(contingent, desk.path).every(
        ({ agent, lots, stopLots }) =>
          stopLots === Math.abs(lots) || [...contingent.exitsOf(agent, 0)].some(isTriggered),
      );
    demand(await this.#within(FEW_BLOCKS, isCovered), "what is left has its stop", { booked: this.#booked() });
    await this.#act({ call: "close" });
  }

  async #leave(): Promise<void> {
    const stage = this.#stage;
    const isOut = async (): Promise<boolean> =>
      (await stage.look()).held === 0 && this.#booked().every((lots) => lots === 0);
    const facts = async () => ({ ...(await stage.look()), booked: this.#booked(), ...this.#levels });
    if (!(await this.#within(FEW_BLOCKS, isOut))) {
      demand(this.#mayWait, "an exit gets through within a few blocks", await facts());
      const isAlerted = [...stage.desk.monitor.alerts.active].some(({ kind }) => kind.name === "exitBlocked");
      demand(isAlerted, "an exit that waits raises an alert", await facts());
      this.waits++;
      await stage.finalize();
      demand(await this.#within(FEW_BLOCKS, isOut), "an exit gets through once blocks are final", await facts());
    }
    stage.kill("release");
    await stage.finalize();
    demand(await isOut(), "no lot is closed twice", await facts());
    demand(stage.desk.path.portfolio.quarantine.count === 0, "each fill finds its order", {});
    // Later steps begin near the first price again.
    const { price } = await stage.look();
    this.#levels = { stops: [], targets: [] };
    await this.#block(100 * (2500 / price - 1));
  }

  async #act(act: PoolAct): Promise<void> {
    const stage = this.#stage;
    if ("moves" in act) for (const move of act.moves) await this.#block(move);
    else if ("gas" in act) stage.setGas(act.gas);
    else if ("reorganise" in act) {
      this.#mayWait = true;
      await stage.reorganise(act.reorganise);
      await this.#watch();
      await this.#block(act.move);
    } else if ("desk" in act) {
      const wantsRunning = act.desk === "start";
      if (wantsRunning !== this.#isRunning) await (wantsRunning ? stage.start() : stage.crash());
      this.#isRunning = wantsRunning;
    } else if (this.#isRunning) {
      if (act.call === "flatten") stage.kill("flatten");
      else await this.#call((agent, market) => agent.close(market));
      // A close is for what is held then. A reorganisation may bring back more.
      this.#isDue ||= act.call === "flatten" || this.#booked().every((lots) => lots !== 0);
      this.#mayLeave = true;
    }
  }

  async #call(call: PoolStage["puppet"]["calls"][number]): Promise<void> {
    this.#stage.puppet.calls.push(call);
    await this.#stage.until(() => this.#stage.puppet.haveAllCalled(this.#played.agents));
  }

  async #block(move = 0): Promise<void> {
    await this.#stage.block(move);
    await this.#watch();
  }

  /** Notes what the pool's price has made due. */
  async #watch(): Promise<void> {
    const { price, held } = await this.#stage.look();
    const sign = this.#sign;
    demand(sign * held >= 0, "no lot is closed twice", { held });
    const touch = price * (1 - sign * POOL_FEE);
    const beyond = (level: number): number => sign * (1 - touch / level);
    const { stops, targets } = this.#levels;
    const isStopped = stops.length > 0 && stops.every((stop) => beyond(stop) > NEAR);
    this.#isDue ||= this.#isRunning && isStopped && this.#booked().every((lots) => lots !== 0);
    this.#mayLeave ||= stops.some((stop) => beyond(stop) > -NEAR) || targets.some((target) => beyond(target) < NEAR);
  }

  async #isAtTarget(): Promise<boolean> {
    const { price } = await this.#stage.look();
    const reached = price * (1 - this.#sign * (POOL_FEE + 2 * IMPACT));
    const { targets } = this.#levels;
    return targets.length > 0 && targets.every((target) => this.#sign * (reached - target) > 0);
  }

  async #within(blocks: number, isMet: () => boolean | Promise<boolean>): Promise<boolean> {
    for (let block = 0; block < blocks && !(await isMet()); block++) await this.#block();
    return isMet();
  }

  /** By agent, in lots. */
  #booked(): number[] {
    return this.#stage.desk.path.portfolio.subAccounts.slice(1).map(({ positions }) => positions[0].lots);
  }

  #levelsAtDesk(): { stops: number[]; targets: number[] } {
    const { desk } = this.#stage;
    const exits = protectionOf(desk.agents.contingent, desk.path).flatMap((each) => each.exits);
    const pricesOf = (field: "stopTicks" | "profitTicks") =>
      exits.flatMap((exit) => exit[field] ?? []).map((ticks) => ticks / 100);
    return { stops: pricesOf("stopTicks"), targets: pricesOf("profitTicks") };
  }
}
