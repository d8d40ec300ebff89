import type { ClosedTrade } from "../../desk/model/entries/saved-strategy.ts";
import type { ExitReason } from "../../desk/model/order-label.ts";
import type { OrderTypeName } from "../../model/order-flags.ts";
import type { SideName } from "../../model/side.ts";
import type { Bar } from "../bar.ts";
import type { Market } from "../market.ts";
import type { Amount, Duration, OrderTiming, Percent, PlainExitChange, PlainExits } from "../new-order.ts";
import type { SeriesPoint } from "./indicators/series-types.ts";
import type { PlainHolding } from "./plain-holding.ts";

/** An agent's account, in prices and quantities. It needs a desk, which an agent on bars always has. */
export interface AccountCalls {
  /** The starting cash plus the profit of its strategy, on all symbols. Other holdings of the account do not count. */
  readonly equity: number;
  /** Equity less the value of the strategy's holdings. */
  readonly cash: number;
  /** Its orders that have not ended, oldest first. Exits are part of `holding`. */
  readonly orders: readonly WorkingOrder[];
  /**
   * The position in one of the strategy's markets, with the entry price and exits.
   * @example const isFlat = agent.holding(market).qty === 0;
   */
  holding(market: Market | string): PlainHolding;
  /**
   * Buys at the market, or with `price` as a limit.
   * @returns the order's id
   * @example agent.buy(market, { risk: "1%", exits: { stopLoss: "2%", takeProfit: "4%" } });
   */
  buy(market: Market | string, order: TradeOptions): number;
  /**
   * Sells likewise, to reduce a long position or to go short.
   * @example agent.sell(market, { qty: 10, price: 105, reduceOnly: true });
   */
  sell(market: Market | string, order: TradeOptions): number;
  /**
   * Closes the position, or a share of it, at the market.
   * @returns the order's id; 0 if there is nothing to close
   * @example agent.close(market, { share: 0.5 });
   */
  close(market: Market | string, options?: CloseOptions): number;
  /**
   * Changes the exits of the whole position and of its working entries.
   * @returns false if nothing was set
   * @example agent.setExits(market, { stopPrice: agent.holding(market).entryPrice });
   */
  setExits(market: Market | string, exits: PlainExitChange): boolean;
  /**
   * From now on, a position in another market offsets the one in this market. The rule outlasts restarts, and `null` ends it.
   * @returns false if nothing was changed: during the warm-up, or because an earlier hedge is still open
   * @example agent.hedge(spot, { in: perp, slippage: "0.1%", within: "5s" });
   */
  hedge(market: Market | string, options: HedgeOptions | null): boolean;
}

export interface HedgeOptions {
  /** A market of the same coin or asset. */
  readonly in: Market | string;
  /** How much of the first leg a quantity of 1 in the hedge stands for. By default the names tell: 1000 for 1000PEPE. */
  readonly size?: number;
  /** How far the hedge may trade from its best price at the time of the first leg's fill. Default "0.5%". */
  readonly slippage?: Percent;
  /** What is not hedged after this time is unwound, with an alert. Default "10s". */
  readonly within?: Duration;
}

/** It has exactly one size: `qty`, `value`, `equity` or `risk`. */
export interface TradeOptions {
  readonly qty?: Amount;
  /** So much money, in the account's currency. */
  readonly value?: number;
  /** This share of the equity is invested. */
  readonly equity?: Percent;
  /** This share of the equity is lost at the stop in `exits`, before fees. */
  readonly risk?: Percent;
  readonly price?: Amount;
  /** Makes it a stop order, which waits until the market reaches this price. With `price` it is a stop-limit. Sizes count from here. */
  readonly triggerPrice?: Amount;
  /** Without them, a strategy's addition gets the position's. `{}` keeps it apart, with no exits. */
  readonly exits?: PlainExits;
  readonly expireAfter?: Duration;
  readonly reduceOnly?: boolean;
  /** `"close"`: it waits for the next close, and trades at the market there. */
  readonly at?: OrderTiming | undefined;
  readonly tag?: string;
}

export interface CloseOptions {
  /** Such as 0.5. It is raised where the part or the rest would be too small to sell. */
  readonly share?: number;
  /** `"close"`: it waits for the next close, and trades at the market there. */
  readonly at?: OrderTiming | undefined;
  readonly tag?: string;
}

/** The calls of an agent on bars. `state`, `target` and `trades` are for strategies only. */
export interface BarCalls<State = Record<string, unknown>> {
  /** True while past bars are played. Orders are off then, and `submit` returns 0. */
  readonly isWarmingUp: boolean;
  /** JSON that outlasts restarts; `{}` at first. Change it in place or assign to it. */
  state: State;
  /** All symbols that the strategy trades, sorted. A copy for one of them can read `holding` and `trades` of the others. */
  readonly symbols: readonly string[];
  /** The symbols that have had bars, and have none at this close. */
  readonly late: readonly string[];
  /**
   * The last `count` closed bars, or as many as there are, oldest first.
   * @example const closes = agent.history(market, 20).map((bar) => bar.close);
   */
  history(market: Market | string, count?: number, options?: { readonly interval?: string }): Bar[];
  /**
   * Trades to these shares of equity, by symbol. A negative one is short, and a symbol left out is closed.
   * @example agent.target({ BTCUSDT: 0.6, ETHUSDT: 0.3 }, { tolerance: 0.02 });
   */
  target(weights: Readonly<Record<string, number>>, options?: TargetOptions): void;
  /** The last `count` closed trades in a market, up to 100, oldest first. They outlast restarts. */
  trades(market: Market | string, count?: number): ClosedTrade[];
  /** Records a value at this close, for charts. NaN leaves a gap. */
  plot(name: string, value: number | SeriesPoint): void;
}

export interface TargetOptions {
  /** A holding within this share of equity of its target is left alone, unless the target is 0. Default 0. */
  readonly tolerance?: number;
  /** For a market without a bar at this close: `keep` (default) leaves it as it is, `trade` sizes it at its last close, `skip` sends nothing at all. */
  readonly late?: "keep" | "trade" | "skip";
  /** `"close"`: its orders wait for the next close. */
  readonly at?: OrderTiming | undefined;
  readonly tag?: string;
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
