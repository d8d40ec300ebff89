import { DAY_MS, HOUR_MS, intervalText } from "../../core/bar-interval.ts";
import { commandLine } from "./shell-word.ts";
import { joinedPair } from "../../core/symbol-spelling.ts";
import type { Holds } from "./holds-option.ts";

/** The options that a strategy takes from one command to the next. */
export interface CarriedFlags {
  readonly set?: readonly string[] | undefined;
  readonly interval?: number | undefined;
  readonly instruments?: string | undefined;
  readonly instrument?: readonly string[] | undefined;
  readonly model?: string | undefined;
  readonly modelOption?: readonly string[] | undefined;
  readonly modelBudget?: readonly string[] | undefined;
}

/** The line that ends a command's output, ready to be pasted. */
export function nextStep(args: readonly string[]): string {
  return `Next: ${process.env["npm_command"] === "exec" ? "npx " : ""}${commandLine(args)}`;
}

export function carriedArgs(flags: CarriedFlags): string[] {
  const { set = [], interval, instruments, instrument = [], model, modelOption = [], modelBudget = [] } = flags;
  return [
    ...repeated("--set", set),
    ...(interval === undefined ? [] : ["--interval", intervalText(interval)]),
    ...(instruments === undefined ? [] : ["--instruments", instruments]),
    ...repeated("--instrument", instrument),
    ...(model === undefined ? [] : ["--model", model]),
    ...repeated("--model-option", modelOption),
    ...repeated("--model-budget", modelBudget),
  ];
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

interface Backtested extends CarriedFlags {
  readonly weight?: readonly string[] | undefined;
  readonly cash?: number | undefined;
  readonly limit?: readonly string[] | undefined;
  readonly extraData?: readonly string[] | undefined;
  readonly extraDelay?: readonly string[] | undefined;
  readonly timeZone?: string | undefined;
  readonly decimalMark?: string | undefined;
  readonly dateOrder?: string | undefined;
  /** Exchanges, symbols and cash, after a backtest by venue. */
  readonly venueArgs?: readonly string[] | undefined;
  /** Where its order book was recorded. */
  readonly exchange?: string | undefined;
  readonly feeArgs?: readonly string[];
  readonly holds?: Holds | undefined;
  readonly hasShorts: boolean;
  /** Whether all are coins, with no terms that an exchange would refuse. */
  readonly suitsExchange: boolean;
  readonly namesSymbols: boolean;
}

/** Descriptions need their symbols, and margins their cash, as far as a small made-up market takes them. */
function describedArgs(symbols: readonly string[], flags: Backtested): string[] {
  const { instruments, instrument = [], cash, namesSymbols } = flags;
  if (instruments === undefined && instrument.length === 0) return [];
  const listed = namesSymbols ? [] : symbols.filter((symbol) => /^[A-Z\d][\w.-]*$/i.test(symbol)).slice(0, 20);
  return [
    ...(listed.length === 0 ? [] : ["--symbol", listed.join(",")]),
    ...(cash === undefined ? [] : ["--cash", String(Math.min(cash, 1e6))]),
  ];
}

/** The user's own data, and how it was read. */
function extraArgs({ extraData, extraDelay = [], timeZone, dateOrder, decimalMark }: Backtested): string[] {
  if (extraData === undefined) return [];
  return [
    ...repeated("--extra-data", extraData),
    ...repeated("--extra-delay", extraDelay),
    ...(timeZone === undefined ? [] : ["--time-zone", timeZone]),
    ...(dateOrder === undefined ? [] : ["--date-order", dateOrder]),
    ...(decimalMark === undefined ? [] : ["--decimal-mark", decimalMark]),
  ];
}

/** Pairs of coins go on to an exchange's market data. For anything else there is only a simulated market. */
export function stepAfterBacktest(files: readonly string[], symbols: readonly string[], flags: Backtested): string {
  const subject = [...files, ...repeated("--weight", flags.weight ?? [])];
  const holds = Object.entries(flags.holds ?? {}).flatMap(([asset, qty]) => ["--holds", `${asset}=${qty}`]);
  if (flags.venueArgs !== undefined) {
    const rest = [...carriedArgs(flags), ...extraArgs(flags), ...repeated("--limit", flags.limit ?? [])];
    return nextStep(["paper", ...subject, ...flags.venueArgs, ...holds, ...(flags.feeArgs ?? []), ...rest]);
  }
  if (!arePairsOfCoins(symbols) || !flags.suitsExchange)
    return nextStep(["run", ...subject, ...describedArgs(symbols, flags), ...carriedArgs(flags), ...extraArgs(flags)]);
  const pairs = symbols.map((symbol) => joinedPair(symbol));
  const where = [
    "--exchange",
    flags.exchange ?? (flags.hasShorts ? "binance-usdm" : "binance"),
    "--symbol",
    pairs.join(","),
    ...holds,
  ];
  const { limit = [], cash } = flags;
  // A limit in money and given coins suit only the cash that they were tested with.
  const limits = [
    ...repeated("--limit", limit),
    ...(limit.length + holds.length > 0 && cash !== undefined ? ["--cash", String(cash)] : []),
  ];
  return nextStep([
    "paper",
    ...subject,
    ...where,
    ...(flags.feeArgs ?? []),
    ...carriedArgs(flags),
    ...extraArgs(flags),
    ...limits,
  ]);
}
