import type { MarketView } from "../desk/execution/algorithms/parent-order.ts";
import type { ParentPlan } from "../desk/model/parent-plan.ts";
import type { Offer } from "../desk/execution/routing/router.ts";
import { latencyMillionths } from "../desk/execution/routing/router.ts";
import { Side } from "../model/side.ts";
import type { DeskIntentsDependencies } from "./agents/desk-intents.ts";

/** The routes to an instrument that several venues list: prices, fees, distance and health. */
export class DeskRoutes {
  readonly #dependencies: DeskIntentsDependencies;

  constructor(dependencies: DeskIntentsDependencies) {
    this.#dependencies = dependencies;
  }

  /** The market and all others where the same instrument is traded in the same ticks and lots. */
  marketsLike(market: number): readonly number[] {
    const { markets } = this.#dependencies.options.listing;
    const { instrument, baseAsset, quoteAsset, tickLotUnits, lotUnits } = markets[market].listed;
    const same = markets.filter(
      ({ listed }) =>
        listed.instrument.symbol === instrument.symbol &&
        listed.baseAsset === baseAsset &&
        listed.quoteAsset === quoteAsset &&
        listed.tickLotUnits === tickLotUnits &&
        listed.lotUnits === lotUnits,
    );
    return same.map(({ number }) => number);
  }

  /** The current offers of an order's markets, except those that are unreachable or out of the route. */
  offers({ agent, markets, side }: Pick<ParentPlan, "agent" | "markets" | "side">): readonly Offer[] {
    const { options, strategies, feed, nowNs } = this.#dependencies;
    const { execution, risk } = strategies.pathOf(agent);
    return markets.flatMap((market): Offer[] => {
      const { venue } = options.listing.markets[market];
      const health = execution.health[venue];
      const reference = risk.desk.references[market];
      if (!health.isAnswering(nowNs()) || reference.isHalted || !risk.desk.health[venue].isReconciled) return [];
      const quote = feed.lastQuote(market);
      const { makerMillionths, takerMillionths } = options.shadow.fees[venue];
      const lateMillionths = latencyMillionths(reference.volatilityMillionths ?? 0, health.latencyNs);
      return [
        {
          market,
          touchTicks: (side === Side.buy ? quote?.askTicks : quote?.bidTicks) ?? 0,
          touchLots: (side === Side.buy ? quote?.askLots : quote?.bidLots) ?? 0,
          takingMillionths: takerMillionths + lateMillionths,
          restingMillionths: makerMillionths,
        },
      ];
    });
  }

  /** The best prices of all markets that can be reached, as if they were one. */
  viewOf({ agent, market, markets }: Pick<ParentPlan, "agent" | "market" | "markets">): MarketView {
    const { options, strategies, feed, nowNs } = this.#dependencies;
    const { health } = strategies.pathOf(agent).execution;
    const now = nowNs();
    if (markets.length === 1) return feed.viewOf(market, now);
    let view: MarketView = { nowNs: now, bidTicks: 0, askTicks: 0, volumeLots: 0 };
    for (const each of markets) {
      const { bidTicks, askTicks, volumeLots } = feed.viewOf(each, now);
      const isOpen = health[options.listing.markets[each].venue].isAnswering(now);
      view = {
        nowNs: now,
        bidTicks: isOpen ? Math.max(view.bidTicks, bidTicks) : view.bidTicks,
        askTicks: isOpen && askTicks > 0 ? Math.min(view.askTicks || Infinity, askTicks) : view.askTicks,
        volumeLots: view.volumeLots + volumeLots,
      };
    }
    return view;
  }

  /** Whether an order's state is unknown or its venue unreachable. */
  isInDoubt(order: number): boolean {
    const { options, strategies, nowNs } = this.#dependencies;
    const { execution } = strategies.pathWith(order);
    const record = execution.orders.find(order);
    if (record === undefined) return false;
    const { venue } = options.listing.markets[record.plan.market];
    return record.status === "unknown" || !execution.health[venue].isAnswering(nowNs());
  }
}
