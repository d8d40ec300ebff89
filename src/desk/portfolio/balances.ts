import type { Lots, Ticks } from "../../core/units.ts";
import type { Listed } from "../../model/listing.ts";
import { Amounts } from "./amounts.ts";

/** The expected balance of each asset at a venue. Deposits, fees (negative) and funding are added as they are. */
export class Balances extends Amounts {
  /** The value of fees that were paid in unlisted assets, by quote asset. They lower the equity, but no balance. */
  readonly paidElsewhere = new Amounts();

  /** Books a trade of so many lots, negative for a sale: base and quote asset change hands. */
  trade(listed: Listed, lots: Lots, priceTicks: Ticks): void {
    this.add(listed.baseAsset, BigInt(lots) * BigInt(listed.lotUnits));
    this.add(listed.quoteAsset, -BigInt(lots) * BigInt(priceTicks) * BigInt(listed.tickLotUnits));
  }
}
