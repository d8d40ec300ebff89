import { createReadStream } from "node:fs";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_DAY, NS_PER_HOUR, NS_PER_MINUTE } from "../../core/units.ts";
import { BytesMax } from "../../store/bounded-read.ts";

/** From an age on, each span of this length keeps three rows. Oldest first. */
const TIERS = [
  { ageNs: 30 * NS_PER_DAY, spanNs: NS_PER_DAY },
  { ageNs: NS_PER_DAY, spanNs: NS_PER_HOUR },
  { ageNs: NS_PER_HOUR, spanNs: NS_PER_MINUTE },
] as const;
const TAIL_BYTES = 256 * 1024;
/** Several times as fast as parsing the row. */
const TIME_AND_PROFIT = /"timeNs":([^,]+),.*?"profit":"([^"]*)"/;

interface Row {
  readonly number: number;
  readonly line: string;
  readonly profit: number;
}

export interface Thinning {
  /** How much of the file to read. */
  readonly bytes: number;
  /** The end of any one day. */
  readonly dayEndNs: Nanos;
}

/**
 * The rows of an equity curve that are worth keeping: the first, all of the last hour, and of each older span the
 * lowest, the highest and the last. So daily returns stay exact, and so does a drawdown that is longer than a span.
 */
export async function thinEquity(path: string, { bytes, dayEndNs }: Thinning): Promise<Buffer> {
  let tail = "";
  for await (const chunk of createReadStream(path, { start: Math.max(0, bytes - TAIL_BYTES), end: bytes - 1 }))
    tail += String(chunk);
  const lastNs = Math.max(...Array.from(tail.matchAll(/"timeNs":([^,]+),/g), ([, time]) => Number(time)));
  // Buffers, because a line cut from a chunk would keep the whole chunk in memory.
  const kept: Buffer[] = [];
  let span: { endNs: Nanos; low: Row; high: Row; last: Row } | undefined;
  const close = (): void => {
    const rows = [...new Set(span === undefined ? [] : [span.low, span.high, span.last])];
    for (const { line } of rows.sort((a, b) => a.number - b.number)) kept.push(Buffer.from(`${line}\n`));
  };
  let [number, rest] = [0, ""];
  for await (const chunk of createReadStream(path, { end: bytes - 1, encoding: "utf8" })) {
    const lines = (rest + String(chunk)).split("\n");
    rest = lines.pop() ?? "";
    if (rest.length > BytesMax.text) throw new Error(`${path}: expected lines of at most ${BytesMax.text} bytes`);
    for (const line of lines) {
      const found = TIME_AND_PROFIT.exec(line);
      const timeNs = Number(found?.[1]);
      const row = { number: number++, line, profit: Number(found?.[2]) };
      const tier = row.number === 0 ? undefined : TIERS.find(({ ageNs }) => lastNs - timeNs > ageNs);
      const endNs = tier === undefined ? NaN : Math.ceil((timeNs - dayEndNs) / tier.spanNs) * tier.spanNs;
      if (span?.endNs !== endNs) {
        close();
        span = { endNs, low: row, high: row, last: row };
      }
      if (row.profit < span.low.profit) span.low = row;
      if (row.profit > span.high.profit) span.high = row;
      span.last = row;
    }
  }
  close();
  return Buffer.concat(kept);
}
