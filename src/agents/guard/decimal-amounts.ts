import { DecimalError, parseOnGrid, stepsPerUnit } from "../../core/decimal.ts";
import { roundDown } from "../../core/nearly-whole.ts";
import type { Instrument } from "../../model/instrument.ts";
import type { OrderTerms } from "../hosted-agent.ts";
import type { DecimalOrder, DecimalTerms, NewOrder } from "../new-order.ts";
import { isObject, mismatch } from "./shape.ts";

/** Decimal fields, each with the field in ticks or lots that it stands for. */
type Aliases = ReadonlyMap<string, string>;

const PRICES = { price: "priceTicks", triggerPrice: "triggerTicks", trail: "trailTicks" };
const ORDER: Aliases = new Map(Object.entries({ qty: "qtyLots", ...PRICES }));
const TERMS: Aliases = new Map(Object.entries({ qty: "qtyLots", price: "priceTicks" }));
const OCO: Aliases = new Map(Object.entries(PRICES));

/** Converts an order's decimal amounts to ticks and lots. Its shape is checked afterwards. @throws {TypeError} */
export function orderInSteps(place: string, order: DecimalOrder, instrument: Instrument): NewOrder {
  if (!hasDecimals(order, ORDER)) return order as NewOrder;
  if (order.qty !== undefined && (order.orderType ?? order.price ?? order.priceTicks) === undefined)
    throw new TypeError(`${place}: expected a price or orderType "market", found neither`);
  return convert(place, order, ORDER, instrument) as NewOrder;
}

/** The same for the terms of a replace. */
export function termsInSteps(place: string, terms: DecimalTerms, instrument: Instrument): OrderTerms {
  return (hasDecimals(terms, TERMS) ? convert(place, terms, TERMS, instrument) : terms) as OrderTerms;
}

function hasDecimals(value: unknown, aliases: Aliases): boolean {
  if (!isObject(value)) return false;
  for (const key of Object.keys(value)) if (aliases.has(key) || key === "oco" || key === "exits") return true;
  return false;
}

function convert(place: string, value: unknown, aliases: Aliases, instrument: Instrument): unknown {
  if (!isObject(value)) return value;
  const converted: Record<string, unknown> = {};
  for (const key of Object.keys(value)) {
    const given = value[key];
    if (given === undefined) continue;
    const part = aliases === ORDER && key === "oco" ? OCO : undefined;
    const field = aliases.get(key);
    if (part !== undefined) converted[key] = convert(`${place}.${key}`, given, part, instrument);
    else if (field === undefined) converted[key] = given;
    else if (value[field] === undefined) converted[field] = stepsOf(place, key, given, instrument);
    else throw new TypeError(`${place}: expected ${key} or ${field}, found both`);
  }
  return converted;
}

/** An amount in lots if its key is `qty`, and else in ticks. @throws {TypeError} */
export function stepsOf(
  place: string,
  key: string,
  amount: unknown,
  { tick, lot, priceTicksMin = 1 }: Instrument,
): number {
  const isQty = key === "qty";
  const grid = isQty ? lot : tick;
  const isSigned = priceTicksMin < 0 && !isQty && key !== "trail";
  if (typeof amount === "number" && Number.isFinite(amount) && (isSigned || amount >= 0))
    return (isQty ? roundDown : Math.round)(amount * stepsPerUnit(grid));
  let expected = 'an amount of 0 or more, such as "0.1" or 0.1';
  try {
    if (typeof amount === "string" && (isSigned || !amount.startsWith("-"))) return parseOnGrid(amount, grid);
  } catch (error) {
    if (error instanceof DecimalError && error.code === "off-grid")
      expected = `a multiple of the ${isQty ? "lot" : "tick"} ${grid.text}, or a number to be rounded`;
  }
  throw new TypeError(`${place}.${key}${mismatch(expected, amount)}`);
}
