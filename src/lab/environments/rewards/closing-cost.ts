import type { HostedAgent } from "../../../agents/hosted-agent.ts";
import { priceOf, qtyOf } from "../../../agents/strategy/plain-numbers.ts";
import { assert } from "../../../core/assert.ts";
import type { Leg } from "../../../desk/model/order-leg.ts";
import { OrderFee } from "../../../model/order-fee.ts";
import { Side } from "../../../model/side.ts";
import { chargeFill, paidByTaker } from "../../../backtest/bars/bar-order.ts";
import type { BarDesk } from "../../../backtest/orders/bar-desk.ts";
import { BarPort } from "../../../backtest/host/bar-port.ts";

/** Fees, slippage and impact of closing all positions at the last close of a finished backtest, in the account's currency. */
export function closingCost(agent: HostedAgent): number {
  const { port } = agent.host;
  assert(port instanceof BarPort, "a portfolio's episode is a backtest");
  let cost = 0;
  for (const market of port.markets) {
    const { desk } = port.laneOf(market);
    if (desk.account.lots === 0) continue;
    const tickLotValue = priceOf(market, 1) * qtyOf(market, 1) * (market.instrument.multiplier ?? 1);
    cost += positionCost(desk) * tickLotValue * port.rate(market);
  }
  assert(Number.isFinite(cost) && cost >= 0, "an open position earns nothing by staying open");
  return cost;
}

/** In ticks times lots. */
function positionCost({ account, risk, rules, venue }: BarDesk): number {
  const { closeTicks } = risk;
  const qtyLots = Math.abs(account.lots);
  const leg: Leg = { side: account.lots > 0 ? Side.sell : Side.buy, limitTicks: undefined, triggerTicks: undefined };
  const offeredTicks = venue.orders.liquidity?.offer(leg, closeTicks, 0, qtyLots).priceTicks ?? closeTicks;
  const paidTicks = paidByTaker(leg, offeredTicks, rules);
  const feeUnits = chargeFill(new OrderFee(), { qtyLots, paidTicks, liquidity: "taker" }, rules);
  return Math.max(0, account.lots * (closeTicks - paidTicks) + feeUnits / rules.instrument.tickLotUnits);
}
