import type { Bar } from "../../agents/bar.ts";
import type { Market } from "../../agents/market.ts";
import type { BarsAhead, ColumnStore, SharedColumn } from "../../agents/strategy/indicators/bars-ahead.ts";
import type { Bars } from "../data/bar-types.ts";
import { BarCursor, barOfRow, withAllRows } from "./bar-cursor.ts";
import type { Sleeve } from "./sleeve.ts";
import type { Stage } from "./stage.ts";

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

  after(lastMs: number, countMax: number): Bar[] {
    const bars: Bar[] = [];
    if (lastMs < this.#fromMs) return bars;
    let cursor = this.#cursor === undefined || lastMs < this.#passedMs ? this.#openAt(lastMs) : this.#cursor;
    this.#passedMs = lastMs;
    while (bars.length < countMax) {
      if (this.#isInPast && cursor.openMs >= this.#startMs) cursor = this.#openAt(this.#startMs);
      if (cursor.openMs === Infinity) break;
      this.#readChunk(cursor, bars, countMax);
    }
    return bars;
  }

  /** Adds bars from the cursor's chunk, at most up to the end of the past, and moves the cursor behind them. */
  #readChunk(cursor: BarCursor, bars: Bar[], countMax: number): void {
    const { chunk } = cursor;
    const untilMs = this.#isInPast ? this.#startMs : Infinity;
    let { row } = cursor;
    for (; bars.length < countMax && row < chunk.openMs.length && chunk.openMs[row] < untilMs; row++) {
      // A strategy's series ignore a bar that they have had.
      if (chunk.openMs[row] <= this.#passedMs) continue;
      this.#passedMs = chunk.openMs[row];
      bars.push(barOfRow(cursor, row, this.#market));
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
