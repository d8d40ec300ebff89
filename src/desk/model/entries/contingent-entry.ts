import type { Lots, Ticks } from "../../../core/units.ts";
import type { ContingentOrder } from "../contingent-order.ts";
import type { ExitReason } from "../order-label.ts";
import type { Leg } from "../order-leg.ts";
import type { PlanState } from "../position-plan.ts";

/** Journal entries for orders that wait at the desk, and for the exits of positions. */
export type ContingentEntry =
  /** It waits from now on; in a checkpoint, as it stands. */
  | { readonly kind: "contingentHeld"; readonly order: ContingentOrder }
  /** The trigger of a leg was reached, or has followed the price. */
  | { readonly kind: "contingentTriggered"; readonly number: number; readonly leg: number }
  | {
      readonly kind: "contingentTrailed";
      readonly number: number;
      readonly leg: number;
      readonly triggerTicks: Ticks;
    }
  /** An exit takes over the lots of another, which are too few for an order of their own. Negative `lots` cut an order. */
  | { readonly kind: "contingentGrown"; readonly number: number; readonly lots: Lots }
  | { readonly kind: "contingentEnded"; readonly number: number }
  | PlanEntry
  | SpentExit;

/** A position's whole plan of exits. Later fills change it without another entry. */
export interface PlanEntry {
  readonly kind: "positionPlanned";
  readonly agent: number;
  readonly market: number;
  readonly state: PlanState;
}

/** The exit that a position had when an order closed it, in case the broker or a reorganisation undoes that trade. */
export interface SpentExit {
  readonly kind: "exitSpent";
  readonly clientOrderId: string;
  readonly agent: number;
  readonly market: number;
  readonly legs: readonly Leg[];
  /** At a pool: why the lots were being sold at the market. They are then offered again, in place of getting `legs`. */
  readonly fired?: ExitReason | undefined;
}
