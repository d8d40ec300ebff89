import { RandomStream } from "../../core/random.ts";
import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import type { FastBook } from "../../market/fast-book.ts";
import { sideOf } from "../../model/order-flags.ts";
import { TradingPhase } from "../../model/phase.ts";
import { TradeWord } from "../../model/report.ts";
import type { Execute, FlowBook, OrderFlow } from "../simulated/order-flow.ts";
import type { Ladder } from "./ladder.ts";
import type { Stress, TwinModel } from "./model.ts";
import { EventKind } from "./model.ts";
import { Situation } from "./situation.ts";
import { StressSchedule } from "./stress-schedule.ts";
import { TwinEvents } from "./twin-events.ts";
import { TwinImpact } from "./twin-impact.ts";
import type { TwinAccounts } from "./twin-orders.ts";
import { TwinOrders } from "./twin-orders.ts";
import { TwinValue } from "./twin-value.ts";

/** After so many events in one instant the flow pauses, so that time passes whatever the tables say. */
const BURST_EVENTS_MAX = 1_000;
const PAUSE_NS = NS_PER_SECOND / 10;
const SPREADS_MAX = 3;

export interface TwinFlowOptions {
  readonly model: TwinModel;
  readonly stress: readonly Stress[];
  readonly book: FastBook;
  readonly accounts: TwinAccounts;
  readonly seed: number;
}

/** Order flow drawn from a model of a real market, given the book as agents have left it: docs/reference/twin-model.md. */
export class TwinFlow implements OrderFlow {
  nextTimeNs: Nanos = 0;
  readonly accounts: TwinAccounts;
  readonly #model: TwinModel;
  readonly #stress: StressSchedule;
  readonly #book: FastBook;
  readonly #orders: TwinOrders;
  readonly #situation: Situation;
  readonly #events: TwinEvents;
  readonly #value: TwinValue;
  readonly #impact: TwinImpact;
  /** Decides which of the agents' trades the flow answers. */
  readonly #attention: RandomStream;
  /** An agent's trade that the flow has not answered yet; the side is -1 without one. */
  #takenSide = -1;
  #takenKind = 0;

  constructor({ model, stress, book, accounts, seed }: TwinFlowOptions) {
    this.accounts = accounts;
    this.#model = model;
    this.#stress = new StressSchedule(stress, model.version, seed);
    this.#impact = new TwinImpact(model);
    this.#attention = RandomStream.named(seed, "twin", "attention");
    this.#book = book;
    this.#orders = new TwinOrders(book, accounts, model);
    this.#situation = new Situation(this.#orders.ladders, model.dayNs);
    this.#events = new TwinEvents(model, this.#orders, this.#situation, RandomStream.named(seed, "twin", "events"));
    const { referencePriceTicks } = book.rules;
    this.#value = new TwinValue(model, this.#stress, referencePriceTicks, RandomStream.named(seed, "twin", "value"));
  }

  /** Orders that the venue did not take, or that could not trade. */
  get refusedOrders(): number {
    return this.#orders.refused;
  }

  /** How much of a present price these accounts have made by their own trades; negative if they have pushed it down. */
  ownImpactTicks(accounts: readonly number[], priceTicks: number): number {
    return this.#impact.ownTicks(accounts, priceTicks - this.#valueAt(this.#situation.nowNs));
  }

  emit(nowNs: Nanos, _book: FlowBook, execute: Execute): void {
    this.#orders.execute = execute;
    this.nextTimeNs = nowNs + this.#play(nowNs);
  }

