import { paddedText } from "./record.ts";

/** By their numbers. */
const SCHEMAS =
  "mbo mbp-1 mbp-10 tbbo trades ohlcv-1s ohlcv-1m ohlcv-1h ohlcv-1d definition statistics status imbalance ohlcv-eod cmbp-1 cbbo-1s cbbo-1m tcbbo bbo-1s bbo-1m".split(
    " ",
  );
const FIXED_BYTES = 100;

export const CME_DATASET = "GLBX.MDP3";

/** The days, in UTC, on which a symbol means an instrument. */
export interface SymbolSpan {
  readonly symbol: string;
  readonly instrumentId: number;
  readonly fromMs: number;
  readonly toMs: number;
}

export interface DbnMetadata {
  readonly version: number;
  readonly dataset: string;
  /** "mixed" for a live session. */
  readonly schema: string;
  readonly startMs: number;
  /** As they were requested. */
  readonly symbols: readonly string[];
  readonly spans: readonly SymbolSpan[];
}

/** Bytes that are no DBN. */
export class DbnError extends Error {}

/** @param bytes what follows the first eight of a stream @throws {DbnError} */
export function parseMetadata(bytes: Buffer, version: number): DbnMetadata {
  let at = 0;
  const take = (length: number): Buffer => {
    if (at + length > bytes.length) throw new DbnError(`its metadata needs more than its ${bytes.length} bytes`);
    return bytes.subarray(at, (at += length));
  };
  const u32 = (): number => take(4).readUInt32LE();
  const list = <Item>(read: () => Item): Item[] => {
    const items: Item[] = [];
    for (let left = u32(); left > 0; left--) items.push(read());
    return items;
  };
  const fixed = take(FIXED_BYTES);
  const symbolBytes = version === 1 ? 22 : fixed.readUInt16LE(45);
  if (symbolBytes < 22) throw new DbnError(`expected at least 22 bytes for a symbol, found ${symbolBytes}`);
  const text = (): string => paddedText(take(symbolBytes));
  const mapsToIds = fixed[version === 1 ? 51 : 43] === 0;
  take(u32());
  // The other two lists have the symbols that were found on some days only, or never.
  const [symbols] = [list(text), list(text), list(text)];
  const spans = list(() => {
    const input = text();
    return list(() => {
      const [fromMs, toMs, output] = [dateMs(u32()), dateMs(u32()), text()];
      const [symbol, id] = mapsToIds ? [input, output] : [output, input];
      return symbol === "" || id === "" || symbol === id ? [] : { symbol, instrumentId: Number(id), fromMs, toMs };
    });
  });
  return {
    version,
    dataset: paddedText(fixed.subarray(0, 16)) || "unknown",
    schema: SCHEMAS.at(fixed.readUInt16LE(16)) ?? "mixed",
    startMs: Number(fixed.readBigUInt64LE(18) / 1_000_000n),
    symbols,
    spans: spans.flat(2),
  };
}

function dateMs(yyyymmdd: number): number {
  return Date.UTC(Math.floor(yyyymmdd / 10_000), (Math.floor(yyyymmdd / 100) % 100) - 1, yyyymmdd % 100);
}
