import type { Lots, Nanos } from "../../core/units.ts";
import { NS_PER_MINUTE } from "../../core/units.ts";
import type { AgentFactory } from "../port.ts";
import { awaitArrival } from "./arrivals.ts";
import { toLots } from "./quantise.ts";

export interface SwapperParameters {
  readonly meanInterval: Nanos;
  readonly medianLots: Lots;
  readonly priorityFeeGwei: number;
  readonly privateShare: number;
}

export const defaultSwapperParameters: SwapperParameters = {
  meanInterval: 5 * NS_PER_MINUTE,
  medianLots: 10_000,
  priorityFeeGwei: 1,
  privateShare: 0,
};

/** A wallet's user: sends market orders of log-normal size on a random side, with the chain's default slippage. */
export const swapper: AgentFactory<SwapperParameters> = ({ market, parameters, endNs }) => ({
  onStart: (agent) => awaitArrival(agent, parameters.meanInterval, endNs),
  onTimer: (agent) => {
    const random = agent.random("swaps");
    agent.submit(market, {
      side: random.chance(0.5) ? "buy" : "sell",
      orderType: "market",
      qtyLots: toLots(parameters.medianLots * random.logNormal(0, 1), market.instrument),
      priorityFeeGwei: parameters.priorityFeeGwei * (0.5 + random.uniform()),
      hidden: random.chance(parameters.privateShare),
    });
    awaitArrival(agent, parameters.meanInterval, endNs);
  },
});
