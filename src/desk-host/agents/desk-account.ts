import type {
  AgentAccount,
  AgentResult,
  Holding,
  Lease,
  LimitStanding,
  MarketStanding,
} from "../../agents/agent-account.ts";
import type { DecisionEvent, ModelStanding } from "../../agents/decision-event.ts";
import type { Market } from "../../agents/market.ts";
import type { StrategyPort } from "../../agents/strategy/strategy-port.ts";
import { assert } from "../../core/assert.ts";
import type { Ticks, Units } from "../../core/units.ts";
import { NS_PER_DAY } from "../../core/units.ts";
import type { HeldPosition } from "../../desk/contingent/position-exits.ts";
import { exitsOf, pricesOf, updatePlan } from "../../desk/contingent/position-exits.ts";
import { wholeBook } from "../../desk/ingest/whole-book.ts";
import type { Expense } from "../../desk/model/entries/expense-entry.ts";
import type { Exits } from "../../desk/model/exits.ts";
import type { IntentBasis, IntentTerms } from "../../desk/model/intent.ts";
import type { RiskVerdict } from "../../desk/model/intent-outcome.ts";
import { LIMITS } from "../../desk/model/limits.ts";
import type { BookSnapshotEvent } from "../../desk/model/market-event.ts";
import type { ExitUpdate } from "../../desk/model/position-plan.ts";
import type { OrderPath } from "../../desk/order-path/order-path.ts";
import { closableUnder } from "../../desk/model/market-rules.ts";
import { buyingPowerOf, ownBudgetOf, usableEquity } from "../../desk/risk/budget.ts";
import { exitTicks } from "../../desk/risk/exit-price.ts";
import { limitUse } from "../../desk/risk/limit-use.ts";
import { isPrice } from "../../model/instrument.ts";
import type { Asset } from "../../model/listing.ts";
import type { AgentGroups } from "./agent-groups.ts";
import type { AgentReports } from "./agent-reports.ts";
import type { DeskAgentsDependencies } from "./agents-dependencies.ts";
import type { DeskBars } from "./desk-bars.ts";
import { MarketStatistics } from "./market-statistics.ts";
import type { WaitingOrders } from "./waiting-orders.ts";
import { nextDayEndNs } from "../../model/trading-day.ts";

export interface DeskAccountDependencies extends DeskAgentsDependencies {
  readonly waiting: WaitingOrders;
  readonly reports: AgentReports;
  readonly groups: AgentGroups;
  readonly port: () => StrategyPort;
  readonly bars: Pick<DeskBars, "originMs" | "lastPaidRate">;
}

/** One agent's view of its desk. Its answers come from the stages. */
export class DeskAccount implements AgentAccount {
  readonly currency: Asset;
  readonly #agent: number;
  readonly #desk: DeskAccountDependencies;
  #statistics: MarketStatistics | undefined;

  constructor(agent: number, desk: DeskAccountDependencies) {
    this.#agent = agent;
    this.#desk = desk;
    this.currency = desk.options.listing.assets.assets[desk.options.reportingAsset];
  }

  get port(): StrategyPort {
    return this.#desk.port();
  }

  get originMs(): number {
    return this.#desk.bars.originMs;
  }

  get isOpen(): boolean {
    return this.#desk.equity.isOpen;
  }

