import { respelt } from "../../core/symbol-spelling.ts";
import { pairAt } from "./named-exchange.ts";
import { type BarSettings, watchedSymbols } from "../../agents/strategy/bar-settings.ts";
import { splitMarketName } from "../../agents/market-name.ts";

/**
 * The symbols that a strategy's file names, as its desk will list them.
 * @param listed those of the local exchange or of a simulated market, which count only without an exchange
 */
export function speltForDesk(
  symbols: readonly string[],
  exchange: string | undefined,
  listed: readonly string[],
): string[] {
  const known = exchange === undefined ? respelt(symbols, listed) : symbols;
  return known.map((symbol) => pairAt(exchange ?? "", symbol));
}

/** A comparison such as `bar.market.symbol === "BTC/USDT"` holds in a backtest, and would silently fail on the desk. */
export function spellingWarnings(
  file: string,
  source: string,
  { settings, symbols }: { readonly settings: BarSettings | undefined; readonly symbols: readonly string[] },
): string[] {
  const named = [...(settings?.symbols ?? []), ...watchedSymbols(settings)].map((name) => splitMarketName(name).symbol);
  const written = named.find((symbol) => !symbols.includes(symbol));
  if (written === undefined || !/\bsymbol\b/.test(source)) return [];
  const [listed] = respelt([written], symbols);
  return [
    `${file} names ${written}, which is ${listed} here: calls take either, but code that compares a market's symbol must expect ${listed}`,
  ];
}
