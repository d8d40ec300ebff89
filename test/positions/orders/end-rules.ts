// An order ends when it must, and only for a cause that the judge can see.
import { demand } from "../judge/evidence.ts";
import { TROUBLE_MS } from "../player.ts";
import type { OrderLife } from "./order-life.ts";
import { leastLotsAt, ticksIn } from "./order-steps.ts";
import type { Review } from "./review.ts";
import { crosses } from "./review.ts";

/** An expiry counts from the close, which the strategy hears of a moment later. */
const CLOSE_LAG_MS = 5_000;
/** A late purchase is tried for so long after its decision. */
export const LATE_MS = 60_000;

export function checkEnds(review: Review): void {
  for (const life of review.ledger.spell.lives) {
    const hasEndedBefore = life.end !== undefined && life.end.atMs < review.ledger.spell.before.atMs;
    if (life.end === undefined) checkMayWork(life, review);
    else if (!hasEndedBefore && life.kind === "limit") checkEndOfLimit(life, review);
    else if (!hasEndedBefore && life.kind === "triggered") checkEndOfTriggered(life, review);
  }
}

function checkMayWork(life: OrderLife, review: Review): void {
  const { facts, kind } = life;
  const { records, ledger } = review;
  demand(!life.isCanceled, "a cancel comes true", facts);
  demand(records.nowMs < expiresMsOf(life), "an expiry comes true", facts);
  const isRoutedLimit = life.order.route !== undefined && life.settled.priceTicks !== undefined;
  // A sale of a whole position that is below the minimum waits for a better price, with an alert.
  const { heldLots } = ledger.close;
  const isTooSmall = life.side === "sell" && heldLots > 0 && heldLots < leastLotsAt(review.bidTicks);
  if (kind === "market" && isTooSmall && review.hasAlert("exitBlocked")) return;
  demand(kind === "limit" || kind === "triggered" || isRoutedLimit, "an order that cannot rest ends", facts);
  demand(life.isAccepted || kind === "limit", "a working order has been accepted", facts);
  const isEntry = kind === "limit" && !ledger.onlyCloses(life) && !ledger.spell.opposing.has(life);
  const isHalted = records.haltsMs.some((atMs) => atMs > life.calledMs && atMs >= ledger.spell.before.atMs);
  // An order whose cancel a crash has cut short counts as canceled while the desk was away, and comes back.
  demand(!isEntry || !isHalted || review.hasCrashed, "a person's halt ends an entry", facts);
  if (!life.isStopLimit && !ledger.onlyCloses(life) && !ledger.spell.opposing.has(life))
    demand(!isTriggeredAt(life, review.bidTicks), "a stop order triggers at its price", facts);
}

function checkEndOfLimit(life: OrderLife, review: Review): void {
  const { end, facts } = life;
  if (end?.status === "filled") {
    const isWhole = life.recent.some(({ totalLots }) => life.filledLots >= totalLots);
    return demand(isWhole || mayBeCut(life, review) || hasTinyRest(life), "an order fills its total", facts);
  }
  if (isEndedOnPurpose(life, review) || isRefusedForItsTerms(life, review) || givesWay(life, review)) return;
  const mayBeGivenUp = isLate(life, review) || hasTinyRest(life) || review.ledger.spell.isNearLimit;
  demand(mayBeGivenUp, "a limit order is not lost", facts);
  // A loss limit that cancels a resting order has an alert of its own.
  if (end?.status !== "canceled") demand(review.hasAlert("orderGivenUp"), "giving up is an alert", facts);
}

function checkEndOfTriggered(life: OrderLife, review: Review): void {
  const { order, facts } = life;
  const { ledger, bids, step } = review;
  const isPlain = (order.oco ?? order.trail ?? order.trailTicks) === undefined;
  if (!isPlain || bids.some((bid) => isTriggeredAt(life, bid))) return;
  demand(life.filledLots === life.filledBeforeLots || life.isStopLimit, "a stop waits", facts);
  const mayClose = ledger.onlyCloses(life) || ledger.spell.opposing.has(life);
  const mayHaveTriggered = life.isStopLimit || step.trouble !== undefined;
  const hasCause = isEndedOnPurpose(life, review) || mayClose || mayHaveTriggered || ledger.spell.isNearLimit;
  const isRightlyDenied = life.end?.reason === "invalidIntent" && hasTargetBehindTrigger(life);
  demand(hasCause || isRightlyDenied, "a stop order is not lost", facts);
}

/** An entry whose take-profit is on the wrong side of its price is denied. */
function hasTargetBehindTrigger({ order, sign }: OrderLife): boolean {
  const triggerTicks = ticksIn(order.triggerPrice, order.triggerTicks);
  const profitTicks = ticksIn(order.exits?.profitPrice, order.exits?.profitTicks);
  return triggerTicks !== undefined && profitTicks !== undefined && sign * (profitTicks - triggerTicks) <= 0;
}

function isEndedOnPurpose(life: OrderLife, review: Review): boolean {
  const isReplacedAway = life.changes.some(({ totalLots }) => totalLots <= life.filledLots);
  const hasExpired = life.end?.status === "expired" && life.end.atMs >= expiresMsOf(life) - CLOSE_LAG_MS;
  // A stop cancels the rest of its entry.
  const isStoppedOut = life.filledLots > 0 && review.ledger.spell.exits.some(({ side }) => side !== life.side);
  return (
    life.isCanceled ||
    isReplacedAway ||
    hasExpired ||
    isStoppedOut ||
    review.isHalted ||
    wasCanceledByHalt(life, review)
  );
}

