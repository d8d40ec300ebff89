import { mkdirSync } from "node:fs";
import { dirname } from "node:path";
import type { RecordingChunk, RowKind } from "../../src/store/columnar/recording-chunk.ts";
import { RecordingWriter } from "../../src/store/columnar/recording-writer.ts";
import { MadeUpRows } from "../../src/testing/recorded-market.ts";

export const START_MS = Date.UTC(2024, 0, 2);

export interface MadeUpBook {
  readonly venue?: string;
  readonly symbol?: string;
  readonly tick?: string;
  /** From `START_MS`. */
  readonly atMs?: number;
  /** From the venue to the recorder. */
  readonly delayMs?: number;
  readonly rowsPerChunk?: number;
  /** Marks the file as one that was recorded at the local exchange. */
  readonly isMadeUp?: boolean;
}

/** Ten lots at 2, 4 and 20 ticks on each side of a mid. */
export function snapshot(atMs: number, mid = 1_000): string[] {
  const levels = [2, 4, 20].flatMap((away) => [`bid ${mid - away}`, `ask ${mid + away}`]);
  return [`${atMs} clear &`, ...levels.map((level, at) => `${atMs} snapshotLevel ${level} 10${at < 5 ? " &" : ""}`)];
}

/** @param lines rows of `MadeUpRows`, each after its time in milliseconds */
export function rowsOf(lines: readonly string[]): RecordingChunk {
  const made = new MadeUpRows(lines.length);
  for (const line of lines) made.add(line.replace(/^[\d.]+/, (ms) => `@${Number(ms) * 1e6}`));
  return made.columns;
}

/** @returns the path */
export function writeRows(path: string, rows: RecordingChunk, book: MadeUpBook = {}): string {
  const { venue = "binance-usdm", symbol = "BTCUSDT", tick = "1", atMs = 0, delayMs = 0, rowsPerChunk = 4 } = book;
  mkdirSync(dirname(path), { recursive: true });
  const writer = new RecordingWriter(path, {
    source: {
      kind: "made up",
      files: [{ name: "none", sha256: "0".repeat(64), bytes: 0 }],
      ...(book.isMadeUp === true && { isMadeUp: true }),
    },
    instrument: { symbol, venue, tick, lot: "1", tickFrom: "given", lotFrom: "given", bookTick: tick },
    startUnixNs: String(BigInt(START_MS + atMs) * 1_000_000n),
    timeNote: "made up",
    rowsPerChunk,
  });
  for (let row = 0; row < rows.rows; row++)
    writer.append({
      eventTime: rows.eventTime[row],
      receiveTime: rows.receiveTime[row] + delayMs * 1e6,
      kind: rows.kind[row] as RowKind,
      side: rows.side[row],
      price: rows.price[row],
      qty: rows.qty[row],
      orderId: rows.orderId[row],
      sequence: rows.sequence[row],
      flags: rows.flags[row],
    });
  writer.close({});
  return path;
}
