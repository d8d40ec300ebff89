import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { daysOf } from "../../performance/performance.ts";
import type { Results } from "../../performance/results.ts";
import { resultsOf } from "../../performance/results.ts";
import type { RoundTrip, TrackRecord } from "../../performance/track-record.ts";
import { resultsPage } from "./results-page.ts";

/** Shorter runs write their finer curve to equity.csv. */
const DAILY_ROWS_FROM_DAYS = 7;

/** Writes report.html and the CSV files into an existing folder. `resultsText` prints what it returns. */
export function writeResults(folder: string, record: TrackRecord): Results {
  const results = resultsOf(record);
  writeResultTables(folder, record);
  writeFileSync(join(folder, "report.html"), resultsPage(results));
  return results;
}

/** Writes trades.csv (closed trades only), fills.csv, equity.csv and, if there are any, plots.csv. */
export function writeResultTables(folder: string, record: TrackRecord): void {
  const { timeMs, equity, drawdown, price, leadPrice } =
    daysOf(record) < DAILY_ROWS_FROM_DAYS ? record.curve : record.daily;
  const prices = leadPrice ? [leadPrice, price] : [price];
  const write = (file: string, head: string, rows: readonly string[]): void =>
    writeFileSync(join(folder, file), `${[head, ...rows].join("\n")}\n`);
  const venue = record.fills.at(0)?.venue === undefined ? "" : ",venue";
  write(
    "trades.csv",
    `entryTime,exitTime,agent,instrument,side,qty,entryPrice,exitPrice,fees,funding,profit,tag,exitReason${venue}`,
    record.trades.map(tradeRow),
  );
  write(
    "fills.csv",
    `time,agent,instrument,side,qty,price,fee,tag${venue}`,
    record.fills.map((fill) =>
      csvRow([
        iso(fill.timeMs),
        fill.agent,
        fill.instrument,
        fill.side,
        fill.qty,
        fill.price,
        fill.fee,
        fill.exit ?? fill.tag ?? "",
        ...(fill.venue === undefined ? [] : [fill.venue]),
      ]),
    ),
  );
  write(
    "equity.csv",
    `time,equity,drawdown,price${leadPrice ? ",benchmark" : ""}`,
    timeMs.map((time, point) =>
      csvRow([iso(time), equity[point], drawdown[point], ...prices.map((each) => each[point])]),
    ),
  );
  const plots = record.plots?.map((point) => csvRow([iso(point.timeMs), point.agent, point.name, point.value])) ?? [];
  if (plots.length > 0) write("plots.csv", "time,agent,name,value", plots);
}

function tradeRow(trade: RoundTrip): string {
  const { entryMs, exitMs, agent, instrument, side, qty, entryPrice, exitPrice, fees, funding, profit } = trade;
  return csvRow([
    iso(entryMs),
    iso(exitMs),
    agent,
    instrument,
    side,
    qty,
    entryPrice,
    exitPrice,
    fees,
    funding,
    Number(profit.toFixed(9)),
    trade.tag ?? "",
    trade.exitReason ?? "",
    ...(trade.venue === undefined ? [] : [trade.venue]),
  ]);
}

export function csvRow(cells: readonly (string | number)[]): string {
  return cells.map((cell) => (typeof cell === "string" ? textCell(cell) : numberCell(cell))).join(",");
}

/** A leading apostrophe stops a spreadsheet from running a name as a formula. */
function textCell(text: string): string {
  const inert = /^[=+\-@\t\r]/.test(text) ? `'${text}` : text;
  return /[",\r\n]/.test(inert) ? `"${inert.replaceAll('"', '""')}"` : inert;
}

/** Fourteen digits hide the noise of floating point. */
function numberCell(value: number): string {
  return Number.isFinite(value) ? String(Number(value.toPrecision(14))) : "";
}

function iso(timeMs: number): string {
  return new Date(timeMs).toISOString().replace(".000", "");
}
