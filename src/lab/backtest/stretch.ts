import type { Bar } from "../../agents/bar.ts";
import type { RateCursor } from "../../agents/strategy/paid-rates.ts";
import type { QuietBars } from "../../agents/strategy/strategy-port.ts";
import { MARK_NUMBERS } from "../../runs/performance/track-recorder.ts";
import { type BarCursor, barOfRow, closeOfRow } from "./bar-cursor.ts";
import type { BarHost } from "./bar-host.ts";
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

  #delay(closed: Bar): Bar {
    const due = this.#host.delayQuietBar(closed);
    this.#host.countBar(due.closeMs, due.volume);
    this.#delayed = due;
    return due;
  }

  /** See `StrategyPort.quietBars`. */
  ahead(countMax: number): Bar[] {
    const { desk, host } = this.#sleeve;
    const mayCancel = desk.isWatched && desk.ticker.mayTrade;
    if (!this.#isPossible || mayCancel || !this.#isCalm) return [];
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
    return bars.slice(0, count).map((bar) => this.#rates?.withRate(bar) ?? bar);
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
    const { books, loop } = this.#sleeve;
    const cursor = this.#cursor;
    const ticker = this.#ticker;
    const { chunk, intervalMs, hasVolume } = cursor;
    let high = -Infinity;
    let low = Infinity;
    let marks = 0;
    for (let row = cursor.row; row < end; row++) {
      const close = chunk.close[row];
      high = Math.max(high, chunk.high[row]);
      low = Math.min(low, chunk.low[row]);
      ticker.setClock(closeOfRow(chunk, row, intervalMs));
      ticker.onClose(ticker.ticksOf(close));
      if (!this.#isDelayed) this.#host.countBar(ticker.nowMs, hasVolume ? chunk.volume[row] || 0 : 0);
      const equity = books.equityAt(ticker.closeTicks);
      if (equity <= 0) loop.isRuined = true;
      const at = MARK_NUMBERS * marks++;
      MARKS[at] = ticker.nowMs;
      MARKS[at + 1] = equity;
      MARKS[at + 2] = close;
      if (marks < MARKS_MAX && row < end - 1) continue;
      this.#stage.recorder.markEach(MARKS, marks);
      marks = 0;
    }
    ticker.rows += end - 1 - cursor.row;
    cursor.moveTo(end - 1);
    ticker.onRow(cursor);
    books.extremes.leaveRow({ high, low, close: cursor.close }, books.pointValue);
    cursor.next();
  }
}
