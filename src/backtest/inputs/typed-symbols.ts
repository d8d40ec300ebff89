// `--symbol`, read as a desk reads it: it may be repeated, or list symbols with commas.
import { splitMarketName } from "../../agents/market-name.ts";
import { UserError } from "../../core/errors.ts";
import { pairKey } from "../../core/symbol-spelling.ts";
import type { BarOptions } from "../../data/bar-types.ts";

type Choice = Pick<BarOptions, "symbol" | "symbols">;

/** @returns undefined if none was typed */
export function symbolsOf(typed: string | readonly string[] = []): string[] | undefined {
  const symbols = [...new Set([typed].flat().flatMap((each) => each.split(",")))];
  return symbols.length === 0 ? undefined : symbols;
}

/** One symbol may also name a file's rows, while several only choose among the data's. */
export function symbolChoice(typed: string | readonly string[] = []): Choice {
  const symbols = symbolsOf(typed) ?? [];
  return symbols.length > 1 ? { symbol: undefined, symbols } : { symbol: symbols.at(0) };
}

/** Adds the markets that a strategy only watches. @throws {UserError} for a typed symbol that it would not trade */
export function withTypedSymbols<Reading extends Choice & { readonly roles?: readonly unknown[] }>(
  reading: Reading,
  { traded, watched }: Readonly<Record<"traded" | "watched", readonly string[]>>,
): Reading {
  const typed = reading.symbols ?? (reading.symbol === undefined ? [] : [reading.symbol]);
  const isAmong = (names: readonly string[], name: string): boolean =>
    names.some((each) => keyOf(each) === keyOf(name));
  if (typed.length > 1 && traded.length > 0 && !typed.every((name) => isAmong([...traded, ...watched], name)))
    throw new UserError(
      `--symbol: the strategy trades ${traded.join(", ")}, found ${typed.join(", ")}: leave the option out, or change its bars.symbols`,
    );
  const lacking = watched.filter((name) => !isAmong(typed, name));
  // A benchmark's file may hold the watched market.
  if (typed.length === 0 || lacking.length === 0 || reading.roles?.includes("benchmark") === true) return reading;
  return { ...reading, ...symbolChoice([...typed, ...lacking]) };
}

function keyOf(name: string): string {
  return pairKey(splitMarketName(name).symbol);
}
