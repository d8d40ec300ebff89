import type { Lots, Nanos } from "../../../core/units.ts";
import { NS_PER_SECOND } from "../../../core/units.ts";
import { defineAgent } from "../../define-agent.ts";
import type { Quote, RunningAgent } from "../../port.ts";
import { apportion } from "../apportion.ts";
import { median } from "../distrust/aggregate.ts";
import { takePosition } from "../take-position.ts";
import type { Tender } from "./messages.ts";
import { FORECAST, PAYMENT, TENDER, chanceOf } from "./messages.ts";
import type { Wager } from "./wagering.ts";
import { wagerGains } from "./wagering.ts";

export interface SignalBuyerParameters {
  readonly brokers: string;
  readonly interval: Nanos;
  readonly stake: number;
  readonly brokerStake: number;
  readonly sigmaTicksPerSqrtNs: number;
  readonly edge: number;
  readonly sizeLots: Lots;
}

export const defaultSignalBuyerParameters: SignalBuyerParameters = {
  brokers: "broker",
  interval: 5 * NS_PER_SECOND,
  stake: 400,
  brokerStake: 200,
  sigmaTicksPerSqrtNs: 1.6e-4,
  edge: 0.25,
  sizeLots: 20,
};

interface Round extends Tender {
  readonly wagers: Map<string, Wager>;
}

/**
 * Buys forecasts and trades on them. It joins each round's wager with what the public price implies, so it pays the
 * brokers only as far as they know more than that.
 */
export const signalBuyer = defineAgent<SignalBuyerParameters>(({ parameters, market }) => {
  let brokers = new Set<string>();
  let quote: Quote | undefined;
  let open: Round | undefined;
  let closed: Round | undefined;

  const pay = (agent: RunningAgent, { wagers, strikeTicks, closesNs }: Round, midTicks: number): void => {
    const gains = apportion(wagerGains([...wagers.values()], midTicks > strikeTicks ? 1 : 0));
    for (const [index, player] of [...wagers.keys()].entries()) {
      if (player === agent.name) continue;
      agent.send(player, PAYMENT.of({ closesNs, amount: gains[index] }));
      if (gains[index] > 0) agent.peers.pay(player, gains[index]);
    }
  };

  const close = (agent: RunningAgent, { wagers, strikeTicks }: Round, midTicks: number): void => {
    const { sigmaTicksPerSqrtNs, interval, stake, edge, sizeLots } = parameters;
    const own = chanceOf((midTicks - strikeTicks) / (sigmaTicksPerSqrtNs * Math.sqrt(interval)));
    const news = (median([...wagers.values()].map(({ probability }) => probability)) ?? own) - own;
    wagers.set(agent.name, { probability: own, stake });
    if (quote !== undefined && Math.abs(news) > edge) takePosition(agent, quote, Math.sign(news) * sizeLots);
  };

  return {
    onStart: (agent) => {
      brokers = new Set(agent.peers.members(parameters.brokers));
      open = closed = undefined;
      agent.subscribe(market);
      agent.setTimer(parameters.interval);
    },
    onQuote: (_agent, latest) => {
      if (latest.bidTicks > 0 && latest.askTicks > 0) quote = latest;
    },
    onPeerMessage: (agent, message) => {
      const forecast = FORECAST.read(agent, message);
      if (forecast === undefined || forecast.closesNs !== open?.closesNs) return;
      const wager = { probability: forecast.probability, stake: parameters.brokerStake };
      if (brokers.has(message.from)) open.wagers.set(message.from, wager);
      else agent.peers.reject(message, "the sender is not one of its brokers");
    },
    onTimer: (agent) => {
      agent.setTimer(parameters.interval);
      if (quote === undefined) return;
      const midTicks = (quote.bidTicks + quote.askTicks) / 2;
      if (closed !== undefined) pay(agent, closed, midTicks);
      if (open !== undefined) close(agent, open, midTicks);
      const tender = { closesNs: agent.nowNs + parameters.interval, strikeTicks: midTicks };
      closed = open;
      open = { ...tender, wagers: new Map() };
      agent.send(parameters.brokers, TENDER.of(tender, parameters.interval));
    },
  };
});
