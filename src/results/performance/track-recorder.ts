import { assert } from "../../core/assert.ts";
import { SpillingList } from "../../store/spilling-list.ts";
import { noteFills } from "../../loading/watchdog/job-size.ts";
import { Calendar } from "../../core/calendar.ts";
import { DefaultLimitWatch } from "./default-limit-watch.ts";
import type { EquityPath } from "./equity-path.ts";
import { RoundTrips } from "./round-trips.ts";
import type { Valuer } from "./round-trips.ts";
import { DrawdownTracker } from "./statistics/drawdown.ts";
import type {
  EquitySeries,
  RoundTrip,
  TrackCharge,
  TrackDetails,
  TrackFill,
  TrackRecord,
  TrackSetup,
} from "./track-record.ts";
import { growthAt } from "./statistics/risk-free.ts";
import { type AtVenues, mayHavePairs } from "./hedged-trades.ts";

/** A full curve drops every other point. The number is odd so that the first and last points stay. */
export const CURVE_POINTS_MAX = 4_097;

export const MARK_NUMBERS = 4;
const ONE_MARK = new Float64Array(MARK_NUMBERS);

interface RecorderOptions extends TrackSetup {
  /** Where the benchmark is bought; by default, the price of the first mark. */
  readonly startPrice?: number | undefined;
  /** Given where the benchmark is a basket: the first instrument's price, which each mark then brings too. */
  readonly leadPrice?: number | undefined;
  /** Fills and trades beyond this many wait for the end in a temporary file. By default, all stay in memory. */
  readonly rowsInMemory?: number | undefined;
  /** If false, the curve has only its first and last point. */
  readonly keepsCurve?: boolean | undefined;
  /** If false, the record has no fills or trades, and of each day only the equity. See `tally`. */
  readonly keepsRows?: boolean | undefined;
  /** Receives every mark. */
  readonly path?: EquityPath | undefined;
}

/** All that the headline statistics need of a run's fills and trades, if none of them is part of a hedge. */
export interface Tally {
  fills: number;
  /** Of the closed trades. */
  readonly profits: number[];
}

/** Builds a track record from calls in order of time. Memory grows with days and fills, not with marks or charges. */
export class TrackRecorder {
  /** What a swarm has moved into the account so far. It is no profit, so it comes off each mark. */
  transferred = 0;
  /** The trade that was closed last. */
  lastTrade: RoundTrip | undefined;
  /** Set unless it keeps the rows. */
  readonly tally: Tally | undefined;
  #setup: TrackSetup;
  readonly #calendar: Calendar;
  #drawdowns: DrawdownTracker;
  readonly #limits: DefaultLimitWatch;
  readonly #trips = new RoundTrips((trip) => this.#addTrade(trip));
  readonly #trades: SpillingList<RoundTrip>;
  readonly #fills: SpillingList<TrackFill>;
  readonly #overheads = new Map<string, number>();
  readonly #costs = { fees: 0, spread: 0, slippage: 0, impact: 0, funding: 0, borrow: 0, model: 0 };
  readonly #daily: EquitySeries;
  readonly #curve: EquitySeries;
  #timeMs = NaN;
  #equity = NaN;
  #price = NaN;
  #leadPrice = NaN;
  #pricePeak = 0;
  /** The lowest that the price has been, as a share of its peak until then. */
  #priceOfPeak = 1;
  #dayEndMs = NaN;
  #dayStartEquity = NaN;
  #dayDrawdown = 0;
  #pointDrawdown = 0;
  readonly #keepsCurve: boolean;
  readonly #path: EquityPath | undefined;
  #marksPerPoint = 1;
  #marksSincePoint = 0;
  /** The last mark enters the drawdowns and the curve only with the next, so that it can be retracted. */
  #isPending = false;

  constructor(options: RecorderOptions) {
    const {
      startPrice = NaN,
      leadPrice,
      rowsInMemory = Infinity,
      keepsCurve = true,
      keepsRows,
      path,
      ...setup
    } = options;
    this.tally = keepsRows === false ? { fills: 0, profits: [] } : undefined;
    this.#path = path;
    this.#keepsCurve = keepsCurve;
    this.#trades = new SpillingList(rowsInMemory);
    this.#fills = new SpillingList(rowsInMemory);
    this.#setup = setup;
    this.#calendar = new Calendar(setup.calendar);
    this.#drawdowns = new DrawdownTracker(setup.startMs, setup.startingCash);
    this.#limits = new DefaultLimitWatch(setup.startingCash);
    const newSeries = (): EquitySeries => ({
      timeMs: [],
      equity: [],
      price: [],
      drawdown: [],
      ...(leadPrice !== undefined && { leadPrice: [] }),
      ...(setup.cashRate !== undefined && { cashGrowth: [] }),
    });
    this.#daily = newSeries();
    this.#curve = newSeries();
    this.startAt(setup.startMs, startPrice, leadPrice);
  }