  /** Plays the events of one instant. @returns the wait for the next */
  #play(nowNs: Nanos): Nanos {
    const situation = this.#situation;
    const { tables } = this.#events;
    if (!this.#prepare(nowNs)) return PAUSE_NS;
    for (let count = 0; count < BURST_EVENTS_MAX; count++) {
      situation.advance(nowNs);
      if (this.#takenSide >= 0) situation.remember(this.#takenSide, this.#takenKind, 0);
      else {
        if ((this.#catchUp(nowNs) || this.#refill(nowNs)) && !this.#prepare(nowNs)) return PAUSE_NS;
        this.#events.next();
        if (!this.#prepare(nowNs)) return PAUSE_NS;
      }
      this.#takenSide = -1;
      situation.face(situation.lastSide);
      const waitNs = tables.wait.amount();
      if (waitNs > 0) return Math.ceil(waitNs / situation.pace);
    }
    return PAUSE_NS;
  }

  /** Takes in a trade of its book. */
  onTrade(words: Int32Array, at: number): void {
    const ladder = this.#orders.ladders[1 - sideOf(words[at + TradeWord.takerFlags])];
    const priceTicks = words[at + TradeWord.priceTicks];
    const lots = words[at + TradeWord.qtyLots];
    const maker = words[at + TradeWord.makerOwner];
    const taker = words[at + TradeWord.takerOwner];
    const isOwnMaker = maker === this.accounts.maker;
    const isOwnTaker = taker === this.accounts.taker || taker === this.accounts.maker;
    const level = ladder.find(priceTicks);
    if (level !== undefined && isOwnMaker) ladder.fill(level, lots);
    if (isOwnTaker) {
      if (!isOwnMaker) this.#impact.addTrade(maker, ladder.sign * lots, 0);
      return;
    }
    const sweptTicks = (ladder.levels.at(0)?.priceTicks ?? priceTicks) - priceTicks;
    if (isOwnMaker) this.#impact.addTrade(taker, -ladder.sign * lots, sweptTicks);
    this.#answer(ladder, priceTicks, lots);
  }

  /** An agent's trade is an event like any other, and asks for a new wait. A small trade is noticed with a chance in proportion to its size. */
  #answer({ side }: Ladder, priceTicks: Ticks, lots: Lots): void {
    const { tradeLots = 1 } = this.#model;
    if (this.#takenSide !== side && lots < tradeLots && !this.#attention.chance(lots / tradeLots)) return;
    this.#takenSide = side;
    this.#takenKind = this.#book.levelLots(side, priceTicks) === 0 ? EventKind.takeAll : EventKind.takePart;
    this.nextTimeNs = this.#situation.nowNs;
  }

  /** Stocks both sides and looks at the book. @returns whether events can happen */
  #prepare(nowNs: Nanos): boolean {
    const book = this.#book;
    const situation = this.#situation;
    if (book.phase !== TradingPhase.continuous) return false;
    this.#setDepth(this.#stress.multipleAt(nowNs, "depth"));
    situation.pace = this.#stress.multipleAt(nowNs, "pace");
    this.#impact.advance(nowNs);
    const shareLeft = this.#value.advance(nowNs);
    const valueTicks = this.#valueAt(nowNs);
    for (const ladder of this.#orders.ladders) {
      const best = ladder.levels.at(0);
      // An auction or the venue's operator has taken orders away.
      if (best !== undefined && book.levelLots(ladder.side, best.priceTicks) < best.lots) ladder.keep(0);
      this.#events.restock(ladder, ladder.levels.length === 0 ? this.#firstPriceOf(ladder, valueTicks) : 0);
    }
    for (const ladder of this.#orders.ladders) {
      const { side } = ladder;
      if (ladder.levels.length < ladder.view) {
        ladder.keep(0);
        return false;
      }
      const bestTicks = this.#bestTicksOf(ladder);
      situation.bestTicks[side] = bestTicks;
      situation.bestLots[side] = this.#model.version === 1 ? book.levelLots(side, bestTicks) : ladder.levels[0].lots;
    }
    situation.aim(valueTicks, shareLeft);
    return true;
  }

  /** The flow goes by its own orders. If it followed agents' quotes, as in version 1, one lot could set the price for hundreds. */
  #bestTicksOf({ side, levels }: Ladder): Ticks {
    return this.#model.version === 1 ? this.#book.bestPriceTicks(side) : levels[0].priceTicks;
  }

  #valueAt(nowNs: Nanos): number {
    const leastTicks = this.#model.levels + 2 * this.#model.spreadTicks;
    return Math.max(leastTicks, this.#value.ticksAt(nowNs) + this.#impact.ticks);
  }

  /** Where an empty side begins again: behind the value, the other side, and the trade that emptied it. */
  #firstPriceOf({ side, sign }: Ladder, valueTicks: number): Ticks {
    const { spreadTicks } = this.#model;
    const other = this.#book.bestPriceTicks(this.#orders.ladders[1 - side].side);
    const last = this.#takenSide === side ? this.#book.lastPriceTicks : valueTicks;
    const near = Math.min(sign * valueTicks, sign * last) - spreadTicks / 2;
    return sign * Math.floor(other === 0 ? near : Math.min(near, sign * other - 1));
  }

  /** Where the value has left the book behind, as in a crash, the flow moves its orders and picks off those of agents. */
  #catchUp(nowNs: Nanos): boolean {
    const book = this.#book;
    const situation = this.#situation;
    const { reachTicks, spreadTicks, takeLotsMax } = this.#model;
    const valueTicks = this.#valueAt(nowNs);
    const ladder = this.#orders.ladders[valueTicks < situation.midTicks ? 0 : 1];
    const { side, sign } = ladder;
    const limitTicks = Math.round(valueTicks + sign * reachTicks);
    if (sign * (book.bestPriceTicks(side) - limitTicks) <= 0) return false;
    const isLeftBehind = sign * (this.#bestTicksOf(ladder) - limitTicks) > 0;
    // In a panic takers reach the flow's own orders before those are moved.
    if (this.#stress.isPanic(nowNs)) this.#orders.take(ladder, limitTicks + sign, takeLotsMax);
    ladder.trimBefore(0, limitTicks);
    this.#events.restock(ladder, limitTicks);
    if (sign * (book.bestPriceTicks(side) - limitTicks) > 0) this.#orders.take(ladder, limitTicks + sign, takeLotsMax);
    if (!isLeftBehind || ladder.levels.length === 0) return true;
    const other = this.#orders.ladders[1 - side];
    const priceTicks = this.#bestTicksOf(ladder) + sign * (Math.round(spreadTicks) + situation.shunnedTicks);
    if (other.rankOf(priceTicks) === 0) this.#events.add(other, priceTicks);
    return true;
  }

  /** The tables know no hole as wide as a huge order leaves. It is closed in steps, from the side further from the value. */
  #refill(nowNs: Nanos): boolean {
    const { bestTicks, spreadTicks, midTicks } = this.#situation;
    const excessTicks = spreadTicks - this.#model.reachTicks - SPREADS_MAX * this.#model.spreadTicks;
    if (excessTicks <= 0) return false;
    const ladder = this.#orders.ladders[this.#valueAt(nowNs) > midTicks ? 0 : 1];
    this.#events.add(ladder, bestTicks[ladder.side] + ladder.sign * Math.ceil(excessTicks / 4));
    return true;
  }

  /** A book that dries up loses lots at every level, and its spread widens by the root of that. */
  #setDepth(share: number): void {
    const situation = this.#situation;
    if (share === situation.depthShare) return;
    const change = share / situation.depthShare;
    const shunnedTicks = Math.round(this.#model.spreadTicks * (1 / Math.sqrt(share) - 1));
    const retreat = Math.ceil((shunnedTicks - situation.shunnedTicks) / 2);
    situation.depthShare = share;
    situation.shunnedTicks = shunnedTicks;
    situation.lastLots = 0;
    for (const ladder of this.#orders.ladders) {
      if (ladder.levels.length > 0) ladder.trimBefore(0, ladder.levels[0].priceTicks - ladder.sign * retreat);
      for (const level of ladder.levels) {
        if (change < 1) ladder.trim(level, Math.floor(level.lots * (1 - change)));
        else this.#orders.add(ladder, level.priceTicks, this.#events.levelLots() * (1 - 1 / change));
      }
    }
  }
}