  get equityUnits(): Units {
    const { desk } = this.#path.risk;
    const own = ownBudgetOf(desk, this.#agent);
    return own === undefined ? desk.equity.equity(desk.scopes.portfolio.number) : usableEquity(desk, own);
  }

  get budgeted(): AgentAccount["budgeted"] {
    const { desk } = this.#path.risk;
    const own = ownBudgetOf(desk, this.#agent);
    if ((own ?? desk.budget) === undefined) return undefined;
    return { equityUnits: usableEquity(desk, own), freeUnits: Math.max(0, buyingPowerOf(desk, this.#agent)) };
  }

  get drawdownUnits(): Units {
    return this.#path.risk.desk.equity.drawdown(this.#agent);
  }

  get day(): number {
    const { listing, dayEndNs } = this.#desk.options;
    const dayEnd = listing.markets[0].terms?.dayEnd ?? dayEndNs;
    return Math.round((nextDayEndNs(this.#desk.nowNs(), dayEnd) - nextDayEndNs(0, dayEnd)) / NS_PER_DAY);
  }

  result(group?: string): AgentResult {
    const { groups, equity, strategies, expenses, record } = this.#desk;
    const sum = {
      netUnits: 0,
      realizedUnits: 0,
      unrealizedUnits: 0,
      feeUnits: 0,
      fundingUnits: 0,
      expenseUnits: 0,
      fills: 0,
    };
    for (const agent of group === undefined ? [this.#agent] : groups.membersOf(group)) {
      const parts = (strategies.shadowOf(agent)?.equity ?? equity).partsOf(agent);
      for (const part of ["realizedUnits", "unrealizedUnits", "feeUnits", "fundingUnits"] as const)
        sum[part] += parts[part];
      sum.expenseUnits += expenses.unitsOf(agent);
      sum.fills += record.fills[agent];
    }
    sum.netUnits = sum.realizedUnits + sum.unrealizedUnits + sum.fundingUnits - sum.feeUnits - sum.expenseUnits;
    return sum;
  }

  market(market: Market): MarketStanding {
    const { feed, options } = this.#desk;
    const { references, valuation, funds, listing, rules } = this.#path.risk.desk;
    const { number, venue, listed, terms } = listing.markets[this.#numberOf(market)];
    const worthOf = (units: Units): Units => valuation.worthOf(listed.quoteAsset, units) ?? Number.NaN;
    const fees = terms?.fees ?? options.shadow.fees[venue];
    const [fixed, rule] = [terms?.fees.fixed, rules[number]];
    const lotUnits = references[number].bidTicks * listed.tickLotUnits;
    const leastUnits = rule?.notionalUnitsMin ?? market.instrument.notionalUnitsMin;
    const statistics = this.#statistics?.of(number);
    const paidRate = this.#desk.bars.lastPaidRate(market);
    return {
      ...statistics,
      // Only some feeds announce the next rate.
      ...(statistics?.funding === undefined && paidRate !== undefined && { funding: { rate: paidRate } }),
      lotsMin: Math.max(rule?.lotsMin ?? 0, lotUnits && Math.ceil(leastUnits / lotUnits)),
      fixedFees: fixed && {
        lotUnits: worthOf(Math.round(1e6 * fixed.lotUnits)) / 1e6,
        orderUnits: worthOf(fixed.orderUnits),
        orderUnitsMin: worthOf(fixed.orderUnitsMin),
      },
      bidTicks: references[number].bidTicks,
      askTicks: references[number].askTicks,
      lastTicks: feed.lastQuote(number)?.lastTicks ?? 0,
      basis: feed.basisOf(number),
      takerFeeMillionths: rule?.takerMillionths ?? fees.takerMillionths,
      makerFeeMillionths: rule?.makerMillionths ?? fees.makerMillionths,
      // Valuations are whole units, and one tick may be worth less than one.
      tickLotUnits: worthOf(1e6 * listed.tickLotUnits) / 1e6,
      freeUnits: worthOf(funds.free(venue, listed.quoteAsset)),
      reservedUnits: worthOf(funds.reserved(venue, listed.quoteAsset)),
    };
  }

  followStatistics(markets: readonly Market[]): void {
    const { feed, nowNs, observers } = this.#desk;
    if (this.#statistics === undefined) observers.add((this.#statistics = new MarketStatistics(nowNs)));
    for (const market of markets) feed.follow(this.#numberOf(market), "ticker");
  }

  holding(market: Market): Holding {
    const position = this.#positionIn(market);
    const { lots, average, averageTicks } = this.#path.portfolio.subAccounts[this.#agent].positions[position.market];
    const rules = this.#path.risk.desk.rules[position.market];
    return {
      lots,
      isDust:
        rules !== undefined && closableUnder(rules, Math.abs(lots), Number(average.costUnits) / Math.abs(lots)) === 0,
      averageTicks,
      exits: exitsOf(this.#desk.waiting.of(this.#agent), position).map((order) => {
        const { stopTicks, profitTicks } = pricesOf(order);
        const sentLots = this.#desk.waiting.of(this.#agent).sentLots(order.number);
        return { lots: Math.min(order.lots, Math.abs(lots)), sentLots, stopTicks, profitTicks };
      }),
    };
  }

  book(market: Market): BookSnapshotEvent | undefined {
    const number = this.#numberOf(market);
    const book = this.#desk.feed.ingest.bookOf(number);
    return book?.isWhole === true ? wholeBook(number, book, this.#desk.nowNs()) : undefined;
  }

  limits(markets: readonly Market[]): readonly LimitStanding[] {
    const { desk } = this.#path.risk;
    const seen = new Set<number>();
    return markets.flatMap((market) => {
      const number = this.#numberOf(market);
      return desk.scopes.of(number, this.#agent).flatMap((scope) => {
        const isRepeated = seen.has(scope.number);
        seen.add(scope.number);
        return LIMITS.flatMap((limit): LimitStanding[] => {
          const value = scope.limits[limit.name];
          const isByMarket = limit.unit === "lots";
          if (value === undefined || (isRepeated && !isByMarket)) return [];
          const used = limitUse(desk, scope, limit.name, number);
          return [
            {
              ...limit,
              scope: { kind: scope.kind, name: scope.name },
              market: isByMarket ? market : undefined,
              value,
              used,
            },
          ];
        });
      });
    });
  }

  alerts(): readonly string[] {
    const names = new Set(Array.from(this.#desk.alerts.active, ({ kind }) => kind.name));
    // Those about models are for the operator, and would wake a model that is short of budget.
    return [...names].filter((name) => !name.startsWith("model"));
  }

  preview(market: Market, terms: IntentTerms): RiskVerdict {
    return this.#desk.intents.preview(this.#agent, this.#numberOf(market), terms);
  }

  worstTicks(market: Market, { side }: IntentTerms): Ticks | undefined {
    return exitTicks(this.#path.risk.desk, { market: this.#numberOf(market), agent: this.#agent, side });
  }

  judge(basis: IntentBasis, act: () => void): RiskVerdict | undefined {
    return this.#desk.intents.judge(basis, act);
  }

  setExits(market: Market, { stopTicks, profitTicks, trailShare }: Exits): boolean {
    const exits = { ...(stopTicks !== undefined && { stopTicks }), ...(profitTicks !== undefined && { profitTicks }) };
    const prices = Object.values(exits);
    assert(
      prices.length > 0 && prices.every(isPrice),
      "setExits: expected stopTicks or profitTicks, in whole ticks above 0",
    );
    assert(trailShare === undefined || (trailShare > 0 && trailShare < 1), "setExits: a trail is a share of the price");
    const change = trailShare === undefined ? exits : { ...exits, trailShare };
    return this.holding(market).lots !== 0 && this.updateExits(market, { exits: change });
  }

  /** @returns false if there are no lots whose exits could change */
  updateExits(market: Market, update: ExitUpdate): boolean {
    let isSet = false;
    this.#desk.reports.serve(() => {
      isSet = updatePlan(this.#desk.waiting.of(this.#agent), this.#positionIn(market), update);
    });
    return isSet;
  }

  age(market: Market, ageMs: number): void {
    this.#desk.reports.serve(() => this.#desk.waiting.of(this.#agent).plans.age(this.#positionIn(market), ageMs));
  }

  close(market: Market): void {
    const position = this.#positionIn(market);
    if (position.lots === 0) return;
    this.#desk.reports.serve(() => this.#desk.waiting.of(this.#agent).plans.close(position, "close"));
  }

  spentToday(): Expense {
    return this.#desk.expenses.onDay(this.#agent, this.day);
  }

  spend(expense: Expense): void {
    this.#desk.expenses.add(this.#agent, expense);
  }

  parameter(group: string, name: string): number {
    return this.#desk.groups.parameter(group, name);
  }

  leaseObstacle(group: string, name: string): string | undefined {
    return this.#desk.groups.leaseObstacle(group, name);
  }

  lease(lease: Lease): void {
    this.#desk.groups.lease(lease);
  }

  record(event: DecisionEvent): void {
    this.#desk.decisions.add(event);
  }

  get dayEndsNs(): number {
    const { listing, dayEndNs } = this.#desk.options;
    return nextDayEndNs(this.#desk.nowNs(), listing.markets[0].terms?.dayEnd ?? dayEndNs);
  }

  reportModel(change: Partial<ModelStanding>): void {
    this.#desk.models.report(this.#desk.options.roster.agents[this.#agent], change);
  }

  get #path(): OrderPath {
    return this.#desk.strategies.pathOf(this.#agent);
  }

  #positionIn(of: Market): HeldPosition {
    const market = this.#numberOf(of);
    return { agent: this.#agent, market, lots: this.#path.risk.desk.exposure.held(this.#agent, market) };
  }

  #numberOf(market: Market): number {
    const number = this.#desk.options.markets.indexOf(market);
    assert(number >= 0, "expected one of the setup's markets");
    return number;
  }
}
