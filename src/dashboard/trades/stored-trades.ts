// A run's `trades.json`, with times that count from the run's start.
import { readSync, statSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { UserError } from "../../core/errors.ts";
import type { ChartReader } from "../../runs/charts/chart-reader.ts";
import type { TradeLabel } from "../../runs/charts/trade-index.ts";
import { tradesInMemory } from "../../runs/dashboard/trades/trade-list.ts";
import type { Trades } from "../../runs/dashboard/trades/trade-views.ts";
import { hasFile, readRunJson, regularFile } from "../../results/kinds/run-files.ts";
import { type StoredRow, storedTable } from "../../results/kinds/stored-table.ts";
import { pairsJoined } from "../../results/performance/hedged-trades.ts";
import type { RoundTrip } from "../../results/performance/track-record.ts";
import { openWhileUsed } from "../../store/scratch-file.ts";

const FILE = "trades.json";
const TRIP = z.custom<RoundTrip>((trip) => z.object({ entryMs: z.number() }).safeParse(trip).success);

export type TradesOfFile = Pick<Trades, "index" | "members" | "at">;

/** Reads a trade only when it is shown. @returns undefined unless the file is the one that `charts.bin` describes */
export function indexedTrades(folder: string, reader: ChartReader): TradesOfFile | undefined {
  const { trades, tradesBytes, labels, agents, originMs } = reader.index;
  const path = join(folder, FILE);
  if (statSync(path, { throwIfNoEntry: false })?.size !== tradesBytes) return undefined;
  const file = openWhileUsed(regularFile(path));
  const [offsets, lengths, entryMs, exitMs, profit, label, twins] = reader.columns(trades);
  for (const timesMs of [entryMs, exitMs]) for (let at = 0; at < timesMs.length; at++) timesMs[at] -= originMs;
  let read: TradeLabel[] | undefined;
  return {
    index: { entryMs, exitMs, profit, label, twins, labels: () => (read ??= reader.json(labels) as TradeLabel[]) },
    members: agents.map(({ name }) => name),
    at: (place) => {
      const line = Buffer.alloc(lengths[place]);
      readSync(file.fd, line, 0, line.length, offsets[place]);
      try {
        return sinceOrigin(JSON.parse(line.toString()) as RoundTrip, originMs);
      } catch {
        throw new UserError(`${path} is damaged in line ${place + 2}`);
      }
    },
  };
}

/**
 * Reads all trades. Before 0.2.0 there was only trades.csv, which lacks the open ones, and before 0.5.0 a pair was two.
 * @throws {UserError} if the files are missing or damaged
 */
export function allTrades(folder: string, originMs: number): TradesOfFile {
  if (!hasFile(folder, FILE) && !hasFile(folder, "trades.csv")) throw new UserError(`${join(folder, FILE)} is missing`);
  const trips = hasFile(folder, FILE)
    ? readRunJson(folder, FILE, z.array(TRIP))
    : storedTable(folder, "trades.csv").map((row) => tripOf(row));
  const whole = trips.some(({ legs }) => legs !== undefined) ? trips : pairsJoined(trips);
  return tradesInMemory(whole.map((trip) => sinceOrigin(trip, originMs)));
}

function sinceOrigin(trip: RoundTrip, originMs: number): RoundTrip {
  return {
    ...trip,
    entryMs: trip.entryMs - originMs,
    exitMs: trip.exitMs - originMs,
    exits: trip.exits?.map((levels) => ({ ...levels, timeMs: levels.timeMs - originMs })),
    legs: trip.legs?.map((leg) => sinceOrigin(leg, originMs)),
  };
}

function tripOf(row: StoredRow): RoundTrip {
  return {
    agent: row["agent"] ?? "",
    member: row["member"],
    instrument: row["instrument"] ?? "",
    side: row["side"] === "short" ? "short" : "long",
    entryMs: Date.parse(row["entryTime"] ?? ""),
    exitMs: Date.parse(row["exitTime"] ?? ""),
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
