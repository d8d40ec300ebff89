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

/** When an order trades, if not at once. */
export type OrderTiming = "close";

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
  /** A strategy's order is canceled after this long, such as `"3h"`. */
  readonly expireAfter?: string;
  /** `"close"`: a strategy's market order waits for the next close. */
  readonly at?: OrderTiming | undefined;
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
  readonly exits?: PlainExits;
  readonly oco?: Partial<OtherLeg> & DecimalPrices;
}

/** An order's new price and total quantity, in either form. */
export type DecimalTerms = Pick<DecimalOrder, "price" | "priceTicks" | "qty" | "qtyLots">;

/** Text such as `"2%"`. It is never a number, so that 0.02 cannot be mistaken for a price. */
export type Percent = string;
/** Text such as `"30m"`, `"3h"` or `"2d"`. */
export type Duration = string;

/** A position's exits as a trader says them. Per cents count from the average entry price, for longs and shorts alike. */
export interface PlainExits {
  readonly stopLoss?: Percent;
  readonly stopPrice?: Amount;
  /** One gain, or gains by the position's age: `{ "0m": "4%", "1h": "1%" }`. */
  readonly takeProfit?: Percent | Readonly<Record<Duration, Percent>>;
  readonly profitPrice?: Amount;
  /** Partial take-profits, the nearest first. */
  readonly targets?: readonly PlainTarget[];
  /** The stop follows the best price at this distance: a per cent of that price, or an amount. */
  readonly trail?: Amount;
  /** The gain from which it does. */
  readonly trailAfter?: Percent;
  /** Whether gains and break-even count net of the taker's fee on entry and exit. */
  readonly afterFees?: boolean;
  /** Closes the position at the first close at or after this age. */
  readonly holdMax?: Duration;
  readonly stopTicks?: Ticks;
  readonly trailTicks?: Ticks;
  readonly profitTicks?: Ticks;
}

export interface PlainTarget {
  /** A per cent, or a price. */
  readonly at: Amount;
  /** Of all that has entered, such as 0.5. Without it, or if it completes the whole, the target takes all that is left. */
  readonly share?: number;
  /** `"entry"` moves the stop to break-even once the target has filled. */
  readonly thenStop?: string;
}

/** What `setExits` takes. Null removes a part, and parts that are left out stay. */
export type PlainExitChange = { readonly [Field in keyof PlainExits]?: PlainExits[Field] | null };
