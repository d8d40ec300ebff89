import { NS_PER_MILLISECOND, NS_PER_SECOND, type Nanos } from "../../../core/units.ts";
import type { SideName } from "../../../model/side.ts";
import { fullName } from "../../market-name.ts";
import type { HostedAgent } from "../../hosted-agent.ts";
import type { Market } from "../../market.ts";
import { priceOf, qtyOf } from "../plain-numbers.ts";
import type { Universe } from "../universe.ts";
import type { WorkingOrders } from "../working-orders.ts";
import type { PlainBook, PlainLevel } from "./book-calls.ts";
import type { BookPort } from "./book-port.ts";
import { type BookSettings, DEFAULT_LEVELS, parseEvery } from "./book-settings.ts";
import { StrategyQuotes } from "./strategy-quotes.ts";
import type { BooksLayer } from "./books-layer.ts";

/** The ladders are looked after at least this often. */
const LOOK_NS = 100 * NS_PER_MILLISECOND;
/** Without `every`, a quiet market gets a call after this long, so that its quotes are renewed. */
const QUIET_NS = NS_PER_SECOND;
/** The user hears why `onBook` is not called once a book has been lacking for so long. */
const PATIENCE_NS = 10 * NS_PER_SECOND;

export interface BooksParts {
  readonly agent: HostedAgent;
  readonly universe: Universe;
  readonly settings: BookSettings;
  readonly others: WorkingOrders;
  readonly isActive: () => boolean;
  readonly onBook: () => void;
}

/** Shows a strategy its order books, and decides when `onBook` is called. */
export class StrategyBooks implements BooksLayer {
  readonly quotes: StrategyQuotes;
  readonly everyNs: Nanos | undefined;
  /** Set if handlers must wait for their turn. Only one call waits, and it gets the books of the time when it runs. */
  inTurn: ((call: () => void) => void) | undefined;
  readonly #parts: BooksParts;
  readonly #port: BookPort;
  readonly #markets: readonly Market[];
  /** The timer rests while a book is lost. */
  #clock: "unstarted" | "resting" | "ticking" = "unstarted";
  #dueNs: Nanos = -Infinity;
  #isCallWaiting = false;

  /** @throws {TypeError} if the host has no books for its markets */
  constructor(parts: BooksParts) {
    const { agent, universe, settings, others } = parts;
    const port = agent.host.port.books;
    if (port === undefined)
      throw new TypeError("books: this run has no order books; backtest it on a recording of them");
    const everyMs = parseEvery(settings.every);
    const stopsAtDesk = settings.stopsAtDesk === true;
    const movesQuotes = settings.movesQuotes !== false;
    this.everyNs = everyMs === undefined ? undefined : everyMs * NS_PER_MILLISECOND;
    this.#parts = parts;
    this.#port = port;
    this.#markets = [...universe.markets, ...universe.watched];
    this.quotes = new StrategyQuotes({ agent, port, others, stopsAtDesk, movesQuotes, lostBook: () => this.lostBook });
    port.follow({ markets: this.#markets, wantsEachChange: everyMs === undefined, stopsAtDesk }, this.#onChange);
  }

  /** The strategy is ready for its first book. */
  start(): void {
    this.#clock = "ticking";
    this.#port.after(0, this.#tick);
  }

  get lostBook(): Market | undefined {
    for (const market of this.#markets) if (!this.#isWhole(market)) return market;
    return undefined;
  }

  book(market: Market): PlainBook {
    if (!this.#markets.includes(market))
      throw new TypeError(`book: the strategy does not follow ${market.symbol}; name it in bars.watch`);
    if (!this.#isWhole(market)) return { bid: NaN, ask: NaN, mid: NaN, bids: [], asks: [] };
    const bids = this.#levels(market, "buy");
    const asks = this.#levels(market, "sell");
    return { bid: bids[0].price, ask: asks[0].price, mid: this.#mid(market), bids, asks };
  }

  midOf(market: Market): number | undefined {
    return this.#markets.includes(market) && this.#isWhole(market) ? this.#mid(market) : undefined;
  }

  trades(market: Market): boolean {
    return this.#parts.universe.markets.includes(market);
  }

  #mid(market: Market): number {
    return priceOf(market, this.#port.bestTicks(market, "buy") + this.#port.bestTicks(market, "sell")) / 2;
  }

  #levels(market: Market, side: SideName): PlainLevel[] {
    const levels = this.#port.levels(market, side, this.#parts.settings.levels ?? DEFAULT_LEVELS);
    return levels.map(({ priceTicks, lots }) => ({ price: priceOf(market, priceTicks), qty: qtyOf(market, lots) }));
  }

  #isWhole(market: Market): boolean {
    const port = this.#port;
    return port.isTrusted(market) && port.bestTicks(market, "buy") > 0 && port.bestTicks(market, "sell") > 0;
  }

  readonly #onChange = (): void => {
    if (this.#clock === "unstarted" || !this.#parts.isActive()) return;
    if (this.lostBook !== undefined) this.quotes.keep();
    else if (this.#clock === "resting") this.#tick();
    else if (this.everyNs === undefined) this.#call();
  };

  readonly #tick = (): void => {
    const { agent, isActive } = this.#parts;
    if (!isActive()) return;
    if (this.lostBook !== undefined) return this.#rest();
    this.#clock = "ticking";
    if (agent.nowNs >= this.#dueNs) this.#call();
    if (!isActive()) return;
    this.quotes.keepUnstated();
    this.#port.after(Math.min(LOOK_NS, this.#dueNs - agent.nowNs), this.#tick);
  };

  #rest(): void {
    const dueNs = this.#dueNs;
    this.#clock = "resting";
    this.quotes.keep();
    this.#port.after(PATIENCE_NS, () => {
      const lost = this.lostBook;
      if (this.#dueNs !== dueNs || this.#clock !== "resting") return;
      if (lost === undefined) return this.#tick();
      const lack = this.#port.isTrusted(lost) ? "has an empty side" : "has no current data";
      this.#parts.agent.host.port.notice(`onBook waits: the book of ${fullName(lost)} ${lack}`);
    });
  }

  #call(): void {
    const { everyNs } = this;
    const { nowNs } = this.#parts.agent;
    this.#dueNs = everyNs === undefined ? nowNs + QUIET_NS : nowNs - (nowNs % everyNs) + everyNs;
    if (this.inTurn === undefined) return this.#parts.onBook();
    if (this.#isCallWaiting) return;
    this.#isCallWaiting = true;
    this.inTurn(() => {
      this.#isCallWaiting = false;
      if (this.lostBook === undefined) this.#parts.onBook();
    });
  }
}
