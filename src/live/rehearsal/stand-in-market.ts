import { UserError } from "../../core/errors.ts";
import type { InstrumentDescription } from "../../model/instrument-description.ts";
import { describedAsCoin } from "../../model/known-symbols.ts";
import { LOCAL_PRICES } from "../../connectors/local.ts";
import { instrumentOf, practiceInstrument, practiceMarket } from "../../world/scenario/practice-market.ts";
import type { PracticeInstrument } from "../../world/scenario/practice-market.ts";
import type { Scenario } from "../../world/scenario/schema.ts";

type Venue = Scenario["venues"][number];

/** The exchanges that `tradeswarm exchange` can play, and their fees in basis points. */
const PLAYED = new Map([
  ["binance", { product: "spot", makerBps: 10, takerBps: 10 }],
  ["binance-spot", { product: "spot", makerBps: 10, takerBps: 10 }],
  ["binance-usdm", { product: "usdm", makerBps: 2, takerBps: 5 }],
  ["coinbase-exchange", { product: "spot", makerBps: 40, takerBps: 60 }],
  ["fix", { product: "usdm", makerBps: 0, takerBps: 0 }],
]);
const BALANCE = 100_000;
const STABLECOIN = /^USD[TC]$/;

/**
 * The scenario of a local exchange that lists a venue's instruments at made-up prices.
 * @throws {UserError} if there is no stand-in for its exchange
 */
export function standInMarket({ name, exchange = "none", instruments }: Venue, seed: number): object {
  const { product, ...fees } = playedAs(name, exchange);
  const layers =
    exchange === "fix" ? [Object.fromEntries(instruments.map((each) => [each.symbol, contractOf(each)]))] : undefined;
  const listed = instruments.map((each) => (layers ? practiceInstrument(each.symbol, layers) : coinOf(each)));
  const symbols = listed.map(({ symbol }) => symbol);
  // Orders for futures name the market.
  const venue = layers ? "CME" : name;
  const market = practiceMarket({ venues: [venue], symbols, listed, layers, stepMs: 500 });
  const balances = Object.fromEntries(listed.map(({ quote }) => [quote, BALANCE]));
  // An exchange always has a spot market.
  const idle = {
    name: "idle",
    instruments: [{ symbol: "IDLE", base: "IDLE", quote: "USD", tick: "0.01", lot: "1", referencePrice: 1 }],
  };
  return {
    version: 1,
    name,
    seed,
    start: "00:00",
    duration: "2160h",
    sampling: "10m",
    instruments: layers,
    network: { kind: "constant", delay: "1ms" },
    exchange: {
      warmUp: "1m",
      spot: { venue: idle.name, balances: {} },
      [product]: { venue, ...fees, balances, madeUpPast: true },
    },
    ...market,
    venues: product === "spot" ? market.venues : [...market.venues, idle],
    fundamentals: market.fundamentals.map((each, at) =>
      STABLECOIN.test(listed[at].base) ? { ...each, sigmaTicksPerSqrtNs: 0 } : each,
    ),
  };
}

/** The quote assets that an exchange's stand-in gives these instruments. @throws {UserError} if it has no stand-in */
export function standInQuotes(
  exchange: string,
  instruments: readonly { readonly symbol: string; readonly described: InstrumentDescription }[],
): string[] {
  playedAs("--exchange", exchange);
  return instruments.map(({ symbol, described }) => {
    const { currency } = exchange === "fix" ? described : describedAsCoin(symbol);
    if (currency === undefined) throw new UserError(`${symbol}: its stand-in cannot tell the currency from that name`);
    return currency;
  });
}

function playedAs(place: string, exchange: string): { product: string; makerBps: number; takerBps: number } {
  const played = PLAYED.get(exchange);
  if (played !== undefined) return played;
  throw new UserError(
    `${place}: expected an exchange with a stand-in (${[...PLAYED.keys()].join(", ")}), found ${exchange}`,
  );
}

/** Without its hours and its expiry, which the stand-in's own calendar would not fit. */
function contractOf({ described = {} }: Venue["instruments"][number]): object {
  const kept = ["kind", "currency", "multiplier", "tick", "lot", "margin", "fees"];
  return Object.fromEntries(Object.entries(described).filter(([field]) => kept.includes(field)));
}

function coinOf({ symbol, ...stated }: Venue["instruments"][number]): PracticeInstrument {
  const named = describedAsCoin(symbol);
  const [base, quote] = [stated.base || named.base, stated.quote || named.currency];
  if (base === undefined || quote === undefined)
    throw new UserError(`${symbol}: its stand-in needs its base and quote`);
  const usual = STABLECOIN.test(base) ? 1 : LOCAL_PRICES.get(`${base}USDT`);
  return {
    ...instrumentOf(symbol, stated.referencePrice === undefined ? usual : Number(stated.referencePrice)),
    base,
    quote,
  };
}
