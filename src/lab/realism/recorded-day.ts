import { NS_PER_SECOND } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import type { RecordingChunk } from "../../store/columnar/recording-chunk.ts";
import { RowFlag, RowKind } from "../../store/columnar/recording-chunk.ts";
import { BookTape } from "../../backtest/books/book-tape.ts";
import { DayTape } from "./day-tape.ts";

const SAME_GRID = { times: 1, over: 1 };

/** Tapes a recording as one day, by the venue's clock. Without a book, minutes end at the last trade's price. */
export function tapeRecording(rows: RecordingChunk): DayTape {
  const tape = new DayTape();
  if (rows.rows === 0) return tape;
  const hasBook = rows.kind.subarray(0, rows.rows).some((kind) => kind !== RowKind.trade);
  const player = new BookTape({ rows, ticksPerTick: SAME_GRID, lotsPerLot: SAME_GRID });
  const best = (side: Side): number => (hasBook ? player.book.bestPriceTicks(side) : (rows.price[player.row - 1] ?? 0));
  const advance = (timeNs: number): void => tape.advance(timeNs - rows.eventTime[0], best(Side.buy), best(Side.sell));
  while (player.row < rows.rows) {
    const first = player.row;
    advance(rows.eventTime[first]);
    player.playFrame();
    for (let row = first; row < player.row; row++) count(tape, rows, row);
  }
  // A session's last message comes just before the end of its last minute.
  advance(rows.eventTime[rows.rows - 1] + NS_PER_SECOND);
  // From trade to trade, prices bounce between bid and ask: they cannot stand in for mids.
  if (!hasBook) tape.midsBefore.length = 0;
  return tape;
}

function count(tape: DayTape, { kind, side, qty, flags }: RecordingChunk, row: number): void {
  const isSigned = (flags[row] & RowFlag.sideUnknown) === 0 && kind[row] !== RowKind.crossTrade;
  const sign = Number(isSigned) * (side[row] === Side.buy ? 1 : -1);
  if (kind[row] === RowKind.trade || kind[row] === RowKind.crossTrade) tape.execute(sign, qty[row]);
  // These rows name the side of the resting order.
  else if (kind[row] === RowKind.orderExecute || kind[row] === RowKind.hiddenExecute) tape.execute(-sign, qty[row]);
  else if (kind[row] === RowKind.orderAdd) tape.ordersAdded++;
  else if (kind[row] === RowKind.orderDelete) tape.ordersCanceled++;
}
