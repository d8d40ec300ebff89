import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished, vi } from "vitest";

import { main } from "../../src/cli/main.ts";
import type { Bars } from "../../src/data/bars.ts";

export const HEADER = "time,open,high,low,close,volume";
/** Tuesday, 16 January 2024. */
export const START_MS = Date.UTC(2024, 0, 16);

export function scratch(): string {
  const folder = mkdtempSync(join(tmpdir(), "tradeswarm-data-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

export function fileOf(content: string | Uint8Array, name = "a.csv"): string {
  const path = join(scratch(), name);
  writeFileSync(path, content);
  return path;
}

export function folderOf(files: Readonly<Record<string, string | Uint8Array>>): string {
  const folder = scratch();
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
  return folder;
}

/** The date of a weekday, counted from Monday, 1 January 2024. */
export function weekday(index: number): string {
  return new Date(Date.UTC(2024, 0, 1 + index + 2 * Math.floor(index / 5))).toISOString().slice(0, 10);
}

/** A bar for each weekday, flat where it is one number. `more` gives further columns. */
export function daysCsv(
  prices: readonly (number | string)[],
  more: Readonly<Record<string, readonly (number | string)[]>> = {},
  from = 0,
): string {
  const rows = prices.map((price, i) => [
    weekday(from + i),
    typeof price === "string" ? price : [price, price, price, price],
    900,
    ...Object.values(more).map((column) => column[i]),
  ]);
  return [["Date,Open,High,Low,Close,Volume", ...Object.keys(more)], ...rows].join("\n");
}

export function closesOf(bars: Bars): number[] {
  return rowsOf(bars).map((row) => row[4]);
}

/** Equal candles at these hours after the start. */
export function hoursCsv(hours: readonly number[]): string {
  return [HEADER, ...hours.map((hour) => `${START_MS + hour * 3_600_000},2,4,1,3,5`)].join("\n");
}

export function rowsOf(bars: Bars): number[][] {
  return Array.from(bars.chunks(), ({ openMs, open, high, low, close, volume }) =>
    Array.from(openMs, (ms, i) => [ms, open[i], high[i], low[i], close[i], volume[i]]),
  ).flat();
}

/** Runs a command in this process. */
export async function cli(...args: string[]): Promise<{ code: number; stdout: string; stderr: string }> {
  const streams = [process.stdout, process.stderr];
  const spies = streams.map((stream) => vi.spyOn(stream, "write").mockReturnValue(true));
  for (const stream of streams) stream.setMaxListeners(0);
  try {
    const code = await main(args);
    const [stdout, stderr] = spies.map((spy) => spy.mock.calls.map(([text]) => String(text)).join(""));
    return { code, stdout, stderr };
  } finally {
    for (const spy of spies) spy.mockRestore();
  }
}
