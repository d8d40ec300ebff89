import type { ShareChange } from "../model/share-split.ts";
import { type Difference, surplusOf } from "../portfolio/account-differences.ts";
import { sharePriceTicks } from "../risk/price-jump.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";

/** Cash within this share of the shares' worth has paid for them. */
const PRICE_ERROR = 0.25;

/** Whether a difference of a market's venue is about that market's shares. */
export function isOfShares({ listing }: RiskDesk, market: number, difference: Difference): boolean {
  return difference.kind === "positionDiffers"
    ? difference.market === market
    : difference.asset === listing.markets[market].listed.baseAsset;
}

/** How a market's shares have changed, unless the cash shows a trade whose fill is still to be listed. */
export function shareChangeOf(
  desk: RiskDesk,
  market: number,
  differences: readonly Difference[],
): ShareChange | undefined {
  const { lotUnits, tickLotUnits, quoteAsset } = desk.listing.markets[market].listed;
  const shares = differences.find((each) => isOfShares(desk, market, each));
  if (shares === undefined) return undefined;
  const perLot = shares.kind === "positionDiffers" ? 1 : lotUnits;
  const ourLots = Number(shares.ours) / perLot;
  const venueLots = Number(shares.venues) / perLot;
  if (ourLots === 0 || ourLots * venueLots < 0) return undefined;

  const cash = differences.find((each) => each.kind === "balanceDiffers" && each.asset === quoteAsset);
  const worthUnits = (venueLots - ourLots) * sharePriceTicks(desk, market) * tickLotUnits;
  const isPaid = cash !== undefined && Math.abs(Number(surplusOf(cash)) / worthUnits + 1) <= PRICE_ERROR;
  // A contract's cash is derived from its position, and so tells nothing.
  if (isPaid && shares.kind === "balanceDiffers") return undefined;
  return { beforeLots: Math.abs(ourLots), afterLots: Math.abs(venueLots) };
}
