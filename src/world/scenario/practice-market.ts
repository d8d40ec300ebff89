import { parseDecimal, powerOfTen } from "../../core/decimal.ts";
import { NS_PER_DAY } from "../../core/units.ts";
import { LOCAL_PRICES } from "../../connectors/local.ts";
import { inferredDescription, MONEY_DECIMALS } from "./described-instruments.ts";
import type { InstrumentDescriptions } from "../../model/instrument-description.ts";
import { bundleOf, unbundledKey } from "../../core/contract-size.ts";

const DAILY_VOLATILITY = 0.03;
/** Of a symbol that the local exchange does not list. */
const OTHER_PRICE = 100;
/** Puts a share at 200, and ES at 5,000. */
const DESCRIBED_TICKS = 20_000;

export type PracticeInstrument = Record<"symbol" | "base" | "quote" | "tick" | "lot", string> & {
  referencePrice: number;
};

interface Practice {
  readonly venues: readonly string[];
  readonly symbols: readonly string[];
  /** Each venue lists all if left out. */
  readonly symbolsByVenue?: readonly (readonly string[])[];
  /** The instruments of the symbols, where their names do not tell. */
  readonly listed?: readonly PracticeInstrument[];
  /** How often each book is quoted anew and traded in. */
  readonly stepMs: number;
  /** How long after each step it is quoted, such as "10us". */
  readonly offset?: string;
  readonly layers?: readonly InstrumentDescriptions[] | undefined;
}

/** The sections of a scenario for made-up markets, in USDT unless described, whose prices are random walks. */
export function practiceMarket({
  venues,
  symbols,
  symbolsByVenue,
  listed,
  stepMs,
  offset,
  layers,
}: Practice): Record<"venues" | "fundamentals" | "population", object[]> {
  const instruments = listed ?? symbols.map((symbol) => practiceInstrument(symbol, layers, symbols));
  const points = symbols.map((symbol) => String((layers && inferredDescription(layers, symbol).multiplier) ?? 1));
  const decimals = instruments.map(
    ({ tick, lot }, at) => parseDecimal(tick).scale + parseDecimal(lot).scale + parseDecimal(points[at]).scale,
  );
  const allCash = 2e15 / powerOfTen(Math.max(MONEY_DECIMALS, ...decimals));
  const cash = Math.floor(allCash / (venues.length * symbols.length));
  const isListed = (venue: string, symbol: string): boolean =>
    symbolsByVenue?.[venues.indexOf(venue)].includes(symbol) ?? true;
  return {
    venues: venues.map((name) => ({ name, instruments: instruments.filter(({ symbol }) => isListed(name, symbol)) })),
    fundamentals: instruments.map(({ symbol, referencePrice: mean, tick }) => ({
      symbol,
      mean,
      kappaPerNs: 0,
      sigmaTicksPerSqrtNs: Number(((DAILY_VOLATILITY * mean) / Number(tick) / Math.sqrt(NS_PER_DAY)).toPrecision(2)),
    })),
    population: venues
      .flatMap((venue) =>
        instruments.map(({ symbol, referencePrice, lot }, at) => ({
          kind: "pacemaker",
          name: `${venue}.market${at + 1}`,
          count: 2,
          venue,
          symbol,
          account: { cash, inventoryCredit: Math.ceil(cash / referencePrice / Number(points[at])) },
          parameters: {
            interval: `${stepMs}ms`,
            ...(offset !== undefined && { offset }),
            sizeLots: Math.min(
              500_000,
              Math.floor(cash / 10 / Math.max(1, referencePrice * Number(lot) * Number(points[at]))) || 1,
            ),
          },
        })),
      )
      .filter(({ venue, symbol }) => isListed(venue, symbol)),
  };
}

/** The instrument of its description, if there are any. @param others the market's symbols */
export function practiceInstrument(
  symbol: string,
  layers: readonly InstrumentDescriptions[] | undefined,
  others: readonly string[] = [],
): PracticeInstrument {
  const plain = instrumentOf(symbol, priceBeside(symbol, others));
  if (layers === undefined) return plain;
  const { base = symbol, currency = plain.quote, tick, lot = plain.lot } = inferredDescription(layers, symbol);
  const step = Number(tick ?? plain.tick);
  const ticks =
    tick === undefined || LOCAL_PRICES.has(symbol) ? Math.ceil(plain.referencePrice / step - 0.5) : DESCRIBED_TICKS;
  const referencePrice = Number((ticks * step).toPrecision(12));
  return { symbol, base, quote: currency, tick: String(tick ?? plain.tick), lot: String(lot), referencePrice };
}

/** Beside a contract on 1,000 of it, a coin costs a thousandth of that. Otherwise undefined. */
function priceBeside(symbol: string, others: readonly string[]): number | undefined {
  const contract = others.find((other) => other !== symbol && unbundledKey(other) === symbol);
  const { count } = bundleOf(contract === undefined ? "" : instrumentOf(contract).base);
  return count === 1 ? undefined : OTHER_PRICE / count;
}

/** Prices have seven digits, and a lot is worth less than 1. */
export function instrumentOf(
  symbol: string,
  referencePrice: number = LOCAL_PRICES.get(symbol) ?? OTHER_PRICE,
): PracticeInstrument {
  const digits = Number(referencePrice.toExponential().split("e")[1]) + 1;
  const [tick, lot] = [7 - digits, digits].map((decimals) =>
    decimals < 0 ? String(powerOfTen(-decimals)) : (1 / powerOfTen(decimals)).toFixed(decimals),
  );
  return { symbol, base: symbol.replace(/(?<=.)USDT$/, ""), quote: "USDT", tick, lot, referencePrice };
}
