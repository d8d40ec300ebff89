import { Side } from "../model/side.ts";
import type { BrokerMarket } from "../venues/broker/broker-market.ts";
import type { PublicTrade } from "../venues/broker/tape.ts";

export interface LevelChange {
  readonly side: Side;
  readonly ticks: number;
  /** 0 if the level is gone, or has left the depth that is watched. */
  readonly lots: number;
  readonly isNew: boolean;
}

/** What one subscriber has seen of a market. */
export class MarketWatch {
  readonly market: BrokerMarket;
  /** The book's sequence number at the last change that was seen. */
  sequence: number;
  readonly #depth: number;
  readonly #levels = [new Map<number, number>(), new Map<number, number>()];
  #checked = -1;
  #tradeId: number;

  constructor(market: BrokerMarket, depth: number) {
    this.market = market;
    this.sequence = market.sequence;
    this.#depth = depth;
    this.#tradeId = market.tape.trades.at(-1)?.id ?? 0;
  }

  /** All levels, the best first. */
  snapshot(): LevelChange[] {
    for (const levels of this.#levels) levels.clear();
    this.#checked = -1;
    return this.changes();
  }

  /** Removed levels come first, so that the subscriber's book never crosses. */
  changes(): LevelChange[] {
    const { book, sequence } = this.market;
    if (this.#checked === sequence) return [];
    this.#checked = sequence;
    const [removed, changed]: LevelChange[][] = [[], []];
    for (const side of [Side.buy, Side.sell]) {
      const before = this.#levels[side];
      const now = (this.#levels[side] = new Map<number, number>());
      for (
        let ticks = this.market.shownTicks(side);
        ticks > 0 && now.size < this.#depth;
        ticks = book.nextPriceTicks(side, ticks)
      )
        now.set(ticks, book.levelLots(side, ticks));
      for (const ticks of before.keys()) if (!now.has(ticks)) removed.push({ side, ticks, lots: 0, isNew: false });
      for (const [ticks, lots] of now)
        if (before.get(ticks) !== lots) changed.push({ side, ticks, lots, isNew: !before.has(ticks) });
    }
    if (removed.length + changed.length > 0) this.sequence = sequence;
    return [...removed, ...changed];
  }

  trades(): PublicTrade[] {
    const { trades } = this.market.tape;
    const fresh = trades.slice(trades.findLastIndex(({ id }) => id <= this.#tradeId) + 1);
    this.#tradeId = fresh.at(-1)?.id ?? this.#tradeId;
    return fresh;
  }
}
