import type { Bar } from "../../agents/bar.ts";
import type { RateCursor } from "../../agents/strategy/paid-rates.ts";
import type { QuietBars, SkippedBars } from "../../agents/strategy/strategy-port.ts";
import { MARK_NUMBERS } from "../../results/performance/track-recorder.ts";
import type { BarChunk } from "../../data/bar-types.ts";
import { type Row, type BarCursor, barOfRow, closeOfRow } from "./bar-cursor.ts";
import type { BarHost } from "../host/bar-host.ts";
import type { Sleeve } from "./sleeve.ts";
import type { Stage } from "./stage.ts";
import type { Ticker } from "./ticker.ts";

const MARKS_MAX = 128;
/** On their way to the record. The only instrument has no lead price. */
const MARKS = new Float64Array(MARK_NUMBERS * MARKS_MAX).fill(NaN);

/**
 * Rows of one chunk that an account's only instrument sleeps through. At each, only the clock and the price move, and the
 * agent is called. What it cannot read, such as the equity curve, catches up when the stretch ends.
 */
export class Stretch implements QuietBars {
  readonly #sleeve: Sleeve;
  readonly #stage: Stage;
  readonly #cursor: BarCursor;
  readonly #ticker: Ticker;
  readonly #host: BarHost;
  readonly #rates: RateCursor | undefined;
  /** Whether each row is a bar, and nobody needs the equity at each close. */
  readonly #isPossible: boolean;
  /** The row after the last one that has closed; -1 between stretches. */
  #row = -1;
  readonly #isDelayed: boolean;
  /** The bar that the agent got last, if its bars are delayed. */
  #delayed: Bar | undefined;
  mayHaveExits = true;

  constructor(sleeve: Sleeve, cursor: BarCursor, stage: Stage) {
    const { desk, host } = sleeve;
    this.#sleeve = sleeve;
    this.#stage = stage;
    this.#cursor = cursor;
    this.#ticker = desk.ticker;
    this.#host = host;
    this.#rates = host.port.ratesOf(desk.market);
    this.#isDelayed = stage.settings.delayBars > 0;
    this.#isPossible =
      stage.barMs === cursor.intervalMs &&
      stage.interest === undefined &&
      stage.agents[0].universe?.watched.length === 0;
  }

