import type { VenueRefusal } from "../../desk/model/venue-port.ts";
import { Reason, reasonName } from "../../model/reason.ts";

/** Refusals after which the same order may succeed: something passes by itself. */
const PASSING: ReadonlySet<number> = new Set([
  Reason.tooManyOrders,
  Reason.rateLimited,
  Reason.throttled,
  Reason.tooManyWaiting,
]);

/** Refusals of everything that comes for a while. */
const BANS: ReadonlySet<number> = new Set([Reason.suspended]);

/** Refusals that concern the venue or the session; all others concern the order. */
const OF_VENUE: ReadonlySet<number> = new Set([
  ...PASSING,
  ...BANS,
  Reason.killSwitch,
  Reason.unknownOwner,
  Reason.orderToTradeRatio,
]);

/** Classifies a venue's reject reason for the desk. */
export function refusalOf(reason: number): VenueRefusal {
  return {
    reason: reasonName(reason),
    isRetryable: PASSING.has(reason),
    isOrdinary: !OF_VENUE.has(reason),
    isBan: BANS.has(reason),
    isHalt: reason === Reason.killSwitch,
  };
}
