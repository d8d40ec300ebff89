import { z } from "zod";
import { tradeViews } from "../../runs/dashboard/trades/trade-chart.ts";
import type { TradeChart, TradeList, TradeSource } from "../../runs/dashboard/trades/trade-views.ts";
import { hasFile, readRunJson } from "../../runs/kinds/run-files.ts";
import { type StoredRow, storedTable } from "../../runs/kinds/stored-table.ts";
import type { RoundTrip } from "../../runs/performance/track-record.ts";

const POINTS_MAX = 2_000;
const TRIPS = z.array(z.custom<RoundTrip>((trip) => z.object({ entryMs: z.number() }).safeParse(trip).success));

/** The trades and the equity of a run that cannot be replayed, from its files. They hold no candles, stops or indicators. */
export class StoredTrades implements TradeSource {
  readonly #folder: string;
  #list: TradeList | undefined;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** @throws {UserError} if a file is damaged */
  list(): TradeList {
    this.#list ??= listOf(this.#folder);
    return this.#list;
  }

  chart(): TradeChart {
    return { candles: [], exits: [], fills: [], isCut: false };
  }
}

export function hasStoredTrades(folder: string): boolean {
  return hasFile(folder, "trades.csv");
}

function listOf(folder: string): TradeList {
  const equity = storedTable(folder, "equity.csv").map((row) => [msOf(row["time"]), Number(row["equity"])]);
  const [originMs, startingEquity] = equity.at(0) ?? [0, 0];
  const step = Math.ceil(equity.length / POINTS_MAX);
  const curve = equity
    .filter((_, at) => at % step === 0 || at === equity.length - 1)
    .map(([timeMs, value]) => [timeMs - originMs, value - startingEquity] as const);
  // Before 0.2.0 there was only trades.csv, which lacks the open trades.
  const trips = hasFile(folder, "trades.json")
    ? readRunJson(folder, "trades.json", TRIPS)
    : storedTable(folder, "trades.csv").map((row) => tripOf(row));
  const trades = tradeViews(
    trips.map((trip) => Object.assign(trip, { entryMs: trip.entryMs - originMs, exitMs: trip.exitMs - originMs })),
  );
  return { originMs, trades, curve, problems: [] };
}

function tripOf(row: StoredRow): RoundTrip {
  return {
    agent: row["agent"] ?? "",
    instrument: row["instrument"] ?? "",
    side: row["side"] === "short" ? "short" : "long",
    entryMs: msOf(row["entryTime"]),
    exitMs: msOf(row["exitTime"]),
    qty: Number(row["qty"]),
    entryPrice: Number(row["entryPrice"]),
    exitPrice: Number(row["exitPrice"]),
    fees: Number(row["fees"]),
    funding: Number(row["funding"]),
    profit: Number(row["profit"]),
    tag: row["tag"] || undefined,
    exitReason: row["exitReason"] || "closed",
  };
}

function msOf(cell = ""): number {
  return Date.parse(cell);
}
