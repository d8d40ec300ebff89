import type { Exchange } from "../../connectors/connector.ts";
import { closeBeforePayment, summedByDueTime } from "../../connectors/funding-times.ts";
import { FUNDING_DEVIATION_NS, type FundingRate } from "../../desk/model/funding.ts";
import type { DeskMarket } from "../../desk/model/listing.ts";
import type { LineParts } from "./line-parts.ts";

/** The least time between two questions about one market. It grows to this share of the time since funding can last have been paid. */
const PAUSE_MS_MIN = 5_000;
const PAUSE_SHARE = 0.25;
/** A snapshot of the account waits no longer for rates. The next one has those that were late. */
const WAIT_MS = 2_000;

export interface RateSource {
  readonly candles: Exchange["candles"] | undefined;
  readonly fundingRates: NonNullable<Exchange["fundingRates"]>;
  /** Payments fall on multiples of it. */
  readonly stepMs: number;
}

interface Known {
  rates: FundingRate[];
  /** Just after the last rate that was read. The next one may be published however late. */
  completeMs: number;
  askedMs: number;
  isReading: boolean;
}

/**
 * The rates at which members on opposite sides of a contract pay each other. The exchange charges only their net position,
 * which may be 0, so its payments do not tell them. Nothing is asked while all are on one side.
 */
export class OffsetRates {
  readonly #parts: LineParts;
  readonly #source: RateSource;
  /** By the desk's number of the market. */
  readonly #known = new Map<number, Known>();

  constructor(parts: LineParts, source: RateSource) {
    this.#parts = parts;
    this.#source = source;
  }

  /** Oldest first within each market. It never rejects, since the account must be read without them too. */
  async read(): Promise<FundingRate[]> {
    const { terms, pause } = this.#parts;
    const readings = [...terms.markets.values()].flatMap((market) => this.#refresh(market) ?? []);
    if (readings.length > 0) await Promise.race([Promise.all(readings), pause(WAIT_MS)]);
    return [...this.#known.values()].flatMap(({ rates }) => rates);
  }

  /** @returns undefined unless it has asked the exchange */
  #refresh(market: DeskMarket): Promise<void> | undefined {
    const { books, terms, connector, report } = this.#parts;
    const { stepMs } = this.#source;
    const span = books.unpaidOnBothSides(market.number);
    const known = this.#known.get(market.number) ?? { rates: [], completeMs: 0, askedMs: 0, isReading: false };
    this.#known.set(market.number, known);
    const fromNs = (span?.fromNs ?? Infinity) - FUNDING_DEVIATION_NS;
    const toNs = (span?.toNs ?? 0) + FUNDING_DEVIATION_NS;
    known.rates = known.rates.filter(({ atNs }) => atNs >= fromNs && atNs < toNs);
    const nowMs = Math.floor(connector.nowMs());
    const pauseMs = Math.max(PAUSE_MS_MIN, PAUSE_SHARE * (nowMs % stepMs));
    if (span === undefined || known.isReading || nowMs < known.askedMs + pauseMs) return undefined;
    const fromMs = Math.ceil(Math.max(terms.msOf(fromNs), known.completeMs) / stepMs) * stepMs;
    if (fromMs > Math.min(nowMs, terms.msOf(toNs))) return undefined;
    known.askedMs = nowMs;
    known.isReading = true;
    const { symbol } = market.listed.instrument;
    return this.#extend(market, known, fromMs)
      .catch((error: unknown) =>
        report(`members on opposite sides of ${symbol} will pay each other once its funding rates can be read`, error),
      )
      .finally(() => (known.isReading = false));
  }

  async #extend({ number: market, listed }: DeskMarket, known: Known, fromMs: number): Promise<void> {
    const { symbol, tick } = listed.instrument;
    const paid = await this.#source.fundingRates(symbol, fromMs, known.askedMs);
    for (const { timeMs, rate, markPrice } of summedByDueTime(paid)) {
      const atNs = this.#parts.terms.nsOf(timeMs);
      if (timeMs < known.completeMs) continue;
      const price = markPrice ?? (await closeBeforePayment(this.#source.candles, symbol, timeMs));
      known.rates.push({ market, atNs, rate, priceTicks: price / Number(tick.text) });
      known.completeMs = timeMs + 1;
    }
  }
}
