import type { Evidence, StrategyView } from "./judge/evidence.ts";
import { demand, QTY_SLACK, Violation } from "./judge/evidence.ts";
import { Judge, STEP_MS } from "./judge/judge.ts";
import { levelsUpTo, nextPrice } from "./judge/market-events.ts";
import { restingQty } from "./judge/statements.ts";
import type { Call, CallStep, MoveStep, Step, Trouble, Venue } from "./judge/steps.ts";
import { SYMBOLS } from "./judge/steps.ts";

export type Condition = Exclude<Trouble, "away" | object> | "emptyBook" | "normal";
type Done = Promise<void> | void;

/** A desk that runs the puppet, and its exchange. */
export interface Stage {
  readonly barMs: number;
  /** How long things may take to settle once a trouble is over. */
  readonly patienceMs: number;
  /** Returns when the strategy has made the calls, at its next close. */
  call(calls: readonly Call[]): Done;
  /** Waits until the desk has its connections and the present prices, if that takes time. */
  recover?(): Done;
  nextClose(): Done;
  pass(ms: number): Done;
  move(symbol: string, price: number): Done;
  setCondition(condition: Condition): Done;
  crash(): Done;
  start(): Done;
  operate(command: "halt" | "flatten" | "resume"): Done;
  look(): Promise<Evidence> | Evidence;
}

/** A step as it was played, and what the strategy saw once it had settled. */
export interface Played {
  readonly step: Step;
  /** The close after which it took effect. */
  readonly atMs: number;
  /** The limit or target that a move has filled. */
  readonly limitPrice: number | undefined;
  readonly view: StrategyView;
}

export const TROUBLE_MS = 6_000;
/** Longer than a purchase is repeated. */
export const LASTING_MS = 75_000;

/** Plays steps on a stage, and has each one judged. */
export class Player {
  readonly judge: Judge;
  /** The first steps, as far as a backtest can have the same fills. */
  readonly comparable: Played[] = [];
  readonly #stage: Stage;
  #turns = 0;

  static async open(stage: Stage, venue: Venue): Promise<Player> {
    await stage.nextClose();
    return new Player(stage, new Judge(venue, stage.barMs, await stage.look()));
  }

  private constructor(stage: Stage, judge: Judge) {
    this.#stage = stage;
    this.judge = judge;
  }

  /** @returns false if the judge does not allow the step, or the rest of a move @throws {Violation} */
  async play(step: Step): Promise<boolean> {
    if ("move" in step) return this.#move(step);
    if ("waitMs" in step) {
      await this.#waitUntil(this.judge.nowMs + step.waitMs);
      return true;
    }
    await this.#avoidDeadlines(STEP_MS + ("blockedUntil" in step ? LASTING_MS : 0));
    if (!this.judge.allows(step)) return false;
    if ("operator" in step) await this.#operate(step.operator);
    else if (step.blockedUntil === undefined) await this.#amid(step.trouble, () => this.#call(step.calls));
    else await this.#callBlocked(step);
    await this.#settle(step);
    return true;
  }

