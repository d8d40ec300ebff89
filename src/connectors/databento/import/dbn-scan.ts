import { DAY_MS } from "../../../core/bar-interval.ts";
import { UserError } from "../../../core/errors.ts";
import { Side } from "../../../model/side.ts";
import { greatestCommonDivisor } from "../../../core/greatest-common-divisor.ts";
import { DAYS_FROM_FIRST_FRAME_MAX } from "../../../store/import/recording-time.ts";
import { type DbnRecord, priceText, RecordFlag, RecordType } from "../dbn/record.ts";
import type { DbnFile } from "./dbn-files.ts";
import { CONTINUOUS_SYMBOL, type NamedInstrument } from "./symbology.ts";

const AS_SERIES = "--out NAME.parquet and backtests without --market can read it";

/** What a first pass learns about one instrument. */
export class InstrumentScan {
  readonly instrument: NamedInstrument;
  readonly hasOrders: boolean;
  startMs: number;
  /** The greatest common divisors of the prices. */
  bookStep = 0;
  tradeStep = 0;
  hasOnlyTrades = true;
  /** Whether the first trade is an auction: it has no aggressor, and comes in the first second of a minute. */
  awaitsOpening = false;
  /** Why it cannot become a recording. */
  refusal: UserError | undefined;
  readonly #publisher: number;

  constructor(first: DbnRecord, instrument: NamedInstrument) {
    this.instrument = instrument;
    this.hasOrders = first.type === RecordType.mbo;
    this.startMs = first.timeMs;
    this.#publisher = first.publisher;
  }

  take(record: DbnRecord, file: DbnFile): void {
    if (this.refusal !== undefined) return;
    const obstacle = this.#obstacleIn(record);
    if (obstacle !== undefined) {
      this.refusal = new UserError(`${file.place}: record ${record.number}: ${this.instrument.symbol} ${obstacle}`);
      return;
    }
    const { action, price, depth } = record;
    if (action !== "T") this.hasOnlyTrades = false;
    else {
      if (this.tradeStep === 0 && record.side === undefined && record.timeMs % 60_000 < 1000) {
        this.awaitsOpening = true;
        this.startMs = record.timeMs;
      }
      this.tradeStep = refined(this.tradeStep, price);
    }
    if (action === "A" || action === "M") this.bookStep = refined(this.bookStep, price);
    for (let level = 0; level < depth; level++)
      this.bookStep = refined(
        refined(this.bookStep, record.levelPrice(Side.buy, level)),
        record.levelPrice(Side.sell, level),
      );
  }

  #obstacleIn(record: DbnRecord): string | undefined {
    if (record.isBar) return `has bars, and no book: ${AS_SERIES}`;
    if (record.action === "T" && record.price <= 0)
      return `trades at ${priceText(record.price)}, and an order book holds only prices above 0: ${AS_SERIES}`;
    if (record.instrumentId !== this.instrument.instrumentId && CONTINUOUS_SYMBOL.test(this.instrument.symbol))
      return `rolls on ${new Date(record.timeMs).toISOString().slice(0, 10)}, and an order book holds one contract: ${AS_SERIES}`;
    if (Math.abs(record.timeMs - this.startMs) > DAYS_FROM_FIRST_FRAME_MAX * DAY_MS)
      return `spans more than the ${DAYS_FROM_FIRST_FRAME_MAX} days of a recording: ${AS_SERIES}`;
    if (record.publisher !== this.#publisher && record.action !== "T")
      return `has the books of several venues: ${AS_SERIES}`;
    if (this.hasOrders && (!(record.orderId >= 0) || (record.flags & RecordFlag.topOfBook) !== 0))
      return "has no order ids below 2^53: download the schema mbp-1 or mbp-10";
    return undefined;
  }
}

/** The coarsest step that a price fits too. */
export function refined(step: number, price: number): number {
  return price > 0 && Math.round(price / step) * step !== price ? greatestCommonDivisor(step, price) : step;
}
