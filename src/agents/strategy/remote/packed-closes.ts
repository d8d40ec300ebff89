import { assert } from "../../../core/assert.ts";
import type { Bar } from "../../bar.ts";
import type { SeriesValues } from "../indicators/series-values.ts";
import { valuesOf } from "./coming-series.ts";
import type { PackedParts } from "./packed-parts.ts";
import { type RemoteRequest, TALK_HANDLERS } from "./remote-protocol.ts";
import { Stretches } from "./stretches.ts";

/**
 * Makes turns of one strategy's closes in a backtest. A strategy that is alone sends a stretch of later turns along.
 * A copy packs its turn before the other copies decide, so that one request serves the whole close.
 */
export class PackedCloses {
  readonly #parts: PackedParts;
  readonly #values: readonly SeriesValues[];
  readonly #hearsOfOrders: boolean;
  readonly #talks: boolean;
  #stretches: Stretches | undefined;
  #isAnnounced = false;
  /** The other side gets the present holdings only once it has asked for one. */
  #readsHoldings = false;

  constructor(parts: PackedParts) {
    const { loaded, made, strategy } = parts;
    const { handlers } = loaded;
    this.#parts = parts;
    this.#values = valuesOf(parts.series);
    this.#hearsOfOrders = handlers.includes("onOrder");
    this.#talks = TALK_HANDLERS.some((name) => handlers.includes(name));
    // A forecast is a call at each bar, and its features are series that only the engine has declared.
    if (loaded.takesStretches === true && loaded.models === undefined) this.#stretches = Stretches.of(parts);
    // The function of a series runs as its bar comes, which would then be before the handlers of the earlier copies.
    const hasFunctions = made.indicators.some(({ name }) => name === "series");
    if (handlers.includes("onBar") && !hasFunctions) strategy.announce = (bars) => this.#announce(bars);
  }

  /**
   * @param restedUntilMs the last close that was passed over before them
   * @returns the request that begins the handler of these bars
   */
  request(bars: readonly Bar[], restedUntilMs?: number): RemoteRequest {
    const { turns } = this.#parts;
    if (this.#isAnnounced) {
      this.#isAnnounced = false;
    } else if (this.#stretches?.isRunning === true) {
      this.#stretches.play(bars[0]);
    } else {
      assert(!turns.isAhead, "the other side plays the turns in the engine's order");
      this.#pack(bars);
      if (restedUntilMs !== undefined) turns.addRest(restedUntilMs);
      this.#stretches?.begin(bars[0]);
    }
    return turns.take();
  }

  /** After each call of the other side. @returns whether that must stop after its present turn */
  afterCall(name: string): boolean {
    const { turns, strategy } = this.#parts;
    if (name === "holding") this.#readsHoldings = true;
    if (this.#stretches?.endIfOrdered() === true) {
      turns.clear();
      return true;
    }
    // Before the next copy's turn, a question may be answered, a timer be due, and an order be refused.
    const mayHearMore = name === "ask" || this.#talks || (this.#hearsOfOrders && strategy.orders.hasChanges);
    if (!mayHearMore || !turns.isAhead) return false;
    turns.pause();
    return true;
  }

  /** The other side stops after its present turn, because it has sent an order or begins to rest. */
  endTurns(): void {
    this.#stretches?.end();
    this.#parts.turns.clear();
  }

  /** At a close that the other side does not get. */
  passOver(bars: readonly Bar[]): void {
    this.#stretches?.passOver(bars[0]);
  }

  #announce(bars: readonly Bar[]): void {
    // Only the past of a copy comes in stretches.
    this.#stretches?.close();
    this.#stretches = undefined;
    this.#pack(bars);
    this.#isAnnounced = true;
  }

  #pack(bars: readonly Bar[]): void {
    const { turns, agent, strategy, made, places, onPacked } = this.#parts;
    const head = {
      instance: made.instance,
      isWarmingUp: strategy.isWarmingUp,
      hasOrders: strategy.orders.working.byId.size > 0,
      equity: agent.equity,
      cash: agent.host.port.cash(),
      barCount: bars.length,
      hasHoldings: this.#readsHoldings,
    };
    turns.begin(head, onPacked());
    for (const bar of bars)
      turns.addBar(places.get(bar.market) ?? NaN, bar, strategy.universe.seriesOf(bar.market).revision);
    if (this.#readsHoldings)
      for (const { market } of bars) turns.addHolding(places.get(market) ?? NaN, agent.holding(market));
    turns.addSeries(this.#values);
  }
}
