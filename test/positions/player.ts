import type { Evidence, StrategyView } from "./judge/evidence.ts";
import { demand, PROTECTION_STAYS, QTY_SLACK, TRADES_AGAIN, Violation } from "./judge/evidence.ts";
import { Judge, STEP_MS } from "./judge/judge.ts";
import { levelsUpTo, nextPrice } from "./judge/market-events.ts";
import { Owner } from "./judge/owner.ts";
import { restingQty } from "./judge/statements.ts";
import type { Call, CallStep, MoveStep, OwnerAct, Step, Trouble, Venue } from "./judge/steps.ts";
import { LISTED_PRICES } from "./judge/steps.ts";

export type Condition = Exclude<Trouble, "away" | "stall" | "reboot" | object> | "emptyBook" | "normal";
type Done = Promise<void> | void;

/** Desks that run the puppet, and their exchange. */
export interface Stage {
  readonly desks: readonly unknown[];
  readonly barMs: number;
  /** How long things may take to settle once a trouble is over. */
  readonly patienceMs: number;
  /** How long a stall, a reboot or a maintenance lasts. */
  readonly outageMs: number;
  /** Returns when the strategy has made the calls, at its next close. */
  call(calls: readonly Call[], desk: number): Done;
  /** Waits until each desk has its connections and the present prices, if that takes time. */
  recover?(): Done;
  nextClose(): Done;
  pass(ms: number): Done;
  move(symbol: string, price: number): Done;
  setCondition(condition: Condition): Done;
  setListing(symbol: string, listing: "suspension" | "reopening"): Done;
  byOwner(act: OwnerAct): Done;
  /** How many of the owner's stops rest. */
  ownerStops(): Promise<number> | number;
  crash(desk: number): Done;
  start(desk: number): Done;
  stall(desk: number): Done;
  wake(desk: number): Done;
  /** Starts all desks after a reboot. */
  boot(): Done;
  operate(command: "halt" | "flatten" | "resume", desk: number): Done;
  look(desk: number): Promise<Evidence> | Evidence;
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
/** Its fee is a whole lot, so rounding does not move the average price. */
const PROBE_QTY = 0.1;
const STANDS_BY: Step = { standsBy: true };

/** Plays steps on a stage, and has each one judged for each desk. */
export class Player {
  readonly judges: readonly Judge[];
  readonly owner = new Owner();
  /** By desk: the first steps, as far as a backtest can have the same fills. */
  readonly comparable: readonly Played[][];
  /** How often a strategy has shown that it can trade. */
  probes = 0;
  readonly #stage: Stage;
  readonly #turns: number[];
  /** The desk whose step is being played. */
  #desk = 0;

  static async open(stage: Stage, venue: Venue): Promise<Player> {
    await stage.nextClose();
    const first = await lookAtAll(stage);
    return new Player(
      stage,
      first.map((evidence) => new Judge(venue, stage.barMs, evidence)),
    );
  }

  private constructor(stage: Stage, judges: readonly Judge[]) {
    this.#stage = stage;
    this.judges = judges;
    this.comparable = judges.map(() => []);
    this.#turns = judges.map(() => 0);
  }

  /** That of the first desk, which trades all markets. */
  get judge(): Judge {
    return this.judges[0];
  }

  /** @returns false if a judge does not allow the step, or the rest of a move @throws {Violation} */
  async play(step: Step): Promise<boolean> {
    this.#desk = step.desk ?? 0;
    if ("move" in step) return this.#move(step);
    if ("probe" in step) return this.#probe();
    if ("waitMs" in step) {
      await this.#waitUntil(this.judge.nowMs + step.waitMs);
      return true;
    }
    await this.#avoidDeadlines(step);
    if (!this.#allows(step)) return false;
    await this.#perform(step);
    await this.#settle(step);
    return true;
  }

  get #deadlineMs(): number {
    return Math.min(...this.judges.map(({ deadlineMs }) => deadlineMs));
  }

  #perform(step: Step): Done {
    if ("operator" in step) return this.#operate(step.operator);
    if ("owner" in step) return this.#amid(step.trouble, () => this.#byOwner(step.owner));
    if ("maintenance" in step) return this.#maintain(step.maintenance);
    if ("suspend" in step) return this.#stage.setListing(step.suspend, "suspension");
    if ("reopen" in step) return this.#stage.setListing(step.reopen, "reopening");
    if (!("calls" in step)) return undefined;
    return step.blockedUntil === undefined
      ? this.#amid(step.trouble, () => this.#call(step.calls))
      : this.#callBlocked(step);
  }

