import type { DecisionEvent } from "../../agents/decision-event.ts";
import { stepsPerUnit } from "../../core/decimal.ts";
import { unitsText } from "../../core/units-text.ts";
import type { Leg } from "../../desk/model/order-leg.ts";
import type { RiskDecision } from "../../desk/risk/risk-engine.ts";
import type { BarDesk } from "../../backtest/orders/bar-desk.ts";
import type { Row } from "../../backtest/engine/bar-cursor.ts";
import { SIDE_NAMES } from "../../model/side.ts";
import { decisionListener } from "../../runs/dashboard/decision-rows.ts";
import { limitViews } from "../../runs/dashboard/desk-view.ts";
import { explanation } from "../../runs/dashboard/explanation.ts";
import type { Draft } from "../../runs/dashboard/history-tables.ts";
import { HistoryTables } from "../../runs/dashboard/history-tables.ts";
import type { Update } from "../../runs/dashboard/protocol.ts";
import { BACKTEST_BARS_MAX } from "../../runs/dashboard/reduce.ts";
import type { DeskView, HoldingView, IntentRow, PointRow, RunInfo, RunStatus } from "../../runs/dashboard/state.ts";
import type { BarFill, BarOrder } from "../../backtest/bars/bar-order.ts";
import { signOf } from "../../backtest/bars/bar-order.ts";
import type { HostedAgent } from "../../agents/hosted-agent.ts";
import type { OpenBacktest } from "../../backtest/run-backtest.ts";
import { Prompts } from "../../runs/decisions/decision-record.ts";

const DESK = "backtest";

interface Position {
  readonly market: number;
  readonly desk: BarDesk;
  seenTicks: number;
  closeTicks: number;
}

/** Produces a dashboard's updates from a backtest on bars. A moment is a whole row, dated by its opening. */
export class BacktestFeed {
  agents: readonly HostedAgent[] = [];
  readonly clock = { events: 0, nowNs: 0 };
  readonly #tables = new HistoryTables(this.clock, BACKTEST_BARS_MAX);
  readonly #onStep = decisionListener(DESK, this.#tables);
  /** By decision: first steps that are not shown yet. */
  readonly #begun = new Map<string, DecisionEvent>();
  readonly #prompts = new Prompts();
  #hasDecisions = false;
  readonly #intents = new WeakMap<BarOrder, Draft<IntentRow>>();
  /** The first market's, which knows its venue's whole account. */
  readonly #desk: BarDesk;
  readonly #ofVenues: OpenBacktest["ofVenues"];
  readonly #currency: string;
  readonly #run: RunInfo;
  readonly #denials: Record<string, number> = {};
  readonly #positions: readonly Position[];
  #point: Draft<PointRow> | undefined;
  #fills = 0;

