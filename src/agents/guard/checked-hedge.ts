import { HOUR_MS, parseFixedInterval } from "../../core/bar-interval.ts";
import type { Market } from "../market.ts";
import type { HedgeRule } from "../strategy/hedge-rules.ts";
import type { HedgeOptions } from "../strategy/strategy-calls.ts";
import { CONVERTED } from "./argument-shapes.ts";
import { fractionOf } from "./checked-exits.ts";
import { marketNamed } from "./market-of.ts";
import { check, fields, isObject, mismatch, numberThat, optional, valueThat } from "./shape.ts";
import { nearestPowerOfTen } from "../../core/contract-size.ts";

/** No market order of a desk trades further from the mid either. */
const SLIPPAGE_MAX = 0.05;

const OPTIONS = fields<HedgeOptions>({
  in: valueThat("the market of the hedge", (value) => typeof value === "string" || isObject(value)),
  slippage: CONVERTED,
  within: CONVERTED,
  size: optional(numberThat("a power of ten, such as 1000", (size) => size > 0 && size === nearestPowerOfTen(size))),
});

/** The arguments of `agent.hedge`, with its defaults. @throws {TypeError} */
export function checkedHedge(lead: Market, options: HedgeOptions, markets: readonly Market[]): HedgeRule {
  check("hedge: options", OPTIONS, options);
  const { slippage = "0.5%", within = "10s", size } = options;
  const fraction = fractionOf("hedge: options.slippage", slippage);
  if (fraction > SLIPPAGE_MAX) throw new TypeError(`hedge: options.slippage${mismatch('at most "5%"', slippage)}`);
  const withinMs = typeof within === "string" ? parseFixedInterval(within) : undefined;
  if (withinMs === undefined || withinMs > HOUR_MS)
    throw new TypeError(`hedge: options.within${mismatch('a length of up to an hour, such as "5s"', within)}`);
  const hedge = marketNamed("hedge: options.in", options.in, markets);
  return {
    lead,
    hedge,
    terms: { slippageMillionths: Math.round(1e6 * fraction), withinMs, ...(size !== undefined && { size }) },
  };
}
