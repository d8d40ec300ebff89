import type { AccountListener, Connector, Exchange, ExchangeSpec, InstrumentFilters } from "./connector.ts";
import { ConnectorError } from "./connector.ts";
import { withMethods } from "./connector-methods.ts";

/** The `haltedAs` of a symbol that is gone from the exchange's listing. */
export const DELISTED = "delisted";
/** The least time between two reads of the listing that refusals cause. */
const REREAD_MS = 2_000;

type Listing = readonly InstrumentFilters[];

/** An exchange at which a symbol that has left the listing stays, as a halted one with its last filters. */
export function withDelistings(exchange: Exchange, spec: ExchangeSpec): Exchange {
  const read = exchange.instruments?.bind(exchange);
  const candles = exchange.candles?.bind(exchange);
  // A pool has no listing, and a broker's is that of another party.
  if (read === undefined || spec.wallet !== undefined || spec.exchange === "fix") return exchange;
  const delistings = new Delistings(spec, read);
  return {
    ...exchange,
    instruments: () => delistings.read(),
    ...(candles && { candles: (symbol, span) => delistings.unlessGone(symbol, candles(symbol, span), []) }),
    connector: (keys) => connectorWithDelistings(exchange.connector(keys), spec),
  };
}

function connectorWithDelistings(connector: Connector, spec: ExchangeSpec): Connector {
  const read = connector.filters?.bind(connector);
  const band = connector.band?.bind(connector);
  if (read === undefined) return connector;
  const delistings = new Delistings(spec, read);
  const replaced: Partial<Connector> = {
    describe: async () => {
      const facts = await connector.describe();
      return { ...facts, instruments: delistings.complete(facts.instruments) };
    },
    filters: () => delistings.read(),
    listen: (listener) => {
      delistings.listener = listener;
      return connector.listen(listener);
    },
    cancelAll: (symbol) => delistings.unlessGone(symbol, connector.cancelAll(symbol), undefined),
    order: (order) => delistings.unlessGone(order.symbol, connector.order(order), undefined),
    openOrders: (symbol) => delistings.unlessGone(symbol, connector.openOrders(symbol), []),
    fills: (symbol, of) => delistings.unlessGone(symbol, connector.fills(symbol, of), []),
    ...(band && { band: (symbol) => delistings.unlessGone(symbol, band(symbol), undefined) }),
  };
  return withMethods(connector, replaced);
}

class Delistings {
  listener: AccountListener | undefined;
  readonly #read: () => Promise<Listing>;
  /** By symbol. One that was never listed is not here, and so stays an error. */
  readonly #last = new Map<string, InstrumentFilters>();
  #gone: ReadonlySet<string> = new Set();
  #reread = { atMs: -Infinity, done: Promise.resolve() };

  constructor({ instruments }: ExchangeSpec, read: () => Promise<Listing>) {
    this.#read = read;
    for (const { symbol, lastListed } of instruments) if (lastListed !== undefined) this.#last.set(symbol, lastListed);
  }

  async read(): Promise<Listing> {
    return this.complete(await this.#read());
  }

  /** Takes note of a listing, and adds the symbols that have left it. */
  complete(listed: Listing): Listing {
    for (const filters of listed) this.#last.set(filters.symbol, filters);
    const missing = [...this.#last.values()].filter((filters) => !listed.includes(filters));
    const all = [...listed, ...missing.map((filters) => ({ ...filters, haltedAs: DELISTED }))];
    this.#gone = new Set(all.filter(({ haltedAs }) => haltedAs === DELISTED).map(({ symbol }) => symbol));
    return all;
  }

  /** Gives `nothing` only if the exchange both refuses and lacks the symbol: a listing alone may be faulty. */
  async unlessGone<Answer>(symbol: string, answer: Promise<Answer>, nothing: NoInfer<Answer>): Promise<Answer> {
    try {
      return await answer;
    } catch (error) {
      if (!(error instanceof ConnectorError) || error.outcome !== "refused" || !this.#last.has(symbol)) throw error;
      if (!this.#gone.has(symbol)) await this.#readAgain(symbol);
      if (!this.#gone.has(symbol)) throw error;
      return nothing;
    }
  }

  #readAgain(symbol: string): Promise<void> {
    if (performance.now() - this.#reread.atMs >= REREAD_MS) {
      const tell = (): void => {
        if (this.#gone.has(symbol)) this.listener?.onDelisting?.();
      };
      this.#reread = { atMs: performance.now(), done: this.read().then(tell, () => undefined) };
    }
    return this.#reread.done;
  }
}
