// The language of cases about orders. They trade one market.
import type { Case, Exits, Side } from "../judge/steps.ts";
import { LOT, NOTIONAL_MIN, SYMBOLS } from "../judge/steps.ts";

export const [SYMBOL] = SYMBOLS;

/** No two limit orders of a case have the same price. That is how the judge tells them apart at the exchange. */
export interface OrderCase extends Pick<Case, "venue" | "linksOrders" | "lagsQuotes"> {
  /** How the exchange ends a limit order that the account's own stop meets. Without it, others fill the order first. */
  readonly selfTrades?: "canceled" | "expired" | undefined;
  readonly steps: readonly OrderStep[];
}

/** The acts follow each other without waiting for their effects. The judge looks once they and the trouble are over. */
export interface OrderStep {
  readonly acts: readonly Act[];
  readonly trouble?: OrderTrouble;
  /** The trouble lasts longer than a late purchase is tried. */
  readonly lasts?: true;
}

export type Act =
  /** What the strategy does at one close. A desk that is off makes no calls. */
  | { readonly calls: readonly OrderCall[] }
  | { readonly moveTo: number }
  /** The market touches a limit order, and fills this share of what is left of it. */
  | { readonly touch: string; readonly share: number }
  | { readonly operator: "halt" | "flatten" }
  /** Amid another trouble. `kill` leaves the orders at the exchange. */
  | { readonly restart: "kill" | "ctrlC" }
  | { readonly waitMs: number };

/**
 * A `lostFeed` has no quotes, a `lateFeed` has old ones, and an `otherSuspended` market has no bars. A desk that is `away` was
 * killed, and its orders rest on. `ctrlC` cancels them, and so does the watcher in a `stall`. A crash follows the last act.
 */
export type OrderTrouble =
  | "429"
  | "lateRelease"
  | "thinBook"
  | "reconnect"
  | "lostAnswers"
  | "maintenance"
  | "lostFeed"
  | "lateFeed"
  | "otherSuspended"
  | "away"
  | "ctrlC"
  | "stall"
  | { readonly crashAfterMs: number };

/** A method of the agent and its arguments, without the market. Orders are named by tag. */
export type OrderCall =
  | readonly ["submit" | Side, WideOrder]
  | readonly ["replace", string, Terms]
  | readonly ["cancel", string]
  | readonly ["cancelAll"]
  | readonly ["setExits", { readonly [Field in keyof WideExits]?: WideExits[Field] | null }]
  | readonly ["close", Timed & { readonly share?: number }]
  | readonly ["target", number, Timed & { readonly tolerance?: number; readonly late?: "keep" | "trade" | "skip" }];

interface Timed {
  readonly tag: string;
  readonly at?: "close";
}

export interface Terms {
  readonly price?: number;
  readonly priceTicks?: number;
  readonly qty?: number;
  readonly qtyLots?: number;
}

export interface Trigger {
  readonly triggerPrice?: number;
  readonly triggerTicks?: number;
  readonly trail?: number;
  readonly trailTicks?: number;
}

export interface WideExits extends Exits {
  readonly stopTicks?: number;
  readonly profitTicks?: number;
  readonly trailTicks?: number;
}

export interface WideOrder extends Terms, Trigger, Timed {
  readonly side?: Side;
  readonly orderType?: "market" | "limit" | "stop" | "stopLimit";
  readonly timeInForce?: "GTC" | "IOC" | "FOK" | "GTD" | "DAY";
  readonly postOnly?: "reject" | "slide";
  readonly reduceOnly?: boolean;
  readonly expireAfter?: string;
  readonly expireTimeNs?: number;
  readonly displayLots?: number;
  readonly hidden?: boolean;
  readonly selfTradePrevention?: string;
  readonly exits?: WideExits;
  readonly oco?: Trigger & Pick<Terms, "price" | "priceTicks"> & { readonly side?: Side };
  readonly route?: "best";
  readonly algorithm?: Readonly<Record<string, unknown>>;
  readonly size?: Readonly<Record<string, unknown>>;
}

export const ticksOf = (price: number): number => Math.round(100 * price);
export const lotsOf = (qty: number): number => Math.round(qty / LOT);
export const signOf = (side: Side): number => (side === "buy" ? 1 : -1);
/** The fewest lots that are worth the exchange's minimum at a price. */
export const leastLotsAt = (priceTicks: number): number => Math.ceil(ticksOf(NOTIONAL_MIN) / LOT / priceTicks);

export function ticksIn(price: number | undefined, ticks: number | undefined): number | undefined {
  return price === undefined ? ticks : ticksOf(price);
}

export function lotsIn({ qty, qtyLots }: Terms): number | undefined {
  return qty === undefined ? qtyLots : lotsOf(qty);
}
