import type { AgentAccount, AgentResult, Holding, LimitStanding, MarketStanding } from "../../agents/agent-account.ts";
import { FINDING_UNITS } from "../../agents/ai/tools/proposal.ts";
import type { DecisionEvent } from "../../agents/decision-event.ts";
import type { Market } from "../../agents/market.ts";
import { type OrderRequest, requestOf } from "../../agents/order-request.ts";
import { assert } from "../../core/assert.ts";
import { DAY_MS } from "../../core/bar-interval.ts";
import { powerOfTen } from "../../core/decimal.ts";
import type { Ticks, Units } from "../../core/units.ts";
import type { Expense } from "../../desk/model/entries/expense-entry.ts";
import type { Exits } from "../../desk/model/exits.ts";
import type { RiskVerdict } from "../../desk/model/intent-outcome.ts";
import type { IntentBasis, IntentTerms } from "../../desk/model/intent.ts";
import { LIMITS, withSharesNamed } from "../../desk/model/limits.ts";
import type { LimitName } from "../../desk/model/limits.ts";
import { PositionPlan } from "../../desk/model/position-plan.ts";
import type { Asset } from "../../model/listing.ts";
import { Side } from "../../model/side.ts";
import { barOrder, takerTicks } from "../bars/bar-order.ts";
import type { BarHost } from "../host/bar-host.ts";
import type { BarPort } from "../host/bar-port.ts";
import type { BarRisk } from "../orders/bar-risk.ts";
import type { Sleeve } from "../engine/sleeve.ts";
import type { Stage } from "../engine/stage.ts";

const SCOPE = { kind: "portfolio", name: "portfolio" } as const;
const PLAIN_ORDER = requestOf("", { side: "buy", orderType: "market", qtyLots: 1 }, 0);

/** A backtest's books and limits as an AI trader sees them, at the last close. Each order is judged again when it arrives. */
export class BarAccount implements AgentAccount {
  readonly currency: Asset;
  readonly port: BarPort;
  readonly originMs: number;
  readonly #stage: Stage;
  readonly #sleeves: readonly Sleeve[];
  readonly #host: BarHost;
  /** Units in 1 of the account's currency. */
  readonly #scale: number;
  readonly #limits: typeof LIMITS;
  #today: Expense = { day: 0, millionths: 0, tokens: 0 };
  #spentMillionths = 0;
  #paid = 0;

  constructor(stage: Stage, sleeves: readonly Sleeve[]) {
    // Cents would be too coarse for an account of a few coins.
    this.currency = { code: stage.rates.currency, decimals: stage.settings.cash < 1_000 ? 8 : 2 };
    this.#scale = powerOfTen(this.currency.decimals);
    this.#stage = stage;
    this.#limits = LIMITS.filter(({ name }) => name in withSharesNamed(stage.settings.limits));
    this.#sleeves = sleeves;
    this.#host = sleeves[0].host;
    this.port = this.#host.port;
    this.originMs = stage.originMs;
  }

