import type { Fill } from "../../../agents/port.ts";
import { priceOf, qtyOf } from "../../../agents/strategy/plain-numbers.ts";
import { SIDE_NAMES } from "../../../model/side.ts";
import { exitReasonOf, plainFeeOf } from "../../../trading/agents/fill-details.ts";
import type { World } from "../../../world/world.ts";
import { valueFunding, watchFills } from "../../events/desk-fills.ts";
import { pairsJoined } from "../../performance/hedged-trades.ts";
import { RoundTrips } from "../../performance/round-trips.ts";
import type { RoundTrip, TrackFill } from "../../performance/track-record.ts";
import { venueMarkets } from "../world-view.ts";
import { ChartRecorder } from "./chart-recorder.ts";
import { tradeChart } from "./trade-chart.ts";
import { tradesInMemory } from "./trade-list.ts";
import type { ChartRow, TradeChart, Trades, TradeSource } from "./trade-views.ts";
import { TradedQuestions } from "./traded-questions.ts";
import { fundedTrades, type FundingPaid } from "../../performance/trade-funding.ts";

/** A list that reaches this length loses its older half. */
const KEPT_MAX = 100_000;

/** The trades of a simulation's desks, and of users' agents without one. Money is in each market's quote asset. */
export class WorldTrades implements TradeSource {
  readonly #world: World;
  readonly #closed: RoundTrip[] = [];
  readonly #fills: TrackFill[] = [];
  readonly #payments: FundingPaid[] = [];
  readonly #rows: ChartRow[] = [];
  readonly #trips = new RoundTrips((trip) => this.#keep(this.#closed, trip));
  readonly #questions = new TradedQuestions();
  #isCut = false;

  constructor(world: World) {
    this.#world = world;
    for (const desk of world.desks) {
      desk.decisions.listeners.add(this.#questions.onStep);
      void new ChartRecorder(desk, (row) => this.#keep(this.#rows, row));
      const { markets, roster, listing } = desk.options;
      desk.observers.add({
        onFunding: (share) => {
          const { decimals } = listing.assets.assets[listing.markets[share.market].listed.quoteAsset];
          const amount = -Number(share.receivedUnits) / 10 ** decimals;
          this.#keep(this.#payments, { ...valueFunding(desk, share), amount });
        },
      });
      watchFills(desk, (fill, agent) => {
        const plan = desk.path.execution.orders.of(fill.clientOrderId)?.plan;
        const { priceTicks, qtyLots, venueTimeNs } = fill;
        this.#add(
          { market: markets[fill.market], side: SIDE_NAMES[fill.side], priceTicks, qtyLots },
          {
            agent: roster.agents[agent],
            timeMs: venueTimeNs / 1e6,
            fee: plainFeeOf(fill, listing),
            tag: plan?.label?.tag,
            exit: plan && exitReasonOf(fill, plan),
          },
        );
      });
    }
  }

  /** For an agent without a desk. */
  addFill(agent: string, fill: Fill): void {
    const { decimals } = this.#world.assets.assets[this.#world.listing(fill.market).listed.quoteAsset];
    this.#add(fill, { agent, timeMs: this.#world.kernel.nowNs / 1e6, fee: fill.feeUnits / 10 ** decimals });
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
    return { ...tradesInMemory(whole), originMs: null, problems };
  }

  async chart(trade: RoundTrip): Promise<TradeChart> {
    return this.#questions.addedTo(await tradeChart(trade, this.#rows, this.#fills), trade);
  }

  #add(
    { market, side, priceTicks, qtyLots }: Pick<Fill, "market" | "side" | "priceTicks" | "qtyLots">,
    { agent, timeMs, fee, tag, exit }: Pick<TrackFill, "agent" | "timeMs" | "fee" | "tag" | "exit">,
  ): void {
    const [price, qty] = [priceOf(market, priceTicks), qtyOf(market, qtyLots)];
    const fill = { agent, timeMs, fee, tag, exit, instrument: market.symbol, venue: market.venue, side, price, qty };
    this.#keep(this.#fills, fill);
    this.#trips.add(fill);
  }

  #keep<Item>(list: Item[], item: Item): void {
    if (list.push(item) < KEPT_MAX) return;
    list.splice(0, KEPT_MAX / 2);
    this.#isCut = true;
  }
}
