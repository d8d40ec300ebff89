import type { BacktestSettings } from "../../backtest/settings.ts";
import type { VenueSummary } from "../../backtest/venues/backtest-venues.ts";
import { bareSymbolOf } from "../../backtest/venues/venue-names.ts";
import { joinedPair } from "../../core/symbol-spelling.ts";
import type { BarFacts } from "../../data/bar-types.ts";
import { isKnownExchange } from "../../data/venue-files.ts";
import { arePairsOfCoins, repeated } from "../shell/next-step.ts";

/** The options of `paper` for the markets and the money of a backtest by venue. Undefined if no exchange has those names. */
export function paperVenueArgs(
  venues: readonly VenueSummary[],
  traded: readonly BarFacts[],
  { cash, leverage, byVenue = {} }: BacktestSettings,
): string[] | undefined {
  const names = venues.map(({ name }) => name);
  const byPair = Map.groupBy(traded, (bars) => joinedPair(bareSymbolOf(bars)));
  if (!arePairsOfCoins([...byPair.keys()]) || !names.every((name) => isKnownExchange(name))) return undefined;
  const symbols = [...byPair].flatMap(([pair, alike]) =>
    alike.length === names.length ? pair : alike.map(({ venue }) => `${pair}@${venue}`),
  );
  const parts = names.flatMap((name) => (byVenue[name]?.cash === undefined ? [] : `${name}=${byVenue[name].cash}`));
  const highestLeverage = Math.max(...names.map((name) => byVenue[name]?.leverage ?? leverage));
  return [
    ...repeated("--exchange", names),
    "--symbol",
    symbols.join(","),
    ...repeated("--cash", parts.length > 0 ? parts : [String(cash)]),
    ...(highestLeverage === 1 ? [] : ["--leverage", String(highestLeverage)]),
  ];
}
