// The arithmetic of a hedged pair, for desks and backtests alike. The `lead` is the leg that a strategy trades, and the `hedge` offsets it.
import { assert } from "../../core/assert.ts";
import { nearestPowerOfTen } from "../../core/contract-size.ts";
import { numberOnGrid } from "../../core/decimal.ts";
import { roundDown, snapToWhole } from "../../core/nearly-whole.ts";
import type { Lots, Ticks } from "../../core/units.ts";
import type { Instrument } from "../../model/instrument.ts";
import { Side } from "../../model/side.ts";
import { partialSaleLots } from "./dust.ts";

/** Legs of one asset are never so many times apart, and a wrong unit puts them ten times apart or more. */
const PRICE_RATIO_MAX = 2;

export interface HedgeTerms {
  /** How far the hedge may trade from the best price that it had when the lead changed. */
  readonly slippageMillionths: number;
  /** After this time, what is not hedged is unwound. */
  readonly withinMs: number;
  /**
   * How much of the lead a quantity of 1 in the hedge stands for: 1,000 for PEPE in 1000PEPE. Left out under the rules of
   * earlier releases, which took it for 1 and compared no prices.
   */
  readonly size?: number;
}

export interface ByLeg<Each> {
  readonly lead: Each;
  readonly hedge: Each;
}

export interface HedgeLeg {
  /** Negative when short. */
  readonly lots: Lots;
  /** See `lotSizesOf`. */
  readonly lotSize: number;
  readonly stepLots: Lots;
  /** The smallest orders that the venue takes. */
  readonly leastToOpen: Lots;
  readonly leastToClose: Lots;
}

/** An order that brings a pair's net position nearer to nothing. */
export interface HedgeStep {
  readonly leg: keyof ByLeg<unknown>;
  readonly side: Side;
  readonly lots: Lots;
  readonly opens: boolean;
}

/** The amount of the base asset in one lot. */
export function amountOfLot({ lot, multiplier = 1 }: Instrument): number {
  return numberOnGrid(1, lot) * multiplier;
}

/** Both lots as multiples of the smaller one. On decimal grids they are whole numbers, so that sums are exact. */
export function lotSizesOf({ lead, hedge }: ByLeg<Instrument>, { size = 1 }: HedgeTerms): ByLeg<number> {
  const ofLead = amountOfLot(lead);
  const ofHedge = amountOfLot(hedge) * size;
  const smaller = Math.min(ofLead, ofHedge);
  return { lead: snapToWhole(ofLead / smaller), hedge: snapToWhole(ofHedge / smaller) };
}

/** @param prices in one currency; 0 or NaN while one is unknown, which fits */
export function pricesFit(prices: ByLeg<number>, { size }: Pick<HedgeTerms, "size">): boolean {
  if (size === undefined || !(prices.lead > 0 && prices.hedge > 0)) return true;
  const ratio = prices.hedge / (size * prices.lead);
  return ratio < PRICE_RATIO_MAX && ratio > 1 / PRICE_RATIO_MAX;
}

/** Why two markets make no pair, and what would mend it. @param names such as "BTCUSDT at binance" */
export function misfitText(names: ByLeg<string>, prices: ByLeg<number>): string {
  const [lead, hedge] = [prices.lead, prices.hedge].map((price) => Number(price.toPrecision(6)));
  const size = nearestPowerOfTen(hedge / lead);
  const advice = pricesFit(prices, { size })
    ? `If 1 of the second is ${size} of the first, give agent.hedge the option size: ${size}, or use the exchange's own symbols`
    : "Check that both are the same asset";
  return `the prices of ${names.lead} (${lead}) and ${names.hedge} (${hedge}) do not fit together. ${advice}`;
}

/** The net position, in the smaller of the two lots. */
export function netOf({ lead, hedge }: ByLeg<Pick<HedgeLeg, "lots" | "lotSize">>): number {
  return lead.lots * lead.lotSize + hedge.lots * hedge.lotSize;
}

/** The quantity nearest to an amount. A tie goes to the smaller one, or the hedge would swing between both. */
export function nearestLots(amount: number, { lotSize, stepLots }: Pick<HedgeLeg, "lotSize" | "stepLots">): Lots {
  return Math.max(0, Math.ceil(amount / (lotSize * stepLots) - 0.5)) * stepLots;
}

/** What the hedge is to trade; undefined if the rest is too small for an order. A hedge that turns around is closed first. */
export function hedgeStep(legs: ByLeg<HedgeLeg>): HedgeStep | undefined {
  const { hedge } = legs;
  const net = netOf(legs);
  const side = net > 0 ? Side.sell : Side.buy;
  const wantedLots = nearestLots(Math.abs(net), hedge);
  const closableLots = Math.sign(net) * hedge.lots;
  const opens = closableLots <= 0;
  const lots = opens ? wantedLots : Math.min(wantedLots, closableLots);
  if (lots === 0 || lots < (opens ? hedge.leastToOpen : hedge.leastToClose)) return undefined;
  assert(lots * hedge.lotSize < 2 * Math.abs(net), "a hedge shrinks the net position");
  return { leg: "hedge", side, lots, opens };
}

/** What the lead is to give up so that the hedge need not grow; undefined if there is nothing, or too little for an order. */
export function unwindStep(legs: ByLeg<HedgeLeg>): HedgeStep | undefined {
  const { lead, hedge } = legs;
  const held = Math.abs(lead.lots);
  const isNeeded = hedge.lots === 0 || hedgeStep(legs)?.opens === true;
  if (!isNeeded || held === 0 || held < lead.leastToClose) return undefined;
  const wanted = nearestLots(Math.abs(netOf(legs)), lead);
  const lots = partialSaleLots({ wanted, held, least: lead.leastToClose });
  assert(lots > 0 && lots <= held, "an unwinding only reduces the lead");
  return { leg: "lead", side: lead.lots > 0 ? Side.sell : Side.buy, lots, opens: false };
}

/** The worst price that the rule's slippage allows. */
export function slippedTicks(side: Side, touchTicks: Ticks, { slippageMillionths }: HedgeTerms): Ticks {
  const slipTicks = roundDown((touchTicks * slippageMillionths) / 1e6);
  return side === Side.buy ? touchTicks + slipTicks : touchTicks - slipTicks;
}

/** The most lots that fit, by bisection. `leastLots` are taken to fit, and so are fewer lots than some that do. */
export function mostThatFit(leastLots: Lots, wantedLots: Lots, fits: (lots: Lots) => boolean): Lots {
  if (wantedLots <= leastLots || fits(wantedLots)) return wantedLots;
  let fitting = leastLots;
  let tooMany = wantedLots;
  while (tooMany - fitting > 1) {
    const middle = Math.floor((fitting + tooMany) / 2);
    if (fits(middle)) fitting = middle;
    else tooMany = middle;
  }
  return fitting;
}
