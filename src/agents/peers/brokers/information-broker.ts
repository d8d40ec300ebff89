import type { Nanos } from "../../../core/units.ts";
import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../../../core/units.ts";
import { defineAgent } from "../../define-agent.ts";
import type { Tender } from "./messages.ts";
import { FORECAST, PAYMENT, TENDER, chanceOf } from "./messages.ts";

export interface InformationBrokerParameters {
  readonly newsDelay: Nanos;
  readonly sigmaTicksPerSqrtNs: number;
  readonly noiseTicks: number;
  readonly boldness: number;
  readonly stakeMax: number;
}

export const defaultInformationBrokerParameters: InformationBrokerParameters = {
  newsDelay: NS_PER_SECOND,
  sigmaTicksPerSqrtNs: 1.6e-4,
  noiseTicks: 3,
  boldness: 1,
  stakeMax: 200,
};

const EARNED = "earned, ticks x lots";

/** Answered rounds for which it still accepts a bill. */
const UNSETTLED_MAX = 16;

/** It allows for an answer that travels this much longer than the tender did. */
const SLACK = 1.2;
const MARGIN_NS = 5 * NS_PER_MILLISECOND;

/** Sells forecasts. It learns the value after `newsDelay`, and answers each tender as late as its distance allows. */
export const informationBroker = defineAgent<InformationBrokerParameters>(({ parameters, fundamental }) => {
  if (fundamental === undefined) throw new Error("a broker needs an entry of its instrument in `fundamentals`");
  /** A buyer has one open tender. Its place here is the tag of that tender's timer. */
  const buyers: { readonly name: string; tender: Tender | undefined; unsettledNs: Nanos[] }[] = [];

  return {
    onPeerMessage: (agent, message) => {
      let place = buyers.findIndex(({ name }) => name === message.from);
      if (place < 0) place = buyers.push({ name: message.from, tender: undefined, unsettledNs: [] }) - 1;
      const buyer = buyers[place];
      const payment = PAYMENT.read(agent, message);
      if (payment !== undefined && buyer.unsettledNs.includes(payment.closesNs)) {
        buyer.unsettledNs = buyer.unsettledNs.filter((closesNs) => closesNs !== payment.closesNs);
        const amount = Math.max(payment.amount, -parameters.stakeMax);
        agent.peers.tally(EARNED, amount);
        if (amount < 0) agent.peers.pay(buyer.name, -amount);
      }
      const tender = TENDER.read(agent, message);
      if (tender === undefined || tender.closesNs === buyer.tender?.closesNs) return;
      buyer.tender = tender;
      const travelNs = SLACK * Math.max(0, agent.nowNs - message.sentNs) + MARGIN_NS;
      agent.setTimer(Math.max(0, tender.closesNs - travelNs - agent.nowNs), place);
    },
    onTimer: (agent, place) => {
      const { name, tender, unsettledNs } = buyers[place];
      if (tender === undefined) return;
      if (unsettledNs.push(tender.closesNs) > UNSETTLED_MAX) unsettledNs.shift();
      const { newsDelay, sigmaTicksPerSqrtNs: sigma, noiseTicks, boldness } = parameters;
      const leftNs = Math.max(0, tender.closesNs - agent.nowNs);
      const gapTicks = fundamental.valueAt(Math.max(0, agent.nowNs - newsDelay)) - tender.strikeTicks;
      const deviationTicks = Math.sqrt(sigma * sigma * (newsDelay + leftNs) + noiseTicks * noiseTicks);
      const probability = chanceOf((boldness * gapTicks) / deviationTicks);
      agent.send(name, FORECAST.of({ closesNs: tender.closesNs, probability }, leftNs));
    },
  };
});