  async #move(step: MoveStep): Promise<boolean> {
    while (this.judge.positions[step.move].price !== step.to) {
      await this.#avoidDeadlines(STEP_MS);
      const position = this.judge.positions[step.move];
      const leg = { ...step, to: nextPrice(position, step.to) };
      if (!this.judge.allows(leg)) return false;
      const limit = levelsUpTo(position, leg.to).find(({ kind }) => kind === "limit" || kind === "target");
      await this.#amid(leg.trouble, () => this.#stage.move(leg.move, leg.to));
      await this.#settle(leg, limit?.price);
    }
    return true;
  }

  async #avoidDeadlines(withinMs: number): Promise<void> {
    while (this.judge.deadlineMs <= this.judge.nowMs + withinMs) await this.#waitUntil(this.judge.deadlineMs);
  }

  /** The close before each deadline is judged too, so that nothing happens early. */
  async #waitUntil(untilMs: number): Promise<void> {
    const { judge } = this;
    const { barMs } = this.#stage;
    while (judge.nowMs < untilMs) {
      const quietMs = Math.min(untilMs, judge.deadlineMs - barMs) - judge.nowMs;
      let waitMs = Math.max(barMs, quietMs);
      // A deadline's effect shows a close later, which may be the next deadline.
      while (judge.hasDeadlineAt(judge.nowMs + waitMs)) waitMs += barMs;
      await this.#stage.pass(waitMs - barMs / 2);
      await this.#settle({ waitMs });
    }
  }

  #call(calls: readonly Call[]): Done {
    this.#turns++;
    return this.#stage.call(calls);
  }

  async #amid(trouble: Trouble | undefined, act: () => Done): Promise<void> {
    const stage = this.#stage;
    await stage.recover?.();
    if (trouble === undefined) return act();
    if (typeof trouble === "object") {
      await act();
      await stage.pass(trouble.crashAfterMs);
      await this.#operate("restart");
      // An order that the crash has caught is placed again only once it can no longer arrive.
      return stage.pass(2 * TROUBLE_MS);
    }
    await (trouble === "away" ? stage.crash() : stage.setCondition(trouble));
    await act();
    await stage.pass(TROUBLE_MS);
    return trouble === "away" ? stage.start() : stage.setCondition("normal");
  }

  async #callBlocked(step: CallStep): Promise<void> {
    const stage = this.#stage;
    const { calls, blockedUntil } = step;
    const before = await stage.look();
    const interruption = this.judge.interruptingMove(step);
    await stage.setCondition("emptyBook");
    await this.#call(calls);
    await stage.pass(2_000);
    if (interruption !== undefined) await stage.move(interruption.move, interruption.to);
    if (blockedUntil === "timeout") await this.#watchStops(before);
    if (blockedUntil === "cancel") await this.#call([["cancelMarketOrders"]]);
    if (blockedUntil === "restart" || blockedUntil === "halt" || blockedUntil === "flatten")
      await this.#operate(blockedUntil);
    await stage.pass(2_000);
    await stage.setCondition("normal");
    // A purchase that was to end must have the time to come back.
    await stage.pass(20_000);
  }

  async #watchStops(before: Evidence): Promise<void> {
    let bareMs = 0;
    for (let ms = 0; ms < LASTING_MS; ms += 700) {
      await this.#stage.pass(700);
      const { markets } = await this.#stage.look();
      if (
        SYMBOLS.some((symbol) => restingQty(markets[symbol].open) < restingQty(before.markets[symbol].open) - QTY_SLACK)
      )
        bareMs += 700;
    }
    demand(bareMs < LASTING_MS / 3, "the stop rests between attempts", { bareMs, ofMs: LASTING_MS });
  }

  async #operate(action: "halt" | "flatten" | "restart"): Promise<void> {
    const stage = this.#stage;
    if (action === "restart") {
      await stage.crash();
      await stage.pass(1_000);
      return stage.start();
    }
    await stage.operate(action);
    await stage.setCondition("normal");
    await stage.pass(TROUBLE_MS);
    return stage.operate("resume");
  }

  /** Waits for the first close at which the judge has no objection. */
  async #settle(step: Step, limitPrice?: number): Promise<void> {
    const stage = this.#stage;
    const beganMs = this.judge.nowMs;
    await stage.recover?.();
    let objection = new Violation("the strategy gets its bars", `none after ${beganMs}`);
    for (let waitedMs = 0; waitedMs < stage.patienceMs; waitedMs += stage.barMs) {
      await stage.nextClose();
      const evidence = await stage.look();
      const { view } = evidence;
      // After a crash the strategy may get the same close again.
      if (view.closeMs <= beganMs) continue;
      try {
        demand(view.turns === this.#turns, "the strategy keeps its state", view);
        this.judge.accept(step, evidence);
        if (this.judge.isLikeBacktest)
          this.comparable.push({ step, atMs: "calls" in step ? view.calledMs : beganMs, limitPrice, view });
        return;
      } catch (error) {
        if (error instanceof Violation) objection = error;
        // A deadline that comes while it waits does not excuse what was wrong for so long.
        else throw waitedMs >= STEP_MS ? objection : error;
      }
    }
    throw objection;
  }
}
