import type { Fill } from "../../../agents/port.ts";
import { priceOf, qtyOf } from "../../../agents/strategy/plain-numbers.ts";
import { SIDE_NAMES } from "../../../model/side.ts";
import type { World } from "../../../world/world.ts";
import { valueFill, valueFunding, watchFills } from "../../../results/events/desk-fills.ts";
import { pairsJoined } from "../../../results/performance/hedged-trades.ts";
import { asQuoted } from "../../../results/performance/sources/session-fills.ts";
import { withMembers } from "../../../results/performance/whole-trades.ts";
import { RoundTrips } from "../../../results/performance/round-trips.ts";
import type { RoundTrip, TrackFill } from "../../../results/performance/track-record.ts";
import { venueMarkets } from "../world-view.ts";
import { ChartRecorder } from "./chart-recorder.ts";
import { tradeChart } from "./trade-chart.ts";
import { tradesInMemory } from "./trade-list.ts";
import type { ChartRow, TradeChart, Trades, TradeSource } from "./trade-views.ts";
import { TradedQuestions } from "./traded-questions.ts";
import { fundedTrades, type FundingPaid } from "../../../results/performance/trade-funding.ts";

/** A list that reaches this length loses its older half. */
const KEPT_MAX = 100_000;

/** The trades of a simulation's desks, and of users' agents without one. A desk's money is in its reporting asset, and others' in the market's quote asset. */
export class WorldTrades implements TradeSource {
  readonly #world: World;
  readonly #closed: RoundTrip[] = [];
  readonly #fills: TrackFill[] = [];
  readonly #payments: FundingPaid[] = [];
  readonly #rows: ChartRow[] = [];
  readonly #trips = new RoundTrips((trip) => this.#keep(this.#closed, trip));
  readonly #questions = new TradedQuestions();
  /** By agent. */
  readonly #members = new Map<string, string>();
  #isCut = false;

  constructor(world: World) {
    this.#world = world;
    for (const desk of world.desks) {
      desk.decisions.listeners.add(this.#questions.onStep);
      void new ChartRecorder(desk, (row) => this.#keep(this.#rows, row));
      const { markets, roster } = desk.options;
      for (const [agent, name] of roster.agents.entries())
        if (desk.agents.onBars.swarm !== undefined)
          this.#members.set(name, roster.strategies[roster.strategyOf[agent]]);
      desk.observers.add({ onFunding: (share) => this.#keep(this.#payments, valueFunding(desk, share)) });
      watchFills(desk, (fill, agent) => {
        const market = markets[fill.market];
        const where = { agent: roster.agents[agent], instrument: market.symbol, venue: market.venue };
        const quotedPrice = priceOf(market, fill.priceTicks);
        const timeMs = fill.venueTimeNs / 1e6;
        this.#add(asQuoted({ ...valueFill(desk, fill), ...where, side: SIDE_NAMES[fill.side], timeMs, quotedPrice }));
      });
    }
  }

  /** For an agent without a desk. */
  addFill(agent: string, fill: Fill): void {
    const { decimals } = this.#world.assets.assets[this.#world.listing(fill.market).listed.quoteAsset];
    const { market, side, priceTicks, qtyLots, feeUnits } = fill;
    const amounts = { price: priceOf(market, priceTicks), qty: qtyOf(market, qtyLots), fee: feeUnits / 10 ** decimals };
    const where = { agent, instrument: market.symbol, venue: market.venue, pointValue: market.instrument.multiplier };
    this.#add({ ...where, ...amounts, side, timeMs: this.#world.kernel.nowNs / 1e6 });
  }

  trades(): Trades {
    const { kernel, markets } = this.#world;
    const views = venueMarkets(this.#world);
    const open = this.#trips.openAt(kernel.nowNs / 1e6, (entry) => {
      const at = markets.findIndex(({ venue, symbol }) => venue === entry.venue && symbol === entry.instrument);
      return priceOf(markets[at], views[at].lastTicks ?? 0);
    });
    const problems = this.#isCut
      ? ["The earliest trades are left out, or lack fills and candles. The run’s CSV files have all."]
      : [];
    const whole = pairsJoined(fundedTrades([...this.#closed, ...open], this.#payments));
    return { ...tradesInMemory(withMembers(whole, this.#members)), originMs: null, problems };
  }

  async chart(trade: RoundTrip): Promise<TradeChart> {
    return this.#questions.addedTo(await tradeChart(trade, this.#rows, this.#fills), trade);
  }

  #add(fill: TrackFill): void {
    this.#keep(this.#fills, fill);
    this.#trips.add(fill);
  }

  #keep<Item>(list: Item[], item: Item): void {
    if (list.push(item) < KEPT_MAX) return;
    list.splice(0, KEPT_MAX / 2);
    this.#isCut = true;
  }
}
