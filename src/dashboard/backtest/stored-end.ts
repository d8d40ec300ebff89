// How a backtest has ended, as the dashboard's state. Orders and limits are not stored, so it has no desk.
import { basename, dirname } from "node:path";
import type { ChartReader } from "../../runs/charts/chart-reader.ts";
import type { AgentView, DashboardState, History, Row } from "../../runs/dashboard/state.ts";
import { storedTable } from "../../results/kinds/stored-table.ts";

/** Only a replay counts a backtest's events. No moment has a higher number than this. */
const END_EVENT = Number.MAX_SAFE_INTEGER;
const POINTS_MAX = 2_000;
export const NO_HISTORY: History = { bars: [], points: [], fills: [], intents: [], decisions: [], marks: [] };

export type StoredEnd = Pick<DashboardState, "run" | "now" | "history">;

export function endOfCharts(reader: ChartReader): StoredEnd {
  const { run, originMs, agents, lanes, overviews, points, lastFills } = reader.index;
  const rowsOf = (table: number): number[][] => reader.rows(table, [-Infinity, Infinity]);
  const at = (unixMs: number): Omit<Row, "id"> => ({ timeNs: (unixMs - originMs) * 1e6, event: END_EVENT });
  const bars = overviews.map((table, market) =>
    rowsOf(table).map(([timeMs, open, high, low, close]) => ({
      ...at(timeMs),
      market,
      open,
      high,
      low,
      close,
      lots: 0,
    })),
  );
  const fills = rowsOf(lastFills).map(([timeMs, lane, sign, price, qty]) => {
    const { member, market } = lanes[lane];
    const { tick, lot } = run.markets[market];
    const amounts = { priceTicks: Math.round(price / Number(tick)), lots: Math.round(qty / Number(lot)) };
    return {
      ...at(timeMs),
      desk: null,
      agent: member,
      market,
      side: sign > 0 ? "buy" : "sell",
      ...amounts,
      intent: null,
    } as const;
  });
  const markets = bars.map((own) => ({
    phase: "continuous",
    lastTicks: own.at(-1)?.close ?? null,
    bids: [],
    asks: [],
  }));
  const history = {
    ...NO_HISTORY,
    bars: numbered(bars.flat()),
    fills: numbered(fills),
    points: numbered(
      rowsOf(points).map(([timeMs, equity, buys, sells, ...profits]) => ({
        ...at(timeMs),
        equity: [equity],
        profits,
        positionLots: [],
        buys,
        sells,
      })),
    ),
  };
  return { run, now: { timeNs: run.durationNs, event: END_EVENT, markets, desks: [], agents }, history };
}

/** For a run without charts: the equity and the members' profits of each day. @throws {UserError} if a table is damaged */
export function endOfTables(folder: string): StoredEnd {
  const equity = storedTable(folder, "equity.csv");
  const byDay = Map.groupBy(storedTable(folder, "members.csv"), (row) => row["time"]);
  const name = basename(dirname(folder));
  const timeMsAt = (row: number): number => Date.parse(equity.at(row)?.["time"] ?? "") || 0;
  const [originMs, step] = [timeMsAt(0), Math.ceil(equity.length / POINTS_MAX)];
  const names = byDay
    .values()
    .next()
    .value?.map((row) => row["member"] ?? "");
  const points = equity.flatMap((row, at) => {
    if (at % step !== 0 && at !== equity.length - 1) return [];
    const value = Number(row["equity"]);
    const ofMembers = byDay.get(row["time"])?.map(({ profit }) => Number(profit)) ?? [];
    const profits = names === undefined ? [value - Number(equity[0]["equity"])] : ofMembers;
    const timeNs = (timeMsAt(at) - originMs) * 1e6;
    return { timeNs, event: END_EVENT, equity: [value], profits, positionLots: [], buys: 0, sells: 0 };
  });
  const lastProfits = [...byDay.values()].at(-1)?.map(({ profit }) => Number(profit)) ?? points.at(-1)?.profits;
  const agents = (names ?? [name]).map((each, at) => agentOf(each, lastProfits?.at(at)));
  const durationNs = (timeMsAt(-1) - originMs) * 1e6;
  const times = {
    startNs: originMs * 1e6,
    durationNs,
    barNs: Math.max(1e9, durationNs / Math.max(1, points.length - 1)),
  };
  return {
    run: {
      name,
      mode: "BACKTEST",
      isOnBars: true,
      seed: 0,
      agents: agents.length,
      ...times,
      markets: [],
      parameters: {},
    },
    now: { timeNs: durationNs, event: END_EVENT, markets: [], desks: [], agents },
    history: { ...NO_HISTORY, points: numbered(points) },
  };
}

function agentOf(name: string, profit: number | undefined): AgentView {
  const unknown = { positionLots: [], fills: null, denied: null };
  return {
    name,
    desk: null,
    strategy: name,
    count: 1,
    isAi: false,
    profit: profit?.toFixed(8) ?? null,
    ...unknown,
    state: "trading",
  };
}

function numbered<Fields extends object>(rows: readonly Fields[]): (Fields & { id: number })[] {
  return rows.map((row, id) => Object.assign(row, { id }));
}
