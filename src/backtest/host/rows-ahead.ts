import type { Bar } from "../../agents/bar.ts";
import type { Market } from "../../agents/market.ts";
import type { BarReader } from "../../agents/strategy/bar-series.ts";
import type { BarsAhead, Block, ColumnStore, SharedColumn } from "../../agents/strategy/indicators/bars-ahead.ts";
import type { Mutable } from "../../core/mutable.ts";
import type { Bars } from "../../data/bar-types.ts";
import { BarCursor, barOfRow, closeOfRow, withAllRows } from "../engine/bar-cursor.ts";
import type { Sleeve } from "../engine/sleeve.ts";
import type { Stage } from "../engine/stage.ts";

/** Thirty years of hours. Longer series are computed bar by bar, in constant memory. */
const SHARED_ROWS_MAX = 2 ** 18;
/** For each series of bars in a thread. */
const SHARED_BYTES_MAX = 96 * 2 ** 20;

/** By the function that gives the rows, which stays the same in a copy of the bars only if the rows do. */
const stores = new WeakMap<object, SharedColumns>();

/** Undefined where the bars are not simply the rows, or where nothing would be gained. */
export function rowsAheadOf({ terms, loop }: Sleeve, stage: Stage): BarsAhead | undefined {
  const { bars, actions } = terms;
  const { options, settings, markets, toMs, startMs } = stage;
  // A split changes the bars that wait for their delay.
  if (options.staysAwake === true || !loop.isRowABar || (actions.length > 0 && settings.delayBars > 0))
    return undefined;
  // A desk's session that is run again has rows that it skipped.
  if (options.startMs !== undefined) return undefined;
  if (markets.size > 1)
    return new RowsAhead(loop.ticker.market, bars, { startMs, fromMs: actions.length > 0 ? startMs : -Infinity });
  const isShared =
    bars.source !== undefined && actions.length === 0 && toMs === Infinity && bars.count <= SHARED_ROWS_MAX;
  if (!isShared) return undefined;
  const rows = Reflect.get(bars, "chunks");
  const columns = stores.get(rows) ?? new SharedColumns();
  stores.set(rows, columns);
  return new RowsAhead(loop.ticker.market, bars, { startMs, fromMs: -Infinity, columns });
}

interface Reach {
  /** Earlier bars are the strategy's past, which may lie outside of the chosen period. */
  readonly startMs: number;
  /** Earlier bars have been adjusted, and differ from their rows. */
  readonly fromMs: number;
  readonly columns?: ColumnStore;
}

class RowsAhead implements BarsAhead {
  readonly columns: ColumnStore | undefined;
  readonly #market: Market;
  readonly #bars: Bars;
  readonly #startMs: number;
  readonly #fromMs: number;
  #cursor: BarCursor | undefined;
  #isInPast = false;
  /** The opening of the last row that the cursor has passed. */
  #passedMs = Infinity;

  constructor(market: Market, bars: Bars, { startMs, fromMs, columns }: Reach) {
    this.#market = market;
    this.#bars = bars;
    this.#startMs = startMs;
    this.#fromMs = fromMs;
    this.columns = columns;
  }

  feed(lastMs: number, countMax: number, readers: readonly BarReader[]): Block {
    const fed = { count: 0, sumOfCloses: 0 };
    if (lastMs < this.#fromMs) return fed;
    let cursor = this.#cursor === undefined || lastMs < this.#passedMs ? this.#openAt(lastMs) : this.#cursor;
    this.#passedMs = lastMs;
    while (fed.count < countMax) {
      if (this.#isInPast && cursor.openMs >= this.#startMs) cursor = this.#openAt(this.#startMs);
      if (cursor.openMs === Infinity) break;
      this.#feedChunk(cursor, fed, countMax, readers);
    }
    return fed;
  }

  /** Feeds bars from the cursor's chunk, at most up to the end of the past, and moves the cursor behind them. */
  #feedChunk(cursor: BarCursor, fed: Mutable<Block>, countMax: number, readers: readonly BarReader[]): void {
    const { chunk, intervalMs, hasVolume } = cursor;
    const bar: Mutable<Bar> = barOfRow(cursor, cursor.row, this.#market);
    const untilMs = this.#isInPast ? this.#startMs : Infinity;
    let { row } = cursor;
    for (; fed.count < countMax && row < chunk.openMs.length && chunk.openMs[row] < untilMs; row++) {
      // A strategy's series ignore a bar that they have had.
      if (chunk.openMs[row] <= this.#passedMs) continue;
      this.#passedMs = chunk.openMs[row];
      bar.openMs = chunk.openMs[row];
      bar.closeMs = closeOfRow(chunk, row, intervalMs);
      bar.open = chunk.open[row];
      bar.high = chunk.high[row];
      bar.low = chunk.low[row];
      bar.close = chunk.close[row];
      bar.volume = hasVolume ? chunk.volume[row] || 0 : 0;
      fed.count++;
      fed.sumOfCloses += bar.close;
      for (let at = 0; at < readers.length; at++) readers[at].add(bar);
    }
    cursor.moveTo(row);
  }

  #openAt(timeMs: number): BarCursor {
    const bars = this.#bars;
    this.#isInPast = timeMs < this.#startMs;
    const rows = this.#isInPast ? withAllRows(bars) : bars;
    this.#cursor = new BarCursor(rows, timeMs);
    return this.#cursor;
  }
}

class SharedColumns implements ColumnStore {
  readonly #columns = new Map<string, SharedColumn>();
  #bytes = 0;

  get hasRoom(): boolean {
    return this.#bytes < SHARED_BYTES_MAX;
  }

  get(key: string): SharedColumn | undefined {
    return this.#columns.get(key);
  }

  set(key: string, column: SharedColumn): void {
    if (!this.#columns.has(key)) this.#bytes += column.values.ring.byteLength;
    this.#columns.set(key, column);
  }
}
