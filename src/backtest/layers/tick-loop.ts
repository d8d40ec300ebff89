import { numberOnGrid } from "../../core/decimal.ts";
import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import type { TickBar } from "../bars/bar-order.ts";
import type { LevelEvent, Tape, TapeListener } from "../ticks/book-tape.ts";
import type { TickLiquidity } from "../ticks/tick-liquidity.ts";
import type { TickVenue } from "../ticks/tick-venue.ts";
import type { Row } from "../bar-cursor.ts";
import type { LoopParts } from "../bar-loop.ts";
import { BarLoop } from "../bar-loop.ts";
import type { RecordedBook } from "./recorded-book.ts";
import type { TickFeed } from "./tick-feed.ts";
import type { TickHost } from "./tick-host.ts";

export interface TickLoopParts extends LoopParts {
  readonly host: TickHost;
  readonly venue: TickVenue;
  readonly liquidity: TickLiquidity;
  readonly feed: TickFeed;
  readonly book: RecordedBook | undefined;
  readonly tape: Tape | undefined;
}

/** Bars and marks come from the trades, as in `BarLoop`. Between them run the book, the agent's timers and its commands. */
export class TickLoop extends BarLoop implements TapeListener {
  readonly #parts: TickLoopParts;
  /** The recording's start on the agent's clock. */
  readonly #bookStartNs: Nanos;

  constructor(parts: TickLoopParts, startMs: number) {
    super(parts, startMs);
    const { book, tape, desk, originMs } = parts;
    this.#parts = parts;
    this.#bookStartNs = book === undefined ? 0 : Number(book.startUnixNs - BigInt(originMs) * 1_000_000n);
    if (tape === undefined) return;
    while (this.#frameNs < desk.nowNs) tape.playFrame();
    tape.listener = this;
  }

  override get knownMs(): number {
    return this.#parts.host.isAtClose ? super.knownMs : super.knownMs + 1;
  }

  onTrade(taker: Side | undefined, priceTicks: Ticks, lots: Lots): void {
    const { venue, feed, bars } = this.#parts;
    venue.onTrade(taker, priceTicks, bars.hasVolume ? lots : Number.MAX_SAFE_INTEGER);
    feed.onTrade(taker, priceTicks, lots);
  }

  onLevel(event: LevelEvent): void {
    this.#parts.venue.onLevel(event);
    this.#parts.feed.onLevel(event);
  }

  override advanceTo(openMs: number): void {
    super.advanceTo(openMs);
    this.#parts.host.isAtClose = true;
  }

  override closeIfDue(timeMs: number): void {
    this.#runUntil(Math.min(timeMs, this.barEndMs));
    super.closeIfDue(timeMs);
    this.#runUntil(timeMs);
  }

  /** Without a book, orders wait for the next trade: the last one may be long past. */
  protected override trade({ close }: TickBar, volume: number, taker: number): void {
    const { tape, venue, host, liquidity, desk } = this.#parts;
    if (desk.algorithms.parents.size > 0) {
      desk.algorithms.work(desk.nowNs, 0, close, this.lotsOf(volume));
      if (tape !== undefined) venue.match();
    }
    if (tape !== undefined) return;
    liquidity.updateShift();
    venue.expire(desk.nowNs);
    this.onTrade(taker === 0 ? undefined : taker > 0 ? Side.buy : Side.sell, close, this.lotsOf(volume));
    venue.match();
    host.wake();
  }

  /** A trade counts at the price to which the agent has pushed the market. */
  protected override gather(row: Row, ticks: TickBar): void {
    const { liquidity, desk } = this.#parts;
    if (liquidity.shiftTicks === 0) return super.gather(row, ticks);
    const { openMs, closeMs, volume, side } = row;
    const price = numberOnGrid(liquidity.shifted(ticks.close), desk.market.instrument.tick);
    return super.gather({ openMs, closeMs, open: price, high: price, low: price, close: price, volume, side }, ticks);
  }

  get #frameNs(): Nanos {
    const { book, tape } = this.#parts;
    return book === undefined || tape === undefined ? Infinity : this.#bookStartNs + book.timesNs[tape.row];
  }

  /** Runs all events before a time. At one instant the recording goes before the agent's commands. */
  #runUntil(timeMs: number): void {
    const { desk, host, venue, liquidity, tape, originMs } = this.#parts;
    const untilNs = (timeMs - originMs) * 1e6;
    for (;;) {
      const frameNs = this.#frameNs;
      const nowNs = Math.max(desk.nowNs, Math.min(frameNs, host.nextNs));
      if (nowNs >= untilNs) return;
      desk.ticker.nowNs = nowNs;
      desk.ticker.nowMs = originMs + Math.floor(nowNs / 1e6);
      const dayEndNs = this.enterDay(desk.ticker.nowMs);
      liquidity.updateShift();
      venue.expire(nowNs);
      if (frameNs <= nowNs) {
        tape?.playFrame();
        venue.match();
      } else while (host.arrive(dayEndNs)) if (tape !== undefined) venue.match();
      liquidity.updateShift();
      if (desk.meter !== undefined) desk.meter.onMid(nowNs, 2 * liquidity.shifted(liquidity.midTicks));
      host.wake();
    }
  }
}
