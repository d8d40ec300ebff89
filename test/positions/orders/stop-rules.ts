// Stops rest for all lots, and each lot leaves at its own stop.
import { demand } from "../judge/evidence.ts";
import type { Venue } from "../judge/steps.ts";
import { FEE_RATE } from "../judge/steps.ts";
import { leastLotsAt } from "./order-steps.ts";
import type { Parcel } from "./parcels.ts";
import type { Review } from "./review.ts";
import { sumOf } from "./review.ts";

/** The most stops that rest in one market. */
const STOPS_MAX: Readonly<Record<Venue, number>> = { spot: 5, contracts: 10, broker: 10 };

export function checkStops(review: Review): void {
  const { ledger } = review;
  const { heldLots, stopLots } = ledger.close;
  const stops = review.resting.filter(({ isStop }) => isStop);
  const restingLots = sumOf(stops, (stop) => stop.restingLots);
  const parcels = review.isFlattened ? undefined : ledger.parcels.after(review.bids);
  const facts = {
    heldLots,
    stopLots,
    stops: stops.map((stop) => `${stop.restingLots} at ${stop.priceTicks}`),
    parcels: parcels?.map(({ leastLots, mostLots, stopTicks }) => [leastLots, mostLots, stopTicks]),
  };
  demand(restingLots <= Math.abs(heldLots), "no stop outlives its lots", facts);
  const slackLots = slackOf(parcels, review);
  // A stop-limit whose limit the price has jumped over is an ordinary limit order from then on.
  const firedLots = sumOf(ledger.working, (life) => (life.triggeredMs > 0 ? life.leavesLots : 0));
  demand(restingLots >= stopLots - firedLots - reservedLots(review) - slackLots, "stops rest for all lots", facts);
  checkStatus(review);
  if (parcels === undefined || hasOwnStops(review)) return;

  const lots = Math.abs(heldLots);
  demand(lots <= sumOf(parcels, ({ mostLots }) => mostLots) + slackLots, "each lot leaves at its own stop", facts);
  demand(lots >= sumOf(parcels, ({ leastLots }) => leastLots) - slackLots, "no lot leaves before its stop", facts);
  demand(stopLots >= lots - slackLots, "each lot keeps its stop", facts);

  const sign = Math.sign(heldLots);
  const prices = new Set(parcels.map(({ stopTicks }) => stopTicks));
  for (const { priceTicks } of stops) {
    const isReached = (ticks: number): boolean => sign * (ticks - priceTicks) >= 0;
    const soldLots = sumOf(stops, (stop) => (isReached(stop.priceTicks) ? stop.restingLots : 0));
    const due = parcels.filter(({ stopTicks }) => isReached(stopTicks));
    demand(prices.has(priceTicks), "a stop rests at a price that was asked for", facts);
    const dueLots = sumOf(due, ({ mostLots }) => mostLots);
    demand(soldLots <= dueLots + slackLots, "a merged stop rests at the farthest price of its group", facts);
  }
  if (!hasRoomForAll(parcels, review)) return;
  for (const { stopTicks, leastLots } of parcels) {
    const rests = stops.some(({ priceTicks }) => priceTicks === stopTicks);
    demand(rests || leastLots <= slackLots, "stops within the cap are not merged", facts);
  }
}

function checkStatus({ records: { statedStops }, resting }: Review): void {
  const stops = resting.flatMap(({ isStop, priceTicks, restingLots }) =>
    isStop ? { priceTicks, lots: restingLots } : [],
  );
  for (const { priceTicks } of [...stops, ...statedStops]) {
    const lotsThere = (all: typeof statedStops): number =>
      sumOf(all, (stop) => (stop.priceTicks === priceTicks ? stop.lots : 0));
    demand(lotsThere(stops) === lotsThere(statedStops), "status has the stops that rest", { stops, statedStops });
  }
}

/**
 * A fee in the coin comes off the position, and the judge does not say off which entry's lots. Lots below the exchange's minimum
 * can neither be sold nor have a stop of their own.
 */
function slackOf(parcels: readonly Parcel[] | undefined, { ledger, bidTicks }: Review): number {
  if (ledger.venue === "contracts") return 0;
  const tinyLots = 1.1 * leastLotsAt(bidTicks);
  if (parcels === undefined) return 2 * tinyLots;
  const ever = [...(ledger.parcels.all ?? []), ...ledger.parcels.gone];
  const feeLots = ledger.venue === "spot" ? FEE_RATE * sumOf(ever, ({ mostLots }) => mostLots) : 0;
  return (
    2 +
    feeLots +
    sumOf(ever, ({ leastLots, mostLots }) => 1 + (leastLots < tinyLots ? Math.min(tinyLots, mostLots) : 0))
  );
}

/** A limit order that reverses the position, has exits or is post-only may keep its lots from the stop, if an alert says so. */
function reservedLots(review: Review): number {
  const { ledger, resting } = review;
  if (!review.hasAlert("stopNotResting")) return 0;
  const closing = ledger.working.filter(({ sign }) => sign * ledger.close.heldLots < 0);
  const offeredLots = sumOf(closing, ({ leavesLots }) => leavesLots);
  const keepers = closing.filter((life) => {
    const { postOnly, exits, timeInForce } = life.order;
    const mayReverse = !ledger.onlyCloses(life) && offeredLots > Math.abs(ledger.close.heldLots);
    const isSpecial = (postOnly ?? exits) !== undefined || timeInForce === "DAY" || life.kind === "triggered";
    return mayReverse || isSpecial || ledger.parcels.hasOtherExits(life);
  });
  const keptLots = sumOf(keepers, ({ leavesLots }) => leavesLots);
  // So may the take-profit of lots that have no stop.
  const targetLots =
    ledger.parcels.all === undefined ? sumOf(resting, (sent) => (sent.isStop ? 0 : sent.restingLots)) : 0;
  const hasBareLots = ledger.close.stopLots < Math.abs(ledger.close.heldLots);
  const lots = keptLots + (hasBareLots ? targetLots : 0);
  // What they leave may be below the exchange's minimum.
  return lots === 0 ? 0 : lots + 1.1 * leastLotsAt(review.bidTicks);
}

function hasOwnStops({ ledger }: Review): boolean {
  return [...ledger.spell.lives].some((life) => life.kind === "triggered" && ledger.spell.opposing.has(life));
}

/** The stops that resting purchases carry count towards the cap too. */
function hasRoomForAll(parcels: readonly Parcel[], review: Review): boolean {
  const { venue, working } = review.ledger;
  const entries = new Set([...parcels.map(({ entry }) => entry), ...working.filter(({ order }) => order.exits)]);
  return entries.size <= STOPS_MAX[venue] && reservedLots(review) === 0;
}
