// `charts.bin` holds what the dashboard draws of a backtest, so that opening one runs nothing and reads little.
//
// The file is a series of blocks, then a `ChartIndex` as JSON, then that JSON's length and CRC-32 in four bytes each,
// little-endian. A block has some rows of one table. It begins with `COLUMN_NUMBERS` float64 for each column: the
// encoding, width, base and unit of a dataset's column, and what its values were multiplied by. The columns follow.
import type { AgentView, RunInfo } from "../../runs/dashboard/state.ts";
import type { ExitReason } from "../../desk/model/order-label.ts";

export const CHARTS_FILE = "charts.bin";
export const CHARTS_FORMAT = 1;
export const COLUMN_NUMBERS = 5;
export const TRAILER_BYTES = 8;

export type BlockEntry = readonly [firstKey: number, offset: number, bytes: number, rows: number, crc: number];

/** Rows of numbers. The first column is their key, and never falls. Times are Unix milliseconds. */
export interface StoredTable {
  readonly width: number;
  readonly blocks: readonly BlockEntry[];
}

/** Indicators or plots: a closing time, and a value for each name. */
export interface StoredLines {
  readonly names: readonly string[];
  readonly table: number;
  /** Whether a value holds until the next. A plot has one only at the closes at which it was given. */
  readonly lasts: boolean;
}

/** One agent in one market. Tables are named by their place in `ChartIndex.tables`. */
export interface StoredLane {
  readonly agent: string;
  /** The swarm's member, or else the strategy, as `ChartIndex.agents` has it. */
  readonly member: string;
  /** As its trades have it: with its venue, where the symbol is ambiguous. */
  readonly instrument: string;
  /** Its place in `run.markets`. */
  readonly market: number;
  /** Opening time, length in milliseconds, open, high, low, close and volume. */
  readonly candles: number;
  readonly lines: readonly StoredLines[];
  /** Time, 1 for a purchase or -1, price, quantity, and the place of its reason in `exitReasons` or -1. */
  readonly fills: number;
}

export interface ChartIndex {
  readonly format: number;
  readonly run: RunInfo;
  /** The run's time 0, the end of its warm-up, and its last close. */
  readonly originMs: number;
  readonly startMs: number;
  readonly endMs: number;
  /** The lengths of the strategy's bars, and of the rows of its data. */
  readonly barMs: number;
  readonly rowMs: number;
  /** As they were at the end. */
  readonly agents: readonly AgentView[];
  readonly lanes: readonly StoredLane[];
  readonly exitReasons: readonly (ExitReason | "outside")[];
  /** By market, its candles merged to fit the whole run: the time of each, and its open, high, low and close in ticks. */
  readonly overviews: readonly number[];
  /** One row for each merged candle: its time, the equity, the numbers of purchases and sales, and each agent's profit. */
  readonly points: number;
  /** The run's last fills: time, lane, 1 for a purchase or -1, price and quantity. */
  readonly lastFills: number;
  /** One row for each line of `trades.json`: its offset and bytes, and then the `TRADE_COLUMNS`. */
  readonly trades: number;
  /** The size of that file. If it has another, somebody has changed it, and the offsets do not hold. */
  readonly tradesBytes: number;
  /** Where the JSON of the trades' labels is. */
  readonly labels: BlockEntry;
  readonly tables: readonly StoredTable[];
}
