import { z } from "zod";
import { UserError } from "../../core/errors.ts";
import { shownTrade, tradeList, tradesInMemory } from "../../runs/dashboard/trades/trade-list.ts";
import type { ShownTrade, TradeList, TradeSource } from "../../runs/dashboard/trades/trade-views.ts";
import type { DashboardSource } from "../source.ts";

const COUNT = z.coerce.number().int().nonnegative();
const QUERY = z.object({
  order: z.enum(["latest", "best", "worst"]).exactOptional(),
  search: z.string().exactOptional(),
  member: z.string().exactOptional(),
  first: COUNT.exactOptional(),
  key: z.string().exactOptional(),
  leg: COUNT.exactOptional(),
  timeMs: z.coerce.number().exactOptional(),
  instrument: z.string().default(""),
  venue: z.string().optional(),
  agent: z.string().optional(),
});

/** Answers `/api/trades` and `/api/trade`. @throws {UserError} */
export async function tradesFor(
  { trades, status }: DashboardSource,
  { pathname, searchParams }: URL,
): Promise<TradeList | ShownTrade> {
  const parsed = QUERY.safeParse(Object.fromEntries(searchParams));
  if (!parsed.success)
    throw new UserError(`${String(parsed.error.issues[0].path[0])}: ${parsed.error.issues[0].message}`);
  const { timeMs, instrument, venue, agent, ...query } = parsed.data;
  const desk = searchParams.get("desk");
  const source = trades ?? withoutTrades(status.phase === "running");
  if (pathname === "/api/trades") return tradeList(await source.trades(desk), query);
  return shownTrade(source, desk, {
    ...query,
    ...(timeMs !== undefined && { fill: { timeMs, instrument, venue, agent } }),
  });
}

function withoutTrades(isRunning: boolean): TradeSource {
  const problems = isRunning
    ? ["A desk in a served market keeps no results. Start it with --results to see its trades."]
    : [];
  return {
    trades: () => ({ ...tradesInMemory([]), originMs: null, problems }),
    chart: () => ({ candles: [], exits: [], fills: [], isCut: false }),
  };
}
