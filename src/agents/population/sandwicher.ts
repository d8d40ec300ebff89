import type { Lots } from "../../core/units.ts";
import { PRIORITY_FEE_GWEI_MAX, PRIORITY_FEE_GWEI_MIN } from "../../model/command.ts";
import type { PendingSwap } from "../pending-swap.ts";
import { pendingSwapOf, pendingTopic } from "../pending-swap.ts";
import type { Agent, AgentFactory, Fill, OrderEvent } from "../port.ts";
import { endsOrder } from "../built-in/parts/taker.ts";
import { toLots, toTicks } from "./quantise.ts";

export interface SandwicherParameters {
  readonly slackShare: number;
  readonly sizeLotsMax: Lots;
  readonly profitMin: number;
}

export const defaultSandwicherParameters: SandwicherParameters = {
  slackShare: 0.8,
  sizeLotsMax: 1_000_000,
  profitMin: 10,
};

/**
 * A searcher that trades just before a pending swap and back just after it, by bidding one step above and below its
 * priority fee. It gains the victim's price impact, less the pool's fee in both directions and gas. The two swaps are
 * not atomic: a later swap with a higher fee can make either revert.
 *
 * Source: Zhou, Qin, Torres, Le and Gervais (2021), "High-frequency trading on decentralized on-chain exchanges".
 */
export const sandwicher: AgentFactory<SandwicherParameters> = ({ market, parameters }) => {
  const { instrument } = market;
  const tickLot = Number(instrument.tick.text) * Number(instrument.lot.text);
  const working = new Set<number>();
  let spreadTicks = Infinity;

  const sandwich = (agent: Agent, victim: PendingSwap): void => {
    const { side, expectedTicks, impactTicks, priorityFeeGwei } = victim;
    const ticksPerLot = impactTicks / victim.qtyLots;
    const slackTicks = Math.abs(victim.limitTicks - expectedTicks);
    const qtyLots = toLots(
      Math.min(parameters.sizeLotsMax, (parameters.slackShare * slackTicks) / ticksPerLot),
      instrument,
    );
    const isProfitable = qtyLots * (impactTicks - spreadTicks) * tickLot > parameters.profitMin;
    if (!isProfitable || priorityFeeGwei <= PRIORITY_FEE_GWEI_MIN || priorityFeeGwei >= PRIORITY_FEE_GWEI_MAX) return;
    const sign = side === "buy" ? 1 : -1;
    const pushTicks = qtyLots * ticksPerLot;
    const entryTicks = expectedTicks + (sign * (pushTicks - impactTicks)) / 2;
    // The entry reverts where the victim would. The exit's limit lies halfway to its price without the entry.
    const entryLimit = entryTicks + sign * (slackTicks - pushTicks);
    const exitLimit = entryTicks + sign * (impactTicks - spreadTicks - pushTicks / 2);
    const leg = { qtyLots, timeInForce: "FOK", hidden: true } as const;
    working.add(
      agent.submit(market, {
        ...leg,
        side,
        priceTicks: toTicks(entryLimit),
        priorityFeeGwei: priorityFeeGwei + PRIORITY_FEE_GWEI_MIN,
      }),
    );
    working.add(
      agent.submit(market, {
        ...leg,
        side: sign > 0 ? "sell" : "buy",
        priceTicks: toTicks(exitLimit),
        priorityFeeGwei: priorityFeeGwei - PRIORITY_FEE_GWEI_MIN,
      }),
    );
  };

  const onReport = (_agent: Agent, report: Fill | OrderEvent): void => {
    if (endsOrder(report)) working.delete(report.orderId);
  };

  return {
    onStart: (agent) => {
      agent.subscribe(market);
      agent.listen(pendingTopic(market));
    },
    onQuote: (agent, { bidTicks, askTicks }) => {
      spreadTicks = bidTicks === 0 || askTicks === 0 ? Infinity : askTicks - bidTicks;
      const leftLots = agent.position(market);
      if (leftLots === 0 || working.size > 0) return;
      working.add(
        agent.submit(market, {
          side: leftLots > 0 ? "sell" : "buy",
          qtyLots: Math.abs(leftLots),
          orderType: "market",
          hidden: true,
        }),
      );
    },
    onNote: (agent, note) => {
      const victim = pendingSwapOf(note, market);
      if (victim !== undefined && working.size === 0) sandwich(agent, victim);
    },
    onOrder: onReport,
    onFill: onReport,
  };
};
