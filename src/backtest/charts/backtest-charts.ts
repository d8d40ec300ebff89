import type { Market } from "../../agents/market.ts";
import type { SeriesLog } from "../../agents/strategy/indicators/series-values.ts";
import { powerOfTen } from "../../core/decimal.ts";
import { newSpool } from "../../runs/charts/block-spool.ts";
import { type ChartIndex, CHARTS_FORMAT, type StoredLane, type StoredLines } from "../../runs/charts/chart-file.ts";
import { BLOCK_ROWS_MAX, TableWriter } from "../../runs/charts/table-writer.ts";
import type { RecordedCharts } from "../../runs/charts/write-charts.ts";
import { BACKTEST_BARS_MAX, ROWS_MAX } from "../../runs/dashboard/reduce.ts";
import type { AgentView, RunInfo } from "../../runs/dashboard/state.ts";
import { percentText } from "../../core/figure-text.ts";
import { netProfit } from "../../results/performance/performance.ts";
import { plotColumnsOf } from "../../results/performance/plot-columns.ts";
import type { TrackFill } from "../../results/performance/track-record.ts";
import { hasAnswerers } from "../advice/advised.ts";
import type { BacktestRecord } from "../backtest-record.ts";
import type { Sleeve } from "../engine/sleeve.ts";
import type { Stage } from "../engine/stage.ts";
import { CandleTable, type Overview } from "./candle-table.ts";
import { overviewPoints } from "./overview-points.ts";

/** Each table waits with one block in memory, so a wide portfolio has shorter blocks. */
const WIDE = { marketsMin: 20, blockRows: 512 };

/** One agent in one market, while it trades. */
interface Lane {
  readonly agent: string;
  readonly stage: Stage;
  readonly sleeve: Sleeve;
  readonly candles: CandleTable;
  readonly lines: StoredLines[];
}

/** Records a backtest's candles, indicators, plots and fills for `charts.bin`. */
export class BacktestCharts {
  readonly #spool = newSpool();
  readonly #tables = new Map<TableWriter, number>();
  readonly #lanes: Lane[] = [];
  /** By symbol and interval: bars that are simply the data's, which the members of a swarm share. */
  readonly #ofData = new Map<string, CandleTable>();
  /** Strategies that decide on order books alone. The overview shows the market's chart for them. */
  readonly #withoutBars = new Set<Stage>();
  #overview: Overview | undefined;
  #blockRows = BLOCK_ROWS_MAX;

