import { refuse } from "../../venues/broker/api-error.ts";
import type { Broker } from "../../venues/broker/broker.ts";
import type { BrokerMarket, Product } from "../../venues/broker/broker-market.ts";
import type { Action, Client } from "../../venues/broker/exchange.ts";
import type { Params } from "../../venues/broker/params.ts";
import type { ApiKey } from "../api-keys.ts";
import type { Downloads } from "../downloads.ts";
import type { RateLimits } from "../rate-limits.ts";
import type { UserStreams } from "../streams/user-streams.ts";

export interface PublicCall<Of extends Broker = Broker> {
  readonly broker: Of;
  readonly params: Params;
  /** Market time. */
  readonly now: number;
  readonly limits: RateLimits;
  readonly users: UserStreams;
  readonly downloads: Downloads;
  /** The exchange's address, as the client knows it. */
  readonly origin: string;
}

export interface PrivateCall<Of extends Broker = Broker> extends PublicCall<Of> {
  readonly key: ApiKey;
  readonly client: Client;
}

type Weight = number | ((params: Params) => number);

/** An endpoint of the REST API, the WebSocket API, or both. */
export interface Route {
  /** Such as `POST /api/v3/order, order.place`. */
  readonly names: string;
  readonly weight: Weight;
  readonly accepts: ReadonlySet<string>;
  readonly security: "none" | "key" | "signature";
  /** A read, which is answered at once, or an action, which goes through the journal. */
  readonly handler: ((call: never) => object) | Action;
  /** What it adds to the account's order count. */
  readonly orders: number;
}

/** @param accepts its parameters, separated by spaces */
export function open<Of extends Broker>(
  names: string,
  weight: Weight,
  accepts: string,
  handler: (call: PublicCall<Of>) => object,
): Route {
  return { ...signed(names, weight, accepts, handler), security: "none" };
}

export function signed<Of extends Broker>(
  names: string,
  weight: Weight,
  accepts: string,
  handler: ((call: PrivateCall<Of>) => object) | Action,
  orders = 0,
): Route {
  return { names, weight, accepts: new Set(accepts.split(" ")), security: "signature", handler, orders };
}

export function bySymbol(withSymbol: number, without: number): Weight {
  return (params) => (params.has("symbol") ? withSymbol : without);
}

/** @param steps the weight up to each `limit`; beyond the last one its weight holds */
export function byLimit(usual: number, steps: Readonly<Record<number, number>>): Weight {
  const entries = Object.entries(steps);
  return (params) =>
    (entries.find(([most]) => Number(params.text("limit") ?? usual) <= Number(most)) ?? entries[entries.length - 1])[1];
}

export const PAGE = "startTime endTime limit";

/** The first rows from an id or start time on, or else the latest. Rows are sorted by id. */
export function page<Row extends { readonly id: number; readonly time: number }>(
  rows: Iterable<Row>,
  params: Params,
  idName = "fromId",
  usual = 500,
): Row[] {
  const [id, start, end = Infinity] = [params.integer(idName), params.time("startTime"), params.time("endTime")];
  const limit = params.limit(usual, 1_000);
  if ((start ?? 0) > end) refuse(-1023, "Start time is greater than end time.");
  const found = [...rows].filter((row) => row.id >= (id ?? 0) && row.time >= (start ?? 0) && row.time <= end);
  return id === undefined && start === undefined ? found.slice(-limit) : found.slice(0, limit);
}

const SPANS = {
  spot: [24, -1127, "More than 24 hours between startTime and endTime."],
  usdm: [168, -4165, "Maximum time interval is 7 days."],
} as const;

export function limitSpan(params: Params, product: Product): Params {
  const [hours, code, message] = SPANS[product];
  if (params.has("fromId") && (params.has("startTime") || params.has("endTime")))
    refuse(-1128, "Combination of optional parameters invalid.");
  if ((params.time("endTime") ?? 0) - (params.time("startTime") ?? Infinity) > hours * 3_600_000) refuse(code, message);
  return params;
}

export function statusOf({ book, listing, product }: BrokerMarket): string {
  if (listing !== "trading") return product === "spot" ? "BREAK" : "SETTLING";
  return ["TRADING", "TRADING", "HALT", "BREAK"][book.phase];
}

/** The markets that `symbol`, `symbols` and `symbolStatus` select. */
export function selectMarkets({ broker, params }: PublicCall): readonly BrokerMarket[] {
  const symbols = params.list("symbols", 100);
  const status = params.choice("symbolStatus", ["TRADING", "HALT", "BREAK"]);
  if (symbols && params.has("symbol")) refuse(-1128, "Combination of optional parameters invalid.");
  if (symbols && new Set(symbols).size < symbols.length) refuse(-1151, "Symbol is present multiple times in the list.");
  const markets =
    symbols?.map((symbol) => broker.findMarket(symbol as string) ?? refuse(-1121, "Invalid symbol.")) ??
    broker.marketsOf(params);
  return markets.filter((market) => status === undefined || statusOf(market) === status);
}

/** One object if the request has `symbol`, else a list. */
export function perMarket<Of extends Broker>(
  view: (market: BrokerMarket, call: PublicCall<Of>) => object,
): (call: PublicCall<Of>) => object {
  return (call) => {
    const views = selectMarkets(call).map((market) => view(market, call));
    return call.params.has("symbol")
      ? (views[0] ?? refuse(-1220, "The symbol's status does not match the requested symbolStatus."))
      : views;
  };
}
