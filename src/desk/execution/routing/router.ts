import type { Lots, Nanos, Ticks } from "../../../core/units.ts";
import { NS_PER_MINUTE } from "../../../core/units.ts";
import { Side } from "../../../model/side.ts";

/** The liquidity that one of an instrument's markets offers an order. */
export interface Offer {
  readonly market: number;
  /** The opposite best price and its quantity; 0 if that side is empty. */
  readonly touchTicks: Ticks;
  readonly touchLots: Lots;
  /** The extra costs of taking and of resting, as shares of the price. */
  readonly takingMillionths: number;
  readonly restingMillionths: number;
}

/** A part of an order for one of the markets. */
export interface Route {
  readonly market: number;
  readonly lots: Lots;
  readonly limitTicks: Ticks;
}

/** By how much a price is expected to have gone away when an order comes late: half the mean absolute move. */
const MEAN_LOSS = 0.398_942_28;

/**
 * The latency cost of a taking order: while it is on its way the price moves, and where that is in its favour others
 * are faster. For normal returns the mean loss is the deviation over the root of two pi.
 * @param volatilityMillionths one standard deviation of a minute's returns
 */
export function latencyMillionths(volatilityMillionths: number, latencyNs: Nanos): number {
  return MEAN_LOSS * volatilityMillionths * Math.sqrt(latencyNs / NS_PER_MINUTE);
}

/**
 * Splits an order over the markets where it trades at once within its limit, from the cheapest on, fees and distance
 * included. Each part takes the displayed quantity at its price; the remainder is rerouted when the parts are done.
 */
export function takingRoutes(
  { side, lots, limitTicks }: { readonly side: Side; readonly lots: Lots; readonly limitTicks: Ticks | undefined },
  offers: readonly Offer[],
): readonly Route[] {
  const sign = side === Side.buy ? 1 : -1;
  const allIn = ({ touchTicks, takingMillionths }: Offer): number => touchTicks * (sign + takingMillionths / 1e6);
  const within = offers.filter(
    ({ touchTicks, touchLots }) =>
      touchTicks > 0 && touchLots > 0 && (limitTicks === undefined || sign * touchTicks <= sign * limitTicks),
  );
  const routes: Route[] = [];
  let left = lots;
  for (const offer of within.toSorted((a, b) => allIn(a) - allIn(b) || a.market - b.market)) {
    if (left === 0) break;
    const taken = Math.min(left, offer.touchLots);
    routes.push({ market: offer.market, lots: taken, limitTicks: offer.touchTicks });
    left -= taken;
  }
  return routes;
}

/** The market in which resting is cheapest. */
export function restingMarket(offers: readonly Offer[]): number | undefined {
  return offers.toSorted((a, b) => a.restingMillionths - b.restingMillionths || a.market - b.market).at(0)?.market;
}
