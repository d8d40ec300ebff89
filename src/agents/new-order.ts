import type { Lots, Nanos, Ticks } from "../core/units.ts";
import type { Algorithm } from "../desk/model/parent-plan.ts";
import type { Exits } from "../desk/model/exits.ts";
import type { PositionSize } from "../desk/risk/sizing/position-size.ts";
import type { OrderTypeName, SelfTradePreventionName, TimeInForceName } from "../model/order-flags.ts";
import type { SideName } from "../model/side.ts";
import type { AgentSignal } from "./agent-desk.ts";

/**
 * A second way for an order to trade, at a desk: whichever comes first cancels the other. At least one of the two waits
 * for its trigger.
 */
export interface OtherLeg {
  /** The order's own side if left out. */
  readonly side?: SideName;
  readonly triggerTicks: Ticks;
  readonly trailTicks?: Ticks;
  /** Worst price when it is triggered; any if left out. */
  readonly priceTicks?: Ticks;
}

/** Where a desk may send an order: to all venues of the instrument. */
export type Routing = "best" | undefined;

/** A new order. The default is a plain limit order, good till canceled. */
export interface NewOrder {
  readonly side: SideName;
  readonly qtyLots: Lots;
  /** Limit price; not for market and stop orders. */
  readonly priceTicks?: Ticks;
  readonly orderType?: OrderTypeName;
  readonly timeInForce?: TimeInForceName;
  readonly triggerTicks?: Ticks;
  readonly displayLots?: Lots;
  readonly expireTimeNs?: Nanos;
  readonly postOnly?: "reject" | "slide";
  readonly reduceOnly?: boolean;
  readonly hidden?: boolean;
  readonly selfTradePrevention?: SelfTradePreventionName;
  /** In a pool: the bid for an early place in the block, in steps of 0.001. Order books ignore it. */
  readonly priorityFeeGwei?: number;
  /** How a large order is worked off in parts; a desk's agents only. */
  readonly algorithm?: Algorithm;
  /** Exits for the resulting position: a bracket. A desk's agents only, like the next two. */
  readonly exits?: Exits;
  /** The trigger of a stop follows the best price at this distance. */
  readonly trailTicks?: Ticks;
  /** One cancels the other. */
  readonly oco?: OtherLeg;
  /** `best`: at whichever venues are the cheapest, in as many parts as it takes; this market's if left out. */
  readonly route?: Routing;
  /**
   * The signal that the order follows; a desk's agents only. The desk holds the order against the market that the signal
   * was made in, and does not send it once the signal has expired.
   */
  readonly signal?: AgentSignal;
  /** Comes back with its reports, and is recorded with its fills and trades. */
  readonly tag?: string | undefined;
}

/** A new order that the desk sizes; less than one lot is denied. A desk's agents only. */
export interface SizedOrder extends Omit<NewOrder, "qtyLots"> {
  readonly size: PositionSize;
}

/**
 * A price or quantity as people write it. Text such as `"61800.5"` must be a whole number of ticks or lots. A number is
 * rounded: a price to the nearest tick, a quantity down to the lot.
 */
export type Amount = string | number;

/** Alternatives to `priceTicks`, `triggerTicks` and `trailTicks`. */
interface DecimalPrices {
  readonly price?: Amount;
  readonly triggerPrice?: Amount;
  readonly trail?: Amount;
}

/** An order that may give decimal amounts in place of ticks and lots. */
export interface DecimalOrder extends Omit<NewOrder, "qtyLots" | "exits" | "oco">, DecimalPrices {
  readonly qty?: Amount;
  readonly qtyLots?: Lots;
  readonly size?: PositionSize;
  readonly exits?: Exits & { readonly stopPrice?: Amount; readonly profitPrice?: Amount; readonly trail?: Amount };
  readonly oco?: Partial<OtherLeg> & DecimalPrices;
}

/** An order's new price and total quantity, in either form. */
export type DecimalTerms = Pick<DecimalOrder, "price" | "priceTicks" | "qty" | "qtyLots">;
