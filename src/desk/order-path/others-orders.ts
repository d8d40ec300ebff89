import { NS_PER_SECOND, type Lots, type Nanos, type Ticks } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import type { VenueOrder } from "../model/venue-account.ts";
import type { VenueFill } from "../model/venue-fill.ts";
import { type RiskDesk, sharesCoins } from "../risk/risk-desk.ts";
import { accountLots } from "./closing-orders.ts";
import type { LostLots } from "./own-lots.ts";

/** The list of orders is older than the balances, so it may show an offer that has traded. A lack must last this long. */
const CONFIRM_NS = 3 * NS_PER_SECOND;

/** How many of its agents' coins the desk could not sell now. */
export function unavailableLots(desk: RiskDesk, market: number): Lots {
  if (!sharesCoins(desk, market)) return 0;
  const availableLots = Math.max(0, accountLots(desk, market, Side.sell));
  return Math.max(0, desk.exposure.held(desk.scopes.portfolio.row, market) - availableLots);
}

/** Follows the coins and the cash that other people's orders lock on one account. */
export class OthersOrders {
  /** By market: since when some of the desk's coins are not available. */
  readonly #lackingNs = new Map<number, Nanos>();
  /** By market: what others have sold since all of them last were. */
  readonly #sold = new Map<number, { readonly lots: Lots; readonly priceTicks: Ticks }>();
  readonly #desk: RiskDesk;
  readonly #venue: number;

  constructor(desk: RiskDesk, venue: number) {
    this.#desk = desk;
    this.#venue = venue;
  }

  /** An order that has traded locks nothing any more. Counted twice, it would hold the desk's own orders back. */
  onFill({ market, side, qtyLots, priceTicks }: VenueFill): void {
    const { missingLots, funds, listing } = this.#desk;
    const { quoteAsset, tickLotUnits } = listing.markets[market].listed;
    if (side === Side.buy) return funds.lock(this.#venue, quoteAsset, 0 - qtyLots * priceTicks * tickLotUnits);
    missingLots[market] = Math.max(0, missingLots[market] - qtyLots);
    this.#sold.set(market, { lots: (this.#sold.get(market)?.lots ?? 0) + qtyLots, priceTicks });
  }

  /** Counts what the open orders of others lock. Their coins add to `missingLots`. */
  count(orders: readonly VenueOrder[]): void {
    const { missingLots, funds, listing } = this.#desk;
    funds.unlockAll(this.#venue);
    for (const { market, side, qtyLots, filledLots, priceTicks } of withoutTwins(orders)) {
      const { quoteAsset, tickLotUnits } = listing.markets[market].listed;
      const openLots = qtyLots - filledLots;
      if (side === Side.sell) missingLots[market] += openLots;
      else if (sharesCoins(this.#desk, market))
        funds.lock(this.#venue, quoteAsset, openLots * priceTicks * tickLotUnits);
    }
  }

  /**
   * Coins that another's order locks cannot have been sold. So if they are all that covers a position after a sale, that
   * sale has taken the desk's. Call it while books and account agree.
   * @param own the desk's open orders, whose coins are there for the same reason
   * @returns the coins that are gone, and whether another snapshot must decide on more
   */
  judge(
    own: readonly VenueOrder[],
    asOfNs: Nanos,
  ): { lost: (LostLots & { priceTicks: Ticks })[]; isUndecided: boolean } {
    const { listing, exposure, scopes } = this.#desk;
    const lost: (LostLots & { priceTicks: Ticks })[] = [];
    let isUndecided = false;
    for (const { number: market, venue } of listing.markets) {
      if (venue !== this.#venue) continue;
      const lackingLots = unavailableLots(this.#desk, market);
      const sinceNs = this.#lackingNs.get(market) ?? asOfNs;
      if (lackingLots === 0) this.#lackingNs.delete(market);
      else this.#lackingNs.set(market, sinceNs);
      if (lackingLots > 0 && asOfNs - sinceNs < CONFIRM_NS) {
        isUndecided = true;
        continue;
      }
      const sold = this.#sold.get(market);
      if (sold === undefined) continue;
      this.#sold.delete(market);
      const unlockedLots = exposure.held(scopes.portfolio.row, market) - offeredLots(own, market);
      const qtyLots = Math.min(lackingLots, sold.lots, unlockedLots);
      if (qtyLots > 0) lost.push({ market, side: Side.sell, qtyLots, priceTicks: sold.priceTicks });
    }
    return { lost, isUndecided };
  }
}

/** The two offers of a list lock the same coins, so equal quantities count once. */
function withoutTwins(orders: readonly VenueOrder[]): VenueOrder[] {
  const keyOf = ({ market, side, qtyLots, clientOrderId }: VenueOrder): string =>
    side === Side.sell ? `${market} ${qtyLots}` : clientOrderId;
  return [...new Map(orders.map((order) => [keyOf(order), order])).values()];
}

function offeredLots(orders: readonly VenueOrder[], market: number): Lots {
  const offers = orders.filter((order) => order.market === market && order.side === Side.sell);
  return offers.reduce((sum, { qtyLots, filledLots }) => sum + qtyLots - filledLots, 0);
}