  /** See `BacktestOptions.onStage`. */
  readonly onStage = (stage: Stage, sleeves: readonly Sleeve[]): void => {
    const overview = (this.#overview ??= overviewOf(stage));
    const byMarket = new Map(sleeves.map((sleeve) => [sleeve.desk.market, sleeve]));
    if (sleeves.length >= WIDE.marketsMin) this.#blockRows = WIDE.blockRows;
    for (const { name: agent, markets, universe } of stage.agents) {
      const lanes = new Map<Market, Lane>();
      for (const sleeve of markets.flatMap((market) => byMarket.get(market) ?? [])) {
        const { market } = sleeve.desk;
        const open = (): CandleTable => new CandleTable(this.#open, market, overview, stage.startMs);
        // Rows that are played as they are may pass the strategy by, and cost less when they are copied at the end.
        const isOfData = universe === undefined || sleeve.loop.isRowABar;
        const key = `${sleeve.terms.bars.symbol} ${stage.barMs}`;
        const candles = isOfData ? this.#ofData.getOrInsertComputed(key, open) : open();
        if (!isOfData) universe.seriesOf(market).follow(candles);
        lanes.set(market, { agent, stage, sleeve, candles, lines: [] });
      }
      for (const lane of lanes.values()) {
        this.#lanes.push(lane);
        lane.sleeve.host.agent.onFollow = ({ hasOnBar }) => void (hasOnBar || this.#withoutBars.add(stage));
      }
      universe?.logLines((market, names) => {
        const table = this.#open([1, ...names.map(() => 1)]);
        lanes.get(market)?.lines.push({ names, table: this.#placeOf(table), lasts: true });
        return new LineLog(table, names.length + 1);
      });
    }
  };

  /** Call it once, with the record of the run that it has watched. */
  finish(record: BacktestRecord): RecordedCharts {
    const overview = this.#overview ?? overviewOf(this.#lanes[0].stage);
    const { startMs, endMs, barMs, members, fills } = record;
    for (const [candles, [{ sleeve, stage }]] of Map.groupBy(this.#lanes, (lane) => lane.candles))
      candles.finish(sleeve.terms, stage.barMs, endMs);
    const leads = Array.from(Map.groupBy(this.#lanes, symbolOf).values(), ([first]) => first);
    const places = new Map(leads.map((lane, market) => [symbolOf(lane), market]));
    const plots = this.#plotsOf(record);
    const exitReasons = [...new Set(fills.map(({ exit }) => exit))].filter((exit) => exit !== undefined);
    const fillTables = this.#lanes.map(({ sleeve }) => this.#open([1, 1, ...scalesOf(sleeve), 1]));
    const laneOf = this.#laneFinder();
    for (const fill of fills) {
      const reason = fill.exit === undefined ? -1 : exitReasons.indexOf(fill.exit);
      fillTables[laneOf(fill)].add([fill.timeMs, signOf(fill), fill.price, fill.qty, reason]);
    }
    const lanes = this.#lanes.map((lane, at): StoredLane => ({
      agent: lane.agent,
      member: members === undefined ? record.name : lane.stage.name,
      instrument: symbolOf(lane),
      market: places.get(symbolOf(lane)) ?? 0,
      candles: this.#placeOf(lane.candles.candles),
      lines: [...lane.lines, ...(plots.get(lane.agent) ?? [])],
      fills: this.#placeOf(fillTables[at]),
    }));
    const rowMs = leads[0].sleeve.terms.bars.intervalMs;
    const lastFills = fills
      .slice(-ROWS_MAX.fills)
      .map((fill) => [fill.timeMs, laneOf(fill), signOf(fill), fill.price, fill.qty]);
    const index = {
      format: CHARTS_FORMAT,
      run: runInfoOf(record, leads, { ...overview, rowMs }),
      originMs: overview.originMs,
      startMs,
      endMs,
      barMs,
      rowMs,
      agents: this.#agentsOf(record, lanes, laneOf, leads.length),
      lanes,
      exitReasons,
      overviews: leads.map(({ candles }) => this.#placeOf(candles.merged)),
      points: this.#tableOf(overviewPoints(record, overview), 4 + (members?.length ?? 1)),
      lastFills: this.#tableOf(lastFills, 5),
    };
    const tables = Array.from(this.#tables.keys(), (table) => table.finish());
    return { index: { ...index, tables }, spool: this.#spool };
  }

  readonly #open = (scales: readonly number[]): TableWriter => {
    const table = new TableWriter(this.#spool, scales, this.#blockRows);
    this.#tables.set(table, this.#tables.size);
    return table;
  };

  #placeOf(table: TableWriter): number {
    return this.#tables.get(table) ?? -1;
  }

  #tableOf(rows: Iterable<readonly number[]>, width: number): number {
    const table = this.#open(Array.from({ length: width }, () => 1));
    for (const row of rows) table.add(row);
    return this.#placeOf(table);
  }

  #laneFinder(): (fill: TrackFill) => number {
    const byAgent = new Map<string, Map<string, number>>();
    for (const [at, lane] of this.#lanes.entries())
      byAgent.getOrInsertComputed(lane.agent, () => new Map()).set(symbolOf(lane), at);
    return ({ agent, instrument }) => byAgent.get(agent)?.get(instrument) ?? -1;
  }

  /** By agent. */
  #plotsOf({ plotColumns, plots = [] }: BacktestRecord): Map<string, StoredLines[]> {
    const { lines, blocks } = plotColumns ?? plotColumnsOf(plots);
    const tables = lines.map(() => this.#open([1, 1]));
    for (const { line, timeMs, value } of blocks) {
      for (let row = 0; row < line.length; row++) {
        const table = tables[line[row]];
        const at = table.nextRow();
        table.cells[at] = timeMs[row];
        table.cells[at + 1] = value[row];
      }
    }
    const byAgent = new Map<string, StoredLines[]>();
    for (const [at, { agent, name }] of lines.entries())
      byAgent.getOrInsert(agent, []).push({ names: [name], table: this.#placeOf(tables[at]), lasts: false });
    return byAgent;
  }

  #agentsOf(
    record: BacktestRecord,
    lanes: ChartIndex["lanes"],
    laneOf: (fill: TrackFill) => number,
    marketCount: number,
  ): AgentView[] {
    const { name, members, fills } = record;
    const fillCounts = lanes.map(() => 0);
    for (const fill of fills) fillCounts[laneOf(fill)]++;
    const listed = members?.map((member) => ({
      name: member.name,
      strategy: `weight ${percentText(member.weight)}`,
      profit: member.profit.at(-1) ?? 0,
    })) ?? [{ name, strategy: name, profit: netProfit(record) }];
    return listed.map((each) => {
      const own = [...lanes.keys()].filter((at) => lanes[at].member === each.name);
      const { stage } = this.#lanes[own[0]];
      const positionLots = Array.from({ length: marketCount }, () => 0);
      for (const at of own) positionLots[lanes[at].market] += this.#lanes[at].sleeve.desk.account.lots;
      return {
        ...each,
        desk: null,
        count: 1,
        isAi: stage.options.cast !== undefined || hasAnswerers(stage.options.agent),
        profit: each.profit.toFixed(8),
        positionLots,
        fills: own.reduce((sum, at) => sum + fillCounts[at], 0),
        denied: null,
        state: "trading",
        ...(!this.#withoutBars.has(stage) && {
          charts: { markets: own.map((at) => lanes[at].market), intervalMs: stage.barMs, hasOnBook: false },
        }),
      };
    });
  }
}

class LineLog implements SeriesLog {
  readonly #table: TableWriter;
  readonly #width: number;

  constructor(table: TableWriter, width: number) {
    this.#table = table;
    this.#width = width;
  }

  add(rows: ArrayLike<number>, from: number): void {
    const table = this.#table;
    if (rows[from] <= table.lastKey) return;
    const at = table.nextRow();
    for (let column = 0; column < this.#width; column++) table.cells[at + column] = rows[from + column];
  }

  dropAfter(closeMs: number): void {
    this.#table.dropAfter(closeMs);
  }
}

/** It is the same for each member of a swarm, since it follows from all the data. */
function overviewOf({ options, originMs: ownOriginMs, barMs, toMs, bookPeriod }: Stage): Overview {
  const traded = [options.bars, ...(options.others ?? [])].filter(({ role }) => role === undefined);
  const originMs = options.zeroMs ?? Math.min(ownOriginMs, ...traded.map(({ firstMs }) => firstMs));
  const lastMs = Math.min(toMs, bookPeriod?.toMs ?? Math.max(...traded.map((bars) => bars.lastMs)));
  const stepMs = Math.max(1_000, barMs);
  const barsMax = Math.max(1, Math.min(ROWS_MAX.points, Math.floor(BACKTEST_BARS_MAX / traded.length)) - 1);
  return { originMs, barMs: Math.ceil((lastMs - originMs + stepMs) / barsMax / stepMs) * stepMs };
}

/** @param leads the first lane of each market */
function runInfoOf(
  { name, currency, members, endMs }: BacktestRecord,
  leads: readonly Lane[],
  overview: Overview & { readonly rowMs: number },
): RunInfo {
  // A moment of the replay is dated by the opening of its row.
  const lastOpenMs = endMs - overview.rowMs;
  return {
    name,
    mode: "BACKTEST",
    isOnBars: true,
    currency,
    ...(members && { isSwarm: true }),
    seed: leads[0].stage.settings.seed,
    agents: members?.length ?? 1,
    startNs: overview.originMs * 1e6,
    durationNs: Math.max(0, lastOpenMs - overview.originMs) * 1e6,
    barNs: overview.barMs * 1e6,
    markets: leads.map((lane) => {
      const { symbol, quote, tick, lot } = lane.sleeve.desk.market.instrument;
      const venue = lane.sleeve.terms.bars.venue ?? "backtest";
      return { venue, symbol, quote, tick: tick.text, lot: lot.text };
    }),
    parameters: {},
  };
}

/** As fills and trades have it: with its venue, where the symbol is ambiguous. */
function symbolOf({ sleeve }: Lane): string {
  return sleeve.terms.bars.symbol;
}

function scalesOf({ desk }: Sleeve): number[] {
  const { tick, lot } = desk.market.instrument;
  return [powerOfTen(tick.scale), powerOfTen(lot.scale)];
}

function signOf({ side }: TrackFill): number {
  return side === "buy" ? 1 : -1;
}
