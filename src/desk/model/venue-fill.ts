import type { Lots, Nanos, Ticks, Units } from "../../core/units.ts";
import { Side } from "../../model/side.ts";

export interface VenueFee {
  /** In the fee asset's smallest unit; negative for a rebate. */
  readonly feeUnits: Units;
  readonly feeAsset: number;
  /** The fee's worth in the quote asset, if `feeAsset` is another one. */
  readonly feeQuoteUnits?: Units;
  /** It was paid in an asset that the desk does not list. `feeUnits` is its worth, and leaves no balance. */
  readonly isFeePaidElsewhere?: true;
  /** Set if nobody could price that asset, so that the fee counts as nothing. */
  readonly unpriced?: { readonly asset: string; readonly amount: string };
  /** Set if it is a share of a liquidation's charge: the time under which the exchange's ledger lists that charge. */
  readonly chargedNs?: Nanos;
}

/** Why an exchange has closed a position by itself. The last two are deliveries. */
export type ExchangeClosing = "liquidation" | "deleveraging" | "delisting" | "expiry";

/** A trade of ours, as a venue reports it. Venues may report it late, more than once, and in any order. */
export interface VenueFill extends VenueFee {
  readonly market: number;
  /** The venue's name of the fill: never used twice for the same order. */
  readonly fillId: string;
  readonly clientOrderId: string;
  readonly side: Side;
  readonly priceTicks: Ticks;
  readonly qtyLots: Lots;
  /** Further fees, if the venue charged in several assets. */
  readonly otherFees?: readonly VenueFee[];
  readonly liquidity: "maker" | "taker";
  /** The venue's timestamp, in kernel time. */
  readonly venueTimeNs: Nanos;
  /** The venue may still revert it, as a chain does in a reorganisation. A `FinalityEvent` follows. */
  readonly isProvisional?: boolean | undefined;
  /** A reorganisation has brought it back after its order had ended. Any earlier fill of that order was reverted. */
  readonly isRevived?: true;
  /** The exchange made this trade by itself. The fees of a liquidation include its charge. */
  readonly byExchange?: ExchangeClosing;
  /** Set by the desk: it sent no such order. The owner traded by hand, or the exchange did. */
  readonly isOutside?: true;
  /** Set by the desk: somebody else's trade on a shared spot account. It moves balances, and no position or profit. */
  readonly isOfOthers?: true;
  /** It has closed the agents' positions while the desk did not run. */
  readonly isFlatten?: true;
  /** The broker may cancel it later, by an opposite fill whose `bustOf` is this one's `clientOrderId`. */
  readonly isBustable?: true;
  readonly bustOf?: string;
}

/** The trade that undoes a fill: the other side at the same price, with the fee refunded. */
export function reversalOf(fill: VenueFill): VenueFill {
  return {
    ...refundOf(fill),
    side: fill.side === Side.buy ? Side.sell : Side.buy,
    ...(fill.otherFees && { otherFees: fill.otherFees.map(refundOf) }),
    isProvisional: false,
  };
}

/** The value of all of a fill's fees. */
export function sumOfFees(fill: VenueFill, valueOf: (fee: VenueFee) => number): number {
  let sum = valueOf(fill);
  if (fill.otherFees) for (const fee of fill.otherFees) sum += valueOf(fee);
  return sum;
}

/** All of a fill's fees, without its other fields. */
export function feesOf(fill: VenueFill): VenueFee[] {
  return [fill, ...(fill.otherFees ?? [])].map(({ feeAsset, feeUnits, feeQuoteUnits }) => ({
    feeAsset,
    feeUnits,
    ...(feeQuoteUnits !== undefined && { feeQuoteUnits }),
  }));
}

export function refundOf<Fee extends VenueFee>(fee: Fee): Fee {
  return {
    ...fee,
    feeUnits: 0 - fee.feeUnits,
    ...(fee.feeQuoteUnits !== undefined && { feeQuoteUnits: 0 - fee.feeQuoteUnits }),
  };
}
