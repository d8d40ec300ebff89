import type { Lots } from "../../core/units.ts";
import type { IntentTerms } from "../../desk/model/intent.ts";
import { FOR_REBALANCING, isForRebalancing, isOfHedgeRule } from "../../desk/model/order-label.ts";
import { Side } from "../../model/side.ts";
import type { AgentReports } from "../agents/agent-reports.ts";
import type { DeskAgentsDependencies } from "../agents/agents-dependencies.ts";
import { agentsOf } from "./member-state.ts";

interface Position {
  readonly agent: number;
  readonly market: number;
  /** Negative for a short. */
  readonly lots: Lots;
}

/**
 * Sells a share of a member's positions for a rebalancing. It keeps nothing in the journal: an order is journaled before it
 * leaves, so after a crash it is still under way, or its fills have freed the cash.
 */
export class RebalanceSales {
  readonly #desk: DeskAgentsDependencies;
  readonly #mayTrade: (agent: number, market: number) => boolean;
  /** By member: its positions when it last sold for its present dues. */
  readonly #soldFrom = new Map<number, string>();

  constructor(
    desk: DeskAgentsDependencies,
    reports: AgentReports,
    mayTrade: (agent: number, market: number) => boolean,
  ) {
    this.#desk = desk;
    this.#mayTrade = mayTrade;
    desk.toAgents.add({
      onFill: (fill, order, { kind }) => {
        if (kind === "booked" && order !== undefined && isForRebalancing(order.plan))
          reports.serve(() => reports.fill(fill, { agent: order.plan.agent, orderId: 0, leavesLots: 0 }));
      },
    });
  }

  isSelling(member: number): boolean {
    return this.#unfinishedOf(member).some(({ plan }) => isForRebalancing(plan) || isOfHedgeRule(plan));
  }

  /** The dues that the member has sold for are gone. */
  forget(member: number): void {
    this.#soldFrom.delete(member);
  }

  /** @returns `later` while a market cannot trade, a hedge's book is hollow, or an order of the member's own may still change a position */
  sell(member: number, share: number): "sent" | "later" | "impossible" {
    const { intents } = this.#desk;
    const positions = this.#positionsOf(member);
    const isTrading = this.#unfinishedOf(member).some(
      ({ plan, status }) => plan.stop === undefined && (plan.limitTicks === undefined || status === "unknown"),
    );
    if (isTrading || positions.some(({ agent, market }) => !this.#mayTrade(agent, market))) return "later";
    // The last sale has traded nothing.
    if (this.#soldFrom.get(member) === JSON.stringify(positions)) return "impossible";
    this.#soldFrom.set(member, JSON.stringify(positions));

    let isSent = false;
    let awaitsHedge = false;
    for (const position of positions) {
      const { agent, market } = position;
      const terms = this.#termsOf(position, share);
      const verdict = intents.preview(agent, market, terms);
      // A denial counts against the member. But a pair must hear of the sale, to keep its price bound and to say why it waits.
      const waits = verdict.lots === 0 && verdict.rule === "hedgeDepth";
      if (verdict.lots === 0 && !waits) continue;
      awaitsHedge ||= waits;
      if (intents.intend(agent, market, terms).kind !== "denied") isSent = true;
    }
    if (isSent) return "sent";
    if (awaitsHedge) this.forget(member);
    return awaitsHedge ? "later" : "impossible";
  }

  #termsOf({ market, lots }: Position, share: number): IntentTerms {
    const stepLots = this.#desk.path.risk.desk.rules[market]?.stepLots ?? 1;
    const wantedLots = Math.ceil((share * Math.abs(lots)) / stepLots) * stepLots;
    return {
      side: lots > 0 ? Side.sell : Side.buy,
      qtyLots: Math.min(Math.abs(lots), wantedLots),
      limitTicks: undefined,
      reduceOnly: true,
      mayGoInSteps: true,
      label: FOR_REBALANCING,
    };
  }

  /** Without hedges, which follow their leads. */
  #positionsOf(member: number): Position[] {
    const { exposure, hedges, roster, listing } = this.#desk.path.risk.desk;
    return agentsOf(roster, member)
      .flatMap((agent) => listing.markets.map(({ number }) => ({ agent, market: number })))
      .map((holder) => ({ ...holder, lots: exposure.held(holder.agent, holder.market) }))
      .filter(({ agent, market, lots }) => lots !== 0 && hedges.of(agent, market)?.hedge !== market);
  }

  #unfinishedOf(member: number): DeskAgentsDependencies["path"]["execution"]["orders"]["unfinished"] {
    const { path, options } = this.#desk;
    return path.execution.orders.unfinished.filter(({ plan }) => options.roster.strategyOf[plan.agent] === member);
  }
}