  /** Plays rows from the cursor on, until one wakes the market or the agent acts. @returns whether there were any */
  play(): boolean {
    const cursor = this.#cursor;
    const ticker = this.#ticker;
    if (!this.#isPossible || !ticker.canSleep(cursor) || this.#sleeve.desk.isWatched || !this.#isCalm) return false;
    const { closeTicks } = ticker;
    this.#row = cursor.row;
    this.mayHaveExits = ticker.mayTrade;
    this.#host.port.listener?.onQuietBars?.(this);
    const end = this.#row;
    this.#row = -1;
    if (end === cursor.row) return false;
    ticker.closeTicks = closeTicks;
    const last = this.#delayed ?? barOfRow(cursor, end - 1, ticker.market);
    this.#catchUp(end);
    this.#host.afterQuietBars(last);
    return true;
  }

  next(): Bar | undefined {
    const ticker = this.#ticker;
    const bar = this.#quietBarAt(this.#row, ticker.nowMs);
    if (bar === undefined) return undefined;
    this.#row++;
    ticker.setClock(bar.closeMs);
    ticker.closeTicks = ticker.ticksOf(bar.close);
    const due = this.#isDelayed ? this.#delay(bar) : bar;
    return this.#rates === undefined ? due : this.#rates.withRate(due);
  }

  skip(untilMs: number): SkippedBars | undefined {
    if (this.#isDelayed) return undefined;
    const { chunk, intervalMs } = this.#cursor;
    const ticker = this.#ticker;
    const { market } = ticker;
    const entryMs = this.#host.agent.strategy?.trades.openIn(market)?.entryMs ?? Infinity;
    // The close at which an exit changes with its age is played as any other.
    const agedMs = entryMs + this.#sleeve.desk.venue.orders.exits.plan.nextAgeMs;
    const first = this.#row;
    const end = ticker.endOfSleep(chunk, first, intervalMs, Math.min(untilMs + 1, agedMs, this.#stage.toMs));
    if (end === first) return undefined;
    const { high, low, close } = rangeOf(chunk, first, end);
    const closeMs = closeOfRow(chunk, end - 1, intervalMs);
    this.#row = end;
    ticker.setClock(closeMs);
    ticker.closeTicks = ticker.ticksOf(close);
    return { market, openMs: chunk.openMs[first], closeMs, high, low, count: end - first };
  }

  #delay(closed: Bar): Bar {
    const due = this.#host.delayQuietBar(closed);
    this.#host.countBars(1, due.closeMs, this.#sleeve.lane.volume + due.volume);
    this.#delayed = due;
    return due;
  }

  /** See `StrategyPort.quietBars`. */
  ahead(countMax: number): Bar[] {
    const { desk, host, loop } = this.#sleeve;
    const mayCancel = desk.isWatched && desk.ticker.mayTrade;
    if (!this.#isPossible || loop.isRuined || mayCancel || !this.#isCalm) return [];
    const { plan } = desk.venue.orders.exits;
    const entryMs = host.agent.strategy?.trades.openIn(desk.market)?.entryMs ?? Infinity;
    const first = this.#row < 0 ? this.#cursor.row + 1 : this.#row;
    const bars = host.delayedBars;
    // The host hears of a stretch's bars when it ends, unless it delays them.
    let handledMs = this.#row < 0 || this.#isDelayed ? host.handledMs : desk.ticker.nowMs;
    let closedMs = desk.ticker.nowMs;
    let count = 0;
    // Exits that go by age change after the handler of a bar.
    while (count < countMax && !plan.changesAt(handledMs - entryMs)) {
      const bar = this.#quietBarAt(first + count, closedMs);
      if (bar === undefined) break;
      bars.push(bar);
      closedMs = bar.closeMs;
      handledMs = bars[count++].closeMs;
    }
    const coming = bars.slice(0, count);
    return this.#rates?.ahead(coming) ?? coming;
  }

  /** Whether nothing is pending that would call the agent or change its orders. */
  get #isCalm(): boolean {
    const host = this.#host;
    return host.isIdle && this.#stage.mail.isEmpty && host.agent.strategy?.orders.isPending !== true;
  }

  /** @param closedMs the end of the row before it */
  #quietBarAt(row: number, closedMs: number): Bar | undefined {
    if (row >= this.#cursor.chunk.openMs.length) return undefined;
    const bar = barOfRow(this.#cursor, row, this.#ticker.market);
    return bar.openMs < this.#stage.toMs && this.#ticker.canSleep(bar, closedMs) ? bar : undefined;
  }

  /** Gives the books the rows from the cursor up to this one, and moves the cursor there. */
  #catchUp(end: number): void {
    const { books } = this.#sleeve;
    const cursor = this.#cursor;
    const ticker = this.#ticker;
    const { chunk, row: first } = cursor;
    for (let row = first; row < end; row += MARKS_MAX) this.#mark(row, Math.min(end, row + MARKS_MAX));
    ticker.rows += end - 1 - first;
    cursor.moveTo(end - 1);
    ticker.onRow(cursor);
    if (!this.#isDelayed) this.#host.countBars(end - first, cursor.closeMs, this.#volumeWith(first, end));
    if (books.extremes.trade !== undefined) books.extremes.leaveRow(rangeOf(chunk, first, end), books.pointValue);
    cursor.next();
  }

  /** Tells the ticker and the record of these rows' closes. */
  #mark(first: number, end: number): void {
    const { books, loop } = this.#sleeve;
    const { chunk, intervalMs } = this.#cursor;
    const ticker = this.#ticker;
    const closes = chunk.close;
    const marks = MARKS;
    for (let row = first, at = 0; row < end; row++, at += MARK_NUMBERS) {
      const closeMs = closeOfRow(chunk, row, intervalMs);
      const closeTicks = ticker.ticksOf(closes[row]);
      const equity = books.equityAt(closeTicks);
      ticker.setClock(closeMs);
      ticker.onClose(closeTicks);
      if (equity <= 0) loop.isRuined = true;
      marks[at] = closeMs;
      marks[at + 1] = equity;
      marks[at + 2] = closes[row];
    }
    this.#stage.recorder.markEach(marks, end - first);
  }

  /** The volume that the agent has been shown, once it has had these rows. */
  #volumeWith(first: number, end: number): number {
    const { chunk, hasVolume } = this.#cursor;
    const volumes = chunk.volume;
    let { volume } = this.#sleeve.lane;
    if (hasVolume) for (let row = first; row < end; row++) volume += volumes[row] || 0;
    return volume;
  }
}

/** These rows as one. */
function rangeOf(chunk: BarChunk, first: number, end: number): Pick<Row, "high" | "low" | "close"> {
  const { high: highs, low: lows, close: closes } = chunk;
  let high = -Infinity;
  let low = Infinity;
  for (let row = first; row < end; row++) {
    if (highs[row] > high) high = highs[row];
    if (lows[row] < low) low = lows[row];
  }
  return { high, low, close: closes[end - 1] };
}
