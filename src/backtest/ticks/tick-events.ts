import type { Market } from "../../agents/market.ts";
import { assert } from "../../core/assert.ts";
import type { Nanos } from "../../core/units.ts";
import type { PlayedBook } from "../books/played-book.ts";
import type { Ticker } from "../engine/ticker.ts";
import type { OrderRate } from "./order-rate.ts";
import type { TickLane } from "./tick-lane.ts";

/** What joins the markets of a run: their accounts and hedges. */
export interface Joint {
  /** When it must next be called. */
  readonly nextNs: Nanos;
  /** Something may have happened at a venue. No agent has heard of it yet. */
  settle(): void;
}

/** See `TickLoop`. */
interface MarketLoop {
  readonly ticker: Ticker;
  readonly ticks: TickLane;
  moveTo(nowNs: Nanos): void;
  takeArrivals(): boolean;
}

/** See `TickHost`. */
interface Host {
  readonly nextNs: Nanos;
  wake(): void;
}

/** Runs the frames of all books, and the agents' timers and commands, in the order of their times. */
export class TickEvents {
  /** Those that are only watched too. */
  readonly books: ReadonlyMap<Market, PlayedBook>;
  /** By venue. */
  readonly rates = new Map<string, OrderRate>();
  readonly loops: MarketLoop[] = [];
  joint: Joint | undefined;
  readonly #books: readonly PlayedBook[];
  readonly #hosts: Host[] = [];
  readonly #lanes = new Map<Market, TickLane>();
  readonly #originMs: number;
  #hasBegun = false;

  constructor(books: ReadonlyMap<Market, PlayedBook>, originMs: number) {
    this.books = books;
    this.#books = [...books.values()];
    this.#originMs = originMs;
  }

  add(loop: MarketLoop, host: Host): void {
    this.loops.push(loop);
    this.#lanes.set(loop.ticker.market, loop.ticks);
    if (!this.#hosts.includes(host)) this.#hosts.push(host);
  }

  /** Undefined for a market that is only watched. */
  findLane(market: Market): TickLane | undefined {
    return this.#lanes.get(market);
  }

  laneOf(market: Market): TickLane {
    const lane = this.#lanes.get(market);
    assert(lane !== undefined, "the guard lets only the agent's own markets pass");
    return lane;
  }

  get nextNs(): Nanos {
    return Math.min(this.#nextBook()?.nextNs ?? Infinity, this.#dueNs());
  }

  /** Runs all events before a time. At one instant the recordings go before the agents' commands. */
  runUntil(timeMs: number): void {
    const { loops } = this;
    const untilNs = (timeMs - this.#originMs) * 1e6;
    let { nowNs } = loops[0].ticker;
    if (nowNs >= untilNs) return;
    if (!this.#hasBegun) for (const { ticks } of loops) ticks.showMid();
    this.#hasBegun = true;
    for (let dueNs = this.#dueNs(); ;) {
      const book = this.#nextBook();
      const frameNs = book === undefined ? Infinity : book.nextNs;
      nowNs = Math.max(nowNs, Math.min(frameNs, dueNs));
      if (nowNs >= untilNs) return;
      for (const loop of loops) loop.moveTo(nowNs);
      if (book === undefined || frameNs > nowNs) this.#takeArrivals();
      else if (book.playFrame()) this.joint?.settle();
      else if (dueNs > nowNs) continue;
      for (const host of this.#hosts) host.wake();
      dueNs = this.#dueNs();
    }
  }

  #takeArrivals(): void {
    const { joint, loops } = this;
    for (const loop of loops) if (loop.takeArrivals()) joint?.settle();
    if (joint !== undefined && joint.nextNs <= loops[0].ticker.nowNs) joint.settle();
  }

  #nextBook(): PlayedBook | undefined {
    let next: PlayedBook | undefined;
    for (const book of this.#books) if (next === undefined || book.nextNs < next.nextNs) next = book;
    return next;
  }

  #dueNs(): Nanos {
    let dueNs = this.joint?.nextNs ?? Infinity;
    for (const host of this.#hosts) dueNs = Math.min(dueNs, host.nextNs);
    return dueNs;
  }
}
