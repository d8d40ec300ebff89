import { expect, test } from "vitest";
import { RandomStream } from "../../core/random.ts";
import { Side } from "../../model/side.ts";
import { MadeUpRows } from "../../testing/recorded-market.ts";
import { BookTape, type Tape, type TapeBook } from "./book-tape.ts";
import { LoggedTape } from "./logged-tape.ts";
import { TapeLog } from "./tape-log.ts";

const SAME_GRID = { times: 1, over: 1 };

/** Levels, single orders and trades that cross each other freely, with a new snapshot now and then. */
function randomRows(seed: number, count: number): MadeUpRows["columns"] {
  const random = RandomStream.named(seed, "tape", "rows");
  const below = (end: number): number => random.integer(0, end - 1);
  const made = new MadeUpRows(count);
  for (let row = 0; row < count; row++) {
    const isBid = below(2) === 0;
    const level = `${isBid ? "bid" : "ask"} ${isBid ? 102 - below(12) : 99 + below(12)}`;
    const order = `#${row - below(20)} ${level} ${1 + below(9)}`;
    const choices = [
      `level ${level} ${below(3) * below(20)}`,
      `windowLevel ${level} ${below(20)}`,
      `trade ${isBid ? "buy" : "sell"} ${99 + below(4)} ${1 + below(30)}`,
      `orderAdd #${row} ${level} ${1 + below(9)}`,
      `orderReduce ${order}`,
      `orderDelete ${order}`,
      `orderExecute ${order}`,
    ];
    made.add(row % 500 === 0 ? "clear &" : `${choices[below(choices.length)]}${below(3) === 0 ? " &" : ""}`);
  }
  return made.columns;
}

function levelsOf(book: TapeBook): string {
  const levels: number[][] = [];
  for (const side of [Side.buy, Side.sell])
    for (let price = book.bestPriceTicks(side); price > 0; price = book.nextPriceTicks(side, price))
      levels.push([side, price, book.levelLots(side, price), book.levelOrders(side, price)]);
  return levels.join(" ");
}

/** All that a backtest can see of a tape, up to a row. */
function seenOf(tape: Tape, rows: number): string[] {
  const seen: string[] = [];
  tape.listener = {
    onTrade: (...trade) => void seen.push(`${trade.join()} in ${levelsOf(tape.book)}`),
    onLevel: (event) => void seen.push(`${Object.values(event).join()} of ${tape.newestOrderId}`),
  };
  while (tape.row < rows) {
    tape.playFrame();
    seen.push(`row ${tape.row}: ${levelsOf(tape.book)}`);
  }
  return seen;
}

test("a log plays as its recording does, however far other runs have taken it", () => {
  const rows = randomRows(1, 5_000);
  const openTape = (): BookTape => new BookTape({ rows, ticksPerTick: SAME_GRID, lotsPerLot: SAME_GRID });
  const log = new TapeLog(openTape());
  for (const end of [300, rows.rows, 600]) {
    const expected = seenOf(openTape(), end);
    const seen = seenOf(new LoggedTape(log), end);
    expect(seen.length).toBe(expected.length);
    expect(seen.find((line, at) => line !== expected[at])).toBeUndefined();
  }
  expect(log.pages.length).toBeGreaterThan(1);
});
