import { appendFileSync, writeFileSync } from "node:fs";
import { RandomStream } from "../../src/core/random.ts";

/** Writes a random walk around 30,000 in steps of 0.1, with about the volatility of bitcoin. @returns the path */
export function writeCandles(path: string, { count, intervalMs }: { count: number; intervalMs: number }): string {
  const random = RandomStream.named(1, "bench", "candles");
  const reach = Math.round(1.5 * Math.sqrt(intervalMs));
  let close = 300_000;
  let lines = "";
  writeFileSync(path, "time,open,high,low,close,volume\n");
  for (let row = 0; row < count; row++) {
    const open = close + random.integer(-5, 5);
    close = open + random.integer(-reach, reach) + Math.round(((300_000 - open) * intervalMs) / 4e9);
    const high = Math.max(open, close) + random.integer(0, reach);
    const low = Math.min(open, close) - random.integer(0, reach);
    lines += `${Date.UTC(2018, 0) + row * intervalMs},${open / 10},${high / 10},${low / 10},${close / 10},${random.integer(100, 999)}\n`;
    if (lines.length < 100_000 && row < count - 1) continue;
    appendFileSync(path, lines);
    lines = "";
  }
  return path;
}
