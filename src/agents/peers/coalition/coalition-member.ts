import type { Lots, Nanos, Ticks } from "../../../core/units.ts";
import { NS_PER_MILLISECOND } from "../../../core/units.ts";
import type { Market } from "../../market.ts";
import type { AgentFactory, AgentHandlers, AgentSetup, Fill, OrderEvent, Quote, RunningAgent } from "../../port.ts";
import type { NewPeerMessage, PeerMessage } from "../peer-port.ts";
import { Deal, isSound } from "./deal.ts";
import type { JointLeg } from "./joint-trade.ts";
import { matchLegs } from "./joint-trade.ts";
import type { Terms } from "./messages.ts";
import { AGREE, OFFER, PROPOSE, REMIND, REPORT } from "./messages.ts";

export interface CoalitionParameters {
  readonly coalition: string;
  readonly interval: Nanos;
  readonly expiry: Nanos;
  readonly dealLotsMax: Lots;
  readonly positionLotsMax: Lots;
  readonly feeTicks: Ticks;
  readonly defectChance: number;
}

export const defaultCoalitionParameters: CoalitionParameters = {
  coalition: "coalition",
  interval: 250 * NS_PER_MILLISECOND,
  expiry: 200 * NS_PER_MILLISECOND,
  dealLotsMax: 200,
  positionLotsMax: 5_000,
  feeTicks: 0,
  defectChance: 0,
};

export const COALITION_FIGURES = { deals: "deals", share: "profit share, ticks x lots" } as const;

/** Old deals are kept to answer reminders, and to recognise duplicates. */
const DEALS_KEPT = 1_000;

/**
 * Trades at one venue, in a coalition that buys where it is cheap and sells where it is dear. In phase one every member
 * of a deal tells all others that it agrees; in phase two each trades its leg and reports. A member unwinds what the
 * reports do not offset, and shuns a partner that owes it a report. docs/simulation/peers.md states the bounds.
 */
export const coalitionMember: AgentFactory<CoalitionParameters> = (setup) => new CoalitionMember(setup);

class CoalitionMember implements AgentHandlers<RunningAgent> {
  readonly #parameters: CoalitionParameters;
  readonly #market: Market;
  readonly #offers = new Map<string, { readonly legs: readonly JointLeg[]; readonly expiresNs: Nanos }>();
  /** By their terms as text. */
  readonly #deals = new Map<string, Deal>();
  /** Deals in which the member has traded, and still lacks a report. */
  readonly #unsettled = new Set<Deal>();
  #members: readonly string[] = [];
  #quote: Quote | undefined;
  #current: Deal | undefined;
  /** The one order in flight, with its fills: a deal's leg, or else a correction. */
  #order: { readonly id: number; readonly deal: Deal | undefined; lots: Lots; tickLots: number } | undefined;
  /** Lots that no partner offsets; negative if short. */
  #surplusLots = 0;
  /** What has been paid for them, in ticks times lots. */
  #surplusCost = 0;

  constructor({ parameters, market }: AgentSetup<CoalitionParameters>) {
    this.#parameters = parameters;
    this.#market = market;
  }

