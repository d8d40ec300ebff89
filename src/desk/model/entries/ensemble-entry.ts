import type { Lots, Nanos, Ticks } from "../../../core/units.ts";
import { HOUSE } from "../roster.ts";
import type { ExchangeClosing, VenueFee } from "../venue-fill.ts";

/** A trade between two sub-accounts. The desk's account does not change, and one entry holds both sides. */
export interface Transfer {
  readonly kind: "positionTransferred";
  /** The house takes over what was closed `outside` the desk, and `dust` that is too small to sell. `holds` are coins of the account that enter the books, and a `split` adds or takes shares at a price of 0. */
  readonly cause: "netting" | "promotion" | "outside" | "dust" | "holds" | "split";
  readonly market: number;
  readonly buyer: number;
  readonly seller: number;
  readonly qtyLots: Lots;
  readonly priceTicks: Ticks;
  /** Set if the exchange has closed the lots by itself. */
  readonly byExchange?: ExchangeClosing;
  /** The agent's share of what that has cost. The house has paid it with the fill, and gets it back. */
  readonly fees?: readonly VenueFee[];
}

/** Whether lots have come or gone without a trade of their agent's. */
export function isNoTrade(cause: string | undefined): cause is "fee" | "dust" | "outside" | "holds" | "split" {
  return cause === "fee" || cause === "dust" || cause === "outside" || cause === "holds" || cause === "split";
}

/** The sub-accounts whose positions change. Where lots enter or leave the books, the house is named only in form. */
export function partiesOf({ cause, buyer, seller }: Pick<Transfer, "cause" | "buyer" | "seller">): readonly number[] {
  if (cause === "holds") return [buyer];
  return cause === "split" ? [buyer === HOUSE ? seller : buyer] : [buyer, seller];
}

/** The desk's strategy has been given these coins, and gets them no second time. */
export interface HoldsEntry {
  readonly kind: "holdsKept";
  readonly asset: string;
  readonly qty: number;
}

/** A reserve is `called` when its primary is stopped, and `promoted` when the primary's orders have all ended. */
export interface ReserveEntry {
  readonly kind: "reserveChanged";
  readonly reserve: string;
  readonly primary: string;
  readonly stage: "called" | "promoted";
  readonly atNs: Nanos;
}
