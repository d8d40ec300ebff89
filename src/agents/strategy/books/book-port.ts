import type { Lots, Nanos, Ticks } from "../../../core/units.ts";
import type { PriceLevel } from "../../../desk/model/market-event.ts";
import type { QuoteMoves } from "../../../desk/model/market-rules.ts";
import type { SideName } from "../../../model/side.ts";
import type { Market } from "../../market.ts";

export interface BookRequest {
  /** Those that the strategy trades, and those that it watches. */
  readonly markets: readonly Market[];
  /** If false, the host need only tell when a book is lost or back. */
  readonly wantsEachChange: boolean;
  /** See `BookSettings`. */
  readonly stopsAtDesk: boolean;
}

/** What a strategy on order books needs of its host. No book includes an order of the host's own. */
export interface BookPort {
  /** Callbacks, here and in `after`, come after all earlier reports. @throws {TypeError} if a market has no book */
  follow(request: BookRequest, onChange: () => void): void;
  /** Whether the book is whole and fresh. */
  isTrusted(market: Market): boolean;
  /** The best price among the orders of that side; 0 if there are none. */
  bestTicks(market: Market, side: SideName): Ticks;
  /** Best first. */
  levels(market: Market, side: SideName, count: number): readonly PriceLevel[];
  /** Why no quote may rest on that side now, such as "a stop is closing the position"; undefined if one may. */
  obstacle(market: Market, side: SideName): string | undefined;
  /** How many new quotes may leave now. It is asked only when some are wanted, because to ask is to wait for a turn. */
  allowance(market: Market): number;
  /** Which quotes the market's exchange moves in one request; undefined if none. */
  moves?(market: Market): QuoteMoves | undefined;
  /** The smallest quote at a price, where that is more than the smallest order that reduces a position. */
  leastLots?(market: Market, priceTicks: Ticks): Lots;
  after(delayNs: Nanos, run: () => void): void;
}
