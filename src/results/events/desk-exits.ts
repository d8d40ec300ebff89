import { priceOf } from "../../agents/strategy/plain-numbers.ts";
import type { Nanos, Ticks } from "../../core/units.ts";
import { exitsOf, pricesOf } from "../../desk/contingent/position-exits.ts";
import { nearestOf, pricesOfPlan } from "../../desk/model/exit-prices.ts";
import type { Holder } from "../../desk/order-path/closing-orders.ts";
import type { Desk } from "../../desk-host/desk.ts";
import type { OwnedLevels } from "../performance/exit-paths.ts";
import type { ExitLevels } from "../performance/track-record.ts";
import { watchFills } from "./desk-fills.ts";

interface Watched extends Holder {
  levels: Omit<ExitLevels, "timeMs">;
}

/** Tells of each change of the nearest stop and take-profit of a desk's positions. Times are by the desk's clock. */
export class ExitWatch {
  readonly #desk: Desk;
  readonly #onChange: (levels: OwnedLevels) => void;
  readonly #watched = new Map<number, Watched>();

  constructor(desk: Desk, onChange: (levels: OwnedLevels) => void) {
    this.#desk = desk;
    this.#onChange = onChange;
    desk.observers.add({
      onValued: () => this.#watched.forEach((each) => this.look(each)),
      // A stop that waits at the desk may have trailed since the last valuation, and has just fired.
      onDecided: (intent) => {
        const watched = this.#watched.get(this.#keyOf(intent));
        if (watched?.levels.stop !== undefined) this.look(watched);
      },
    });
    watchFills(desk, ({ market, venueTimeNs, clientOrderId, liquidity }, agent) => {
      const watched = this.#watchedOf({ agent, market });
      const stop = desk.path.execution.orders.of(clientOrderId)?.plan.stop;
      // A stop that rests at the exchange fires where it was last placed, which may be behind its trail.
      if (stop !== undefined && liquidity === "taker")
        this.#tell(watched, { ...watched.levels, stop: this.#price(market, stop.triggerTicks) }, venueTimeNs);
      this.look(watched, venueTimeNs);
    });
  }

  look(holder: Holder, timeNs: Nanos = this.#desk.acting.nowNs): void {
    const { path, agents } = this.#desk;
    const { agent, market } = holder;
    const watched = this.#watchedOf(holder);
    const { stop, target } = watched.levels;
    if ((stop ?? target) === undefined && agents.contingent.exitsOf(agent, market).size === 0) return;
    const lots = path.portfolio.subAccounts[agent].positions[market].lots;
    const plan = lots === 0 ? undefined : agents.contingent.plans.of(holder);
    const alone = exitsOf(agents.contingent, { agent, market, lots }).filter(({ slice }) => slice === undefined);
    const { stopTicks, profitTicks } = nearestOf([...(plan ? pricesOfPlan(plan) : []), ...alone.map(pricesOf)], lots);
    this.#tell(watched, { stop: this.#price(market, stopTicks), target: this.#price(market, profitTicks) }, timeNs);
  }

  #tell(watched: Watched, levels: Watched["levels"], timeNs: Nanos): void {
    if (levels.stop === watched.levels.stop && levels.target === watched.levels.target) return;
    const { markets, roster } = this.#desk.options;
    const { symbol: instrument, venue } = markets[watched.market];
    watched.levels = levels;
    this.#onChange({ agent: roster.agents[watched.agent], instrument, venue, timeMs: timeNs / 1e6, ...levels });
  }

  #price(market: number, ticks: Ticks | undefined): number | undefined {
    return ticks === undefined ? undefined : priceOf(this.#desk.options.markets[market], ticks);
  }

  #watchedOf({ agent, market }: Holder): Watched {
    return this.#watched.getOrInsertComputed(this.#keyOf({ agent, market }), () => ({ agent, market, levels: {} }));
  }

  #keyOf({ agent, market }: Holder): number {
    return agent * this.#desk.options.markets.length + market;
  }
}
