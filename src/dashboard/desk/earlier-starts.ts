import { existsSync } from "node:fs";
import { join } from "node:path";
import { parseClientOrderId } from "../../desk/execution/client-order-id.ts";
import { decisionListener } from "../../runs/dashboard/decision-rows.ts";
import { belowZero } from "../../runs/dashboard/reduce.ts";
import { DECISIONS_FILE, readSteps } from "../../runs/decisions/decision-file.ts";
import { HistoryTables } from "../../runs/dashboard/history-tables.ts";
import type { DashboardState, History, IntentRow } from "../../runs/dashboard/state.ts";
import type { EquityRow, FillRow } from "../../results/summary/session-results.ts";
import { resultRows, sampledEquity } from "../trades/result-rows.ts";

export interface DeskResultsPlace {
  readonly folder: string;
  readonly epoch: number;
}

/** With ids that end at -1, so that the rows of this start follow them. */
export type EarlierStarts = Pick<History, "bars" | "points" | "fills" | "decisions">;

/** What a desk's results know of the time before this start. Candles are made of the quotes of its valuations. */
export async function earlierStarts(
  { folder, epoch }: DeskResultsPlace,
  { run, now, history }: DashboardState,
): Promise<EarlierStarts> {
  const [desk] = now.desks;
  const clock = { events: 0, nowNs: 0 };
  const tables = new HistoryTables(clock);
  for await (const row of resultRows<EquityRow>(folder, "equity")) {
    if (row.epoch >= epoch || row.timeNs >= (history.bars.at(0)?.timeNs ?? now.timeNs)) break;
    clock.nowNs = row.timeNs;
    for (const [market, { symbol, quote, tick }] of run.markets.entries()) {
      const [bid = 0, ask = 0] = row.quotes?.[symbol] ?? [];
      if (quote === desk.asset && bid * ask > 0)
        tables.addPrice(market, Math.round((bid + ask) / 2 / Number(tick)), 0, run.barNs);
    }
  }
  const points = (await sampledEquity(folder, now.timeNs))
    .filter((row) => row.epoch < epoch)
    .map(({ timeNs, equity, agents }) => {
      const profits = now.agents.map(({ name }) => Number(agents[name] ?? 0));
      return tables.points.add(
        { equity: [Number(equity)], profits, positionLots: [run.markets.map(() => 0)], buys: 0, sells: 0 },
        timeNs,
      );
    });
  const changes = points.map(() => run.markets.map(() => 0));
  const intentOf = intentFinder(desk.name, history.intents);
  for (const file of ["fills", "transfers"] as const)
    for await (const { agent, side, timeNs, ...row } of resultRows<FillRow>(folder, file)) {
      if (row.epoch >= epoch) break;
      const market = run.markets.findIndex(({ venue, symbol }) => venue === row.venue && symbol === row.symbol);
      if (market < 0) continue;
      const { tick, lot } = run.markets[market];
      const [priceTicks, lots] = [Number(row.price) / Number(tick), Number(row.qty) / Number(lot)].map(Math.round);
      if (file === "fills")
        tables.fills.add(
          { desk: desk.name, agent, market, side, priceTicks, lots, intent: intentOf(row.clientOrderId, timeNs) },
          timeNs,
        );
      const at = points.findIndex((point) => point.timeNs >= timeNs);
      if (at >= 0) changes[at][market] += side === "buy" ? lots : -lots;
      if (at >= 0 && file === "fills") points[at][`${side}s`]++;
    }
  for (const [at, point] of points.entries())
    point.positionLots = [
      changes[at].map((lots, market) => lots + (at === 0 ? 0 : points[at - 1].positionLots[0][market])),
    ];
  const steps = join(folder, DECISIONS_FILE);
  const startNs = history.decisions.at(0)?.timeNs ?? now.timeNs;
  const addStep = decisionListener(desk.name, tables);
  if (existsSync(steps))
    await readSteps(steps, (step) => {
      clock.nowNs = step.atNs;
      if (step.atNs < startNs) addStep(step);
    });
  const rows = tables.since(0);
  return {
    bars: belowZero(rows.bars),
    points: belowZero(rows.points),
    fills: belowZero(rows.fills),
    decisions: belowZero(rows.decisions),
  };
}

/** Finds the id of a fill's order among the rows of earlier starts. An order that was replaced has several rows. */
function intentFinder(desk: string, intents: readonly IntentRow[]): (id: string, timeNs: number) => number | null {
  const filled = intents.filter(({ id, order, filledLots }) => id < 0 && order !== undefined && filledLots > 0);
  const byOrder = Map.groupBy(filled, ({ order }) => order);
  return (clientOrderId, timeNs) => {
    const rows = byOrder.get(parseClientOrderId(desk, clientOrderId)?.order) ?? [];
    return (rows.findLast((row) => row.timeNs <= timeNs) ?? rows.at(0))?.id ?? null;
  };
}