  /** An empty recorder that starts where this one does. */
  anew({ keepsRows }: Pick<RecorderOptions, "keepsRows">): TrackRecorder {
    const { price, leadPrice } = this.#daily;
    const start = { startPrice: price[0], leadPrice: leadPrice?.[0] };
    return new TrackRecorder({ ...this.#setup, ...start, keepsCurve: this.#keepsCurve, keepsRows });
  }

  /** The time of the last mark. */
  get markedMs(): number {
    return this.#timeMs;
  }

  /** Forgets all marks and starts anew, as after a warm-up. */
  startAt(startMs: number, price: number, leadPrice = NaN): void {
    assert(this.#trips.isUnused, "a record starts before its first fill");
    this.#setup = { ...this.#setup, startMs };
    this.#equity = this.#setup.startingCash;
    this.#dayStartEquity = this.#equity;
    this.#drawdowns = new DrawdownTracker(startMs, this.#equity);
    this.#timeMs = startMs;
    this.#price = price;
    this.#leadPrice = leadPrice;
    this.#pricePeak = price > 0 ? price : 0;
    this.#priceOfPeak = 1;
    this.#marksPerPoint = this.#keepsCurve ? 1 : Infinity;
    this.#marksSincePoint = 0;
    this.#isPending = false;
    this.#dayEndMs = this.#calendar.dayOf(startMs).endMs;
    this.#path?.clear();
    this.#path?.add(startMs, this.#equity, price, this.#daily.leadPrice && leadPrice);
    for (const series of [this.#daily, this.#curve]) {
      for (const column of columnsOf(series)) column.length = 0;
      this.#append(series, startMs, 0);
    }
  }

  /** Records the equity after all costs, and the benchmark's price. A mark at midnight closes the day that ends then. */
  mark(timeMs: number, equity: number, price: number, leadPrice = NaN): void {
    ONE_MARK[0] = timeMs;
    ONE_MARK[1] = equity;
    ONE_MARK[2] = price;
    ONE_MARK[3] = leadPrice;
    this.markEach(ONE_MARK, 1);
  }

  /** @param marks the four arguments of `mark` for each. In a call for each, V8 would allocate them. */
  markEach(marks: Float64Array, count: number): void {
    for (let at = 0; at < MARK_NUMBERS * count; at += MARK_NUMBERS) {
      const timeMs = marks[at];
      const price = marks[at + 2];
      assert(timeMs >= this.#timeMs, "marks come in order of time");
      if (this.#isPending) this.#settle();
      if (Number.isNaN(this.#price) && Number.isNaN(this.#curve.price[0]))
        this.#curve.price[0] = this.#daily.price[0] = price;
      if (timeMs > this.#dayEndMs) this.#closeDaysBefore(timeMs);
      this.#timeMs = timeMs;
      this.#equity = marks[at + 1] - this.transferred;
      this.#limits.add(timeMs, this.#equity, this.#dayStartEquity);
      this.#price = price;
      this.#leadPrice = marks[at + 3];
      if (price > this.#pricePeak) this.#pricePeak = price;
      else if (price < this.#pricePeak * this.#priceOfPeak) this.#priceOfPeak = price / this.#pricePeak;
      this.#isPending = true;
    }
  }

  /** The equity at the price at which an order arrives. Loss limits look at it, and the statistics do not. */
  markOrder(timeMs: number, equity: number): void {
    const dayStart = timeMs >= this.#dayEndMs ? this.#equity : this.#dayStartEquity;
    // Midnight is shown as the end of a day, and an order at the opening belongs to the day that begins.
    this.#limits.add(timeMs + 1, equity - this.transferred, dayStart);
  }

  /** Takes the last mark back, because an order has traded at that close. Another of the same time must follow. */
  retractMark(): void {
    this.#isPending = false;
  }

  #settle(): void {
    this.#isPending = false;
    this.#path?.add(this.#timeMs, this.#equity, this.#price, this.#daily.leadPrice && this.#leadPrice);
    const drawdown = this.#drawdowns.add(this.#timeMs, this.#equity);
    if (drawdown < this.#dayDrawdown) this.#dayDrawdown = drawdown;
    if (drawdown < this.#pointDrawdown) this.#pointDrawdown = drawdown;
    if (++this.#marksSincePoint === this.#marksPerPoint) this.#addPoint();
  }

  /** Fills and charges do not change the equity: only marks do. */
  fill(fill: TrackFill): void {
    if (this.tally === undefined) this.#addRow(fill);
    else this.tally.fills++;
    this.#addCosts(fill);
    this.#trips.add(fill);
  }

  /** Records a fill whose price may yet change. All rows must stay in memory. @returns what corrects it and its trades */
  fillProvisionally(fill: TrackFill): (final: Readonly<Record<"price" | "slippage" | "impact", number>>) => void {
    const row = this.#addRow(fill);
    this.#addCosts(fill);
    const repriceTrades = this.#trips.addProvisionally(fill);
    return (final) => {
      repriceTrades(final.price - row.price);
      this.#costs.slippage += final.slippage - (row.slippage ?? 0);
      this.#costs.impact += final.impact - (row.impact ?? 0);
      Object.assign(row, final);
    };
  }

  #addRow(fill: TrackFill): TrackFill {
    const { timeMs, agent, instrument, side, price, qty, fee, spread, slippage, impact, tag, exit, venue } = fill;
    const { pointValue, isMargined, splitFactor, liquidity } = fill;
    noteFills(this.#fills.length + 1);
    const row = {
      timeMs,
      agent,
      instrument,
      side,
      price,
      qty,
      fee,
      spread,
      slippage,
      impact,
      tag,
      exit,
      venue,
      pointValue,
      isMargined,
      splitFactor,
      liquidity,
    };
    this.#fills.add(row);
    return row;
  }

  #addTrade(trip: RoundTrip): void {
    this.lastTrade = trip;
    if (this.tally === undefined) this.#trades.add(trip);
    else this.tally.profits.push(trip.profit);
  }

  #addCosts({ fee, spread, slippage, impact }: TrackFill): void {
    this.#costs.fees += fee;
    this.#costs.spread += spread ?? 0;
    this.#costs.slippage += slippage ?? 0;
    this.#costs.impact += impact ?? 0;
  }

  /** Changes a position without a trade, as a fee in the bought asset does. */
  transfer(fill: TrackFill): void {
    this.#trips.add(fill);
  }

  /** For what happens to open trades without a fill. */
  get openTrades(): Pick<RoundTrips, "split" | "splitBy" | "dividend" | "of" | "mark"> {
    return this.#trips;
  }

  charge(charge: TrackCharge): void {
    const { kind, agent, amount } = charge;
    this.#costs[kind] += amount;
    if (!this.#trips.charge(charge)) this.#overheads.set(agent, (this.#overheads.get(agent) ?? 0) + amount);
  }

  /** The highest equity so far. It moves with transfers. */
  get peak(): number {
    return (this.#equity > this.#drawdowns.peak ? this.#equity : this.#drawdowns.peak) + this.transferred;
  }

  /**
   * Ends the record at the last mark. Call it once.
   * @param priceOf values an open trade, given its first fill; by default the benchmark's last price, or the last fill's
   */
  finish({ venues = [], ...details }: TrackDetails & AtVenues, priceOf?: Valuer): TrackRecord {
    const endMs = this.#timeMs;
    if (this.#isPending) this.#settle();
    if (this.#marksSincePoint > 0) this.#addPoint();
    this.#append(this.#daily, endMs, this.#dayDrawdown);
    const fills = this.#fills.list();
    return {
      ...this.#setup,
      ...details,
      ...this.#drawdowns.finish(endMs),
      defaultLimitsMs: this.#limits.reachedMs,
      benchmarkDrawdown: this.#priceOfPeak - 1,
      endMs,
      daily: this.#daily,
      curve: this.#curve,
      fills,
      trades: this.#trades.list(),
      openTrades: this.#trips.openAt(
        endMs,
        priceOf ?? (({ instrument }) => (instrument === details.instrument ? this.#price : undefined)),
        { statesHeld: mayHavePairs({ fills, venues }) },
      ),
      overheads: this.#overheads,
      costs: this.#costs,
    };
  }

  #closeDaysBefore(timeMs: number): void {
    const neverCloses = this.#calendar.periodsPerYear >= 365;
    while (timeMs > this.#dayEndMs) {
      if (neverCloses || this.#timeMs > this.#setup.startMs)
        this.#append(this.#daily, this.#dayEndMs, this.#dayDrawdown);
      this.#dayEndMs = this.#calendar.dayOf(neverCloses ? this.#dayEndMs : Math.ceil(timeMs) - 1).endMs;
      this.#dayDrawdown = this.#drawdowns.depthOf(this.#equity);
    }
    this.#dayDrawdown = 0;
    this.#dayStartEquity = this.#equity;
  }

  #addPoint(): void {
    this.#append(this.#curve, this.#timeMs, this.#pointDrawdown);
    this.#pointDrawdown = 0;
    this.#marksSincePoint = 0;
    if (this.#curve.timeMs.length < CURVE_POINTS_MAX) return;
    halve(this.#curve);
    this.#marksPerPoint *= 2;
  }

  #append(series: EquitySeries, timeMs: number, drawdown: number): void {
    series.equity.push(this.#equity);
    series.cashGrowth?.push(growthAt(this.#setup.cashRate ?? 0, this.#timeMs - this.#setup.startMs));
    if (this.tally !== undefined) return;
    series.timeMs.push(timeMs);
    series.price.push(this.#price);
    series.leadPrice?.push(this.#leadPrice);
    series.drawdown.push(drawdown);
  }
}

function columnsOf(series: EquitySeries): number[][] {
  return Object.values(series) as number[][];
}

function halve(series: EquitySeries): void {
  const { drawdown } = series;
  for (let point = 2; point < drawdown.length; point += 2)
    drawdown[point] = Math.min(drawdown[point], drawdown[point - 1]);
  for (const column of columnsOf(series)) {
    for (let point = 2; point < column.length; point += 2) column[point / 2] = column[point];
    column.length = (column.length + 1) / 2;
  }
}
