import type { AgentDesk, AgentSignal, NewSignal, SignalChoice } from "../agents/agent-desk.ts";
import type { Market } from "../agents/market.ts";
import { assert } from "../core/assert.ts";
import type { Nanos } from "../core/units.ts";
import type { DeskObserver } from "../desk/model/desk-observer.ts";
import type { MarketEvent } from "../desk/model/market-event.ts";
import { FEATURE_KINDS } from "../desk/signal/features/feature-kinds.ts";
import type { FeatureDeclaration } from "../desk/signal/features/feature-spec.ts";
import { FEATURES_MAX, FeatureStore } from "../desk/signal/features/feature-store.ts";
import { KeptSignals } from "../desk/signal/pool/kept-signals.ts";
import { SUBSCRIPTIONS_MAX } from "../desk/signal/pool/local-signal-pool.ts";
import { SharedSignalPool } from "../desk/signal/pool/shared-signal-pool.ts";
import type { SignalFilter } from "../desk/signal/pool/signal-pool.ts";
import type { Signal } from "../desk/model/signal.ts";
import { SIDE_NAMES } from "../model/side.ts";
import type { DeskFeed } from "./desk-feed.ts";

/** One agent must not use up the subscriptions or the features that all share. */
const OWN_FEATURES_MAX = FEATURES_MAX / 4;
const OWN_FILTERS_MAX = SUBSCRIPTIONS_MAX / 2;

export interface DeskSignalsDependencies {
  /** By the desk's number of the market. */
  readonly markets: readonly Market[];
  readonly features: readonly FeatureDeclaration[];
  readonly nowNs: () => Nanos;
  readonly soon: (run: () => void) => void;
  readonly feed: Pick<DeskFeed, "basisOf" | "isTrusted" | "follow">;
}

/** The signal stage of a desk in a run: its features and its pool of signals, and each agent's way to them. */
export class DeskSignals implements DeskObserver {
  readonly features: FeatureStore;
  readonly pool: SharedSignalPool;
  readonly kept: KeptSignals;
  readonly #dependencies: DeskSignalsDependencies;
  /** Signals withheld because their market's data was untrusted. */
  withheld = 0;
  #hasStarted = false;
  #followsTrades = false;

  constructor(dependencies: DeskSignalsDependencies) {
    const { markets, nowNs, soon } = dependencies;
    this.#dependencies = dependencies;
    this.features = new FeatureStore(markets.length);
    this.pool = new SharedSignalPool({
      get nowNs() {
        return nowNs();
      },
      soon,
    });
    this.kept = new KeptSignals(this.pool, markets);
    for (const feature of dependencies.features) this.#declare(feature);
  }

  /** By the desk's clock, while it handles an event. */
  get nowNs(): Nanos {
    return this.#dependencies.nowNs();
  }

  start(): void {
    this.#hasStarted = true;
    this.#followWhatIsRead();
  }

  /** Subscribes to the trades of all markets; only on demand, since there are many. */
  followTrades(): void {
    if (this.#followsTrades) return;
    this.#followsTrades = true;
    for (const market of this.#dependencies.markets.keys()) this.#dependencies.feed.follow(market, "trades");
  }

  onMarketEvent(event: MarketEvent): void {
    this.features.onMarketEvent(event, this.#dependencies.nowNs());
  }

  onFeedState(market: number, isDegraded: boolean): void {
    this.features.onFeedState(market, isDegraded, this.#dependencies.nowNs());
  }

  /** An agent's view of the stage; `notify` is called with each signal that it follows. */
  deskOf(agent: string, notify: (signal: AgentSignal) => void): AgentDesk {
    // By feature: when the agent last read it. Features read in the event that publishes a signal form its basis.
    const readNs: Nanos[] = [];
    let declared = 0;
    const followed = new Set<string>();
    return {
      feature: (market, name) => {
        const place = this.features.find(name);
        assert(place !== undefined, () => `${agent} reads the feature ${name}, which was not declared`);
        const nowNs = this.#dependencies.nowNs();
        readNs[place] = nowNs;
        const value = this.features.valueAt(this.#dependencies.markets.indexOf(market), place, nowNs);
        return Number.isNaN(value) ? undefined : value;
      },
      declareFeature: (declaration) => {
        const isNew = this.features.find(declaration.name) === undefined;
        if (isNew && declared === OWN_FEATURES_MAX)
          throw new RangeError(`desk.declareFeature: expected at most ${OWN_FEATURES_MAX} features of one agent`);
        this.#declare(declaration);
        if (isNew) declared++;
      },
      publish: (signal) => {
        // A signal from incomplete data would mislead other agents.
        if (!this.#dependencies.feed.isTrusted(this.#dependencies.markets.indexOf(signal.market))) {
          this.withheld++;
          return;
        }
        const nowNs = this.#dependencies.nowNs();
        const features = this.features.specs.filter((_, place) => readNs[place] === nowNs).map(({ name }) => name);
        this.pool.publish(this.#signalOf(agent, signal, features));
      },
      follow: (choice = {}) => {
        const filter = filterOf(choice);
        // A restarted agent follows everything again.
        const key = JSON.stringify(filter);
        if (followed.has(key)) return;
        if (followed.size === OWN_FILTERS_MAX)
          throw new RangeError(`desk.follow: expected at most ${OWN_FILTERS_MAX} different filters`);
        followed.add(key);
        this.pool.subscribe(filter, (signal) => {
          if (signal.from !== agent) notify(this.#notificationOf(signal));
        });
      },
      signals: (choice = {}) => this.pool.active(filterOf(choice)).map((signal) => this.#notificationOf(signal)),
    };
  }

  #declare(declaration: FeatureDeclaration): void {
    this.features.declare(declaration);
    if (this.#hasStarted) this.#followWhatIsRead();
  }

  #followWhatIsRead(): void {
    const read = new Set(this.features.specs.map(({ kind }) => FEATURE_KINDS[kind].reads));
    if (read.has("trades")) this.followTrades();
    if (read.has("statistics"))
      for (const market of this.#dependencies.markets.keys()) this.#dependencies.feed.follow(market, "ticker");
  }

  #signalOf(from: string, signal: NewSignal, features: readonly string[]): Signal {
    const { name, market, side, horizonNs, confidence, validNs = horizonNs } = signal;
    assert(
      SIDE_NAMES.includes(side) && horizonNs >= 0 && validNs >= 0 && confidence >= 0 && confidence <= 1,
      () => `the signal ${name} of ${from}: expected buy or sell, times from 0 on and a confidence from 0 to 1`,
    );
    const { markets, feed } = this.#dependencies;
    const madeNs = this.#dependencies.nowNs();
    return {
      name,
      venue: market.venue,
      symbol: market.symbol,
      from,
      side,
      qtyLots: signal.qtyLots,
      limitTicks: signal.limitTicks,
      horizonNs,
      confidence,
      madeNs,
      expiresNs: madeNs + validNs,
      basis: { ...feed.basisOf(markets.indexOf(market)), features },
    };
  }

  #notificationOf({ venue, symbol, ...signal }: Signal): AgentSignal {
    const market = this.#dependencies.markets.find((each) => each.venue === venue && each.symbol === symbol);
    assert(market !== undefined, () => `${signal.from} speaks of ${symbol} at ${venue}, which the desk does not trade`);
    return { ...signal, market };
  }
}

function filterOf({ name, market, symbol }: SignalChoice): SignalFilter {
  return { name, venue: market?.venue, symbol: market?.symbol ?? symbol };
}
