import { isOfEarlierEdition } from "../../core/edition.ts";
import { errorText, UserError } from "../../core/errors.ts";
import { timeText } from "../../data/time/bar-time.ts";
import { hasFile } from "../../results/kinds/run-files.ts";
import { storedTable } from "../../results/kinds/stored-table.ts";
import type { TrackFill } from "../../results/performance/track-record.ts";
import { withConsole } from "../host/agent-console.ts";
import { firstDifference, OrderTape, resultHash } from "../orders/order-tape.ts";
import { type BacktestRecord, runBacktest } from "../run-backtest.ts";
import type { BacktestManifest } from "./backtest-manifest.ts";
import { reloadInputs } from "./reload-inputs.ts";

/** fills.csv has 14 digits of each number. */
const RELATIVE_TOLERANCE = 1e-12;

/** The first difference between a stored backtest and its rerun. */
export interface BacktestDifference {
  /** Left out if the rerun has failed, or only the equity differs. */
  readonly timeMs?: number;
  readonly reason: string;
}

export type BacktestRerun =
  | { readonly record: BacktestRecord; readonly difference?: undefined }
  | { readonly record?: undefined; readonly difference: BacktestDifference };

/**
 * Runs a stored backtest again, and compares its orders, its fills and each day's equity.
 * @throws {UserError} if a backtest of today's edition cannot be run. For an earlier one, that is a difference.
 */
export async function rerunBacktest(
  manifest: BacktestManifest,
  folder: string,
  options: Parameters<typeof reloadInputs>[2],
): Promise<BacktestRerun> {
  const tape = new OrderTape();
  let record: BacktestRecord;
  try {
    const inputs = await withConsole("nowhere", () => reloadInputs(manifest, folder, options));
    record = await withConsole("nowhere", () =>
      runBacktest({ plots: "none", ...manifest.settings, ...inputs, onCommand: tape.onCommand }),
    );
  } catch (error) {
    if (!(error instanceof UserError) || !isOfEarlierEdition(manifest)) throw error;
    return { difference: { reason: errorText(error) } };
  }

  const ordersMs = firstDifference(manifest.orders, tape.checkpoints);
  const isSameResult = resultHash(record) === manifest.result;
  const fillsMs = isSameResult ? undefined : firstOtherFillMs(folder, record.fills);
  if (ordersMs !== undefined && ordersMs <= (fillsMs ?? Infinity))
    return { difference: { timeMs: ordersMs, reason: `it sent other orders by ${timeText(ordersMs)}` } };
  if (fillsMs !== undefined)
    return { difference: { timeMs: fillsMs, reason: `its fills differ from ${timeText(fillsMs)} on` } };
  return isSameResult ? { record } : { difference: { reason: "its fills or equity differ" } };
}

/** The time of the first fill that differs from fills.csv; undefined if none does, or the file cannot tell. */
function firstOtherFillMs(folder: string, fills: readonly TrackFill[]): number | undefined {
  if (!hasFile(folder, "fills.csv")) return undefined;
  const rows = storedTable(folder, "fills.csv");
  for (let at = 0; at < Math.max(rows.length, fills.length); at++) {
    const row = rows.at(at);
    const fill = fills.at(at);
    const storedMs = row === undefined ? Infinity : Date.parse(row["time"] ?? "");
    const isSame =
      row !== undefined &&
      fill !== undefined &&
      storedMs === Math.floor(fill.timeMs) &&
      row["side"] === fill.side &&
      (["qty", "price", "fee"] as const).every((name) => isClose(Number(row[name]), fill[name]));
    if (Number.isNaN(storedMs)) return undefined;
    if (!isSame) return Math.min(storedMs, fill?.timeMs ?? Infinity);
  }
  return undefined;
}

function isClose(stored: number, value: number): boolean {
  return Math.abs(stored - value) <= RELATIVE_TOLERANCE * Math.abs(value);
}
