// What a trial was made on. A file without a symbol lends its name to one, so the prices identify a market too.
import { hash } from "node:crypto";
import { z } from "zod";
import { DAY_MS } from "../../core/bar-interval.ts";
import { pairKey } from "../../core/symbol-spelling.ts";

/** What a notebook calls any frame that has no name. */
const UNNAMED = "DATA";
/** After so many closes, one a week is kept. */
const FIRST_CLOSES = 20;
const DIGITS = 6;
/** Made-up prices often begin alike. */
const EQUAL_PRICES_MIN = 3;

export const TRIED_MARKET: z.ZodType<TriedMarket> = z.object({
  symbols: z.array(z.string()),
  closes: z.array(z.tuple([z.number(), z.number()])),
});

export interface TriedMarket {
  /** Without venues, and in one spelling. */
  readonly symbols: readonly string[];
  /** Some daily closes of the first of them. */
  readonly closes: readonly (readonly [timeMs: number, price: number])[];
}

export function triedMarket(
  symbols: readonly string[],
  { timeMs, price }: Record<"timeMs" | "price", readonly number[]> = { timeMs: [], price: [] },
): TriedMarket {
  const named = symbols.filter((symbol) => symbol !== UNNAMED).map((symbol) => pairKey(symbol.split("@")[0]));
  const closes = timeMs.flatMap((ms, day): [number, number][] => {
    const isKept = day < FIRST_CLOSES || Math.floor(ms / DAY_MS) % 7 === 0;
    return isKept && Number.isFinite(price[day]) ? [[ms, Number(price[day].toPrecision(DIGITS))]] : [];
  });
  return { symbols: [...new Set(named)].sort(), closes };
}

/** Whether they have a symbol in common, or mostly the same prices at the times that both have. */
export function isSameMarket(one: TriedMarket, other: TriedMarket): boolean {
  const symbols = new Set(one.symbols);
  if (other.symbols.some((symbol) => symbols.has(symbol))) return true;
  const prices = new Map(one.closes);
  const shared = other.closes.filter(([timeMs]) => prices.has(timeMs));
  const equal = shared.filter(([timeMs, price]) => prices.get(timeMs) === price).map(([, price]) => price);
  return new Set(equal).size >= EQUAL_PRICES_MIN && 2 * equal.length > shared.length;
}

export function shortHash(data: string | Float64Array): string {
  return hash("sha256", data).slice(0, 16);
}
