import { expect, test } from "vitest";
import { StreamedTape } from "../../src/backtest/books/streamed-tape.ts";
import type { TapeListener } from "../../src/backtest/books/book-tape.ts";
import { LoggedTape } from "../../src/backtest/books/logged-tape.ts";
import { bookBehind, bookFilesAt } from "../../src/backtest/books/open-books.ts";
import { PageFile } from "../../src/backtest/books/page-file.ts";
import { bookOfRows } from "../../src/backtest/books/recorded-book.ts";
import { RowWindow } from "../../src/backtest/books/row-window.ts";
import { TapeLog } from "../../src/backtest/books/tape-log.ts";
import { RandomStream } from "../../src/core/random.ts";
import { Side } from "../../src/model/side.ts";
import { Workplace } from "../e2e/command-line.ts";
import { rowsOf, snapshot, writeRows } from "./made-up-books.ts";

const GRIDS = { ticksPerTick: { times: 1, over: 1 }, lotsPerLot: { times: 1, over: 1 } };
const place = new Workplace();

/** Levels, quotes, single orders and late trades that cross each other freely, with a gap or a snapshot now and then. */
function randomRows(count: number) {
  const random = RandomStream.named(1, "tape", "rows");
  const below = (end: number) => random.integer(0, end - 1);
  const lines = Array.from({ length: count }, (_, at) => {
    if (at % 500 === 0) return snapshot(50 * at, 100);
    const isBid = below(2) === 0;
    const level = `${isBid ? "bid" : "ask"} ${isBid ? 102 - below(12) : 99 + below(12)}`;
    const order = `#${at - below(20)} ${level} ${1 + below(9)}`;
    const choices = [
      [`level ${level} ${below(3) * below(20)}`],
      [`windowLevel ${level} ${below(20)} &`],
      [`trade ${isBid ? "buy" : "sell"} ${99 + below(4)} ${1 + below(30)}`],
      [`quoteBid bid ${100 - below(3)} 5 &`, `quoteAsk ask ${101 + below(3)} 5`],
      [`orderAdd #${at} ${level} ${1 + below(9)}`],
      [`orderReduce ${order} &`],
      [`orderDelete ${order}`],
      [`orderExecute ${order}`],
    ];
    return (at % 1_000 === 990 ? ["gap"] : choices[below(choices.length)]).map((line) => `${50 * at} ${line}`);
  });
  const made = rowsOf(lines.flat());
  for (let row = 0; row < made.rows; row++) {
    made.sequence[row] = row + below(9);
    if (below(10) === 0) made.eventTime[row] -= below(8_000) * 1e6;
  }
  return made;
}

function levelsOf({ book }: StreamedTape | LoggedTape) {
  const levels: number[][] = [];
  for (const side of [Side.buy, Side.sell])
    for (let price = book.bestPriceTicks(side); price > 0; price = book.nextPriceTicks(side, price))
      levels.push([side, price, book.levelLots(side, price), book.levelOrders(side, price)]);
  return levels.join(" ");
}

/** All that a backtest can see of a tape, up to a time. */
function seenOf(open: (listener: TapeListener) => StreamedTape | LoggedTape, endNs: number) {
  const seen: string[] = [];
  const listener: TapeListener = {
    onTrade: (...trade) => void seen.push(`${trade.join()} in ${levelsOf(tape)}`),
    onLevel: (event) => void seen.push(Object.values({ ...event, kind: 0, changeLots: 0 }).join()),
  };
  const tape = open(listener);
  while (tape.nextNs < endNs) {
    tape.playFrame(listener);
    seen.push(`${tape.nextNs} ${tape.isWhole}: ${levelsOf(tape)}`);
  }
  return seen;
}

const rows = randomRows(4_000);
const path = writeRows(place.file("random.tsd"), rows, { rowsPerChunk: 7 });
const streamed = bookBehind({ symbol: "BTCUSDT" }, bookFilesAt([{ path }]), {})!;

test("a log of small chunks plays as the whole recording does, however far other runs have taken it", () => {
  const [whole] = bookOfRows(rows, { tick: "1", lot: "1" }).parts;
  const log = new TapeLog(streamed, [GRIDS]);
  for (const endNs of [10e9, Infinity, 150e9]) {
    const expected = seenOf((listener) => new StreamedTape(whole, GRIDS, listener), endNs);
    const seen = seenOf(() => new LoggedTape(log), endNs);
    expect(seen.length).toBe(expected.length);
    expect(seen.find((line, at) => line !== expected[at])).toBeUndefined();
  }
});

test("only a few seconds of a recording are in memory", () => {
  const window = new RowWindow(streamed.parts[0]);
  for (let row = 0; row < rows.rows; row++)
    while (window.isShortAt(row - window.rows.firstRow)) window.slide(row - window.rows.firstRow);
  expect(window.rows.kind.length).toBeLessThan(300);
});

test("pages come back as they were, packed or not", () => {
  const file = new PageFile(3);
  const pages = Array.from({ length: 6 }, (_, page) => Int32Array.from({ length: 64 }, (__, at) => page - at));
  for (const page of pages) file.add(page);
  const into = new Int32Array(64);
  for (const number of [5, 0, 3, 2, 1, 4]) {
    file.read(number, into);
    expect(into).toEqual(pages[number]);
  }
});