/** If answers are lost, the strategy may hear of a halt's cancel only in a later step. */
function wasCanceledByHalt(life: OrderLife, review: Review): boolean {
  const { canceledMs = 0 } = review.sentFor(life).at(-1) ?? {};
  return review.records.haltsMs.some((atMs) => canceledMs >= atMs && canceledMs <= atMs + TROUBLE_MS);
}

function isRefusedForItsTerms(life: OrderLife, review: Review): boolean {
  const [{ totalLots, priceTicks = 0 }] = life.versions;
  const reason = life.end?.reason;
  if (reason === "minNotional" && !life.isAccepted && totalLots < leastLotsAt(priceTicks)) return true;
  if (reason === "postOnlyWouldTrade") return life.order.postOnly !== undefined && review.hasCrossed(life);
  return reason === "selfCross" && meetsOwnOrder(life, review);
}

/** Whether the order's price reaches a limit or a take-profit of the strategy's own. */
export function meetsOwnOrder(life: OrderLife, { ledger }: Review): boolean {
  const others = [...ledger.spell.lives].filter(({ side }) => side !== life.side);
  const limits = others.flatMap(({ recent }) => recent.flatMap(({ priceTicks }) => priceTicks ?? []));
  const targets = ledger.parcels.all?.flatMap(({ profitTicks }) => profitTicks ?? []);
  if (targets === undefined && ledger.parcels.targetLots > 0 && !ledger.spell.opposing.has(life)) return true;
  return life.recent.some(({ priceTicks = NaN }) =>
    [...limits, ...(targets ?? [])].some((ticks) => life.sign * (priceTicks - ticks) >= 0),
  );
}

/** An order against the position may end if a stop has closed that, or if others have taken its lots. */
function givesWay(life: OrderLife, review: Review): boolean {
  const { ledger } = review;
  const { spell } = ledger;
  const onlyCloses = ledger.onlyCloses(life);
  if (!onlyCloses && !spell.opposing.has(life)) return false;
  const ownStops = [...spell.lives].filter(
    (other) => other.triggeredMs >= spell.before.atMs || hasFilledAsStop(other, review),
  );
  const isStopped = [...spell.exits, ...ownStops].some(({ side }) => side === life.side);
  if (isStopped || (onlyCloses && spell.hasBeenFlat)) return true;
  // A stop cancels the order before it sells, and may then find that the order's last fill has taken its lots.
  if (life.filledLots > life.filledBeforeLots && ledger.parcels.hasReachedStop(review.bids)) return true;
  if (!spell.crowded.has(life)) return false;
  // An order at the exchange cannot be made smaller, so it is canceled for one that ranks higher.
  const hasRested = review.sentFor(life).some(({ refusal }) => refusal === undefined);
  const hasRival = [...spell.lives].some(
    (other) => other !== life && other.side === life.side && (onlyCloses || review.hasCrossed(other)),
  );
  const hasRoom = (spell.roomAtEnd.get(life) ?? 0) > 2 * leastLotsAt(review.bidTicks);
  return onlyCloses ? !hasRoom || (hasRested && hasRival) : hasRival;
}

/** A stop order that fills at the exchange while the desk is away is never reported as triggered. */
function hasFilledAsStop({ order, sign, filledLots, settled }: OrderLife, { bids }: Review): boolean {
  const { triggerPrice, triggerTicks } = order.oco ?? order;
  const stopTicks = ticksIn(triggerPrice, triggerTicks);
  const isReached = stopTicks !== undefined && bids.some((bid) => !crosses(sign, stopTicks, bid));
  return isReached && filledLots > settled.filledLots;
}

/** Whether the order is an entry that would trade at once, and has waited beyond its bounds. */
function isLate(life: OrderLife, review: Review): boolean {
  const endMs = life.end?.atMs ?? 0;
  // A replace waits from its call, although the old order rests until its cancel gets through.
  const waitedMs = endMs - Math.min(review.keptSinceMs(life, endMs), life.changes.at(-1)?.atMs ?? Infinity);
  const isEntry = !review.ledger.onlyCloses(life);
  return isEntry && life.end?.status === "expired" && review.hasCrossed(life) && waitedMs >= LATE_MS - 2 * CLOSE_LAG_MS;
}

/** Whether too little is left of a partly filled order to be placed again. */
function hasTinyRest({ recent, filledLots }: OrderLife): boolean {
  return (
    filledLots > 0 && recent.some(({ totalLots, priceTicks = 0 }) => totalLots - filledLots < leastLotsAt(priceTicks))
  );
}

/** Whether the position or a limit may have left room for only a part of the order. */
export function mayBeCut(life: OrderLife, { ledger, step }: Review): boolean {
  const { closers, crowded, isNearLimit } = ledger.spell;
  if (ledger.onlyCloses(life)) return crowded.has(life);
  // A plain order that was only to close shrinks too, but only while trouble keeps it waiting.
  return isNearLimit || (step.trouble !== undefined && closers.has(life) && crowded.has(life));
}

function isTriggeredAt({ order, sign }: OrderLife, bidTicks: number): boolean {
  const triggerTicks = ticksIn(order.triggerPrice, order.triggerTicks);
  return triggerTicks !== undefined && !crosses(sign, triggerTicks, bidTicks);
}

function expiresMsOf({ order: { expireAfter }, calledMs }: OrderLife): number {
  return expireAfter === undefined ? Infinity : calledMs + 1_000 * Number.parseInt(expireAfter, 10);
}
