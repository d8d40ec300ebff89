import { UserError } from "../../core/errors.ts";
import { Side } from "../../model/side.ts";
import type { RecordingChunk } from "../../store/columnar/recording-chunk.ts";
import { RowFlag, RowKind } from "../../store/columnar/recording-chunk.ts";
import type { TapeBook } from "../../backtest/books/book-tape.ts";
import { BookTape } from "../../backtest/books/book-tape.ts";
import { LEVELS_MAX } from "../../venues/twin/model.ts";

const DEPTH_KINDS = [RowKind.snapshotLevel, RowKind.level, RowKind.windowLevel, RowKind.orderAdd];
/** A fit skips the events of a book with fewer levels than it models. They may be this share of all. */
const SKIPPED_SHARE = 0.1;
const FRAMES_ENOUGH = 200_000;

/** Whether a recording holds more than trades. */
export function showsBook(rows: RecordingChunk): boolean {
  return hasKind(rows, [...DEPTH_KINDS, RowKind.quoteBid, RowKind.quoteAsk]);
}

/** Whether its book has to be built from the changes alone. Best quotes need no snapshot. */
export function lacksSnapshot(rows: RecordingChunk): boolean {
  return hasKind(rows, DEPTH_KINDS) && !hasKind(rows, [RowKind.clear, RowKind.snapshotLevel, RowKind.windowLevel]);
}

/**
 * A replay ignores levels and quotes until the first snapshot. Each of them states a whole level, so where no snapshot ever
 * comes, a fit can begin with an empty book. That takes the place of the first row.
 */
export function withOpeningBook<Rows extends RecordingChunk>(rows: Rows): Rows {
  if (hasKind(rows, [RowKind.clear, RowKind.snapshotLevel, RowKind.orderAdd])) return rows;
  return {
    ...rows,
    kind: rows.kind.with(0, RowKind.clear),
    price: rows.price.with(0, 0),
    sequence: rows.sequence.with(0, -1),
    flags: rows.flags.map((flags, row) => (row === 0 ? RowFlag.lastOfFrame : flags & ~RowFlag.unsynchronised)),
  };
}

/**
 * How many levels of each side a twin of this recording models: those that the feed follows and that the book usually has.
 * @throws {UserError} where no book can be built
 */
export function levelsOf(options: ConstructorParameters<typeof BookTape>[0], file: string): number {
  const { rows } = options;
  const player = new BookTape(options);
  const depths: number[] = [];
  let hasBids = false;
  let hasAsks = false;
  while (player.row < rows.rows && depths.length < FRAMES_ENOUGH) {
    player.playFrame();
    const bids = levelsIn(player.book, Side.buy);
    const asks = levelsIn(player.book, Side.sell);
    hasBids ||= bids > 0;
    hasAsks ||= asks > 0;
    if (bids > 0 && asks > 0) depths.push(Math.min(bids, asks));
  }
  if (depths.length === 0) {
    const missingSide = hasBids ? "asks" : "bids";
    const missing = hasBids === hasAsks ? "bids and asks at the same time" : missingSide;
    throw new UserError(`no book can be built from ${file}: it never shows ${missing}. Record both sides of the book`);
  }
  const usual = Uint8Array.from(depths).toSorted()[Math.floor(SKIPPED_SHARE * depths.length)];
  return Math.min(usual, followedLevels(rows));
}

export function isOfSnapshot(kind: number, flags: number): boolean {
  return kind === RowKind.snapshotLevel || (kind === RowKind.orderAdd && (flags & RowFlag.snapshot) !== 0);
}

/** Beyond these a replayed book has only stale levels. A feed's snapshots show how far it looks. */
function followedLevels(recorded: RecordingChunk): number {
  const hasAllOrders = hasKind(recorded, [RowKind.orderAdd]) && !hasKind(recorded, [RowKind.windowLevel]);
  const hasAllLevels =
    hasKind(recorded, [RowKind.level]) && !hasKind(recorded, [RowKind.snapshotLevel, RowKind.windowLevel]);
  if (hasAllOrders || hasAllLevels) return LEVELS_MAX;
  const { rows, kind, side, price, flags } = recorded;
  const prices = [new Set<number>(), new Set<number>()];
  let levels = 1;
  for (let row = 0; row < rows && levels < LEVELS_MAX; row++) {
    if (kind[row] === RowKind.clear) for (const each of prices) each.clear();
    else if (isOfSnapshot(kind[row], flags[row])) prices[side[row]].add(price[row]);
    levels = Math.max(levels, Math.min(prices[0].size, prices[1].size));
  }
  return levels;
}

function levelsIn(book: TapeBook, side: Side): number {
  let levels = 0;
  for (
    let price = book.bestPriceTicks(side);
    price > 0 && levels < LEVELS_MAX;
    price = book.nextPriceTicks(side, price)
  )
    levels++;
  return levels;
}

function hasKind({ kind, rows }: RecordingChunk, kinds: readonly RowKind[]): boolean {
  return kinds.some((each) => kind.subarray(0, rows).includes(each));
}
