import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import type { Side } from "../../model/side.ts";
import type { Exits } from "./exits.ts";
import type { OrderLabel } from "./order-label.ts";

/** How a large order is worked. */
export type Algorithm =
  /** Evenly over time. */
  | { readonly kind: "twap"; readonly durationNs: Nanos; readonly slices: number }
  /** In proportion to the volume that is expected in each slice. */
  | { readonly kind: "vwap"; readonly durationNs: Nanos; readonly volumes: readonly number[] }
  /** As a share of what the market trades, looked at in intervals, until it is done or the time is over. */
  | { readonly kind: "pov"; readonly durationNs: Nanos; readonly slices: number; readonly share: number }
  /** Piece by piece: the next one rests when the one before is filled. */
  | { readonly kind: "iceberg"; readonly durationNs: Nanos; readonly slices: number; readonly displayLots: Lots }
  /**
   * Against implementation shortfall, by Almgren and Chriss: early, the more risk (`urgency`, their kappa times the
   * duration) matters against impact. 0 is evenly.
   */
  | { readonly kind: "shortfall"; readonly durationNs: Nanos; readonly slices: number; readonly urgency: number }
  /** Takes all available liquidity at once; the remainder rests if allowed. */
  | { readonly kind: "sweep"; readonly rests: boolean };

/** An order that is too large to be sent at once. */
export interface ParentPlan {
  readonly agent: number;
  /** Where it was ordered, and all markets of the same instrument where its parts may go. */
  readonly market: number;
  readonly markets: readonly number[];
  readonly side: Side;
  readonly qtyLots: Lots;
  /** Worst price at which any part may trade; undefined for any price. */
  readonly limitTicks: Ticks | undefined;
  /** For an entry without a limit: the worst price of all its parts, which counts from the price at its decision. */
  readonly boundTicks?: Ticks | undefined;
  readonly algorithm: Algorithm;
  /** Whether its parts are to close what the agent holds, and no more. */
  readonly reduceOnly?: boolean | undefined;
  /** For an IOC order: each slice takes what it can, and nothing rests. */
  readonly takesOnly?: true;
  /** The end of the day, for a DAY order. */
  readonly expiresNs?: Nanos;
  /** Exits for the resulting position. */
  readonly exits?: Exits | undefined;
  readonly label?: OrderLabel | undefined;
}

/** From where a parent order is measured, and how far it has come: with its plan, all that is to be known of it. */
export interface ParentProgress {
  readonly beganNs: Nanos;
  /** Its markets' volume since the run's start, and their mid; 0 where there was none. */
  readonly beganVolumeLots: Lots;
  readonly arrivalTicks: Ticks;
  readonly filledLots: Lots;
  /** Sum over the fills of lots times price. */
  readonly filledTickLots: number;
}