  #allows(step: Step): boolean {
    if ("owner" in step) {
      const [, subject] = step.owner;
      if (subject === this.judge.suspended || !this.owner.canAfford(step.owner, this.#priceOf(subject))) return false;
    }
    if (!this.judges[this.#desk].allows(this.#seenBy(this.#desk, step))) return false;
    return this.judges.every((judge, desk) => {
      if (desk === this.#desk) return true;
      const seen = this.#seenBy(desk, step);
      // A move that interrupts a purchase is one jump in an empty book, where only a stop has one right outcome.
      const jumped = "calls" in step && "move" in seen ? levelsUpTo(judge.positions[seen.move], seen.to) : [];
      return jumped.every(({ kind }) => kind === "stop") && judge.allows(seen);
    });
  }

  /** What a step is to one desk. */
  #seenBy(desk: number, step: Step): Step {
    const isOwn = desk === this.#desk;
    if (!isOwn && "calls" in step)
      return this.#seenBy(desk, this.judges[this.#desk].interruptingMove(step) ?? STANDS_BY);
    const symbol = marketOf(step);
    if (!isOwn && !("waitMs" in step) && symbol === undefined) return STANDS_BY;
    const isStall = "trouble" in step && step.trouble === "stall";
    if (symbol !== undefined && !(symbol in this.judges[desk].positions))
      return isOwn && isStall ? { operator: "halt" } : STANDS_BY;
    return !isOwn && isStall && "move" in step ? { move: step.move, to: step.to } : step;
  }

  async #move(step: MoveStep): Promise<boolean> {
    while (this.#priceOf(step.move) !== step.to) {
      await this.#avoidDeadlines(step);
      const prices = this.judges.flatMap(({ positions }) =>
        step.move in positions ? nextPrice(positions[step.move], step.to) : [],
      );
      const leg = { ...step, to: step.to > this.#priceOf(step.move) ? Math.min(...prices) : Math.max(...prices) };
      // One stall is enough for a move, since a desk comes back from only a few.
      if (leg.trouble === "stall" && leg.to !== step.to) delete leg.trouble;
      if (!this.#allows(leg)) return false;
      await this.#amid(leg.trouble, () => this.#stage.move(leg.move, leg.to));
      await this.#settle(leg);
    }
    return true;
  }

  async #probe(): Promise<boolean> {
    const probesBefore = this.probes;
    for (const [desk, { positions, suspended }] of this.judges.entries()) {
      const symbol = Object.keys(positions).findLast((each) => each !== suspended);
      try {
        if (symbol !== undefined && (await this.play({ desk, calls: [["buy", symbol, { qty: PROBE_QTY }]] })))
          this.probes++;
      } catch (error) {
        if (!(error instanceof Violation) || error.rule !== "buy or sell comes true") throw error;
        throw new Violation(TRADES_AGAIN, `desk ${desk} has bought no ${symbol} in ${this.#stage.patienceMs} ms`);
      }
    }
    return this.probes > probesBefore;
  }

  #byOwner(act: OwnerAct): Done {
    this.owner.book(act, this.#priceOf(act[1]));
    return this.#stage.byOwner(act);
  }

  #priceOf(symbol: string): number {
    return symbol in this.judge.positions ? this.judge.positions[symbol].price : LISTED_PRICES[symbol];
  }

  async #maintain(desk: "running" | "restarting"): Promise<void> {
    await this.#stage.setCondition("maintenance");
    if (desk === "restarting") await this.#operate("restart");
    await this.#stage.pass(this.#stage.outageMs);
    await this.#stage.setCondition("normal");
  }

  async #avoidDeadlines(step: Step): Promise<void> {
    const isOutage =
      "maintenance" in step || ("trouble" in step && (step.trouble === "stall" || step.trouble === "reboot"));
    const withinMs = STEP_MS + (isOutage || "blockedUntil" in step ? LASTING_MS : 0);
    while (this.#deadlineMs <= this.judge.nowMs + withinMs) await this.#waitUntil(this.#deadlineMs);
  }

  /** The close before each deadline is judged too, so that nothing happens early. */
  async #waitUntil(untilMs: number): Promise<void> {
    const { judge } = this;
    const { barMs } = this.#stage;
    while (judge.nowMs < untilMs) {
      const quietMs = Math.min(untilMs, this.#deadlineMs - barMs) - judge.nowMs;
      let waitMs = Math.max(barMs, quietMs);
      // A deadline's effect shows a close later, which may be the next deadline.
      while (this.#hasDeadlineAt(judge.nowMs + waitMs)) waitMs += barMs;
      await this.#stage.pass(waitMs - barMs / 2);
      await this.#settle({ waitMs });
    }
  }

  #hasDeadlineAt(atMs: number): boolean {
    return this.judges.some((judge) => judge.hasDeadlineAt(atMs));
  }

  #call(calls: readonly Call[]): Done {
    this.#turns[this.#desk]++;
    return this.#stage.call(calls, this.#desk);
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
    if (trouble === "reboot") for (const desk of stage.desks.keys()) await stage.crash(desk);
    else if (trouble === "stall") await stage.stall(this.#desk);
    else await (trouble === "away" ? stage.crash(this.#desk) : stage.setCondition(trouble));
    await act();
    await stage.pass(trouble === "reboot" || trouble === "stall" ? stage.outageMs : TROUBLE_MS);
    if (trouble === "reboot") return stage.boot();
    if (trouble === "stall") return stage.wake(this.#desk);
    return trouble === "away" ? stage.start(this.#desk) : stage.setCondition("normal");
  }

  async #callBlocked(step: CallStep): Promise<void> {
    const stage = this.#stage;
    const { calls, blockedUntil } = step;
    const before = await stage.look(this.#desk);
    const interruption = this.judges[this.#desk].interruptingMove(step);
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
      const { markets } = await this.#stage.look(this.#desk);
      if (
        Object.keys(markets).some(
          (symbol) => restingQty(markets[symbol].open) < restingQty(before.markets[symbol].open) - QTY_SLACK,
        )
      )
        bareMs += 700;
    }
    demand(bareMs < LASTING_MS / 3, "the stop rests between attempts", { bareMs, ofMs: LASTING_MS });
  }

  async #operate(action: "halt" | "flatten" | "restart"): Promise<void> {
    const stage = this.#stage;
    if (action === "restart") {
      await stage.crash(this.#desk);
      await stage.pass(1_000);
      return stage.start(this.#desk);
    }
    await stage.operate(action, this.#desk);
    await stage.setCondition("normal");
    await stage.pass(TROUBLE_MS);
    return stage.operate("resume", this.#desk);
  }

  /** Waits for the first close at which no judge has an objection. */
  async #settle(step: Step): Promise<void> {
    const stage = this.#stage;
    const beganMs = this.judge.nowMs;
    await stage.recover?.();
    let objection = new Violation("the strategy gets its bars", `none after ${beganMs}`);
    for (let waitedMs = 0; waitedMs < stage.patienceMs; waitedMs += stage.barMs) {
      await stage.nextClose();
      const evidence = await lookAtAll(stage);
      // After a crash the strategy may get the same close again.
      if (evidence.some(({ view }) => view.closeMs <= beganMs)) continue;
      const ownerStops = this.owner.stops > 0 ? await stage.ownerStops() : 0;
      demand(ownerStops === this.owner.stops, PROTECTION_STAYS, { ownerStops });
      try {
        this.#accept(step, evidence);
        return;
      } catch (error) {
        if (error instanceof Violation) objection = error;
        // A deadline that comes while it waits does not excuse what was wrong for so long.
        else throw waitedMs >= STEP_MS ? objection : error;
      }
    }
    throw objection;
  }

  /** All judges go on to the state after the step, or none does. */
  #accept(step: Step, evidence: readonly Evidence[]): void {
    const verdicts = this.judges.map((judge, desk) => {
      const { view } = evidence[desk];
      demand(view.turns === this.#turns[desk], "the strategy keeps its state", view);
      return judge.review(this.#seenBy(desk, step), evidence[desk]);
    });
    for (const [desk, judge] of this.judges.entries()) {
      const seen = verdicts[desk].step;
      const { view } = evidence[desk];
      const levels = "move" in seen ? levelsUpTo(judge.positions[seen.move], seen.to) : [];
      const limitPrice = levels.find(({ kind }) => kind === "limit" || kind === "target")?.price;
      const atMs = "calls" in seen ? view.calledMs : judge.nowMs;
      judge.accept(verdicts[desk]);
      if (judge.isLikeBacktest) this.comparable[desk].push({ step: seen, atMs, limitPrice, view });
    }
  }
}

async function lookAtAll(stage: Stage): Promise<Evidence[]> {
  const evidence: Evidence[] = [];
  for (const desk of stage.desks.keys()) evidence.push(await stage.look(desk));
  return evidence;
}

/** The market that a step changes for everyone. */
function marketOf(step: Step): string | undefined {
  if ("move" in step) return step.move;
  if ("suspend" in step) return step.suspend;
  return "reopen" in step ? step.reopen : undefined;
}
