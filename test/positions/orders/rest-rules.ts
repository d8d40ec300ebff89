// What the exchange holds and has traded is what the strategy has asked for and heard.
import { demand } from "../judge/evidence.ts";
import { LOT } from "../judge/steps.ts";
import { LATE_MS, mayBeCut, meetsOwnOrder } from "./end-rules.ts";
import type { OrderLife, Version } from "./order-life.ts";
import { leastLotsAt } from "./order-steps.ts";
import type { ListedOrder } from "./records.ts";
import type { Review } from "./review.ts";
import { crosses, sumOf } from "./review.ts";

/** The desk may know of a move this much later than the exchange, and an order takes a moment to arrive. */
const LAG_MS = 1_500;
/** The desk gives up a request that has waited for five seconds, after a few quick attempts. */
const ONE_TRY_MS = 10_000;

export function checkExchange(review: Review): void {
  const { ledger, records } = review;
  const { heard } = ledger;
  const { traded } = records;
  const hasHeardAll = heard.buy === traded.buy && heard.sell === traded.sell;
  demand(hasHeardAll || review.isFlattened, "each fill is heard once", { heard, traded });
  for (const life of ledger.spell.lives) {
    if (life.kind === "immediate") checkOneTry(life, review);
    if (life.kind === "unsupported") demand(life.filledLots === 0, "a refused order does not trade", life.facts);
    if (life.kind !== "limit") checkRefusesReplace(life, review);
    else {
      checkSent(life, review);
      checkReplace(life, review);
    }
  }
  for (const life of ledger.working) {
    const listed = ledger.listed(life);
    if (life.kind === "limit" && listed !== undefined) checkRests(life, listed, review);
  }
  checkNothingElseRests(review);
  if (review.isQuiet && ledger.spell.calls.length === 1) checkLoneCall(review);
}

function checkOneTry(life: OrderLife, review: Review): void {
  const placed = review.sentFor(life).filter(({ refusal }) => refusal === undefined);
  const facts = { placed, ...life.facts };
  // The desk's stop must be canceled before the coins can be sold, which takes as long as the trouble.
  const isPrompt =
    review.ledger.spell.opposing.has(life) || placed.every(({ atMs }) => atMs < life.calledMs + ONE_TRY_MS);
  demand(placed.length <= 1 && isPrompt, "an IOC or FOK order is not repeated", facts);
  const isWhole = life.filledLots === 0 || life.filledLots === life.settled.totalLots;
  demand(life.order.timeInForce !== "FOK" || isWhole || mayBeCut(life, review), "a FOK order is not cut", facts);
}

function checkSent(life: OrderLife, review: Review): void {
  const { ledger, records } = review;
  const sent = review.sentFor(life);
  const facts = { sent: sent.slice(-4), ...life.facts };
  const tradedLots = sumOf(sent, ({ filledLots }) => filledLots);
  demand(tradedLots === life.filledLots, "an order's fills are heard under its id", facts);
  // A purchase that is refused together with its stop goes once more alone.
  const crossing = sent.filter(({ refusal, carriesStop }) => refusal === "postOnlyWouldTrade" && !carriesStop);
  const sentInStep = sent.filter(({ atMs }) => atMs >= ledger.spell.before.atMs);
  const isRepeated = crossing.some((first) =>
    sentInStep.some((next) => next.priceTicks === first.priceTicks && next.atMs > first.atMs),
  );
  // A desk that has not heard the refusal may ask again.
  demand(!isRepeated || review.step.trouble !== undefined, "a crossing post-only order is not repeated", facts);
  if (ledger.onlyCloses(life) || ledger.spell.opposing.has(life)) return;

  for (const { atMs, refusal, crosses: takes } of sent) {
    if (atMs < ledger.spell.before.atMs || refusal !== undefined || !takes) continue;
    const replacesMs = life.versions.map((version) => (version.atMs <= atMs ? version.atMs : 0));
    const decidedMs = Math.max(review.keptSinceMs(life, atMs), ...replacesMs);
    const racesMove = records.bids.some((bid) => bid.atMs <= atMs && bid.atMs > atMs - LAG_MS);
    demand(atMs <= decidedMs + LATE_MS + LAG_MS || racesMove, "a late entry does not trade at once", facts);
  }
}

