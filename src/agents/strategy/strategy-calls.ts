import type { ExitReason } from "../../desk/model/order-label.ts";
import type { OrderTypeName } from "../../model/order-flags.ts";
import type { SideName } from "../../model/side.ts";
import type { Bar } from "../bar.ts";
import type { Market } from "../market.ts";
import type { Amount } from "../new-order.ts";

/** An agent's account, in prices and quantities. It needs a desk, which an agent on bars always has. */
export interface AccountCalls {
  /** Its starting cash plus its own profit. Other holdings of the account do not count. */
  readonly equity: number;
  /** Equity less the value of its holdings. */
  readonly cash: number;
  /** Its orders that have not ended, oldest first. Exits are part of `holding`. */
  readonly orders: readonly WorkingOrder[];
  holding(market: Market | string): PlainHolding;
  /** Closes the whole position at the market. @returns the order's id; 0 if there is nothing to close */
  close(market: Market | string, options?: { readonly tag?: string }): number;
  /** Sets the stop or the take-profit of the whole position, and keeps the other. @returns false without a position or an entry for one */
  setExits(market: Market | string, exits: { readonly stopPrice?: Amount; readonly profitPrice?: Amount }): boolean;
}

/** The calls of an agent on bars. `state` and `target` are for strategies only. */
export interface BarCalls<State = Record<string, unknown>> {
  /** True while past bars are played. Orders are off then, and `submit` returns 0. */
  readonly isWarmingUp: boolean;
  /** JSON that outlasts restarts; `{}` at first. Change it in place or assign to it. */
  state: State;
  /** The symbols that have had bars, and have none at this close. */
  readonly late: readonly string[];
  /** The last `count` closed bars, or as many as there are, oldest first. */
  history(market: Market | string, count?: number, options?: { readonly interval?: string }): Bar[];
  /** Trades to these shares of equity, by symbol. A negative one is short, and a symbol left out is closed. */
  target(weights: Readonly<Record<string, number>>, options?: TargetOptions): void;
  /** Records a value at this close, for charts. NaN leaves a gap. */
  plot(name: string, value: number): void;
}

export interface TargetOptions {
  /** A holding within this share of equity of its target is left alone, unless the target is 0. Default 0. */
  readonly tolerance?: number;
  /** For a market without a bar at this close: `keep` (default) leaves it as it is, `trade` sizes it at its last close, `skip` sends nothing at all. */
  readonly late?: "keep" | "trade" | "skip";
  readonly tag?: string;
}

export interface PlainHolding {
  /** Negative when short. */
  readonly qty: number;
  /** The average, without fees; 0 when flat. */
  readonly entryPrice: number;
  /** At the last close, in the account's currency; negative when short. */
  readonly value: number;
  readonly stopPrice: number | undefined;
  readonly profitPrice: number | undefined;
}

export interface WorkingOrder {
  readonly id: number;
  readonly market: Market;
  readonly side: SideName;
  readonly orderType: OrderTypeName;
  readonly price: number | undefined;
  readonly triggerPrice: number | undefined;
  /** 0 for an order with `size` until it is accepted. */
  readonly qty: number;
  readonly filledQty: number;
  readonly leavesQty: number;
  readonly tag: string | undefined;
}

/** What fills and order events say besides ticks and lots. */
export interface PlainReport {
  readonly price: number;
  readonly qty: number;
  readonly leavesQty: number;
  readonly tag?: string | undefined;
}

/** The last two fields need a desk. */
export interface PlainFill extends PlainReport {
  /** In the quote asset. */
  readonly fee?: number;
  /** Set if no order of the agent's made it. */
  readonly exit?: ExitReason | undefined;
}
