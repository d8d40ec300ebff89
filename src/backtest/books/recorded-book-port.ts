import { fullName } from "../../agents/market-name.ts";
import type { Market } from "../../agents/market.ts";
import type { BookPort, BookRequest } from "../../agents/strategy/books/book-port.ts";
import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import { leastSaleLots, saleRulesOf } from "../../desk/model/dust.ts";
import type { PriceLevel } from "../../desk/model/market-event.ts";
import type { QuoteMoves } from "../../desk/model/market-rules.ts";
import { Side, type SideName } from "../../model/side.ts";
import { BarTimers } from "../host/bar-timers.ts";
import type { TickEvents } from "../ticks/tick-events.ts";
import type { PlayedBook } from "./played-book.ts";

/** The recorded books as one agent's strategy sees them. They never hold its own orders. */
export class RecordedBookPort implements BookPort {
  readonly #events: TickEvents;
  readonly #clock: { readonly nowNs: Nanos };
  readonly #timers = new BarTimers<() => void>();
  /** Set while a change has yet to be told. */
  #tell: (() => void) | undefined;

  constructor(events: TickEvents, clock: { readonly nowNs: Nanos }) {
    this.#events = events;
    this.#clock = clock;
  }

  get nextNs(): Nanos {
    return this.#timers.nextNs;
  }

  /** Makes the calls that are due. The agent must have had its reports. */
  deliver(): void {
    const tell = this.#tell;
    this.#tell = undefined;
    tell?.();
    this.#timers.fire(this.#clock.nowNs, call);
  }

  follow({ markets, wantsEachChange }: BookRequest, tell: () => void): void {
    const onChange = (): void => void (this.#tell = tell);
    for (const market of markets) this.#bookOf(market).follow({ wantsEachChange, onChange });
  }

  isTrusted(market: Market): boolean {
    const book = this.#bookOf(market);
    return book.tape.isWhole && !book.isInGap;
  }

  bestTicks(market: Market, side: SideName): Ticks {
    const ticks = this.#bookOf(market).levels.bestPriceTicks(sideOf(side));
    return this.#events.findLane(market)?.liquidity.shifted(ticks) ?? ticks;
  }

  levels(market: Market, name: SideName, count: number): readonly PriceLevel[] {
    const { levels } = this.#bookOf(market);
    const liquidity = this.#events.findLane(market)?.liquidity;
    const side = sideOf(name);
    const best: PriceLevel[] = [];
    for (
      let ticks = levels.bestPriceTicks(side);
      ticks > 0 && best.length < count;
      ticks = levels.nextPriceTicks(side, ticks)
    )
      best.push({ priceTicks: liquidity?.shifted(ticks) ?? ticks, lots: levels.levelLots(side, ticks) });
    return best;
  }

  obstacle(market: Market, side: SideName): string | undefined {
    return this.#events.laneOf(market).obstacle(sideOf(side));
  }

  allowance(market: Market): number {
    const lane = this.#events.laneOf(market);
    return lane.rate.allowance(lane, this.#clock.nowNs);
  }

  moves(market: Market): QuoteMoves | undefined {
    return this.#events.laneOf(market).desk.venue.orders.moves;
  }

  leastLots({ instrument }: Market, priceTicks: Ticks): Lots {
    if (instrument.notionalUnitsMin === 0) return 1;
    return leastSaleLots(saleRulesOf(instrument), priceTicks * instrument.tickLotUnits);
  }

  after(delayNs: Nanos, run: () => void): void {
    this.#timers.set(this.#clock.nowNs + delayNs, run);
  }

  #bookOf(market: Market): PlayedBook {
    const book = this.#events.books.get(market);
    if (book === undefined) throw new TypeError(`books: --data has no order book of ${fullName(market)}`);
    return book;
  }
}

function sideOf(name: SideName): Side {
  return name === "buy" ? Side.buy : Side.sell;
}

function call(run: () => void): void {
  run();
}
