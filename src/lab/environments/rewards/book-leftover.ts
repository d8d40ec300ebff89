import type { Leftover, View } from "../../../agents/tasks/task.ts";
import { assert } from "../../../core/assert.ts";
import type { Lots } from "../../../core/units.ts";
import { sideOf } from "../../../model/order-flags.ts";
import { Side } from "../../../model/side.ts";
import type { Desk } from "../../../desk-host/desk.ts";
import { feeScheduleOf } from "../../../world/fee-schedule.ts";
import type { World } from "../../../world/world.ts";
import { finishingCost, type FinishingTerms } from "./finishing-cost.ts";

/**
 * A learner's view as the last of its episode, with a penalty for the lots that it has left. This reads the venue's own book:
 * a feed of the depth would add messages, and the episode would then differ from a run of the policy's agent.
 */
export function withLeftoverCharged(view: View, world: World, desk: Desk): View {
  const { leftover, info } = view;
  if (leftover === undefined || leftover.lots === 0) return view;
  const cost = finishingCost(leftover, termsOf(leftover, world, desk)) + leftover.pendingPenalty;
  assert(Number.isFinite(cost) && cost >= 0, "lots that are left earn nothing");
  return {
    ...view,
    score: view.score - cost / leftover.unitLots,
    info: { ...info, penalty: info.penalty + cost * leftover.tickLotValue },
  };
}

function termsOf(leftover: Leftover, world: World, desk: Desk): FinishingTerms {
  const { market } = leftover;
  const { actor, listed } = world.listing(market);
  const venue = world.venues.indexOf(actor);
  const { fees, instruments } = world.scenario.venues[venue];
  const resting = actor.venue.books[market.index]
    .orders()
    .filter(
      ({ flags, triggerTicks, priceTicks }) =>
        sideOf(flags) !== Side[leftover.side] && triggerTicks === 0 && priceTicks > 0,
    )
    .filter(({ owner }) => owner !== desk.accounts[venue])
    .map(({ priceTicks, leavesLots }) => ({ priceTicks, lots: leavesLots }));
  return {
    resting,
    fees: feeScheduleOf(fees, listed, instruments[market.index].described?.fees),
    tickLotUnits: listed.tickLotUnits,
    orderLots: Math.min(
      leftover.sliceLots,
      largestOrder(desk, listed.quoteAsset, leftover.touchTicks * listed.tickLotUnits),
    ),
  };
}

/** Under the tightest limit of any of the desk's scopes. @param lotUnits a lot's price in the quote asset */
function largestOrder(desk: Desk, quoteAsset: number, lotUnits: number): Lots {
  const { scopes, valuation } = desk.path.risk.desk;
  const lotWorth = valuation.worthOf(quoteAsset, lotUnits) ?? lotUnits;
  const sizes = scopes.all.map(({ limits: { orderLotsMax = Infinity, orderNotionalMax = Infinity } }) =>
    Math.min(orderLotsMax, Math.floor(orderNotionalMax / lotWorth)),
  );
  return Math.max(1, Math.min(...sizes));
}
