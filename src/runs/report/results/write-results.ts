import { appendFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { daysOf } from "../../performance/performance.ts";
import { type PlotColumns, plotColumnsOf } from "../../performance/plot-columns.ts";
import type { PortfolioResults } from "../../performance/portfolio-results.ts";
import type { Results } from "../../performance/results.ts";
import { resultsOf } from "../../performance/results.ts";
import type { RoundTrip, TrackFill, TrackRecord, WeightSeries } from "../../performance/track-record.ts";
import { resultsPage } from "./results-page.ts";
import { type DatedTrade, RecordDays } from "../../performance/record-days.ts";

/** Shorter runs write their finer curve to equity.csv. */
const DAILY_ROWS_FROM_DAYS = 7;
/** A million trades would not fit into one string. */
const TRADES_PER_WRITE = 10_000;
/** Columns that a table has only if some row needs them, with what the other rows then say. */
const RARE_COLUMNS = { dividends: 0, pointValue: 1, splitFactor: 1 };
const INSTRUMENT_COLUMNS = [
  "symbol",
  "profit",
  "contribution",
  "dividends",
  "fees",
  "funding",
  "traded",
  "trades",
  "winRate",
  "meanWeight",
  "lastWeight",
] as const;

type RareCells = { readonly [Name in keyof typeof RARE_COLUMNS]?: number | undefined };

/** Writes report.html and the CSV files into an existing folder. `resultsText` prints what it returns. */
export function writeResults(folder: string, record: TrackRecord): Results {
  const results = resultsOf(record);
  writeResultTables(folder, record);
  if (record.weights !== undefined)
    writePortfolioTables(folder, results.portfolio, record.weights, new RecordDays(record));
  writeFileSync(join(folder, "report.html"), resultsPage(results));
  return results;
}

/**
 * Writes trades.csv (closed trades only), trades.json, fills.csv, equity.csv and, if there are any, plots.csv.
 * New columns go last, because programs may read the others by their position.
 */
export function writeResultTables(folder: string, record: TrackRecord): void {
  const { timeMs, equity, drawdown, price, leadPrice } =
    daysOf(record) < DAILY_ROWS_FROM_DAYS ? record.curve : record.daily;
  const prices = leadPrice ? [leadPrice, price] : [price];
  const write = (file: string, head: string, rows: readonly string[]): void => writeCsv(join(folder, file), head, rows);
  const [ofTrades, ofFills] = [rareColumns(record.trades), rareColumns(record.fills)];
  const venue = record.fills.at(0)?.venue === undefined ? "" : ",venue";
  const days = new RecordDays(record);
  const trades = record.trades.map((trade) => days.dated(trade));
  const openTrades = record.openTrades.map((trade) => days.dated(trade));
  writeTradesJson(join(folder, "trades.json"), [...trades, ...openTrades]);
  write(
    "trades.csv",
    `entryTime,exitTime,agent,instrument,side,qty,entryPrice,exitPrice,fees,funding,profit,tag,exitReason${venue}${ofTrades.head},return,runUp,drawdown,entryDay,exitDay`,
    trades.map((trade) => `${tradeRow(trade)}${ofTrades.cells(trade)},${lastTradeCells(trade)}`),
  );
  write(
    "fills.csv",
    `time,agent,instrument,side,qty,price,fee,tag${venue}${ofFills.head},tradingDay`,
    record.fills.map((fill) => `${fillRow(fill)}${ofFills.cells(fill)},${days.ofFill(fill)}`),
  );
  write(
    "equity.csv",
    `time,equity,drawdown,price${leadPrice ? ",benchmark" : ""},tradingDay`,
    timeMs.map((time, point) =>
      csvRow([
        iso(time),
        equity[point],
        drawdown[point],
        ...prices.map((each) => each[point]),
        days.ofPoint(time, point),
      ]),
    ),
  );
  const plots = record.plotColumns ?? plotColumnsOf(record.plots ?? []);
  if (plots.blocks.length > 0) writePlots(join(folder, "plots.csv"), plots, days);
}

function writePlots(path: string, { lines, blocks }: PlotColumns, days: RecordDays): void {
  writeFileSync(path, "time,agent,name,value,tradingDay\n");
  for (const { line, timeMs, value } of blocks) {
    const rows = Array.from(line, (index, row) =>
      csvRow([iso(timeMs[row]), lines[index].agent, lines[index].name, value[row], days.ofClose(timeMs[row])]),
    );
    appendFileSync(path, `${rows.join("\n")}\n`);
  }
}

function writePortfolioTables(
  folder: string,
  { instruments }: PortfolioResults,
  { symbols, timeMs, rows }: WeightSeries,
  days: RecordDays,
): void {
  const results = instruments.map((result) => csvRow(INSTRUMENT_COLUMNS.map((name) => result[name] ?? NaN)));
  writeCsv(join(folder, "instruments.csv"), csvRow(INSTRUMENT_COLUMNS), results);
  const cell = (weight: number): number | string => (Number.isFinite(weight) ? Math.round(weight * 1e6) / 1e6 : "");
  writeCsv(
    join(folder, "weights.csv"),
    csvRow(["time", ...symbols, "tradingDay"]),
    rows.map((row, point) => `${iso(timeMs[point])},${row.map(cell).join(",")},${days.ofClose(timeMs[point])}`),
  );
}

function writeTradesJson(path: string, trades: readonly DatedTrade[]): void {
  writeFileSync(path, "[");
  for (let first = 0; first < trades.length; first += TRADES_PER_WRITE) {
    const lines = trades.slice(first, first + TRADES_PER_WRITE).map((trade) => `\n${JSON.stringify(trade)}`);
    appendFileSync(path, (first === 0 ? "" : ",") + lines.join(","));
  }
  appendFileSync(path, "\n]\n");
}

function writeCsv(path: string, head: string, rows: readonly string[]): void {
  writeFileSync(path, `${[head, ...rows].join("\n")}\n`);
}

function rareColumns(rows: readonly RareCells[]): { head: string; cells: (row: RareCells) => string } {
  const names = (Object.keys(RARE_COLUMNS) as (keyof RareCells)[]).filter((name) =>
    rows.some((row) => row[name] !== undefined && row[name] !== RARE_COLUMNS[name]),
  );
  return {
    head: ["", ...names].join(","),
    cells: (row) => names.map((name) => `,${numberCell(row[name] ?? RARE_COLUMNS[name])}`).join(""),
  };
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

function lastTradeCells(trade: DatedTrade): string {
  const shares = [trade.return, trade.runUp, trade.drawdown].map((share = NaN) => Number(share.toFixed(12)));
  return csvRow([...shares, trade.entryDay, trade.exitDay]);
}

function fillRow({ timeMs, agent, instrument, side, qty, price, fee, exit, tag, venue }: TrackFill): string {
  return csvRow([
    iso(timeMs),
    agent,
    instrument,
    side,
    qty,
    price,
    fee,
    exit ?? tag ?? "",
    ...(venue === undefined ? [] : [venue]),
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
