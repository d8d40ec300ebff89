import { UserError } from "../../core/errors.ts";
import { splitFields } from "../../store/import/delimited-text.ts";
import { LineReader, OVERLONG, pushLines, readHead, type TextSource } from "../../store/import/line-reader.ts";
import type { LineHandler } from "../../store/import/line-splitter.ts";
import { excerpt } from "../../store/import/quarantine.ts";
import { dataFields, detectLayout, type TableLayout } from "../../store/import/table-layout.ts";
import { findColumns, type BarColumns, withPriceOrder } from "./bar-columns.ts";
import type { BarOptions } from "./bar-types.ts";
import { readNumber, YEAR_LAST } from "./field-text.ts";
import { withoutJson } from "./json-table.ts";
import { type Reading, TableReader } from "./table-reader.ts";

/** Enough to see a table's dialect, and cheap beside reading it. */
const LAYOUT_LINES = 200;

interface TextTable {
  readonly source: TextSource;
  readonly layout: TableLayout;
  readonly columns: BarColumns;
  /** From yfinance's second header line. */
  readonly ticker: string | undefined;
}

/** Recognises candles, trades or funding rates in delimited text or in JSON. */
export async function textTable(text: TextSource): Promise<TextTable | undefined> {
  const start = await readHead(text);
  const source = withoutJson(text, start);
  const head = (source === text ? start : await readHead(source)).slice(0, LAYOUT_LINES);
  let layout = detectLayout(widened(head));
  let columns = findColumns(layout, text.place);
  // A table without a header is known by the shape of its rows, and the first may be damaged.
  for (const line of head.slice(layout.linesAbove + 1, layout.linesAbove + 10)) {
    columns ??= findColumns({ ...layout, firstRow: splitFields(line, layout) }, text.place);
  }
  if (columns === undefined) return undefined;
  const above = head.slice(0, layout.linesAbove).map((line) => splitFields(line, layout));
  // Rows without prices at the top of a table are defects, not titles.
  const linesAbove = above.findLastIndex((fields) => !/^\d/.test(fields[columns.at.time] ?? "")) + 1;
  layout = { ...layout, linesAbove };
  const rows = head
    .slice(linesAbove)
    .map((line) => splitFields(line, layout).map((field) => readNumber(field, layout) ?? NaN));
  return {
    source,
    layout,
    columns: layout.columns.length === 0 ? withPriceOrder(columns, rows) : columns,
    ticker: above.slice(1).find((fields) => fields[0] === "Ticker" && fields[1] === fields[2])?.[1],
  };
}

/** @throws {UserError} where the text holds something else, or its packing is damaged */
export async function readText(text: TextSource, reading: Reading, options: BarOptions): Promise<void> {
  const table = await textTable(text);
  if (table === undefined) {
    const { format, name } = await (await import("./recognise-format.ts")).recogniseFormat(text);
    if (format === "candles")
      throw new UserError(
        `${text.place}: holds candles in an unknown layout, expected a table, or a JSON array with nothing around it`,
      );
    const expected =
      format === "other"
        ? "expected candles (time, open, high, low, close) or trades (time, price, quantity)"
        : "which must be imported first: run tradeswarm data import";
    const advice = /begins with "[[\d]/.test(name)
      ? ": if it is such a table, save it as CSV and add a header row"
      : "";
    throw new UserError(`${text.place}: holds ${name}, ${expected}${advice}`);
  }
  const { source, layout, columns, ticker } = table;
  if (columns.assumption !== undefined) reading.assumptions.add(columns.assumption);
  const dateOrder = options.dateOrder ?? (await findDateOrder(table));
  const reader = new TableReader(reading, { place: source.place, columns, dialect: layout }, { ...options, dateOrder });
  // Binance's archive names the instrument only in the file's name.
  reader.select(
    ticker ??
      /(?:^|\/)([A-Z\d_]+)-\w+-\d{4}-\d\d(?:-\d\d)?\.csv$/.exec(columns.at.symbol < 0 ? source.name : "")?.[1] ??
      "",
  );
  const fieldsMin = Math.min(layout.firstRow.length, Math.max(...Object.values(columns.at)) + 1);
  const handler: LineHandler = {
    onBytes: (bytes, start, end, number) => number <= layout.linesAbove || reader.addBytes(bytes, start, end, number),
    onOverlongLine: (_, number) => reader.reject(number, OVERLONG.reason),
    onLine: (line, number) => {
      const fields = dataFields({ text: line, number }, layout);
      if (fields === undefined) return;
      const isCut = fields.length < fieldsMin && line.split(layout.separator, fieldsMin).length < fieldsMin;
      if (isCut) reader.reject(number, `expected ${fieldsMin} fields, found ${excerpt(line)}`);
      else reader.addFields(fields, number);
    },
  };
  let done = 0;
  const onBytesRead = (bytes: number): void => options.onProgress?.((done += bytes) / source.bytes);
  const damage = await pushLines(source, handler, { signal: options.signal, onBytesRead });
  if (damage !== undefined) throw new UserError(`${source.place}: is damaged or incomplete: ${damage}`);
}

/** `detectLayout` needs three columns, and a table of funding rates may have only two. */
function widened(head: readonly string[]): readonly string[] {
  const header = head.find((line) => /funding.?rate/i.test(line)) ?? "";
  const separator = /^[^,;\t]+([,;\t])[^,;\t]+$/.exec(header)?.[1];
  return separator === undefined ? head : head.map((line) => `${line}${separator}0`);
}

/** The first day after a 12th shows how a file writes 01/02/2024. */
async function findDateOrder({ source, layout, columns }: TextTable): Promise<BarOptions["dateOrder"]> {
  if (!YEAR_LAST.test(layout.firstRow[columns.at.time] ?? "")) return undefined;
  const lines = new LineReader(source, {});
  let doubt: string | undefined;
  try {
    for (let line = await lines.next(); line !== undefined; line = lines.take() ?? (await lines.next())) {
      const date = YEAR_LAST.exec(dataFields(line, layout)?.[columns.at.time] ?? "");
      if (date === null) continue;
      const [first, second] = [Number(date[1]), Number(date[2])];
      if (first > 12 !== second > 12) return first > 12 ? "dmy" : "mdy";
      if (first !== second) doubt ??= `line ${line.number}: ${ambiguous(date[0])}`;
    }
  } finally {
    await lines.close();
  }
  if (doubt !== undefined) throw new UserError(`${source.place}: ${doubt}`);
  return "dmy";
}

function ambiguous(date: string): string {
  return `${excerpt(date)} may begin with the day or the month: import the file with --date-order dmy or mdy`;
}
