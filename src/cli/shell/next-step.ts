import { DAY_MS, HOUR_MS, intervalText } from "../../core/bar-interval.ts";
import { commandLine } from "./shell-word.ts";
import { joinedPair } from "../../core/symbol-spelling.ts";

/** The line that ends a command's output, ready to be pasted. */
export function nextStep(args: readonly string[]): string {
  return `Next: ${process.env["npm_command"] === "exec" ? "npx " : ""}${commandLine(args)}`;
}

export function repeated(flag: string, values: readonly string[]): string[] {
  return values.flatMap((value) => [flag, value]);
}

/** Years of long bars, or a month of short ones. */
export function downloadArgs(symbols: readonly string[], intervalMs = HOUR_MS): string[] {
  // Other candles of the same symbol must neither replace these nor be read with them.
  const folder =
    symbols.length === 1 && intervalMs === HOUR_MS ? "data" : `data-${symbols.length}x${intervalText(intervalMs)}`;
  const from = intervalMs >= HOUR_MS ? "2022-01-01" : new Date(Date.now() - 30 * DAY_MS).toISOString().slice(0, 10);
  const out = `${folder}/${symbols.length === 1 ? `${symbols[0]}.parquet` : ""}`;
  return ["data", "download", ...symbols, "--from", from, "--interval", intervalText(intervalMs), "--out", out];
}

/** Into a folder, where the files' names tell their venues. */
export function carryDownloadArgs(symbols: readonly string[], intervalMs?: number): string[] {
  return [...downloadArgs(symbols, intervalMs).slice(0, -1), "data-carry/", "--with-perpetual"];
}

export function arePairsOfCoins(symbols: readonly string[]): boolean {
  return symbols.every((symbol) => /^[A-Z\d]+USD[TC]$/.test(joinedPair(symbol)));
}
