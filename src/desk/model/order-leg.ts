import type { Ticks } from "../../core/units.ts";
import type { Side } from "../../model/side.ts";

/** One of the ways in which a contingent order may trade. */
export interface Leg {
  readonly side: Side;
  /** It is sent when the price has come here; undefined for one that rests at the venue from the start. */
  triggerTicks: Ticks | undefined;
  /** The trigger follows the best price at this distance. */
  readonly trailTicks?: Ticks | undefined;
  /** Worst price; undefined for any. */
  readonly limitTicks: Ticks | undefined;
}
