import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import type { PriceLevel } from "../../desk/model/market-event.ts";
import { Side } from "../../model/side.ts";
import type { DeskFeed } from "../desk-feed.ts";
import { OwnLevels, type PublicLevels } from "./own-levels.ts";
import { freshLevels } from "../../desk/ingest/fresh-levels.ts";

/** One market's book without the desk's orders. The last quote is never older than the levels, so it decides the top. */
export class OthersBook implements PublicLevels {
  readonly own = new OwnLevels(this);
  readonly nowNs: () => Nanos;
  frameNs: Nanos = -Infinity;
  readonly #market: number;
  readonly #feed: DeskFeed;

  constructor(market: number, feed: DeskFeed, nowNs: () => Nanos) {
    this.#market = market;
    this.#feed = feed;
    this.nowNs = nowNs;
  }

  get isTrusted(): boolean {
    return this.#feed.isTrusted(this.#market) && this.#feed.ingest.bookOf(this.#market)?.isWhole === true;
  }

  bestTicks(side: Side): Ticks {
    const topTicks = this.#topTicks(side);
    if (this.own.othersLots(side, topTicks, this.#topLots(side)) > 0) return topTicks;
    return this.levels(side, 1).at(0)?.priceTicks ?? 0;
  }

  levels(side: Side, count: number): PriceLevel[] {
    const book = this.#feed.ingest.bookOf(this.#market)?.levels;
    const top = this.#feed.lastQuote(this.#market);
    if (book === undefined || top === undefined) return [];
    const found: PriceLevel[] = [];
    for (const level of freshLevels(book, side, count + this.own.priceCount(side), top)) {
      const lots = this.own.othersLots(side, level.priceTicks, level.lots);
      if (lots > 0) found.push(lots === level.lots ? level : { priceTicks: level.priceTicks, lots });
      if (found.length === count) break;
    }
    return found;
  }

  shownLots(side: Side, priceTicks: Ticks): Lots {
    const topTicks = this.#topTicks(side);
    if (priceTicks === topTicks) return this.#topLots(side);
    const levels = this.#feed.ingest.bookOf(this.#market)?.levels;
    return levels !== undefined && isBehind(side, priceTicks, topTicks) ? levels.lotsOf(side, priceTicks) : 0;
  }

  #topTicks(side: Side): Ticks {
    const quote = this.#feed.lastQuote(this.#market);
    return (side === Side.buy ? quote?.bidTicks : quote?.askTicks) ?? 0;
  }

  #topLots(side: Side): Lots {
    const quote = this.#feed.lastQuote(this.#market);
    return (side === Side.buy ? quote?.bidLots : quote?.askLots) ?? 0;
  }
}

function isBehind(side: Side, priceTicks: Ticks, topTicks: Ticks): boolean {
  return side === Side.buy ? priceTicks < topTicks : priceTicks > topTicks;
}
