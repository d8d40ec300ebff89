import { decimalGrid } from "../../core/decimal.ts";
import { assert } from "../../core/assert.ts";
import { systemClock } from "../../kernel/system-clock.ts";
import { DeltaWord } from "../../model/book-delta.ts";
import { CommandWord } from "../../model/command.ts";
import { RecordKind } from "../../model/record.ts";
import { fly } from "../../runs/flight.ts";
import { RowKind } from "../../store/columnar/recording-chunk.ts";
import { gridRatio } from "../../venues/simulated/grid-ratio.ts";
import type { LevelEvent } from "../../backtest/books/book-tape.ts";
import { BookTape } from "../../backtest/books/book-tape.ts";
import type { DrivingRecording } from "../../world/driven-books.ts";
import type { World } from "../../world/world.ts";
import type { EventTape } from "./event-tape.ts";
import { OthersBook } from "./others-book.ts";
import { isOfSnapshot, levelsOf } from "./recorded-book.ts";
import { TapeWriter } from "./tape-writer.ts";

/** A tape ends after so many changes, to bound its memory. */
export const CHANGES_MAX = 4_000_000;

/** Tapes a recording as agents would meet it: by the recorder's clock, from its first row. */
export function tapeRecording(
  { rows, tick, lot }: DrivingRecording,
  grid: { tick: string; lot: string },
  file = "the recording",
): EventTape {
  const ticksPerTick = gridRatio(decimalGrid(tick), decimalGrid(grid.tick));
  const lotsPerLot = gridRatio(decimalGrid(lot), decimalGrid(grid.lot));
  assert(ticksPerTick !== undefined && lotsPerLot !== undefined, "a twin's grid fits its recording's");
  const player = new BookTape({ rows, ticksPerTick, lotsPerLot });
  const levels = levelsOf({ rows, ticksPerTick, lotsPerLot }, file);
  const hasOrders = rows.kind.subarray(0, rows.rows).includes(RowKind.orderAdd);
  const writer = new TapeWriter(player.book, { levels, hasOrders });
  const isReset = (): boolean =>
    rows.kind[player.row] === RowKind.clear ||
    rows.kind[player.row] === RowKind.gap ||
    isOfSnapshot(rows.kind[player.row], rows.flags[player.row]);
  let lastRow = -1;
  player.listener = {
    onTrade: () => (hasOrders ? undefined : writer.infer()),
    onLevel: ({ side, priceTicks, orderId, isRevealed, kind, changeLots: lots }: LevelEvent) => {
      // The cancel of an order that was not seen to arrive may be spread over several that were.
      const id = player.row === lastRow && kind !== RecordKind.orderAdded ? -1 : orderId;
      lastRow = player.row;
      if (kind === RecordKind.orderExecuted || (hasOrders && !isRevealed && !isReset()))
        writeDelta(writer, kind, side, { priceTicks, lots, id });
    },
  };
  while (player.row < rows.rows && writer.changes.length < CHANGES_MAX) {
    writer.endNs = Math.max(writer.endNs, rows.receiveTime[player.row] - rows.receiveTime[0]);
    const hasEvents = !hasOrders && !isReset();
    player.playFrame();
    if (hasEvents) writer.infer();
    writer.align();
  }
  return { levels, hasOrders, changes: writer.changes, endNs: writer.endNs };
}

/** Runs a world of one book to its end, and tapes it in the same detail as another tape. @param agent an account to leave out */
export async function tapeWorld(
  world: World,
  like: Pick<EventTape, "levels" | "hasOrders">,
  agent?: number,
): Promise<EventTape> {
  const [actor] = world.venues;
  const [book] = actor.venue.books;
  const others = agent === undefined ? undefined : new OthersBook(book);
  const writer = new TapeWriter(others ?? book, like);
  let isAgentsCommand = false;
  actor.listeners.add({
    command: (timeNs, words, at) => {
      isAgentsCommand = words[at + CommandWord.owner] === agent;
      writer.align();
      writer.endNs = timeNs;
    },
    happened: (words, _doubles, at) => {
      if (others?.hides(words, at, isAgentsCommand) === true) return;
      writeDelta(writer, words[at], words[at + DeltaWord.side], {
        priceTicks: words[at + DeltaWord.priceTicks],
        lots: words[at + DeltaWord.changeLots],
        id: words[at + DeltaWord.venueOrderId],
      });
    },
  });
  await fly(world, { clock: systemClock });
  return { levels: like.levels, hasOrders: like.hasOrders, changes: writer.changes, endNs: world.endNs };
}

function writeDelta(writer: TapeWriter, kind: number, side: number, order: Parameters<TapeWriter["write"]>[2]): void {
  if (kind === RecordKind.orderAdded) writer.write("add", side, order);
  else if (kind === RecordKind.orderExecuted) writer.write("take", side, order);
  else if (kind === RecordKind.orderReduced || kind === RecordKind.orderRemoved) writer.write("cancel", side, order);
}
