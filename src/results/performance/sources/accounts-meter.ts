import { powerOfTen } from "../../../core/decimal.ts";
import { sum } from "../../../core/statistics/descriptive.ts";
import type { Nanos } from "../../../core/units.ts";
import { isImmediate, OrderType, orderTypeOf, sideOf, timeInForceOf } from "../../../model/order-flags.ts";
import { RecordKind } from "../../../model/record.ts";
import { ReportWord, TradeWord } from "../../../model/report.ts";
import { Side } from "../../../model/side.ts";
import type { World } from "../../../world/world.ts";
import { makerParts, valuationOf } from "../maker/maker-parts.ts";
import type { MakerReading } from "../maker/maker-result.ts";
import { MarketMeter, type MeteredFill } from "../maker/market-meter.ts";
import { namesOf } from "../../../agents/find-markets.ts";

/** What the run's tracker has counted for the same accounts, in ordinary units. */
export interface AccountTotals {
  readonly decimals: number;
  readonly profit: number;
  /** Fees that belong to no fill. */
  readonly charges: number;
  /** By how much the profit values their positions in a market below the last price. */
  readonly impactIn: (market: number) => number;
  readonly lastPriceOf: (symbol: string) => number;
}

/** Feeds the maker's report from simulated venues, for agents that trade there without a desk. */
export class AccountsMeter {
  readonly #world: World;
  readonly #accounts: ReadonlySet<number | undefined>;
  /** By market. */
  readonly #meters: readonly MarketMeter[];

  constructor(world: World, accounts: ReadonlySet<number | undefined>) {
    this.#world = world;
    this.#accounts = accounts;
    this.#meters = world.markets.map(() => new MarketMeter(0));
    for (const { venue, listeners } of world.venues) {
      const firstMarket = world.markets.findIndex((market) => market.venue === venue.name);
      listeners.add({
        report: (_timeNs, words, at) => {
          const instrument = words[at + ReportWord.instrument];
          if (instrument < 0 || instrument >= venue.books.length) return;
          const meter = this.#meters[firstMarket + instrument];
          const bidTicks = venue.books[instrument].bestPriceTicks(Side.buy);
          const askTicks = venue.books[instrument].bestPriceTicks(Side.sell);
          meter.onMid(world.kernel.nowNs, bidTicks > 0 && askTicks > 0 ? bidTicks + askTicks : 0);
          if (words[at] === RecordKind.trade) this.#onTrade(meter, words, at);
          else if (accounts.has(words[at + ReportWord.owner])) this.#onReport(meter, words, at);
        },
      });
    }
  }

  onFill(market: number, fill: MeteredFill): void {
    this.#meters[market].onFill(fill.timeNs, fill);
  }

  read(nowNs: Nanos, { decimals, profit, charges, impactIn, lastPriceOf }: AccountTotals): MakerReading {
    const world = this.#world;
    const scale = powerOfTen(decimals);
    const names = namesOf(world.markets);
    const markets = world.markets.map((market, at) => {
      const { tickLotUnits } = world.listing(market).listed;
      const tick = Number(market.instrument.tick.text);
      const state = this.#meters[at].stateAt(nowNs);
      const impactUnits = impactIn(at) * scale;
      const valuationUnits =
        valuationOf(state, state.sums.lots, lastPriceOf(market.symbol) / tick) * tickLotUnits - impactUnits;
      return { name: names[at], tick, lot: Number(market.instrument.lot.text), tickLotUnits, state, valuationUnits };
    });
    const sums = markets.map(({ state }) => state.sums);
    const volumes = sums.map((each, at) => (each.passiveTickLots + each.takingTickLots) * markets[at].tickLotUnits);
    const units = makerParts(markets, {
      profit: profit * scale,
      netFees: charges * scale + sum(sums.map(({ feeUnits, rebateUnits }) => feeUnits - rebateUnits)),
      funding: 0,
      other: 0,
      // The tracker adds each fill to a float that is never larger than the volume.
      rounding: Number.EPSILON * sum(volumes) * sum(sums.map(({ fills }) => fills)),
    });
    return { reads: "events", decimals, units, markets };
  }

  #onReport(meter: MarketMeter, words: Int32Array, at: number): void {
    const { nowNs } = this.#world.kernel;
    const kind = words[at];
    const flags = words[at + ReportWord.flags];
    const order = keyOf(words[at + ReportWord.owner], words[at + ReportWord.orderId]);
    const isTaken = kind === RecordKind.orderAccepted || kind === RecordKind.orderReplaced;
    if (isTaken || kind === RecordKind.orderRejected) meter.onOrder(nowNs);
    if (isTaken && orderTypeOf(flags) === OrderType.limit && !isImmediate(timeInForceOf(flags)))
      meter.onResting(nowNs, order, sideOf(flags), words[at + ReportWord.leavesLots]);
    if (words[at + ReportWord.leavesLots] !== 0) return;
    if (kind === RecordKind.orderCanceled) meter.onCanceled(nowNs, order);
    else if (kind === RecordKind.orderExpired) meter.onEnded(nowNs, order);
  }

  #onTrade(meter: MarketMeter, words: Int32Array, at: number): void {
    const { nowNs } = this.#world.kernel;
    const maker = words[at + TradeWord.makerOwner];
    const taker = words[at + TradeWord.takerOwner];
    if (words[at + TradeWord.makerLeavesLots] === 0 && this.#accounts.has(maker))
      meter.onEnded(nowNs, keyOf(maker, words[at + TradeWord.makerOrderId]));
    if (words[at + TradeWord.takerLeavesLots] === 0 && this.#accounts.has(taker))
      meter.onEnded(nowNs, keyOf(taker, words[at + TradeWord.takerOrderId]));
  }
}

function keyOf(owner: number, orderId: number): number {
  return owner * 2 ** 32 + orderId;
}