/** Only a plain limit order can be replaced. */
function checkRefusesReplace(life: OrderLife, review: Review): void {
  if (life.changes.length > 0 && life.kind === "triggered" && review.isQuiet)
    demand(life.refusals.length > 0, "a replace that cannot apply is refused", life.facts);
}

function checkReplace(life: OrderLife, review: Review): void {
  const { changes, refusals, end, facts } = life;
  const requests = review.ledger.spell.calls.filter(({ id, call }) => id === life.id || call[0] === "cancelAll");
  const mayExpire = life.order.expireAfter !== undefined;
  demand(refusals.length <= requests.length || mayExpire, "a request is refused once", facts);
  if (changes.length !== 1 || life.isCanceled) return;
  const [change] = changes;
  const hasEndedBefore = end !== undefined && end.atMs < change.atMs;
  const mustRefuse = hasEndedBefore || (end === undefined && isBelowMinimum(change, life, review));
  // A crash takes with it the request for an order that no longer exists.
  const mayBeLost = hasEndedBefore && review.hasCrashed;
  if (mustRefuse) return demand(refusals.length > 0 || mayBeLost, "a replace that cannot apply is refused", facts);

  const { spell } = review.ledger;
  const hasRoom = !spell.crowded.has(life) && !meetsOwnOrder(life, review) && !review.hasCrossed(life);
  const isLargeEnough = change.totalLots - life.filledLots >= leastLotsAt(change.priceTicks ?? 0);
  if (review.isQuiet && hasRoom && isLargeEnough && end === undefined)
    demand(refusals.length === 0, "a sound replace is not refused", facts);
}

/** A contract's closing orders may be of any size, and so may all orders at the broker. */
function isBelowMinimum({ totalLots, filledLots, priceTicks = 0 }: Version, life: OrderLife, review: Review): boolean {
  const { venue, spell } = review.ledger;
  const isExempt = venue === "broker" || (venue === "contracts" && spell.opposing.has(life));
  return !isExempt && totalLots > filledLots && totalLots - filledLots < leastLotsAt(priceTicks) - 1;
}

function checkRests(life: OrderLife, listed: ListedOrder, review: Review): void {
  const { ledger, bidTicks } = review;
  const { heldLots, stopLots } = ledger.close;
  const resting = review.sentFor(life).filter(({ restingLots }) => restingLots > 0);
  const facts = { listed, resting, heldLots, ...life.facts };
  const isListed = ({ priceTicks, totalLots }: Version): boolean =>
    priceTicks === listed.priceTicks && (totalLots === listed.totalLots || mayBeCut(life, review));
  demand(possibleTerms(life).some(isListed), "an order has the terms that were last granted", facts);

  const leavesLots = listed.totalLots - listed.filledLots;
  const closableLots = -life.sign * heldLots;
  if (ledger.onlyCloses(life) && resting.length === 0)
    demand(leavesLots <= closableLots, "a waiting order that only closes shrinks with its position", facts);
  // An order against the position waits at the desk if a stop needs its lots, or if all of them are on offer already.
  const hasStop = stopLots > 0 || ledger.working.some(({ kind, side }) => kind === "triggered" && side === life.side);
  const offeredLots = sumOf(review.resting, (sent) => (sent.side === life.side ? sent.restingLots : 0));
  const isAllOffered = ledger.onlyCloses(life) && closableLots - offeredLots < leastLotsAt(bidTicks);
  if (resting.length === 0 && closableLots > 0 && (hasStop || isAllOffered)) {
    const isTooSmall = leavesLots < leastLotsAt(bidTicks);
    const isDue = crosses(life.sign, listed.priceTicks, bidTicks);
    return demand(!isDue || isTooSmall, "a waiting order trades at its price", facts);
  }
  // An order that only closes gets its lots as other orders free them, and may then rest in several parts.
  const isWhole = resting.length === 1 || (resting.length > 1 && ledger.onlyCloses(life));
  const isAtItsPrice = resting.every(({ priceTicks }) => priceTicks === listed.priceTicks);
  demand(isWhole && isAtItsPrice, "a limit order comes to rest", facts);
  const restingLots = sumOf(resting, (sent) => sent.restingLots);
  const awaitsLots = isAllOffered && restingLots < leavesLots && leavesLots <= closableLots;
  demand(restingLots === leavesLots || awaitsLots, "all that is left of an order rests", facts);
  demand(life.isAccepted, "a working order has been accepted", facts);
}

