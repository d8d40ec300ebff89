// A book as ladder.py reads it, in six doubles a row: the venue's time, the recorder's, 1 for a trade, side, ticks and lots.
import { StreamedTape } from "../../src/backtest/books/streamed-tape.ts";
import type { TapeListener } from "../../src/backtest/books/book-tape.ts";
import { chunksOf, type RecordedBook } from "../../src/backtest/books/recorded-book.ts";
import type { Side } from "../../src/model/side.ts";
import { RowFlag, RowKind } from "../../src/store/columnar/recording-chunk.ts";
import { isBetter } from "../../src/venues/simulated/book-mirror.ts";

const SAME_GRID = { times: 1, over: 1 };

/** The rows with both of their times, as hftbacktest is usually fed. A level keeps its newest update. @param shiftNs is added to all times */
export function recordedFeed({ parts: [{ source, delayNs }] }: RecordedBook, shiftNs: number): Float64Array {
  const feed: number[] = [];
  const newest = new Map<number, number>();
  const quote = { sequence: 0, ticks: [0, 0] };
  for (const { rows, kind, side, price, qty, sequence, flags, eventTime, receiveTime } of chunksOf(source))
    for (let row = 0; row < rows; row++) {
      const isTrade = kind[row] === RowKind.trade;
      const key = 2 * price[row] + side[row];
      if (kind[row] === RowKind.quoteBid || kind[row] === RowKind.quoteAsk) {
        quote.sequence = sequence[row];
        quote.ticks[side[row]] = price[row];
      }
      if (price[row] === 0 || (!isTrade && sequence[row] < (newest.get(key) ?? 0))) continue;
      if (!isTrade) newest.set(key, sequence[row]);
      const isGone =
        !isTrade && sequence[row] < quote.sequence && isBetter(side[row] as Side, price[row], quote.ticks[side[row]]);
      const venueNs = (flags[row] & RowFlag.eventTimeUnknown) === 0 ? eventTime[row] : receiveTime[row] - delayNs;
      feed.push(
        shiftNs + venueNs,
        shiftNs + receiveTime[row],
        Number(isTrade),
        side[row],
        price[row],
        isGone ? 0 : qty[row],
      );
    }
  return Float64Array.from(feed);
}

/** The trades and levels as our backtest plays them, so that only the rules for fills can differ. */
export function playedFeed({ parts: [part] }: RecordedBook, shiftNs: number): Float64Array {
  const feed: number[] = [];
  let nowNs = 0;
  const listener: TapeListener = {
    onTrade: (taker, ticks, lots) => void feed.push(nowNs, nowNs, 1, taker, ticks, lots),
    onLevel: ({ side, priceTicks, lots }) => void feed.push(nowNs, nowNs, 0, side, priceTicks, lots),
  };
  const tape = new StreamedTape(part, { ticksPerTick: SAME_GRID, lotsPerLot: SAME_GRID }, listener);
  while (tape.nextNs < Infinity) {
    nowNs = shiftNs + tape.nextNs;
    tape.playFrame();
  }
  return Float64Array.from(feed);
}
