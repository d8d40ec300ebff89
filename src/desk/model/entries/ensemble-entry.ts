import type { Lots, Nanos, Ticks } from "../../../core/units.ts";
import type { ExchangeClosing, VenueFee } from "../venue-fill.ts";

/** A trade between two sub-accounts. The desk's account does not change, and one entry holds both sides. */
export interface Transfer {
  readonly kind: "positionTransferred";
  /** The house takes over what was closed `outside` the desk, and `dust` that is too small to sell. */
  readonly cause: "netting" | "promotion" | "outside" | "dust";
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

/** A reserve is `called` when its primary is stopped, and `promoted` when the primary's orders have all ended. */
export interface ReserveEntry {
  readonly kind: "reserveChanged";
  readonly reserve: string;
  readonly primary: string;
  readonly stage: "called" | "promoted";
  readonly atNs: Nanos;
}
