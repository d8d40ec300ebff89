import type { Ticks, Units } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import type { DeskMarket } from "../model/listing.ts";
import { openingUnits } from "../model/instrument-terms.ts";

/** Reserved beyond the price for the fee: 1 %, unless the venue takes more. Actual fees are used where known. */
export const FEE_RESERVE_MILLIONTHS = 10_000;

/** An order, in what decides what it gives. */
export interface Giving {
  readonly market: DeskMarket;
  readonly side: Side;
  /** The worst price at which it would trade. */
  readonly priceTicks: Ticks;
}

/** The asset that an order spends: quote for a purchase, base for a sale. */
export function assetGiven({ side, market }: Giving): number {
  return side === Side.buy ? market.listed.quoteAsset : market.listed.baseAsset;
}

/** How much of it for one lot: a purchase pays its price and the fee, rounded up. */
export function unitsGivenForLot({ side, market, priceTicks }: Giving): Units {
  const { listed } = market;
  if (side === Side.sell) return listed.lotUnits;
  const price = priceTicks * listed.tickLotUnits;
  const feeMillionths = Math.max(FEE_RESERVE_MILLIONTHS, market.feeMillionthsMax ?? 0);
  return price + Math.ceil((price * feeMillionths) / 1_000_000);
}

/** What opening one lot takes of the quote asset, long or short: its margin or its price, and the fee. */
export function unitsTiedForLot(market: DeskMarket, priceTicks: Ticks): Units {
  return market.terms?.initial === undefined
    ? unitsGivenForLot({ market, side: Side.buy, priceTicks })
    : openingUnits(market.terms, priceTicks * market.listed.tickLotUnits);
}

/** The most that an order pays whatever its size, in the quote asset. */
export function unitsForOrder({ terms }: DeskMarket): Units {
  const fixed = terms?.fees.fixed;
  return fixed === undefined ? 0 : Math.max(fixed.orderUnits, fixed.orderUnitsMin);
}