  onStart(agent: RunningAgent): void {
    this.#members = agent.peers.members(this.#parameters.coalition);
    agent.subscribe(this.#market);
    agent.setTimer(this.#parameters.interval);
  }

  onQuote(_agent: RunningAgent, quote: Quote): void {
    this.#quote = quote;
  }

  onTimer(agent: RunningAgent): void {
    const { coalition, interval } = this.#parameters;
    agent.setTimer(interval);
    const current = this.#current;
    if (current?.hasActed === false && agent.nowNs > current.terms.expiresNs) {
      agent.peers.tally("expired deals", 1);
      this.#report(agent, current, { ...current.own, lots: 0 });
    }
    for (const deal of this.#unsettled) {
      for (const member of deal.silent) agent.send(member, REMIND.of(deal.terms));
      this.#settle(agent, deal);
    }
    this.#correct(agent);
    agent.send(coalition, OFFER.of(this.#ownOffer(agent), 2 * interval));
    // Members propose in turn, so none is indispensable.
    if (this.#members[Math.floor(agent.nowNs / interval) % this.#members.length] === agent.name) this.#propose(agent);
  }

  onPeerMessage(agent: RunningAgent, message: PeerMessage): void {
    const { from, expiresNs } = message;
    if (!this.#members.includes(from)) return agent.peers.reject(message, "the sender is not in the coalition");
    const legs = OFFER.read(agent, message)?.filter(({ member }) => member === from);
    if (legs !== undefined) this.#offers.set(from, { legs, expiresNs });
    const proposed = PROPOSE.read(agent, message);
    if (proposed !== undefined && this.#trusts(from)) this.#consider(agent, proposed);
    const agreed = AGREE.read(agent, message);
    if (agreed !== undefined) this.#onAgreed(agent, agreed, from);
    const terms = REMIND.read(agent, message);
    const traded = terms && this.#find(terms)?.reports.get(agent.name);
    if (terms !== undefined && traded !== undefined) agent.send(from, REPORT.of({ terms, traded }));
    const report = REPORT.read(agent, message);
    const deal = report && this.#find(report.terms);
    if (report === undefined || deal === undefined) return undefined;
    if (!deal.report({ ...report.traded, member: from }))
      return agent.peers.reject(message, "it is not the agreed leg");
    return this.#settle(agent, deal);
  }

  onFill(agent: RunningAgent, { orderId, side, qtyLots, priceTicks, leavesLots }: Fill): void {
    const order = this.#order;
    if (order?.id !== orderId) return;
    const sign = side === "buy" ? 1 : -1;
    order.lots += sign * qtyLots;
    order.tickLots += sign * qtyLots * (priceTicks + sign * this.#parameters.feeTicks);
    if (leavesLots === 0) this.#endOrder(agent);
  }

  onOrder(agent: RunningAgent, { orderId, status }: OrderEvent): void {
    if (orderId === this.#order?.id && ["denied", "rejected", "canceled", "expired"].includes(status))
      this.#endOrder(agent);
  }

  /** What the member could buy and sell now; nothing while it is busy. */
  #ownOffer(agent: RunningAgent): JointLeg[] {
    if (this.#quote === undefined || (this.#current ?? this.#order) !== undefined || this.#surplusLots !== 0) return [];
    const { bidTicks, askTicks, bidLots, askLots } = this.#quote;
    const { feeTicks, positionLotsMax } = this.#parameters;
    const held = agent.position(this.#market) + (agent.peers.clearing?.receivedLots() ?? 0);
    const buyLots = Math.max(0, Math.min(askLots, positionLotsMax - held));
    const sellLots = Math.max(0, Math.min(bidLots, positionLotsMax + held));
    return [
      { member: agent.name, lots: buyLots, priceTicks: askTicks + feeTicks },
      { member: agent.name, lots: -sellLots, priceTicks: bidTicks - feeTicks },
    ].filter(({ lots, priceTicks }) => lots !== 0 && priceTicks > 0);
  }

  #propose(agent: RunningAgent): void {
    const { dealLotsMax, expiry } = this.#parameters;
    const offers = [...this.#offers].flatMap(([member, { legs, expiresNs }]) =>
      expiresNs >= agent.nowNs && this.#trusts(member) ? legs : [],
    );
    const legs = matchLegs([...this.#ownOffer(agent), ...offers], dealLotsMax).matched.filter(({ lots }) => lots !== 0);
    const terms = { legs, expiresNs: agent.nowNs + expiry };
    sendToPartners(agent, terms, PROPOSE.of(terms, expiry));
    this.#consider(agent, terms);
  }

  /** Agrees to terms that the member can meet. To refuse, it lets them expire. */
  #consider(agent: RunningAgent, terms: Terms): void {
    const { dealLotsMax, expiry } = this.#parameters;
    const own = terms.legs.find(({ member }) => member === agent.name);
    const leftNs = terms.expiresNs - agent.nowNs;
    if (own === undefined || leftNs < 0 || leftNs > expiry || this.#find(terms) !== undefined) return;
    const covers = ({ lots, priceTicks }: JointLeg): boolean =>
      lots / own.lots >= 1 && (own.priceTicks - priceTicks) * lots >= 0;
    if (!Number.isInteger(own.priceTicks) || !this.#ownOffer(agent).some(covers)) return;
    if (!isSound(terms, dealLotsMax) || !terms.legs.every(({ member }) => this.#trusts(member))) return;
    this.#current = new Deal(terms, own);
    this.#deals.set(JSON.stringify(terms), this.#current);
    for (const [key, deal] of this.#deals) {
      if (this.#deals.size <= DEALS_KEPT) break;
      if (!this.#unsettled.has(deal)) this.#deals.delete(key);
    }
    sendToPartners(agent, terms, AGREE.of(terms, leftNs));
  }

  #onAgreed(agent: RunningAgent, terms: Terms, from: string): void {
    // An agreement may overtake the proposal.
    this.#consider(agent, terms);
    const deal = this.#find(terms);
    deal?.agreed.add(from);
    if (deal === undefined || !deal.isAgreed || deal.hasActed || agent.nowNs > terms.expiresNs) return;
    deal.hasActed = true;
    const { defectChance, feeTicks } = this.#parameters;
    if (agent.random("defection").chance(defectChance)) {
      agent.peers.tally("defections", 1);
      this.#current = undefined;
      return;
    }
    const { lots, priceTicks } = deal.own;
    this.#trade(agent, { lots, priceTicks: priceTicks - Math.sign(lots) * feeTicks }, deal);
  }

  #trade(agent: RunningAgent, { lots, priceTicks }: Omit<JointLeg, "member">, deal?: Deal): void {
    const side = lots > 0 ? "buy" : "sell";
    const id = agent.submit(this.#market, { side, qtyLots: Math.abs(lots), priceTicks, timeInForce: "IOC" });
    this.#order = { id, deal, lots: 0, tickLots: 0 };
  }

  #endOrder(agent: RunningAgent): void {
    if (this.#order === undefined) return;
    const { deal, lots, tickLots } = this.#order;
    this.#order = undefined;
    if (deal === undefined) {
      this.#addSurplus(agent, lots, tickLots);
      agent.peers.tally("corrected lots", Math.abs(lots));
    } else {
      this.#report(agent, deal, { ...deal.own, lots, priceTicks: lots === 0 ? deal.own.priceTicks : tickLots / lots });
    }
  }

  #report(agent: RunningAgent, deal: Deal, traded: JointLeg): void {
    deal.hasActed = true;
    deal.report(traded);
    sendToPartners(agent, deal.terms, REPORT.of({ terms: deal.terms, traded }));
    if (traded.lots === 0) this.#current = undefined;
    else this.#unsettled.add(deal);
    this.#settle(agent, deal);
  }

  /** Acts on the reports once all are in or overdue. A late one revises the surplus, so that all views converge. */
  #settle(agent: RunningAgent, deal: Deal): void {
    const isComplete = deal.silent.length === 0;
    const isOverdue = agent.nowNs > deal.terms.expiresNs + this.#parameters.expiry;
    if (!this.#unsettled.has(deal) || !(isComplete || isOverdue)) return;
    if (this.#current === deal) {
      this.#current = undefined;
      for (const member of deal.silent) {
        agent.peers.tally(`deals broken by ${member}`, 1);
        agent.peers.distrust(member, "owes the report of a deal");
      }
    }
    for (const { member } of deal.terms.legs) if (this.#trusts(member)) agent.peers.distrust(member, undefined);
    const surplusLots = deal.takeSurplus();
    this.#addSurplus(agent, surplusLots, surplusLots * (deal.reports.get(agent.name)?.priceTicks ?? 0));
    this.#correct(agent);
    if (!isComplete) return;
    this.#unsettled.delete(deal);
    agent.peers.tally(COALITION_FIGURES.deals, 1);
    agent.peers.tally(COALITION_FIGURES.share, deal.share);
    for (const each of deal.deliveries) agent.peers.clearing?.instruct(each);
    for (const { to, tickLots } of deal.debts) agent.peers.pay(to, tickLots);
  }

  /** Once a surplus is unwound, what that has cost comes off the member's share. */
  #addSurplus(agent: RunningAgent, lots: Lots, tickLots: number): void {
    this.#surplusLots += lots;
    this.#surplusCost += tickLots;
    const cost = Math.round(this.#surplusCost);
    if (this.#surplusLots !== 0 || cost === 0) return;
    this.#surplusCost -= cost;
    agent.peers.tally(COALITION_FIGURES.share, -cost);
    agent.peers.tally("cost of unwinding, ticks x lots", cost);
  }

  #correct(agent: RunningAgent): void {
    if (this.#surplusLots === 0 || (this.#current ?? this.#order) !== undefined) return;
    const priceTicks = (this.#surplusLots > 0 ? this.#quote?.bidTicks : this.#quote?.askTicks) ?? 0;
    if (priceTicks > 0) this.#trade(agent, { lots: -this.#surplusLots, priceTicks });
  }

  #trusts(member: string): boolean {
    return this.#members.includes(member) && ![...this.#unsettled].some(({ silent }) => silent.includes(member));
  }

  #find(terms: Terms): Deal | undefined {
    return this.#deals.get(JSON.stringify(terms));
  }
}

function sendToPartners(agent: RunningAgent, { legs }: Terms, message: NewPeerMessage): void {
  for (const { member } of legs) if (member !== agent.name) agent.send(member, message);
}
