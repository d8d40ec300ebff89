import type { Ticks } from "../../core/units.ts";
import type { OutgoingOrder } from "../../desk/model/venue-port.ts";
import { Side } from "../../model/side.ts";
import type { AccountParts } from "./line-parts.ts";
import type { ExchangeSpec } from "../../connectors/connector.ts";

/** How much of the band's width an order uses, counted from the best price. The rest allows for a mark price that lags. */
const USUAL_SHARE = 0.5;
/** How much of it is left when the edge itself has just been read. */
const EDGE_SHARE = 0.1;
const WIDTH_MS = 60_000;
const DOUBT_MS = 10_000;
/** An order waits no longer for the band. */
const READ_MS = 1_000;

interface Band {
  readonly lowTicks: number;
  readonly highTicks: number;
}

/** Keeps market orders inside an exchange's price bands. A band moves with the price, but its width hardly changes. */
export class PriceBands {
  readonly #parts: AccountParts;
  readonly #stated: ReadonlyMap<string, string | number | undefined>;
  readonly #bestTicks: (market: number, side: Side) => Ticks;
  /** By market: from the middle to an edge, as a fraction. Infinity if there is no band. */
  readonly #widths = new Map<number, number>();
  readonly #readMs = new Map<number, number>();
  readonly #doubtedMs = new Map<number, number>();

  /** @param bestTicks the best price on a side of a book; 0 if there is none */
  constructor(parts: AccountParts, bestTicks: (market: number, side: Side) => Ticks, spec?: ExchangeSpec) {
    this.#stated = new Map(spec?.instruments.map(({ symbol, described }) => [symbol, described?.band]));
    this.#parts = parts;
    this.#bestTicks = bestTicks;
  }

  /** The order's limit, or a tighter one. It asks the exchange first only if the width does not suffice. */
  limitOf(order: OutgoingOrder): Ticks | Promise<Ticks> {
    const { market, side, isAtMarket, stop } = order;
    const isBound = isAtMarket === true && stop === undefined;
    const limitTicks = isBound ? this.#withinPoints(order) : order.limitTicks;
    if (this.#parts.connector.band === undefined) return limitTicks;
    const sign = side === Side.buy ? 1 : -1;
    const best = (): Ticks => this.#bestTicks(market, side === Side.buy ? Side.sell : Side.buy);
    // With the sign, a higher number is a worse price on both sides.
    const within = (worst: number): Ticks => sign * Math.min(sign * limitTicks, Math.floor(worst));
    const usual = (): Ticks =>
      best() === 0 ? limitTicks : within(best() * (sign + USUAL_SHARE * (this.#widths.get(market) ?? Infinity)));
    const width = this.#widths.get(market);
    const isInDoubt =
      width === undefined || (width < Infinity && best() === 0) || isRecent(this.#doubtedMs.get(market), DOUBT_MS);
    if (!isBound || !isInDoubt) {
      if (!isRecent(this.#readMs.get(market), WIDTH_MS)) void this.read(market);
      return isBound ? usual() : limitTicks;
    }
    return Promise.race([this.read(market), this.#parts.pause(READ_MS)]).then((band) => {
      if (typeof band !== "object") return usual();
      const edge = side === Side.buy ? band.highTicks : -band.lowTicks;
      const margin = EDGE_SHARE * widthOf(band) * Math.abs(edge);
      return within(edge - Math.min(margin, best() === 0 ? Infinity : Math.max(0, edge - sign * best()) / 2));
    });
  }

  /** An order was refused for its price, or was clamped and did not fill: the next ones are priced by the edge itself. */
  doubt(market: number): void {
    this.#doubtedMs.set(market, performance.now());
  }

  async read(market: number): Promise<Band | undefined> {
    const { connector, terms, report } = this.#parts;
    const { symbol, tick } = terms.options.listing.markets[market].listed.instrument;
    this.#readMs.set(market, performance.now());
    try {
      const prices = await connector.band?.(symbol);
      const band = prices && {
        lowTicks: Number(prices.lowestSell) / Number(tick.text),
        highTicks: Number(prices.highestBuy) / Number(tick.text),
      };
      const isKnown = band !== undefined && band.highTicks > band.lowTicks;
      this.#widths.set(market, isKnown ? widthOf(band) : Infinity);
      return isKnown ? band : undefined;
    } catch (error) {
      report(`the price band of ${symbol} cannot be read`, error);
      if (!this.#widths.has(market)) this.#widths.set(market, Infinity);
      return undefined;
    }
  }

  /** A future's band is a fixed number of points, which no broker is asked for. */
  #withinPoints({ market, side, limitTicks }: OutgoingOrder): Ticks {
    const { terms } = this.#parts;
    const { symbol, tick } = terms.options.listing.markets[market].listed.instrument;
    const points = this.#stated.get(symbol) ?? terms.filtersOf(symbol)?.band;
    const best = points === undefined ? 0 : this.#bestTicks(market, side === Side.buy ? Side.sell : Side.buy);
    if (best === 0) return limitTicks;
    const room = Math.floor((USUAL_SHARE * Number(points)) / Number(tick.text));
    return side === Side.buy ? Math.min(limitTicks, best + room) : Math.max(limitTicks, best - room);
  }
}

function widthOf({ lowTicks, highTicks }: Band): number {
  return (highTicks - lowTicks) / (highTicks + lowTicks);
}

function isRecent(atMs: number | undefined, spanMs: number): boolean {
  return atMs !== undefined && performance.now() - atMs < spanMs;
}
