import { readHead, type TextSource } from "../../store/import/line-reader.ts";
import type { LobsterSource } from "../../store/import/lobster-days.ts";
import { parseLobsterMessage } from "../../store/import/lobster-message.ts";
import { parseLobsterName } from "../../store/import/lobster-names.ts";
import { excerpt } from "../../store/import/quarantine.ts";
import { detectLayout, type TableLayout } from "../../store/import/table-layout.ts";
import { tardisTable } from "../../store/import/tardis-table.ts";
import type { TickSource } from "../../store/import/tick-import.ts";
import { parseBinanceLine } from "../../connectors/binance/frame.ts";
import { binanceArchiveTable } from "../../connectors/binance/import/archive-table.ts";

/** A text and its format. `name` completes the sentence "the file holds …". */
export type Recognised = { readonly name: string } & (
  | { readonly format: "frames" | "other"; readonly source: TextSource }
  | { readonly format: "lobster"; readonly source: LobsterSource }
  | { readonly format: "ticks"; readonly source: TickSource }
  | { readonly format: "candles"; readonly source: TextSource; readonly layout: TableLayout }
);

type Signs = readonly (readonly [sign: RegExp, name: string])[];

/** By the header's column keys, joined with commas. */
const CANDLE_HEADERS: Signs = [
  [/tickvol/, "MetaTrader 5"],
  [/^opentime,.*closetime/, "Binance's archive (klines)"],
  [/adjclose|^price,close,high/, "Yahoo Finance"],
  [/^unix\w*,date,symbol/, "CryptoDataDownload"],
  [/^time,open,high,low,close/, "TradingView"],
];
/** By the first row, joined with commas. */
const CANDLE_ROWS: Signs = [
  [/^\d{10,13}000,(?:[\d.]+,){5}\d+999,/, "Binance's archive (klines)"],
  [/^(?:\d{4}\.\d\d\.\d\d,\d\d:\d\d|\d{8} \d{6})(?:,[\d.]+){5}/, "MetaTrader 4 or HistData"],
  [/^\[\[\d{13}(?:,[-\d.e]+){5}\]/, "Freqtrade or CCXT"],
];
const OTHER_HEADERS: Signs = [
  [/fundingrate/, "funding rates"],
  [/^exchange,symbol,timestamp,localtimestamp,(?:ask|bid)/, "Tardis quotes or book snapshots"],
  [
    /localtimestamp|issnapshot/,
    "a Tardis table that lacks one of exchange, symbol, timestamp, local_timestamp, side, price, amount, and is_snapshot or id",
  ],
  [/aggtradeid|isbuyermaker|quoteqty/, "Binance trades that lack one of id, price, quantity, time and is_buyer_maker"],
  [/tickdirection/, "Bybit or BitMEX trades"],
  [/^updateid,bestbidprice/, "best quotes of Binance's archive (bookTicker)"],
  [/tsevent,rtype/, "Databento records"],
  [/^date,time,bid,ask/, "MetaTrader 5 ticks"],
];
const OTHER_TEXTS: Signs = [
  [/^version https:\/\/git-lfs/, "a Git LFS pointer instead of the data (run git lfs pull)"],
  [/^\s*<(?:!doctype|html|\?xml)/i, "a web page or XML, as a failed download leaves it"],
  [/bybit\.com|"topic": ?"(?:orderbook|publicTrade|trade)/i, "Bybit messages"],
  [/okx\.com|"instId"/, "OKX messages"],
  [/kraken\.com|"connection_?id"/i, "Kraken messages"],
  [/coinbase\.com|"product_id"/, "Coinbase messages"],
  [/deribit\.com|"instrument_name"/, "Deribit messages"],
  [/\/exchangeInfo/, "Binance's list of instruments"],
  [/^\{.*"(?:depthUpdate|aggTrade|trade|stream|lastUpdateId)"/, "Binance messages without a receive time before each"],
];
/** Characters of a line in which signs are looked for. */
const SIGN_CHARS_MAX = 400;

/** Recognises a market data file by its first lines; LOBSTER by its name, which alone has the share and the day. */
export async function recogniseFormat(source: TextSource): Promise<Recognised> {
  const head = await readHead(source);
  const packing = packingOf(head.at(0) ?? "");
  if (packing !== undefined) return { format: "other", name: packing, source };
  if (head.some((line) => isBinanceFrame(line))) return { format: "frames", name: "raw Binance frames", source };
  const layout = detectLayout(head);
  const lobster = parseLobsterName(source.name);
  if (lobster !== undefined)
    return { format: "lobster", name: "LOBSTER data", source: { ...source, ...lobster, layout } };
  const table = tardisTable(layout) ?? binanceArchiveTable(layout, source.name);
  // Tardis's liquidations have the columns of its trades, and repeat some of them.
  if (table?.kind === "tardis" && source.name.includes("liquidations"))
    return { format: "other", name: "Tardis liquidations", source };
  if (table !== undefined) return { format: "ticks", name: `a ${table.kind} table`, source: { ...source, table } };
  const isOhlc = ["open", "high", "low", "close"].every((price) => layout.columns.some((key) => key.startsWith(price)));
  const origin = isOhlc
    ? nameBy(CANDLE_HEADERS, layout.columns.join(","))
    : nameBy(CANDLE_ROWS, layout.firstRow.join(","));
  if (isOhlc || origin !== undefined) {
    return {
      format: "candles",
      name: `candles (OHLCV)${origin === undefined ? "" : ` in the format of ${origin}`}`,
      source,
      layout,
    };
  }
  return { format: "other", name: otherName(head, layout), source };
}

function packingOf(firstLine: string): string | undefined {
  if (firstLine.includes("\0ustar")) return "a tar archive (unpack it with tar xf)";
  return firstLine[0] === "\u001F" && firstLine[2] === "\b"
    ? "data that was compressed twice (unpack it once)"
    : undefined;
}

function otherName(head: readonly string[], { columns, firstRow }: TableLayout): string {
  const first = head.find((line) => line.trim() !== "");
  if (first === undefined) return "no text that can be read";
  if (!("code" in parseLobsterMessage(firstRow.join(",")))) {
    return "LOBSTER messages without their original file name, such as AMZN_2012-06-21_34200000_57600000_message_5.csv";
  }
  const known = nameBy(OTHER_TEXTS, first) ?? nameBy(OTHER_HEADERS, columns.join(","));
  return known ?? `an unknown format that begins with ${excerpt(first)}`;
}

function nameBy(signs: Signs, text: string): string | undefined {
  return signs.find(([sign]) => sign.test(text.slice(0, SIGN_CHARS_MAX)))?.[1];
}

function isBinanceFrame(line: string): boolean {
  const frame = parseBinanceLine(line);
  return !("code" in frame) && (frame.type !== "other" || ("e" in frame.data && "E" in frame.data));
}
