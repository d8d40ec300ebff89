import { numberOnGrid, stepsPerUnit } from "../../core/decimal.ts";
import { roundDown } from "../../core/nearly-whole.ts";
import type { PlainTerms } from "../../desk/model/entries/saved-strategy.ts";
import { isObject } from "../guard/shape.ts";
import type { Market } from "../market.ts";

const PLAIN_NAMES = new Map(
  Object.entries({
    priceTicks: "price",
    triggerTicks: "triggerPrice",
    decidedTicks: "decidedPrice",
    trailTicks: "trail",
    stopTicks: "stopPrice",
    profitTicks: "profitPrice",
    qtyLots: "qty",
    displayLots: "displayQty",
    filledLots: "filledQty",
    leavesLots: "leavesQty",
  }),
);
const STEP_NAMES = new Map(Array.from(PLAIN_NAMES, ([inSteps, plain]) => [plain, inSteps]));

export function priceOf({ instrument }: Market, ticks: number): number {
  return numberOnGrid(ticks, instrument.tick);
}

export function qtyOf({ instrument }: Market, lots: number): number {
  return numberOnGrid(lots, instrument.lot);
}

export function ticksOf({ instrument }: Market, price: number): number {
  return Math.round(price * stepsPerUnit(instrument.tick));
}

export function lotsOf({ instrument }: Market, qty: number): number {
  return roundDown(qty * stepsPerUnit(instrument.lot));
}

/** Replaces ticks and lots at every depth. The result is JSON, even of an order that will be denied for a NaN. */
export function toPlain(market: Market, terms: object): PlainTerms {
  const plain = renamed(terms, PLAIN_NAMES, (key, steps) =>
    Number.isFinite(steps) ? (key.endsWith("Lots") ? qtyOf : priceOf)(market, steps) : 0,
  );
  return JSON.parse(JSON.stringify(plain)) as PlainTerms;
}

/** Undoes `toPlain`, on today's grid. */
export function fromPlain(market: Market, terms: PlainTerms): object {
  return renamed(terms, STEP_NAMES, (key, amount) => (/qty$/i.test(key) ? lotsOf : ticksOf)(market, amount));
}

/** Undefined if it is no longer listed. */
export function marketSavedAs(name: Pick<Market, "venue" | "symbol">, markets: readonly Market[]): Market | undefined {
  return markets.find(({ venue, symbol }) => venue === name.venue && symbol === name.symbol);
}

function renamed(
  terms: object,
  names: ReadonlyMap<string, string>,
  convert: (key: string, value: number) => number,
): object {
  const entries = Object.entries(terms).map(([key, value]: [string, unknown]): [string, unknown] => {
    const name = names.get(key);
    if (name !== undefined && value !== undefined) return [name, value === null ? null : convert(key, Number(value))];
    if (key === "partials" && Array.isArray(value))
      return [key, value.map((each: object) => renamed(each, names, convert))];
    return [key, isObject(value) ? renamed(value, names, convert) : value];
  });
  return Object.fromEntries(entries);
}
