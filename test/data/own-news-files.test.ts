// News files as vendors write them, in a backtest and as a desk follows them.
import { appendFileSync } from "node:fs";
import { expect, test } from "vitest";

import { defineAgent } from "../../src/agents/define-agent.ts";
import { backtest } from "../../src/backtest/program/backtest.ts";
import { HOUR_MS } from "../../src/core/bar-interval.ts";
import { findSeries } from "../../src/data/followed/find-series.ts";
import { SeriesFile } from "../../src/data/followed/series-file.ts";
import { readOwnData } from "../../src/data/own/read-own-data.ts";
import { fileOf, START_MS } from "./files.ts";

const PRICES = { open: 100, high: 101, low: 99, close: 100, volume: 1e6 };
const HOURS = Array.from({ length: 6 }, (_, hour) => ({ time: START_MS + hour * HOUR_MS, ...PRICES }));
const MARKETS = ["AUSDT", "BUSDT"];
const TIME = new Date(START_MS + 1.5 * HOUR_MS).toISOString();
const SYMBOLS = { a: ["AUSDT", "XUSDT"], both: ["b/usdt", "AUSDT"], none: ["XUSDT", "YUSDT"], all: [] };

async function followed(path: string): Promise<SeriesFile> {
  const file = new SeriesFile({ path });
  await file.refresh();
  return file;
}

function titlesOf(file: SeriesFile, symbol: string): string {
  const { texts = [] } = findSeries([file], { name: "title", symbol, isText: true });
  return texts.map(({ text }) => text).join();
}

/** Each market's titles, which must be the same for a desk, and the notes of both. */
async function read(content: string): Promise<{ titles: string[]; said: string; saidOnDesk: string }> {
  const path = fileOf(content, "news.txt");
  let titles: string[] = [];
  const strategy = defineAgent(({ indicators }) => {
    const columns = MARKETS.map((market) => indicators.texts("title", { market }));
    return { onBar: () => void (titles = columns.map((news) => Array.from(news.last(9), ({ text }) => text).join())) };
  });
  const data = { AUSDT: HOURS, BUSDT: HOURS };
  const { findings } = await backtest({ strategy, data, extraData: path, check: false });
  const file = await followed(path);
  expect(MARKETS.map((symbol) => titlesOf(file, symbol))).toEqual(titles);
  const { notes } = findSeries([file], { name: "title", symbol: "AUSDT", isText: true });
  return { titles, said: findings.map(({ sentence }) => sentence).join("\n"), saidOnDesk: notes.join("\n") };
}

function csvOf(name: string, write: (symbols: string[]) => string): string {
  const lines = Object.entries(SYMBOLS).map(([title, symbols]) => `${TIME},"${write(symbols)}",${title}\n`);
  return `time,${name},title\n${lines.join("")}`;
}

function rowsOf(name: string): object[] {
  return Object.entries(SYMBOLS).map(([title, symbols]) => ({ time: TIME, title, [name]: symbols }));
}

test.each([
  ...["ticker", "Tickers", "stock", "related"].map((name) => [name, csvOf(name, (symbols) => symbols.join())]),
  ["Python's lists", csvOf("tickers", (symbols) => JSON.stringify(symbols).replaceAll('"', "'"))],
  ...["symbol", "symbols"].map((name) => [`lists in ${name}`, JSON.stringify(rowsOf(name))]),
  ["an API's answer", JSON.stringify({ status: "ok", articles: rowsOf("symbols") })],
])("a text counts for each of its symbols: %s", async (_, content) => {
  const { titles, said } = await read(content);
  expect(titles).toEqual(["a,both,all", "both,all"]);
  expect(said).toMatch(/the rows of XUSDT.* YUSDT are not used \(1 of 4\)/);
  expect(said).not.toMatch(/Columns that were not used|every market/);
});

test("a numeric stock names no markets, and the note says that texts count for all", async () => {
  const { titles, said, saidOnDesk } = await read(`time,stock,title\n${TIME},12,a\n`);
  expect(titles).toEqual(["a", "a"]);
  for (const notes of [said, saidOnDesk]) expect(notes).toContain("each text counts for every market");
});

test("reads time_published", async () => {
  const time = TIME.replaceAll(/[-:]|\..*/g, "");
  const { titles } = await read(`title,time_published,ticker\na,${time},AUSDT\n#b,${time},BUSDT\n`);
  expect(titles).toEqual(["a", "#b"]);
});

test.each(["created_at,updated_at", "updated_at,created_at", "published_at,modified_at"])(
  "an edited text counts from its edit, with the columns %s",
  async (names) => {
    const afterLastBar = new Date(START_MS + 9 * HOUR_MS).toISOString();
    const timesOf = (edited: string) => (names.startsWith("updated") ? `${edited},${TIME}` : `${TIME},${edited}`);
    const path = fileOf(`title,${names}\nedited,${timesOf(afterLastBar)}\nas written,${timesOf("")}\n`, "news.csv");
    const { textKnownMs, rule } = (await readOwnData(path)).tables[0];
    expect([...textKnownMs]).toEqual([START_MS + 9 * HOUR_MS, START_MS + 1.5 * HOUR_MS]);
    expect(rule).toMatch(/The column (updated|modified)_at was taken for known_at/);
  },
);

test("says which of two times was used", async () => {
  const { said, saidOnDesk } = await read(`title,created_at,published_at\na,${TIME},${TIME}\n`);
  for (const notes of [said, saidOnDesk])
    expect(notes).toContain("Its time is the column created_at, not published_at.");
});

test("rows that are appended to a long file go to their markets", async () => {
  const lines = Array.from({ length: 700 }, (_, at) => `${START_MS + at},AUSDT,${"x".repeat(100)}\n`);
  const path = fileOf(`time,tickers,title\n${lines.join("")}`, "news.csv");
  const file = await followed(path);
  appendFileSync(path, `${START_MS + HOUR_MS},"BUSDT,XUSDT",b\n`);
  await file.refresh();
  expect(titlesOf(file, "BUSDT")).toBe("b");
});

test.each([
  [`time,stock\n${TIME},12\n`, [12]],
  [`time,tickers,stock\n${TIME},BUSDT,12\n`, [12]],
  [`time,ticker,stock\n${TIME},"AUSDT,BUSDT",12\n`, []],
  [JSON.stringify({ time: TIME, stock: 12, articles: [{ time: TIME, stock: 13 }] }), [12]],
])("numbers are read as stored runs have read them: %j", async (content, expected) => {
  const file = await followed(fileOf(content, "stock.txt"));
  const { rows } = findSeries([file], { name: "stock", symbol: "AUSDT" });
  expect(rows.map((row) => row[2])).toEqual(expected);
});
