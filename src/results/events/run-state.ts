import type { Lots, Nanos, Ticks, Units } from "../../core/units.ts";
import type { OrderBook } from "../../market/order-book.ts";
import { PHASE_NAMES } from "../../model/phase.ts";
import { reasonName } from "../../model/reason.ts";
import { Side } from "../../model/side.ts";
import type { HistoryPoint } from "../../desk-host/desk-history.ts";
import type { Samples } from "../../world/observer.ts";
import type { World } from "../../world/world.ts";
import { accountNames } from "./account-names.ts";

/** What the events of a run add up to, as plain JSON data: the starting point of a listener that joins late. */
export interface RunState {
  /** The kernel's event and time at which the state was taken, or those of the last event applied. */
  event: number;
  timeNs: Nanos;
  /** The time of day at `timeNs` 0. */
  readonly startNs: Nanos;
  readonly sampleIntervalNs: Nanos;
  readonly assets: readonly { readonly code: string; readonly decimals: number }[];
  readonly markets: readonly MarketState[];
  /** By account number; balances by asset. */
  readonly accounts: readonly { readonly name: string | undefined; readonly balances: Units[] }[];
  readonly desks: readonly DeskSeries[];
}

export interface MarketState {
  readonly venue: string;
  readonly symbol: string;
  /** Decimal text. */
  readonly tick: string;
  readonly lot: string;
  /** Indexes into `RunState.assets`. */
  readonly baseAsset: number;
  readonly quoteAsset: number;
  /** Units of the base asset in a lot, and of the quote asset in a tick times a lot. */
  readonly lotUnits: Units;
  readonly tickLotUnits: Units;
  phase: string;
  /** 0 before the first trade. */
  lastPriceTicks: Ticks;
  readonly bids: PriceLevels;
  readonly asks: PriceLevels;
  commands: number;
  rejected: number;
  trades: number;
  volumeLots: Lots;
  /** Sum of price times quantity. */
  tickLots: number;
  auctions: number;
  halts: number;
  /** By reason: rejected commands, and fees other than those of trades. */
  readonly rejections: Record<string, number>;
  readonly charges: Record<string, Units>;
  readonly samples: Samples;
}

/** One side of the visible book, by price. */
export type PriceLevels = Record<Ticks, { readonly qtyLots: Lots; readonly orders: number }>;

export interface DeskSeries {
  readonly name: string;
  readonly strategies: readonly string[];
  readonly reportingAsset: { readonly code: string; readonly decimals: number };
  samples: DeskSample[];
}

/** The fields of a `deskSampled` event. */
export interface DeskSample {
  /** By the desk's clock. */
  readonly eventTimeNs: Nanos;
  readonly profits: readonly (Units | null)[];
  readonly exposure: Units | null;
}

/** Reads the state off the world, so that nothing has to listen before the first subscriber joins. */
export function captureState(world: World): RunState {
  const { kernel, ledger } = world;
  const assets = world.assets.assets.map(({ code, decimals }) => ({ code, decimals }));
  const names = accountNames(world);
  return {
    event: kernel.events,
    timeNs: kernel.nowNs,
    startNs: world.scenario.start,
    sampleIntervalNs: world.observer.intervalNs,
    assets,
    markets: world.markets.map((_, place) => captureMarket(world, place)),
    accounts: Array.from({ length: ledger.accountCount }, (_, account) => ({
      name: names.get(account),
      balances: [...assets.keys()].map((asset) => ledger.balance(account, asset)),
    })),
    desks: world.desks.map(({ name, roster, history, path }) => ({
      name,
      strategies: [...roster.strategies],
      reportingAsset: assets[path.risk.desk.valuation.reportingAsset],
      samples: history.points.map(deskSampleOf),
    })),
  };
}

export function deskSampleOf({ atNs, profits, exposureUnits }: HistoryPoint): DeskSample {
  const finite = (units: Units): Units | null => (Number.isFinite(units) ? units : null);
  return { eventTimeNs: atNs, profits: profits.map(finite), exposure: finite(exposureUnits) };
}

function captureMarket(world: World, place: number): MarketState {
  const market = world.markets[place];
  const { actor, listed } = world.listing(market);
  const { instrument, baseAsset, quoteAsset, lotUnits, tickLotUnits } = listed;
  const book = actor.venue.books[market.index];
  const { refusals, charges, ...totals } = actor.statistics.turnovers[market.index];
  return {
    venue: market.venue,
    symbol: market.symbol,
    tick: instrument.tick.text,
    lot: instrument.lot.text,
    baseAsset,
    quoteAsset,
    lotUnits,
    tickLotUnits,
    phase: PHASE_NAMES[book.phase],
    lastPriceTicks: book.lastPriceTicks,
    bids: levelsOf(book, Side.buy),
    asks: levelsOf(book, Side.sell),
    ...totals,
    rejections: byReasonName(refusals),
    charges: byReasonName(charges),
    samples: copyOfSamples(world.observer.samples[place]),
  };
}

/** `structuredClone` would take a number at a time. */
function copyOfSamples({ bidTicks, askTicks, volumeLots, trades, ...names }: Samples): Samples {
  return {
    ...names,
    bidTicks: [...bidTicks],
    askTicks: [...askTicks],
    volumeLots: [...volumeLots],
    trades: [...trades],
  };
}

function levelsOf(book: OrderBook, side: Side): PriceLevels {
  const levels: PriceLevels = {};
  for (let price = book.bestPriceTicks(side); price !== 0; price = book.nextPriceTicks(side, price))
    levels[price] = { qtyLots: book.levelLots(side, price), orders: book.levelOrders(side, price) };
  return levels;
}

function byReasonName(sums: ReadonlyMap<number, number>): Record<string, number> {
  return Object.fromEntries([...sums].sort(([a], [b]) => a - b).map(([code, sum]) => [reasonName(code), sum]));
}
