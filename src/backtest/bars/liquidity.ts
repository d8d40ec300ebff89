import type { Lots, Ticks } from "../../core/units.ts";
import type { Leg } from "../../desk/model/order-leg.ts";
import type { Side } from "../../model/side.ts";

/** Decides what a taker gets. Without one, an order fills at the market's price up to its share of the bar's volume. */
export interface Liquidity {
  /** 0 if the data shows no spread. */
  readonly midTicks: number;
  /** How many of the wanted lots the leg could take now. */
  available(leg: Leg, volumeLots: Lots, wantedLots: Lots): Lots;
  /** The next fill of an order that has `filledLots` and wants `lots` more. */
  offer(leg: Leg, marketTicks: Ticks, filledLots: Lots, lots: Lots): Offer;
  take(side: Side, lots: Lots): void;
}

export interface Offer {
  readonly lots: Lots;
  readonly priceTicks: Ticks;
  /** The recorded best price, and how much of the distance from it is the trader's own impact. */
  readonly touchTicks: Ticks;
  readonly impactTicks: Ticks;
}
