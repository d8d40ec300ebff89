import type { Nanos } from "../../core/units.ts";
import type { OrderPlan, OrderRecord } from "../../desk/model/order-record.ts";
import type { VenueFill } from "../../desk/model/venue-fill.ts";
import type { OrderPath } from "../../desk/order-path/order-path.ts";
import type { NumberedOrder } from "../../desk/order-path/account-sync.ts";
import type { SoughtOrder } from "../../desk/order-path/lost-orders.ts";
import type { SeenAccount } from "../../desk/order-path/path-memory.ts";
import type { Span } from "../../desk/portfolio/past-holdings.ts";
import { isImmediate } from "../../model/order-flags.ts";
import type { Connector } from "../../connectors/connector.ts";
import type { LineMessage } from "../../connectors/remote/exchange-adapter.ts";
import type { ExchangeTerms } from "./exchange-terms.ts";
import type { KeyWatch } from "./key-watch.ts";

/** What the parts of a line share. */
export interface LineParts {
  readonly connector: Connector;
  readonly terms: ExchangeTerms;
  readonly books: DeskBooks;
  readonly key: KeyWatch;
  /** The desk's clock. */
  readonly nowNs: () => Nanos;
  /** Whether the account's events flow. */
  readonly isUp: () => boolean;
  readonly tell: (message: LineMessage) => void;
  /** Logs a failure. */
  readonly report: (what: string, error: unknown) => void;
  /** @returns false if the line has ended meanwhile */
  readonly pause: (ms: number) => Promise<boolean>;
}

/** Those that need no running desk. */
export type AccountParts = Omit<LineParts, "books" | "key" | "nowNs" | "isUp">;

/** What a line reads of its desk's books at its venue. They outlast a restart, and the line does not. */
export interface DeskBooks {
  isStop(clientOrderId: string): boolean;
  orderOf(clientOrderId: string): OrderRecord | undefined;
  working(): readonly Pick<OrderRecord, "clientOrderId" | "plan">[];
  provisionalFills(): readonly VenueFill[];
  /** The funding paid so far, and the time of the last payment; 0 if an older journal has not kept that. */
  funding(market: number): { readonly units: bigint; readonly atNs: Nanos; readonly recentUnits?: bigint | undefined };
  /** See `PastHoldings.unpaidOnBothSides`. */
  unpaidOnBothSides(market: number): Span | undefined;
  account(): Readonly<Pick<SeenAccount, "isOpen" | "settledNs" | "chargesSinceNs">>;
  /** See `AccountFollower.awaitsAccount`. */
  awaitsAccount(): boolean;
  /** Earlier fills are all booked, and their orders may be forgotten. */
  fillsSinceNs(): Nanos;
  /** Both are false again once the order is forgotten. */
  hasSent(clientOrderId: string): boolean;
  hasBooked(clientOrderId: string): boolean;
  mayBeUnwrittenExit(order: NumberedOrder): boolean;
  /** See `UnknownPast.lastNumber`. */
  lastNamesake(tag: string): number;
  /** See `LostOrders.soughtAt`. */
  soughtOrders(): readonly SoughtOrder[];
}

export function booksAt(path: OrderPath, venue: number): DeskBooks {
  const { execution, portfolio } = path;
  return {
    isStop: (clientOrderId) => execution.orders.of(clientOrderId)?.plan.stop !== undefined,
    orderOf: (clientOrderId) => execution.orders.of(clientOrderId),
    working: () =>
      execution.orders.unfinished.filter(({ plan }) => portfolio.listing.markets[plan.market].venue === venue),
    provisionalFills: () => portfolio.provisionalAt(venue),
    funding: (market) => ({
      units: portfolio.charged[market].funding,
      atNs: portfolio.fundedNs[market],
      recentUnits: portfolio.recentFunding[market],
    }),
    unpaidOnBothSides: (market) => path.history.holdings[market].unpaidOnBothSides,
    account: () => path.accounts.seen[venue],
    awaitsAccount: () => path.accounts.followers.get(venue)?.awaitsAccount === true,
    fillsSinceNs: () => path.accounts.fillsSinceNs(venue),
    hasSent: (clientOrderId) => execution.orders.of(clientOrderId) !== undefined,
    hasBooked: (clientOrderId) => portfolio.orders[venue].find(clientOrderId) !== undefined,
    mayBeUnwrittenExit: (order) => path.accounts.mayBeUnwrittenExit(order),
    soughtOrders: () => path.accounts.lostOrders.soughtAt(venue),
    lastNamesake: (tag) => path.accounts.unknownPast.lastNumber(venue, tag),
  };
}

export function mayRest({ limitTicks, timeInForce }: OrderPlan): boolean {
  return limitTicks !== undefined && !isImmediate(timeInForce);
}