  /** Nothing can be traded after the last row, so nothing is decided there. Nor is anything before the first close. */
  get isOpen(): boolean {
    return this.#sleeves.some(
      ({ terms, loop }) => loop.ticker.rows > 0 && this.#nowMs <= terms.bars.lastMs && !loop.isRuined,
    );
  }

  get equityUnits(): Units {
    return Math.round(this.#host.agent.equity * this.#scale);
  }

  get drawdownUnits(): Units {
    return Math.max(0, Math.round(this.#stage.recorder.peak * this.#scale) - this.equityUnits);
  }

  get day(): number {
    return Math.floor(this.#nowMs / DAY_MS) - Math.floor(this.originMs / DAY_MS);
  }

  result(): AgentResult {
    const units = (money: number): Units => Math.round(money * this.#scale);
    const netUnits = this.equityUnits - units(this.#stage.settings.cash);
    const feeUnits = units(this.#sum(({ books }) => books.totals.fees));
    const fundingUnits = 0 - units(this.#sum(({ books }) => books.totals.carry));
    const expenseUnits = units(this.#paid);
    const unrealizedUnits = Math.round(
      this.#sum(
        (each) => each.lane.lots * (each.desk.risk.closeTicks - each.lane.averageTicks) * this.#tickLotUnits(each),
      ),
    );
    const realizedUnits = netUnits - unrealizedUnits - fundingUnits + feeUnits + expenseUnits;
    const fills = this.#sum(({ books }) => books.totals.fills);
    return { netUnits, realizedUnits, unrealizedUnits, feeUnits, fundingUnits, expenseUnits, fills };
  }

  market(market: Market): MarketStanding {
    const sleeve = this.#sleeveOf(market);
    const {
      rules,
      risk: { closeTicks },
    } = sleeve.desk;
    const [worth, rate] = [this.#worth(sleeve), sleeve.books.fundingRate];
    const touch = (side: Side): Ticks =>
      closeTicks && takerTicks({ side, limitTicks: undefined, triggerTicks: undefined }, closeTicks, rules);
    const held = this.#sum((each) => this.#power(each, Math.abs(each.lane.lots)));
    const taken = this.#withSent(() => this.#sum((each) => this.#power(each)));
    const { lotUnits, orderUnits, orderUnitsMin } = rules.fixed;
    return {
      bidTicks: touch(Side.sell),
      askTicks: touch(Side.buy),
      lastTicks: closeTicks,
      basis: { sequence: sleeve.loop.ticker.rows, midHalfTicks: 2 * closeTicks },
      takerFeeMillionths: rules.takerMillionths,
      makerFeeMillionths: rules.makerMillionths,
      fixedFees:
        lotUnits + orderUnits + orderUnitsMin > 0
          ? {
              lotUnits: lotUnits * worth,
              orderUnits: Math.round(orderUnits * worth),
              orderUnitsMin: Math.round(orderUnitsMin * worth),
            }
          : undefined,
      funding: rate === undefined ? undefined : { rate },
      tickLotUnits: this.#tickLotUnits(sleeve),
      freeUnits: Math.max(0, Math.floor(this.equityUnits * this.#stage.settings.leverage - taken)),
      reservedUnits: Math.max(0, Math.round(taken - held)),
    };
  }

  holding(market: Market): Holding {
    const {
      desk,
      books,
      lane: { lots, averageTicks, outbox },
    } = this.#sleeveOf(market);
    // A copy of the plan, as it will be when the commands have arrived.
    const plan = new PositionPlan(desk.venue.orders.exits.plan.state);
    for (const command of outbox) if (command.kind === "setExits") plan.set(command, desk.risk.closeTicks, () => -1);
    const exits = desk.venue.orders.exits.prices(plan);
    return { lots, averageTicks, exits, fundingUnits: 0 - Math.round(books.totals.carry * this.#scale) };
  }

  book(): undefined {
    return undefined;
  }

  limits(markets: readonly Market[]): readonly LimitStanding[] {
    // A market that has had no bar has not been told the equity.
    const lead = this.#sleeves.find(({ loop }) => loop.ticker.rows > 0) ?? this.#sleeves[0];
    return this.#withSent(() =>
      this.#limits.flatMap(({ name, unit, meaning }) =>
        (unit === "lots" ? markets : [undefined]).map((market) => {
          const sleeve = market === undefined ? lead : this.#sleeveOf(market);
          const { value = 0, used } = sleeve.desk.risk.standingOf(name);
          const own = (amount: number): number => (unit === "money" ? this.#ofRisk(sleeve, amount) : amount);
          return {
            name,
            unit,
            meaning,
            scope: SCOPE,
            market,
            value: own(value),
            used: this.#usedByAll(name) ?? (used && own(used)),
          };
        }),
      ),
    );
  }

  alerts(): readonly string[] {
    return [];
  }

  preview(market: Market, terms: IntentTerms): RiskVerdict {
    return this.#verdict(this.#sleeveOf(market), { ...PLAIN_ORDER, ...terms });
  }

  worstTicks(market: Market, terms: IntentTerms): Ticks | undefined {
    return this.#verdict(this.#sleeveOf(market), { ...PLAIN_ORDER, ...terms }).worstTicks;
  }

  /** No more leaves than the model is told. A replace gets its verdict only at the next opening. */
  judge(_basis: IntentBasis, act: () => void): RiskVerdict | undefined {
    const before = this.#sleeves.map(({ lane }) => lane.outbox.length);
    act();
    const sleeve = this.#sleeves.find(({ lane }, at) => lane.outbox.length > before[at]);
    const command = sleeve?.lane.outbox.at(-1);
    if (sleeve === undefined || command?.kind !== "submit") return undefined;
    const [{ lane, desk }, { request }] = [sleeve, command];
    lane.outbox.pop();
    const verdict = this.#verdict(sleeve, request);
    if (verdict.lots > 0) lane.outbox.push({ kind: "submit", request: { ...request, qtyLots: verdict.lots } });
    if (verdict.rule !== undefined) desk.refuse(barOrder(request, Infinity), verdict.rule, verdict.lots);
    return verdict;
  }

  setExits(market: Market, { stopTicks, profitTicks, trailShare }: Exits): boolean {
    const exits = { ...(stopTicks !== undefined && { stopTicks }), ...(profitTicks !== undefined && { profitTicks }) };
    return this.#host.agent.setExits(market, trailShare === undefined ? exits : { ...exits, trailShare });
  }

  close(market: Market): void {
    if (!this.#sleeveOf(market).lane.isSelling) this.#host.agent.close(market);
  }

  spentToday(): Expense {
    const { day } = this;
    return this.#today.day === day ? this.#today : { day, millionths: 0, tokens: 0 };
  }

  spend({ day, millionths, tokens }: Expense): void {
    const today = this.spentToday();
    this.#spentMillionths += millionths;
    if (day === today.day)
      this.#today = { day, millionths: today.millionths + millionths, tokens: today.tokens + tokens };
  }

  parameter(): never {
    assert(false, "a trader on candles has no leases");
  }

  lease(): never {
    assert(false, "a trader on candles has no leases");
  }

  record(event: DecisionEvent): void {
    if (event.kind === "request" && this.#spentMillionths > 0) this.#payModel();
    // The clock moves only from row to row, so it would measure a night as latency.
    this.#stage.options.onDecision?.(event.kind === "request" ? { ...event, latencyNs: 0 } : event);
  }

  /** Once a request is settled, so that no reservation shows in the equity. A portfolio revalues only markets that may trade. */
  #payModel(): void {
    const { books, lane } =
      this.#sleeves.find(({ loop, terms }) => loop.ticker.rows > 0 && this.#nowMs <= terms.bars.lastMs) ??
      this.#sleeves[0];
    this.#paid += books.payModel(this.#spentMillionths / 1e6 - this.#paid);
    lane.ticker.wake();
  }

  #verdict(sleeve: Sleeve, request: OrderRequest): ReturnType<BarRisk["preview"]> {
    const { account, risk } = sleeve.desk;
    const { otherProfitUnits, otherExposureUnits } = account;
    const verdict = this.#withSent(() => {
      // A portfolio tells a market of the others only when it trades.
      const worth = this.#worth(sleeve);
      account.otherProfitUnits +=
        Math.round((this.#host.agent.equity * this.#scale) / worth) - account.equityAt(risk.closeTicks);
      account.otherExposureUnits = Math.round(this.#sum((each) => (each === sleeve ? 0 : this.#power(each))) / worth);
      return risk.preview(barOrder(request, Infinity), this.#host.nowNs);
    });
    Object.assign(account, { otherProfitUnits, otherExposureUnits });
    const { rule, finding } = verdict;
    if (finding === undefined || (rule && FINDING_UNITS[rule]) !== "money") return verdict;
    const [limit, found] = [this.#ofRisk(sleeve, finding.limit), this.#ofRisk(sleeve, finding.found)];
    return { ...verdict, finding: { ...finding, limit, found } };
  }

  /** Looks at the limits as if the commands that wait for the next opening had arrived. */
  #withSent<Result>(look: () => Result): Result {
    if (this.#sleeves.every(({ lane }) => lane.outbox.length === 0)) return look();
    const undos = this.#sleeves
      .filter(({ lane }) => lane.outbox.length > 0)
      .map(({ desk, lane: { outbox } }) => {
        const isCanceled = ({ orderId }: OrderRequest, from: number): boolean =>
          outbox
            .slice(from)
            .some((each) => each.kind === "cancelAll" || (each.kind === "cancel" && each.orderId === orderId));
        return desk.risk.suppose(
          outbox.flatMap((each, at) => (each.kind === "submit" && !isCanceled(each.request, at) ? each.request : [])),
          desk.venue.orders.all.filter(({ request }) => isCanceled(request, 0)),
        );
      });
    const result = look();
    for (const undo of undos) undo();
    return result;
  }

  /** Undefined for a limit that one market can measure alone. */
  #usedByAll(name: LimitName): number | undefined {
    const value = (each: Sleeve, lots = worstLots(each)): Units =>
      Math.round(lots * Math.abs(each.desk.risk.closeTicks) * this.#tickLotUnits(each));
    const net = (side: Side): Units => this.#sum((each) => value(each, each.desk.risk.worstLots(side)));
    if (name === "grossExposureMax") return this.#sum(value);
    if (name === "netExposureMax") return Math.max(net(Side.buy), net(Side.sell));
    if (name === "concentrationMax")
      return (1e6 * Math.max(...this.#sleeves.map((each) => value(each)))) / this.equityUnits;
    return name === "positionsMax" ? this.#sum((each) => Math.sign(worstLots(each))) : undefined;
  }

  /** The buying power that lots take. */
  #power(sleeve: Sleeve, lots = worstLots(sleeve)): number {
    return lots * sleeve.desk.account.exposureOfLot(sleeve.desk.risk.closeTicks) * this.#worth(sleeve);
  }

  /** One unit of a market's money, in the account's units. */
  #worth({ desk }: Sleeve): number {
    return (desk.account.rate * this.#scale) / powerOfTen(desk.market.instrument.quoteDecimals);
  }

  #tickLotUnits(sleeve: Sleeve): number {
    return sleeve.desk.market.instrument.tickLotUnits * this.#worth(sleeve);
  }

  /** A risk stage counts the account's currency with its market's decimals. */
  #ofRisk({ desk }: Sleeve, units: Units): Units {
    return Math.round((units * this.#scale) / powerOfTen(desk.market.instrument.quoteDecimals));
  }

  get #nowMs(): number {
    return this.originMs + Math.round(this.#host.nowNs / 1e6);
  }

  #sum(part: (sleeve: Sleeve) => number): number {
    return this.#sleeves.reduce((sum, each) => sum + part(each), 0);
  }

  #sleeveOf(market: Market): Sleeve {
    return this.#sleeves[this.port.markets.indexOf(market)];
  }
}

/** The largest position that its orders can leave. Market orders that reduce are taken off: an opening fills them first. */
function worstLots({ desk: { risk }, lane }: Sleeve): number {
  const closing = (side: Side): number =>
    lane.outbox.reduce((sum, each) => {
      const request = each.kind === "submit" ? each.request : undefined;
      return request?.reduceOnly === true && request.limitTicks === undefined && request.side === side
        ? sum + request.qtyLots
        : sum;
    }, 0);
  return Math.max(0, risk.worstLots(Side.buy) - closing(Side.sell), risk.worstLots(Side.sell) - closing(Side.buy));
}