/** A refusal does not say which of several replaces it answers. */
function possibleTerms({ settled, changes, refusals }: OrderLife): Version[] {
  if (refusals.length === 0) return [changes.at(-1) ?? settled];
  return changes.length === 1 ? [settled] : [settled, ...changes];
}

/** Prices in whole numbers, or that no order has had, are those of take-profits. */
function checkNothingElseRests(review: Review): void {
  const { ledger } = review;
  const lives = [...ledger.lives.values()];
  for (const sent of review.resting) {
    if (sent.isStop) continue;
    const closes = (sent.side === "sell" ? 1 : -1) * ledger.close.heldLots > 0;
    const mayBeTarget = closes && ledger.parcels.targetLots > 0;
    const owner = lives.find((life) => life.side === sent.side && life.hadPrice(sent.priceTicks));
    const isOtherLeg = ledger.working.some(({ order }) => order.oco !== undefined);
    const isAskedFor = owner !== undefined && owner.end === undefined;
    const isTarget = mayBeTarget && (owner === undefined || ledger.parcels.all === undefined);
    demand(isAskedFor || isTarget || (owner === undefined && isOtherLeg), "nothing rests unasked", {
      sent,
      ...owner?.facts,
    });
  }
}

/** With nothing in its way, a call that trades at the market comes true. */
function checkLoneCall(review: Review): void {
  const { spell, close, lives } = review.ledger;
  const [{ call, id, atMs }] = spell.calls;
  const life = lives.get(id);
  const isAlone = spell.before.orders.length === 0 && spell.exits.length === 0;
  if (!isAlone) return;
  if (call[0] === "target") {
    const [, weight, { tolerance = 0, late }] = call;
    const weightOf = (lots: number): number => (lots * LOT * close.priceTicks) / 100 / close.equity;
    const gapBefore = Math.abs(weightOf(spell.before.heldLots) - weight);
    const isSkipped = late === "skip" && review.step.trouble === "otherSuspended";
    const hasStayed = close.heldLots === spell.before.heldLots;
    const hasArrived = Math.abs(weightOf(close.heldLots) - weight) < 0.002;
    const facts = { call, heldLots: close.heldLots };
    if (gapBefore < tolerance - 0.002) demand(hasStayed, "a target keeps to its tolerance", facts);
    else if (gapBefore > tolerance + 0.002 && !isSkipped) demand(hasArrived, "a target comes true", facts);
  }
  if (life === undefined || call[0] === "replace" || call[0] === "cancel") return;
  const { kind, order, end, facts } = life;
  const isTaker = kind === "market" || (kind === "immediate" && review.hasCrossed(life));
  const isLargeEnough = life.settled.totalLots > 2 * leastLotsAt(close.priceTicks);
  // Many lost answers shut the exchange out for longer than their step, and an order with one attempt is then denied.
  const isShutOut = kind === "immediate" && end?.reason === "venueOut" && review.hasAlert("venueExcluded");
  if (isShutOut) return;
  if (isTaker && isLargeEnough && order.size === undefined && !spell.crowded.has(life) && !meetsOwnOrder(life, review))
    demand(end?.status === "filled", "an order at the market fills", facts);
  if (order.at === "close" && life.filledLots > 0)
    demand((end?.atMs ?? 0) > atMs + 3_000, "an order for the close waits for it", facts);
}
