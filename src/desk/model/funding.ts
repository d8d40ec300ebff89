import { type Nanos, NS_PER_SECOND } from "../../core/units.ts";

/** Binance says that it may take the positions for a payment this much off its time. */
export const FUNDING_DEVIATION_NS = 15 * NS_PER_SECOND;

/** What longs have paid shorts at one of a contract's funding times. */
export interface FundingRate {
  readonly market: number;
  readonly atNs: Nanos;
  /** As a share of a position's value; negative if shorts have paid longs. */
  readonly rate: number;
  /** The price that gave positions their value. It need not be a whole number of ticks. */
  readonly priceTicks: number;
}

/** How a simulated venue pays funding: at each multiple of `everyNs`. */
export interface FundingSchedule {
  readonly everyNs: Nanos;
  rateAt(timeNs: Nanos): number;
}

/** One sub-account's part in a payment of funding. */
export interface FundingShare {
  readonly agent: number;
  readonly market: number;
  /** A time at which it held the position that the payment is for. */
  readonly atNs: Nanos;
  /** In the quote asset's smallest unit; negative if it has paid. */
  readonly receivedUnits: bigint;
  /** The other side: the venue, or those on the desk who held the opposite position. */
  readonly party: "venue" | "members";
}
