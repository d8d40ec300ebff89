import type { View } from "../../../agents/tasks/task.ts";
import { assert } from "../../../core/assert.ts";
import type { Desk } from "../../../desk-host/desk.ts";
import { agentNameOf } from "../../../world/scenario/groups.ts";
import type { World } from "../../../world/world.ts";

/**
 * A learner's view with the profit and fees of its desk's books. The learner gets no fills when the desk flattens its position,
 * so by its own count a short sale would keep all its proceeds.
 */
export function withBookedProfit(view: View, desk: Desk, learner: string): View {
  const { leftover, info } = view;
  assert(leftover !== undefined, "the task trades in a book");
  const { market, midTicks, tickLotValue, unitLots } = leftover;
  const agent = agentNameOf(learner, 1);
  const books = desk.path.portfolio.subAccounts.find(({ name }) => name === agent);
  assert(books !== undefined, "the desk keeps books for each of its agents");
  const { cashUnits, lots, listed } = books.positions[desk.options.markets.indexOf(market)];
  const feeTickLots = Number(books.fees.of(listed.quoteAsset)) / listed.tickLotUnits;
  const profit = (Number(cashUnits) / listed.tickLotUnits + lots * midTicks - feeTickLots) * tickLotValue;
  const missedTickLots = (profit - info.profit) / tickLotValue;
  const isOnlyRounding = Math.abs(missedTickLots * listed.tickLotUnits) < 0.5;
  if (isOnlyRounding) return view;
  return {
    ...view,
    score: view.score + missedTickLots / unitLots,
    info: { ...info, profit, fees: feeTickLots * tickLotValue },
  };
}

export function deskOf({ scenario, desks }: World, learner: string): Desk {
  const group = scenario.agents.find(({ name }) => name === learner);
  const desk = desks.find(({ name }) => name === group?.desk);
  assert(desk !== undefined, "a learner trades on a desk");
  return desk;
}