  /** @param run as the backtest has stored it */
  constructor({ desks, currency, ofVenues }: OpenBacktest, run: RunInfo) {
    this.#desk = desks[0];
    this.#ofVenues = ofVenues;
    this.#currency = currency;
    this.#positions = desks.map((desk, market) => ({
      market,
      desk,
      seenTicks: 0,
      closeTicks: 0,
    }));
    this.#run = run;
    for (const position of this.#positions)
      position.desk.observer = {
        onDecided: (order, leg, lots, decision) => this.#onDecided(position, order, { ...leg, lots }, decision),
        onOrder: this.#onOrder.bind(this),
        onFill: this.#onFill.bind(this, position),
      };
  }

  beginRow(timeNs: number): void {
    const { barNs } = this.#run;
    this.clock.events++;
    this.clock.nowNs = timeNs;
    if (this.#point === undefined || timeNs >= this.#point.timeNs + barNs)
      this.#point = this.#tables.points.add(
        { equity: [], profits: [], positionLots: [], buys: 0, sells: 0 },
        timeNs - (timeNs % barNs),
      );
  }

  /** A decision begins at a close, but is shown with the next row, in which its orders arrive. */
  onDecision(step: DecisionEvent): void {
    const begun = this.#begun.get(step.decision);
    if (begun !== undefined) this.#onStep(begun);
    this.#begun.delete(step.decision);
    this.#hasDecisions = true;
    if (step.kind === "begun") this.#begun.set(step.decision, this.#prompts.addedTo(step));
    else this.#onStep(step);
  }

  addBar(market: number, { open, high, low, close }: Row): void {
    const position = this.#positions[market];
    const scale = stepsPerUnit(position.desk.market.instrument.tick);
    position.seenTicks = position.closeTicks;
    position.closeTicks = Math.round(close * scale);
    for (const price of [open, high, low, close])
      this.#tables.addPrice(market, Math.round(price * scale), 0, this.#run.barNs);
  }

  endRow(): void {
    const { market } = this.#desk;
    const point = this.#point as Draft<PointRow>;
    const scale = 10 ** market.instrument.quoteDecimals;
    const units = this.#equityUnits;
    point.equity = [units / scale];
    point.profits = [(units - this.#cashUnits) / scale];
    point.positionLots = [this.#positions.map(({ desk }) => desk.account.lots)];
    this.#tables.points.touch(point);
  }

  get #equityUnits(): number {
    const { account, market } = this.#desk;
    if (this.#ofVenues !== undefined) return this.#ofVenues.equity() * 10 ** market.instrument.quoteDecimals;
    return account.equityAt(this.#positions[0].closeTicks) * account.rate;
  }

  get #cashUnits(): number {
    const { account, market } = this.#desk;
    if (this.#ofVenues !== undefined) return this.#ofVenues.cash * 10 ** market.instrument.quoteDecimals;
    return account.terms.cashUnits;
  }

  #onDecided(
    position: Position,
    order: BarOrder,
    { side, limitTicks, lots }: Leg & { lots: number },
    decision: RiskDecision,
  ): void {
    const isDenied = decision.kind === "denied";
    const rule = isDenied ? decision.reason : decision.clampedBy;
    const before = this.#intents.get(order);
    const row = this.#tables.intents.add({
      ...this.#ownerOf(position),
      side: SIDE_NAMES[side],
      priceTicks: limitTicks ?? null,
      lots,
      midTicks: position.seenTicks || null,
      bidTicks: null,
      askTicks: null,
      positionLots: position.desk.account.lots,
      orderId: order.request.orderId,
      purpose: order.isExit ? "exit" : before ? "replace" : "new",
      verdict: isDenied ? "denied" : rule === undefined ? "allowed" : "cut",
      allowedLots: isDenied ? 0 : decision.lots,
      rule: rule ?? null,
      explanation:
        rule === undefined ? null : explanation(position.desk.risk.desk, rule, isDenied ? decision.finding : undefined),
      filledLots: 0,
      status: isDenied ? "denied" : "working",
    });
    if (isDenied) this.#denials[decision.reason] = (this.#denials[decision.reason] ?? 0) + 1;
    else {
      this.#setStatus(before, "replaced");
      this.#intents.set(order, row);
    }
  }

  #onOrder(order: BarOrder, status: string): void {
    if (order.state === "done") this.#setStatus(this.#intents.get(order), status);
  }

  #onFill(position: Position, { order, side, priceTicks, qtyLots: lots }: BarFill): void {
    const intent = order && this.#intents.get(order);
    if (intent !== undefined) intent.filledLots += lots;
    this.#setStatus(intent, order?.leavesLots === 0 ? "filled" : "working");
    this.#tables.fills.add({
      ...this.#ownerOf(position),
      side: SIDE_NAMES[side],
      priceTicks,
      lots,
      intent: intent?.id ?? null,
    });
    this.#fills++;
    if (this.#point !== undefined) this.#point[signOf(side) > 0 ? "buys" : "sells"]++;
  }

  update(status: RunStatus, after?: number): Update {
    const { name } = this.#run;
    const agent = {
      name,
      desk: DESK,
      strategy: name,
      count: 1,
      isAi: this.#hasDecisions || this.agents.at(0)?.desk.account !== undefined,
      profit: this.#money(this.#equityUnits - this.#cashUnits),
      positionLots: this.#positions.map(({ desk }) => desk.account.lots),
      fills: this.#fills,
      denied: Object.values(this.#denials).reduce((sum, count) => sum + count, 0),
      state: "trading",
    };
    const markets = this.#positions.map(({ closeTicks }) => ({
      phase: "continuous",
      lastTicks: closeTicks || null,
      bids: [],
      asks: [],
    }));
    const now = { timeNs: this.clock.nowNs, event: this.clock.events, markets, desks: [this.#view()], agents: [agent] };
    return this.#tables.update({ run: this.#run, status, now }, after);
  }

  #view(): DeskView {
    const { quoteDecimals } = this.#desk.market.instrument;
    // A market that has not begun has not been valued.
    const { desk: valued } = this.#positions.find(({ closeTicks }) => closeTicks > 0) ?? this.#positions[0];
    const { risk } = valued;
    const { equity, dayStart, peak } = risk.desk.equity.points()[risk.desk.scopes.portfolio.number];
    const values = this.#positions.map(
      ({ desk, closeTicks }) =>
        desk.account.valueAt(closeTicks) *
        desk.account.rate *
        10 ** (quoteDecimals - desk.market.instrument.quoteDecimals),
    );
    return {
      name: DESK,
      asset: this.#currency,
      equity: this.#money(equity, valued),
      dayProfit: this.#money(equity - dayStart, valued),
      drawdown: this.#money(peak - equity, valued),
      grossExposure: this.#money(values.reduce((sum, value) => sum + Math.abs(value), 0)),
      netExposure: this.#money(values.reduce((sum, value) => sum + value, 0)),
      lagNs: 0,
      positions: this.#positions.map(({ market, desk, closeTicks }) => {
        const { lots, costUnits, earnedUnits, rate, terms } = desk.account;
        const costTicks = costUnits / (lots * terms.tickLotUnits);
        const unrealized = this.#money((desk.account.valueAt(closeTicks) - costUnits) * rate, desk);
        const realized = this.#money(earnedUnits + costUnits * rate, desk);
        return { market, lots, costTicks: lots === 0 ? null : costTicks, unrealized, realized, quoteAgeNs: null };
      }),
      orders: this.#positions.flatMap((position) =>
        position.desk.venue.orders.all
          .filter(({ state }) => state !== "done")
          .flatMap((order) =>
            order.legs.map(({ side, limitTicks, triggerTicks }) => ({
              ...this.#ownerOf(position),
              id: order.request.orderId,
              side: SIDE_NAMES[side],
              priceTicks: limitTicks ?? triggerTicks ?? null,
              openLots: order.leavesLots,
              filledLots: order.filledLots,
              status: order.state,
              sentNs: this.#intents.get(order)?.timeNs ?? null,
            })),
          ),
      ),
      limits: limitViews(risk.desk),
      denials: this.#denials,
      holdings: this.#holdings(),
      strategies: [],
      scopes: [],
      kills: [],
      alerts: [],
      feeds: [],
    };
  }

  #holdings(): HoldingView[] {
    return this.agents.flatMap((agent) =>
      agent.host.port.markets.flatMap((own) => {
        const lots = agent.position(own);
        if (lots === 0) return [];
        const { averageTicks, stopTicks = null, profitTicks = null } = agent.host.port.holding(own);
        const market = this.#positions.findIndex(({ desk }) => desk.market === own);
        return { agent: agent.name, market, lots, costTicks: averageTicks, stopTicks, targetTicks: profitTicks };
      }),
    );
  }

  #ownerOf({ market }: Position): Pick<IntentRow, "desk" | "agent" | "market"> {
    return { desk: DESK, agent: this.#run.name, market };
  }

  #setStatus(row: Draft<IntentRow> | undefined, status: string): void {
    if (row !== undefined) this.#tables.intents.touch(Object.assign(row, { status }));
  }

  #money(units: number, desk = this.#desk): string {
    return unitsText(BigInt(Math.round(units)), desk.market.instrument.quoteDecimals);
  }
}
