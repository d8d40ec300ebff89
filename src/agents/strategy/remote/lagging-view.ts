import { assert } from "../../../core/assert.ts";
import type { AgentHost } from "../../hosted-agent.ts";
import type { Market } from "../../market.ts";
import type { StrategyPort, StrategyStore } from "../strategy-port.ts";
import { Turns } from "../turns.ts";

type Held = ReturnType<StrategyPort["holding"]> & {
  readonly lots: number;
  /** How many positions have ended in this market. */
  readonly ended: number;
};

/**
 * A desk as a strategy sees it whose events wait their turn: each handler gets the account of the moment when its event
 * came. An order counts as working until its fill is handled, so a target would otherwise count those lots twice.
 */
export class LaggingView {
  readonly host: AgentHost;
  readonly turns = new Turns();
  isOver = false;
  /** Whether the strategy's start waits for its markets' prices. */
  awaitsPrices = true;
  readonly #desk: AgentHost;
  /** At the event that is being handled, and at the last that has come. */
  #held: ReadonlyMap<Market, Held> = new Map();
  #latest = this.#held;
  #cash = NaN;
  #valueOfCopies = NaN;

  /** @param onPast hears that the strategy's past has arrived, so that all later events find it running */
  constructor(desk: AgentHost, onPast: () => void) {
    const { port } = desk;
    const { store } = port;
    assert(store !== undefined, "a desk keeps the state of its strategies");
    this.#desk = desk;
    const seen = (market: Market): Held | undefined => {
      const held = this.#held.get(market);
      return held?.lots === desk.position(market) ? undefined : held;
    };
    this.host = overlaid(desk, {
      position: (market) => seen(market)?.lots ?? desk.position(market),
      port: overlaid(port, {
        cash: () => this.#cash,
        copies: port.copies && overlaid(port.copies, { value: () => this.#valueOfCopies }),
        holding: (market) => seen(market) ?? port.holding(market),
        age: (market, ageMs) => {
          // The age of a position that has ended meanwhile must not run out the next one's time.
          if (this.#held.get(market)?.ended === this.#latest.get(market)?.ended) port.age(market, ageMs);
        },
        store: overlaid<StrategyStore>(store, {
          whenReady: (markets, run) => {
            // Coins that the strategy is to be given come with the prices, as for any agent that does not wait.
            if (!this.awaitsPrices) store.whenReady(markets, () => undefined);
            store.whenReady(this.awaitsPrices ? markets : [], () => this.arrive(port.markets, run));
          },
          onKill: (run) => store.onKill(() => this.arrive([], run)),
          after: (delayMs, run) => store.after(delayMs, () => this.arrive([], run)),
        }),
        follow: (request, listener) =>
          port.follow(request, {
            onPast: (past) => {
              this.arrive(request.markets, () => listener.onPast(past));
              onPast();
            },
            onBars: (bars, closeMs) => {
              this.turns.latestMs = closeMs;
              this.arrive(request.markets, () => listener.onBars(bars, closeMs));
            },
          }),
      }),
    });
  }

  /** @param markets those whose exits are read anew even if their position has not changed */
  arrive(markets: readonly Market[], event: () => void): void {
    if (this.isOver) return;
    const desk = this.#desk;
    const cash = desk.port.cash();
    const valueOfCopies = desk.port.copies?.value() ?? 0;
    const earlier = this.#latest;
    const held = new Map(earlier);
    this.#latest = held;
    for (const market of markets) held.delete(market);
    for (const market of desk.port.markets) {
      const lots = desk.position(market);
      if (held.get(market)?.lots === lots) continue;
      const before = earlier.get(market) ?? { lots: 0, ended: 0 };
      const hasEnded = before.lots !== 0 && before.lots * lots <= 0;
      held.set(market, { lots, ended: before.ended + Number(hasEnded), ...desk.port.holding(market) });
    }
    this.turns.arrive(() => {
      this.#cash = cash;
      this.#valueOfCopies = valueOfCopies;
      this.#held = held;
      event();
    });
  }
}

/** An object with some members replaced. A copy would lose its getters and private fields. */
function overlaid<Base extends object>(base: Base, members: Partial<Base>): Base {
  return new Proxy(base, {
    get: (_, key): unknown => {
      const member: unknown = Reflect.get(Object.hasOwn(members, key) ? members : base, key);
      return typeof member === "function" ? member.bind(base) : member;
    },
  });
}
