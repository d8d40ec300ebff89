import { powerOfTen } from "../../core/decimal.ts";
import type { Ticks, Units } from "../../core/units.ts";
import type { DeskObserver } from "../../desk/model/desk-observer.ts";
import { goingTicks } from "../../desk/model/going-price.ts";
import type { MarketEvent } from "../../desk/model/market-event.ts";
import { HOUSE } from "../../desk/model/roster.ts";
import { aboutPosition } from "../../desk/monitor/market-text.ts";
import type { Holder } from "../../desk/order-path/closing-orders.ts";
import type { OrderPath } from "../../desk/order-path/order-path.ts";
import { worthAt } from "../../desk/risk/budget.ts";
import {
  type Cover,
  type ValuedPosition,
  coverOf,
  uncoveredPositions,
  valuedPosition,
} from "../../desk/monitor/liquidation.ts";
import { mayHaveSplit } from "../../desk/risk/price-jump.ts";
import type { Budget } from "../../desk/risk/risk-desk.ts";
import type { AgentReports } from "./agent-reports.ts";
import type { DeskAgentsDependencies } from "./agents-dependencies.ts";
import type { WaitingOrders } from "./waiting-orders.ts";

interface BudgetMarginsParts {
  readonly reports: AgentReports;
  readonly waiting: WaitingOrders;
}

/**
 * Closes a strategy's contracts, shorts and loans when its budget has shrunk to their maintenance margin. The exchange would
 * not, since it counts the whole account. A hedge's rule then closes the other leg.
 */
export class BudgetMargins implements DeskObserver {
  readonly #desk: DeskAgentsDependencies;
  readonly #parts: BudgetMarginsParts;
  /** By market: the prices between which no budget can have reached its margin since the last look. */
  readonly #safePrices = new Map<number, { readonly lowTicks: Ticks; readonly highTicks: Ticks }>();
  #isDue = false;

  constructor(desk: DeskAgentsDependencies, parts: BudgetMarginsParts) {
    this.#desk = desk;
    this.#parts = parts;
  }

  /** A fast market does not wait for the next valuation. */
  onMarketEvent({ market }: MarketEvent): void {
    const safe = this.#safePrices.get(market);
    if (safe === undefined || this.#isDue) return;
    const priceTicks = goingTicks(this.#desk.path.risk.desk.references[market]);
    if (priceTicks === 0 || (priceTicks > safe.lowTicks && priceTicks < safe.highTicks)) return;
    this.#isDue = true;
    this.#desk.timers.after(0, () => this.onValued());
  }

  onValued(): void {
    const { path, strategies, options } = this.#desk;
    if (path.risk.desk.budgetedOrders === undefined) return;
    this.#isDue = false;
    this.#safePrices.clear();
    const agents = [...options.roster.agents.keys()].filter((agent) => agent !== HOUSE);
    this.#look(path, path.risk.desk.budget, agents);
    for (const [strategy, own] of Map.groupBy(agents, (agent) => options.roster.strategyOf[agent])) {
      // A strategy in shadow may still hold real positions.
      for (const each of new Set([path, strategies.pathOf(own[0])]))
        this.#look(each, each.risk.desk.strategyBudgets[strategy], own);
    }
  }

  #look(path: OrderPath, budget: Budget | undefined, agents: readonly number[]): void {
    if (budget === undefined) return;
    const { exposure, listing } = path.risk.desk;
    const held = agents.flatMap((agent) =>
      listing.markets.flatMap(({ number: market, venue }) =>
        exposure.held(agent, market) === 0 ? [] : { agent, market, venue },
      ),
    );
    // Money at one exchange is no margin at another.
    for (const [venue, holders] of Map.groupBy(held, (each) => budget.shares && each.venue))
      if (holders.every((holder) => this.#isKnown(path, holder))) this.#lookAt(path, holders, worthAt(budget, venue));
  }

  /** Until its account has been compared, a stop may have closed a position unseen, or a share may have split. */
  #isKnown({ risk }: OrderPath, { market }: Holder): boolean {
    const { listing, health, arePositionsKnown } = risk.desk;
    const { venue } = listing.markets[market];
    return (health[venue].isReconciled || arePositionsKnown[venue]) && !mayHaveSplit(risk.desk, market);
  }

  #lookAt(path: OrderPath, holders: readonly Holder[], worthUnits: Units): void {
    const positions = holders.flatMap((holder) => valuedPosition(path.risk.desk, path.portfolio, holder) ?? []);
    const hasMargin = positions.some(({ marginUnits }) => marginUnits !== undefined);
    if (!hasMargin || positions.length < holders.length || !Number.isFinite(worthUnits)) return;
    const cover = coverOf(positions, worthUnits);
    if (cover.roomShare > 0) for (const { market } of positions) this.#watch(market, cover.roomShare);
    for (const position of uncoveredPositions(positions, cover)) this.#close(path, position, cover);
  }

  #watch(market: number, roomShare: number): void {
    const priceTicks = goingTicks(this.#desk.path.risk.desk.references[market]);
    const { lowTicks = 0, highTicks = Infinity } = this.#safePrices.get(market) ?? {};
    this.#safePrices.set(market, {
      lowTicks: Math.max(lowTicks, priceTicks * (1 - roomShare)),
      highTicks: Math.min(highTicks, priceTicks * (1 + roomShare)),
    });
  }

  #close(path: OrderPath, position: ValuedPosition, cover: Cover): void {
    const { agent, market, isStated } = position;
    const { reports, waiting } = this.#parts;
    const { exposure, listing } = path.risk.desk;
    const nowNs = this.#desk.nowNs();
    // Quotes from before an opening are no prices at which anything could be closed.
    if (nowNs < (listing.markets[market].terms?.sessionStartNs(nowNs) ?? -Infinity)) return;
    for (const { plan } of path.execution.orders.working)
      if (
        plan.agent === agent &&
        plan.market === market &&
        exposure.worst(agent, market, plan.side) > 0 &&
        !plan.reduceOnly
      )
        path.execution.cancel(plan.number);
    const isReal = path === this.#desk.path;
    const { plans } = isReal ? waiting.contingent : waiting.of(agent);
    reports.serve(() => plans.close({ agent, market }, isStated ? "marginCall" : "liquidation"));
    if (isReal) this.#alert(position, cover);
  }

  #alert({ agent, market }: Holder, { equityUnits, marginUnits }: Cover): void {
    const { alerts, path, nowNs } = this.#desk;
    const { desk } = path.risk;
    const { code, decimals } = desk.listing.assets.assets[desk.valuation.reportingAsset];
    const money = (units: Units): string => `${(units / powerOfTen(decimals)).toFixed(2)} ${code}`;
    const lots = desk.exposure.held(agent, market);
    let wasClosed = false;
    alerts.raise(
      {
        name: "marginCall",
        ...aboutPosition(desk, agent, market),
        detail: `${money(equityUnits)} is left of the budget, and the maintenance margin is ${money(marginUnits)}`,
        isOver: () => (wasClosed ||= desk.exposure.held(agent, market) * lots <= 0),
      },
      nowNs(),
    );
  }
}
