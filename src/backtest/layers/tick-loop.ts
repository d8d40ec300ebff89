import { numberOnGrid } from "../../core/decimal.ts";
import type { Nanos } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import type { TickBar } from "../bars/bar-order.ts";
import type { Row } from "../engine/bar-cursor.ts";
import type { LoopParts } from "../engine/bar-loop.ts";
import { BarLoop } from "../engine/bar-loop.ts";
import type { TickEvents } from "../ticks/tick-events.ts";
import type { TickLane } from "../ticks/tick-lane.ts";
import type { TickHost } from "./tick-host.ts";

export interface TickLoopParts extends LoopParts {
  readonly host: TickHost;
  readonly ticks: TickLane;
  readonly events: TickEvents;
}

/** Bars come from the trades, as in `BarLoop`. Between them run the books, the agent's timers and its commands. */
export class TickLoop extends BarLoop {
  readonly ticks: TickLane;
  readonly #parts: TickLoopParts;
  #dayEndNs: Nanos = -Infinity;

  constructor(parts: TickLoopParts, startMs: number) {
    super(parts, startMs);
    this.#parts = parts;
    this.ticks = parts.ticks;
  }

  override get knownMs(): number {
    return this.#parts.host.isAtClose ? super.knownMs : super.knownMs + 1;
  }

  /** Sets the clock to an event's time. */
  moveTo(nowNs: Nanos): void {
    const { ticker } = this;
    ticker.nowNs = nowNs;
    ticker.nowMs = this.#parts.originMs + Math.floor(nowNs / 1e6);
    if (nowNs >= this.#dayEndNs) this.#dayEndNs = this.enterDay(ticker.nowMs);
  }

  /** Hands the venue the commands that have arrived. @returns whether there were any */
  takeArrivals(): boolean {
    const { host, ticks } = this.#parts;
    let count = 0;
    ticks.beforeFrame();
    for (; host.arrive(ticks, this.#dayEndNs); count++) ticks.match();
    ticks.liquidity.updateShift();
    return count > 0;
  }

  override advanceTo(openMs: number): void {
    super.advanceTo(openMs);
    this.#parts.host.isAtClose = true;
  }

  override closeIfDue(timeMs: number): void {
    const { events } = this.#parts;
    if (this.barEndMs <= timeMs) {
      events.runUntil(this.barEndMs);
      super.closeIfDue(timeMs);
    }
    events.runUntil(timeMs);
  }

  protected override trade({ close }: TickBar, volume: number, taker: number): void {
    const { ticks, host, desk, events } = this.#parts;
    if (desk.algorithms.parents.size > 0) {
      desk.algorithms.work(desk.nowNs, 0, close, this.lotsOf(volume));
      ticks.match();
      events.joint?.settle();
    }
    if (ticks.book !== undefined) return;
    ticks.beforeFrame();
    ticks.onTrade(taker === 0 ? undefined : taker > 0 ? Side.buy : Side.sell, close, this.lotsOf(volume));
    ticks.venue.match();
    host.wake();
  }

  /** A trade counts at the price to which the agent has pushed the market. */
  protected override gather(row: Row, ticks: TickBar): void {
    const { liquidity, desk } = this.ticks;
    if (liquidity.shiftTicks === 0) return super.gather(row, ticks);
    const { openMs, closeMs, volume, side } = row;
    const price = numberOnGrid(liquidity.shifted(ticks.close), desk.market.instrument.tick);
    return super.gather({ openMs, closeMs, open: price, high: price, low: price, close: price, volume, side }, ticks);
  }
}
