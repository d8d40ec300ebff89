import type { MarketEvent, PriceLevel } from "../../desk/model/market-event.ts";
import {
  LevelChangedWord,
  NO_SIDE,
  PublicTradeWord,
  SNAPSHOT_LEVELS_MAX,
  SNAPSHOT_LEVEL_WORDS,
  SnapshotWord,
} from "../../model/market-data.ts";
import { RECORD_WORDS, RecordKind } from "../../model/record.ts";
import { Side } from "../../model/side.ts";
import { writeStatistics } from "../../venues/simulated/statistics-records.ts";

/** Converts an external market's event to messages for the mirroring book; none if it does not affect a book. */
export function marketRecords(instrument: number, event: MarketEvent): readonly Int32Array[] {
  switch (event.kind) {
    case "bookSnapshot": {
      const { bids, asks } = event;
      const deeper = [
        ...bids.slice(SNAPSHOT_LEVELS_MAX).map((level) => ({ side: Side.buy, ...level })),
        ...asks.slice(SNAPSHOT_LEVELS_MAX).map((level) => ({ side: Side.sell, ...level })),
      ];
      const best = { bids: bids.slice(0, SNAPSHOT_LEVELS_MAX), asks: asks.slice(0, SNAPSHOT_LEVELS_MAX) };
      return [snapshotRecords(instrument, { ...best, firstSequence: 1 }), ...levelRecords(instrument, deeper)];
    }
    case "bookDelta":
      return levelRecords(instrument, event.updates, event.eventNs);
    case "trade": {
      const words = new Int32Array(RECORD_WORDS);
      words[0] = RecordKind.publicTrade;
      words[PublicTradeWord.instrument] = instrument;
      words[PublicTradeWord.side] = event.aggressor ?? NO_SIDE;
      words[PublicTradeWord.priceTicks] = event.priceTicks;
      words[PublicTradeWord.qtyLots] = event.qtyLots;
      new Float64Array(words.buffer)[PublicTradeWord.eventNs >> 1] = event.eventNs;
      return [words];
    }
    case "ticker":
    case "bar":
    case "markPrice":
    case "fundingRate":
    case "liquidation": {
      const words = new Int32Array(RECORD_WORDS);
      writeStatistics(words, new Float64Array(words.buffer), { instrument, event });
      return [words];
    }
    default:
      return [];
  }
}

/** Reports a lost feed: nothing of that market stands in the book until the next snapshot. */
export function lostFeedRecord(instrument: number): Int32Array {
  return snapshotRecords(instrument, { bids: [], asks: [], firstSequence: 0 });
}

function snapshotRecords(
  instrument: number,
  book: {
    readonly bids: readonly PriceLevel[];
    readonly asks: readonly PriceLevel[];
    readonly firstSequence: number;
  },
): Int32Array {
  const levels = [...book.bids, ...book.asks];
  const words = new Int32Array(RECORD_WORDS * (1 + Math.ceil((levels.length * SNAPSHOT_LEVEL_WORDS) / RECORD_WORDS)));
  const doubles = new Float64Array(words.buffer);
  words[0] = RecordKind.bookSnapshot;
  words[SnapshotWord.instrument] = instrument;
  words[SnapshotWord.bids] = book.bids.length;
  words[SnapshotWord.asks] = book.asks.length;
  doubles[SnapshotWord.firstSequence >> 1] = book.firstSequence;
  for (const [place, { priceTicks, lots }] of levels.entries()) {
    const at = RECORD_WORDS + place * SNAPSHOT_LEVEL_WORDS;
    words[at] = priceTicks;
    doubles[(at + 2) >> 1] = lots;
  }
  return words;
}

function levelRecords(
  instrument: number,
  updates: readonly (PriceLevel & { readonly side: Side })[],
  eventNs = 0,
): readonly Int32Array[] {
  return updates.map(({ side, priceTicks, lots }, place) => {
    const words = new Int32Array(RECORD_WORDS);
    words[0] = RecordKind.levelChanged;
    words[LevelChangedWord.instrument] = instrument;
    words[LevelChangedWord.side] = side;
    words[LevelChangedWord.priceTicks] = priceTicks;
    words[LevelChangedWord.following] = updates.length - 1 - place;
    const doubles = new Float64Array(words.buffer);
    doubles[LevelChangedWord.lots >> 1] = lots;
    doubles[LevelChangedWord.eventNs >> 1] = eventNs;
    return words;
  });
}
