import { ConnectorError } from "../../connectors/connector.ts";
import type { VenueOrder } from "../../desk/model/venue-account.ts";
import type { SoughtOrder } from "../../desk/order-path/lost-orders.ts";
import type { LineParts } from "./line-parts.ts";
import { askEach, openOrdersIn, patiently } from "./many-symbols.ts";

const RETRY_MS = 1_000;
const RETRY_MS_MAX = 10_000;

/** Asks an exchange for the orders that may have left ahead of a disk which has lost them, and tells the desk. */
export class LostOrdersSearch {
  readonly #parts: LineParts;
  #hasTold = false;
  readonly #startMs = performance.now();

  constructor(parts: LineParts) {
    this.#parts = parts;
  }

  /** Until then the desk would take these orders' fills for somebody else's. */
  get isDone(): boolean {
    this.#hasTold ||= this.#parts.books.soughtOrders().length === 0;
    return this.#hasTold;
  }

  /** Call it once the desk has started. It goes on until all are answered. @returns false if the line has ended */
  async run(): Promise<boolean> {
    if (this.isDone) return true;
    const { books, connector, terms, tell, pause } = this.#parts;
    const waitMs = Math.max(0, this.#startMs + connector.arrivalMs - performance.now());
    terms.options.log(
      `the journal may lack the last orders, as after a power cut: waiting ${Math.round(waitMs / 1_000)} s for any that is still on its way, and then asking for them`,
    );
    const [goesOn] = await Promise.all([pause(waitMs), this.#cancelStaleOrders()]);
    if (!goesOn) return false;
    const open = new Set(books.soughtOrders());
    const orders: VenueOrder[] = [];
    for (let pauseMs = RETRY_MS; !(await this.#ask(open, orders)); pauseMs = Math.min(2 * pauseMs, RETRY_MS_MAX)) {
      if (!(await pause(pauseMs))) return false;
    }
    terms.options.log(`orders that the journal had lost: ${orders.length}`);
    tell({ kind: "lostOrdersFound", orders: orders.toSorted(byId) });
    this.#hasTold = true;
    return true;
  }

  /**
   * The desk cancels an order only once it has booked its fills, which it cannot do before the search has ended.
   * So what it is going to cancel is canceled here already, and the desk finds it done.
   */
  async #cancelStaleOrders(): Promise<void> {
    const { books, connector, terms, report } = this.#parts;
    const sought = books.soughtOrders();
    const markets = [...sought, ...books.working().map(({ plan }) => plan)].map(({ market }) => market);
    const symbols = new Set(markets.map((market) => terms.symbolOf(market)));
    try {
      const open = (await openOrdersIn(connector, [...symbols])).filter((order) => terms.isOurs(order));
      const lost = new Set(sought.map(({ clientOrderId }) => clientOrderId));
      const isStale = (id: string): boolean => lost.has(id) || books.orderOf(id)?.isUnwanted === true;
      const stale = open.filter((order) => order.isStop !== true && isStale(terms.deskId(order)));
      await askEach(stale, (order) => patiently(this.#parts, () => connector.cancel(order)));
    } catch (error) {
      // The desk's own cancel, or a fill, has come first.
      if (error instanceof ConnectorError && error.reason === "unknownOrder") return;
      report("some of the last orders may rest until they have been looked up", error);
    }
  }

  /** Moves what is answered out of `open`. @returns whether all of it was */
  async #ask(open: Set<SoughtOrder>, found: VenueOrder[]): Promise<boolean> {
    const { connector, terms, key, report } = this.#parts;
    let hasFailed = false;
    try {
      await connector.synchronize();
      await askEach([...open], async (sought) => {
        // An exchange that does not answer is not given one timeout after the other.
        if (hasFailed) return;
        const reference = {
          symbol: terms.symbolOf(sought.market),
          clientOrderId: terms.exchangeId(sought.clientOrderId),
        };
        const order = await patiently(this.#parts, () => connector.order(reference)).catch((error: unknown) => {
          hasFailed = true;
          throw error;
        });
        open.delete(sought);
        if (order !== undefined) found.push(terms.orderOf(order));
      });
      key.onSuccess("account");
    } catch (error) {
      key.onFailure("account", error);
      report("the last orders cannot be looked up, trying again", error);
    }
    return open.size === 0;
  }
}

/** Oldest first. Ids differ only in their order's number. */
function byId({ clientOrderId: one }: VenueOrder, { clientOrderId: other }: VenueOrder): number {
  return one.length - other.length || (one < other ? -1 : 1);
}
