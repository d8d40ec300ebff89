import { BarCursor } from "../../backtest/engine/bar-cursor.ts";
import { instrumentsOf } from "../../backtest/histories/other-history.ts";
import { Rates } from "../../backtest/instruments/rates.ts";
import type { BacktestOptions, BacktestRecord } from "../../backtest/run-backtest.ts";
import { type Position, positionsOf } from "../../backtest/stress/positions.ts";
import type { ChartIndex } from "../../runs/charts/chart-file.ts";
import { type Draft, HistoryTables } from "../../runs/dashboard/history-tables.ts";
import type { Update } from "../../runs/dashboard/protocol.ts";
import { BACKTEST_BARS_MAX } from "../../runs/dashboard/reduce.ts";
import type { AgentView, PointRow, RunInfo, RunStatus } from "../../runs/dashboard/state.ts";
import { percentText } from "../../core/figure-text.ts";
import type { MemberTrack } from "../../results/performance/track-record.ts";
import { decisionListener } from "../../runs/dashboard/decision-rows.ts";
import type { SwarmQuestions } from "./swarm-questions.ts";

interface ShownMarket {
  readonly symbol: string;
  readonly tick: number;
  readonly lot: number;
  readonly cursor: BarCursor;
  closeTicks: number | null;
}

interface ShownMember {
  readonly track: MemberTrack;
  readonly positions: readonly Position[];
  fills: number;
}

/**
 * Produces a dashboard's updates from a swarm's finished backtest, as its members do not run row by row together.
 * A moment is a whole row, dated by its opening. The equity and a member's profit are those of the last day that has closed.
 */
export class SwarmFeed {
  readonly clock = { events: 0, nowNs: 0 };
  readonly originMs: number;
  readonly #tables = new HistoryTables(this.clock, BACKTEST_BARS_MAX);
  readonly #onStep = decisionListener(null, this.#tables);
  readonly #questions: SwarmQuestions;
  readonly #record: BacktestRecord;
  readonly #run: RunInfo;
  readonly #markets: readonly ShownMarket[];
  readonly #members: readonly ShownMember[];
  readonly #memberOfAgent: ReadonlyMap<string, ShownMember>;
  #point: Draft<PointRow> | undefined;
  #closeMs = -Infinity;
  #fillsShown = 0;
  #day = 0;

  /** @param stored what the backtest has stored of itself */
  constructor(
    record: BacktestRecord,
    options: BacktestOptions,
    questions: SwarmQuestions,
    { run, originMs, lanes }: ChartIndex,
  ) {
    const instruments = instrumentsOf(options);
    const rates = new Rates(record.currency, instruments, options.fixedRates);
    this.#record = record;
    this.#questions = questions;
    this.#run = run;
    this.originMs = originMs;
    this.#markets = run.markets.flatMap(({ tick, lot }, at) => {
      const symbol = lanes.find(({ market }) => market === at)?.instrument;
      const bars = instruments.find((each) => each.bars.symbol === symbol && each.bars.role === undefined)?.bars;
      const grid = { tick: Number(tick), lot: Number(lot) };
      return bars === undefined
        ? []
        : { symbol: bars.symbol, ...grid, cursor: new BarCursor(bars, -Infinity), closeTicks: null };
    });
    this.#members = (record.members ?? []).map((track) => {
      const agents = new Set(track.agents);
      const fills = record.fills.filter(({ agent }) => agents.has(agent));
      return { track, positions: positionsOf({ fills, instruments, rates }, "held"), fills: 0 };
    });
    this.#memberOfAgent = new Map(this.#members.flatMap((member) => member.track.agents.map((name) => [name, member])));
  }

  /** When the next rows open; Infinity at the end. */
  get nextMs(): number {
    return Math.min(...this.#markets.map(({ cursor }) => cursor.openMs));
  }

  /** Shows the next rows, with their fills. */
  step(): void {
    const openMs = this.nextMs;
    const { barNs } = this.#run;
    const timeNs = (openMs - this.originMs) * 1e6;
    this.clock.events++;
    this.clock.nowNs = timeNs;
    if (this.#point === undefined || timeNs >= this.#point.timeNs + barNs) {
      const empty = { equity: [], profits: [], positionLots: [], buys: 0, sells: 0 };
      this.#point = this.#tables.points.add(empty, timeNs - (timeNs % barNs));
    }

    for (const [at, market] of this.#markets.entries()) {
      const { cursor, tick } = market;
      if (cursor.openMs !== openMs) continue;
      for (const price of [cursor.open, cursor.high, cursor.low, cursor.close])
        this.#tables.addPrice(at, Math.round(price / tick), 0, barNs);
      market.closeTicks = Math.round(cursor.close / tick);
      this.#closeMs = Math.max(this.#closeMs, cursor.closeMs);
      cursor.next();
    }
    this.#addFills(this.#point);
    for (const step of this.#questions.takeBefore(this.nextMs, this.originMs)) this.#onStep(step);
    while (this.#record.daily.timeMs[this.#day + 1] <= this.#closeMs) this.#day++;
    this.#point.equity = [this.#record.daily.equity[this.#day]];
    this.#point.profits = this.#members.map(({ track }) => track.profit[this.#day]);
    this.#tables.points.touch(this.#point);
  }

  update(status: RunStatus, after?: number): Update {
    const markets = this.#markets.map(({ closeTicks }) => ({
      phase: "continuous",
      lastTicks: closeTicks,
      bids: [],
      asks: [],
    }));
    const agents = this.#members.map((member) => this.#viewOf(member));
    const now = { timeNs: this.clock.nowNs, event: this.clock.events, markets, desks: [], agents };
    return this.#tables.update({ run: this.#run, status, now }, after);
  }

  #addFills(point: Draft<PointRow>): void {
    const { fills } = this.#record;
    const { nextMs } = this;
    while (this.#fillsShown < fills.length && fills[this.#fillsShown].timeMs < nextMs) {
      const { agent, instrument, side, price, qty } = fills[this.#fillsShown++];
      const market = this.#markets.findIndex(({ symbol }) => symbol === instrument);
      const { tick, lot } = this.#markets[market];
      const amounts = { priceTicks: Math.round(price / tick), lots: Math.round(qty / lot) };
      const member = this.#memberOfAgent.get(agent);
      this.#tables.fills.add({
        desk: null,
        agent: member?.track.name ?? agent,
        market,
        side,
        ...amounts,
        intent: null,
      });
      point[side === "buy" ? "buys" : "sells"]++;
      if (member !== undefined) member.fills++;
    }
  }

  #viewOf({ track, positions, fills }: ShownMember): AgentView {
    for (const position of positions) position.moveTo(this.#closeMs);
    const held = new Map(positions.map(({ symbol, qty }) => [symbol, qty]));
    return {
      name: track.name,
      desk: null,
      strategy: `weight ${percentText(track.weight)}`,
      count: 1,
      isAi: track.agents.some((agent) => this.#questions.hasAsked(agent)),
      profit: track.profit[this.#day].toFixed(8),
      positionLots: this.#markets.map(({ symbol, lot }) => Math.round((held.get(symbol) ?? 0) / lot)),
      fills,
      denied: null,
      state: "trading",
    };
  }
}
