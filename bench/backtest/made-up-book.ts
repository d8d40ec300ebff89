import { writeFileSync } from "node:fs";
import { RandomStream } from "../../src/core/random.ts";
import { Side } from "../../src/model/side.ts";
import { RowFlag, RowKind } from "../../src/store/columnar/recording-chunk.ts";
import { RecordingWriter } from "../../src/store/columnar/recording-writer.ts";

const FRAME_NS = 10_000_000;
/** No later frame has the time of a decision or of an order's arrival, where two programs may go in either order. */
const FRAME_OFFSET_NS = 3_000_000;
const CHANGES_PER_FRAME = 16;
const SNAPSHOT_LEVELS = 1_000;
const START_UNIX_NS = BigInt(Date.UTC(2024, 0, 2)) * 1_000_000n;

interface Row {
  readonly kind: RowKind;
  readonly side: Side;
  readonly price: number;
  readonly qty: number;
}

/**
 * Writes price levels and trades at about the rate of Binance's bitcoin perpetual, in ticks of 0.1 and lots of 0.001.
 * The peer gets the same rows in `PATH.rows`, as five doubles each: time, 1 for a trade, side, price and quantity.
 * @returns the number of rows
 */
export function writeBook(path: string, seconds: number): number {
  const writer = new RecordingWriter(path, {
    source: { kind: "made up", files: [{ name: "none", sha256: "0".repeat(64), bytes: 0 }] },
    instrument: {
      symbol: "BTCUSDT",
      venue: "none",
      tick: "0.1",
      lot: "0.001",
      tickFrom: "given",
      lotFrom: "given",
      bookTick: "0.1",
    },
    startUnixNs: String(START_UNIX_NS),
    timeNote: "made up",
  });
  const forPeer: number[] = [];
  const book = new RandomBook();
  const lastFrame = (seconds * 1e9) / FRAME_NS;
  for (let frame = 0; frame <= lastFrame; frame++) {
    // A backtest lasts from the first trade to the last.
    const rows = frame === 0 ? book.snapshot() : book.next(frame === 1 || frame === lastFrame);
    // The agent's clock starts with the first trade.
    const timeNs = frame <= 1 ? 0 : frame * FRAME_NS + FRAME_OFFSET_NS;
    for (const row of rows) {
      const flags = row === rows.at(-1) ? RowFlag.lastOfFrame : 0;
      writer.append({ ...row, eventTime: timeNs, receiveTime: timeNs, orderId: 0, sequence: frame, flags });
      if (row.kind !== RowKind.clear)
        forPeer.push(timeNs, Number(row.kind === RowKind.trade), row.side, row.price, row.qty);
    }
  }
  writer.close({});
  writeFileSync(`${path}.rows`, Float64Array.from(forPeer));
  return writer.rows;
}

/** A book with a spread of one tick, whose price moves when a trade empties the best level. */
class RandomBook {
  readonly #random = RandomStream.named(1, "bench", "book");
  /** By price. Those up to the best bid are bids. */
  readonly #lots = new Map<number, number>();
  #bestBid = 600_000;

  snapshot(): Row[] {
    const rows: Row[] = [{ kind: RowKind.clear, side: Side.buy, price: 0, qty: 0 }];
    for (let depth = 0; depth < SNAPSHOT_LEVELS; depth++)
      for (const side of [Side.buy, Side.sell])
        rows.push({ ...this.#set(side, this.#priceAt(side, depth), this.#someLots()), kind: RowKind.snapshotLevel });
    return rows;
  }

  next(mustTrade: boolean): Row[] {
    const random = this.#random;
    const rows = mustTrade || random.chance(0.5) ? this.#trade() : [];
    for (let change = 0; change < CHANGES_PER_FRAME; change++) {
      const side = random.integer(0, 1) as Side;
      const depth = Math.floor(random.exponential(1) * 100);
      const isEmptied = depth > 0 && random.chance(0.2);
      rows.push(this.#set(side, this.#priceAt(side, depth), isEmptied ? 0 : this.#someLots()));
    }
    return rows;
  }

  #trade(): Row[] {
    const taker = this.#random.integer(0, 1) as Side;
    const maker = taker === Side.buy ? Side.sell : Side.buy;
    const price = this.#priceAt(maker, 0);
    const shown = this.#lots.get(price) ?? 0;
    const qty = Math.min(shown, this.#random.integer(1, 100));
    const rows = [{ kind: RowKind.trade, side: taker, price, qty }, this.#set(maker, price, shown - qty)];
    if (qty < shown) return rows;

    this.#bestBid += taker === Side.buy ? 1 : -1;
    rows.push(this.#set(taker, price, this.#someLots()));
    rows.push(this.#set(maker, this.#priceAt(maker, 0), this.#someLots()));
    return rows;
  }

  #priceAt(side: Side, depth: number): number {
    return side === Side.buy ? this.#bestBid - depth : this.#bestBid + 1 + depth;
  }

  #someLots(): number {
    return this.#random.integer(1, 3_000);
  }

  #set(side: Side, price: number, qty: number): Row {
    this.#lots.set(price, qty);
    return { kind: RowKind.level, side, price, qty };
  }
}
