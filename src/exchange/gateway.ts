import { ApiError, attempt, refuse } from "../venues/broker/api-error.ts";
import type { Broker } from "../venues/broker/broker.ts";
import type { Product } from "../venues/broker/broker-market.ts";
import type { Action } from "../venues/broker/exchange.ts";
import type { Values } from "../venues/broker/params.ts";
import { Params } from "../venues/broker/params.ts";
import type { ApiKey, ApiKeys } from "./api-keys.ts";
import type { Peer } from "./callers.ts";
import { Callers } from "./callers.ts";
import { Downloads } from "./downloads.ts";
import type { Faults } from "./faults.ts";
import { MAINTENANCE } from "./faults.ts";
import type { Depth } from "./market-views.ts";
import { depthOf } from "./market-views.ts";
import type { Meter } from "./rate-limits.ts";
import { Allowance, RateLimits } from "./rate-limits.ts";
import type { PublicCall, Route } from "./routes/route.ts";
import { SPOT_ACCOUNT } from "./routes/spot-account.ts";
import { SPOT_MARKET } from "./routes/spot-market.ts";
import { SPOT_TRADING } from "./routes/spot-trading.ts";
import { USDM_ABSENT } from "./routes/usdm-absent.ts";
import { USDM_ACCOUNT } from "./routes/usdm-account.ts";
import { USDM_DOWNLOADS } from "./routes/usdm-downloads.ts";
import { USDM_MARKET } from "./routes/usdm-market.ts";
import { USDM_STATISTICS } from "./routes/usdm-statistics.ts";
import { WALLET } from "./routes/wallet.ts";
import type { Session } from "./session.ts";
import { TIMEOUT } from "./session.ts";
import { REFUSAL_KINDS, USDM_REFUSALS } from "./usdm-refusals.ts";
import type { UserStreams } from "./streams/user-streams.ts";

/** Of a request's head, its body, or a WebSocket message. */
export const REQUEST_BYTES_MAX = 16_384;

export const ROUTES = {
  spot: [...SPOT_MARKET, ...SPOT_TRADING, ...SPOT_ACCOUNT, ...WALLET],
  usdm: [...USDM_MARKET, ...USDM_STATISTICS, ...USDM_ACCOUNT, ...USDM_DOWNLOADS, ...USDM_ABSENT],
};
const ENVELOPE = new Set(["apiKey", "signature", "timestamp", "recvWindow", "returnRateLimits"]);
const UNKNOWN = {
  spot: TIMEOUT,
  usdm: new ApiError(-1000, "Unknown error, please check your request or try again later.", 503),
};
const ACCOUNT_LIST = /\/((open|all)(Algo)?Order(s|List)|(my|user)Trades)/;
type ListRow = Partial<Record<"time" | "createTime" | "transactionTime", number>>;
const TOO_MANY = new ApiError(-1015, "Too many new orders.", 429);
export const BAD_KEY = "Invalid API-key, IP, or permissions for action.";

/** A request, whichever way it came. */
export interface ApiRequest {
  /** An error if the transport could not read the request. It still counts against the limits. */
  readonly route: Route | ApiError;
  readonly values: Values;
  readonly apiKey: string | undefined;
  /** The text that was signed; undefined in a session that has logged on. */
  readonly payload: string | undefined;
  readonly peer: Peer;
}

export interface Reply {
  /** A payload or an `ApiError`. */
  body: object;
  meters: readonly Meter[];
  /** Infinity cuts the connection instead. */
  delayMs: number;
  /** Further HTTP headers: name, value, name, value. */
  headers?: readonly string[];
}

export interface GatewayParts {
  readonly session: Session;
  readonly keys: ApiKeys;
  readonly faults: Faults;
  readonly users: UserStreams;
  readonly limitFactor: number;
}

/** Takes one product's requests through limits, authentication and injected faults to their routes. */
export class Gateway {
  readonly broker: Broker;
  readonly product: Product;
  readonly limits: RateLimits;
  readonly callers: Callers;
  readonly routes: ReadonlyMap<string, Route>;
  readonly #parts: GatewayParts;
  readonly #downloads = new Downloads();
  #staleBooks: readonly Depth[] = [];

  constructor(broker: Broker, parts: GatewayParts) {
    this.broker = broker;
    this.product = broker.markets[0].product;
    this.limits = new RateLimits(this.product, parts.limitFactor);
    this.callers = new Callers(() => new Allowance(this.product, parts.limitFactor));
    this.routes = routesByName(ROUTES[this.product]);
    this.#parts = parts;
  }

  /** Keeps the books as they are now, for the fault `stale-snapshot`. */
  freezeBooks(): void {
    this.#staleBooks = this.broker.markets.map((market) => depthOf(market, 5_000));
  }

  answer(request: ApiRequest): Reply {
    const { route, peer } = request;
    if (this.#parts.faults.isInMaintenance) return maintenanceReply(route);
    // Binance counts an overload's refusals against no limit.
    const injected = route instanceof ApiError ? undefined : this.#injectRefusal(route, request.values);
    if (injected) return { body: injected, meters: [], delayMs: 0 };
    const nowMs = Date.now();
    const key = this.#parts.keys.find(request.apiKey);
    const sent = new Params(request.values);
    const weight = route instanceof ApiError ? 1 : typeof route.weight === "number" ? route.weight : route.weight(sent);
    const refusal = route instanceof ApiError ? route : attempt(() => authenticate(request, route, key, nowMs));
    const { callers } = this;
    let allowance: Allowance;
    if (route instanceof ApiError || refusal) allowance = callers.refused(peer, key?.account, weight || 1, nowMs);
    else if (key && route.security === "signature") allowance = callers.signed(peer, key.account);
    else allowance = callers.unsigned(peer, key?.account, weight, nowMs);
    const reply: Reply = { body: route, meters: [allowance.weight], delayMs: 0 };
    try {
      allowance.spend(weight, nowMs);
      if (route instanceof ApiError) return reply;
      this.#injectLimit(route, allowance, nowMs);
      reply.body = refusal ?? this.#dispatch(route, key, request, reply, nowMs);
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      reply.body = error;
    }
    // Futures orders have no weight, but a flood of refused ones must end in a ban too.
    if (weight === 0 && reply.body instanceof ApiError) allowance.weight.add(1, nowMs);
    return reply;
  }

  /** An action that another protocol has authenticated. `orders` is what it adds to the order count. */
  act(key: ApiKey, action: Action, params: Values, orders = 0): Reply {
    const { session, faults } = this.#parts;
    const route = { names: `fix ${action}`, orders };
    const credits = this.product === "spot" ? session.exchange.clients.get(key.account)?.spot.orderCredits : 0;
    this.limits.ordersOf(key.account).refresh(credits ?? 0, Date.now());
    const reply: Reply = { body: TOO_MANY, meters: [], delayMs: 0 };
    if (!faults.take("429", route.names)) reply.body = attempt(() => this.#act(route, action, key, params, reply));
    return reply;
  }

  #dispatch(route: Route, key: ApiKey | undefined, request: ApiRequest, reply: Reply, nowMs: number): object {
    const values = this.#accepted(route, request.values);
    const { session, users } = this.#parts;
    const { broker, limits } = this;
    const client = key && session.exchange.clients.get(key.account);
    if (client) limits.ordersOf(key.account).refresh(this.product === "spot" ? client.spot.orderCredits : 0, nowMs);
    if (typeof route.handler === "string") return this.#act(route, route.handler, key, values, reply);
    const [downloads, { origin }] = [this.#downloads, request.peer];
    const call = {
      broker,
      params: new Params(values),
      now: session.now,
      limits,
      users,
      downloads,
      origin,
      key,
      client,
    };
    const body = route.handler(call as never);
    if (Array.isArray(body) && ACCOUNT_LIST.test(route.names)) return this.#injectLag(route, body as ListRow[]);
    return "bids" in body ? this.#injectSnapshot(route, call, body as Depth, reply) : body;
  }

  #act(
    { names, orders }: Pick<Route, "names" | "orders">,
    action: Action,
    key: ApiKey | undefined,
    params: Values,
    reply: Reply,
  ): object {
    const { session, faults } = this.#parts;
    if (!key || key.permission === "read" || (action === "transfer" && key.permission !== "withdraw"))
      refuse(-2015, BAD_KEY, 401);
    const count = this.limits.ordersOf(key.account);
    if (orders > 0) reply.meters = [...count.meters, ...reply.meters];
    const refusal = count.refusalOf(orders);
    if (refusal && params["orderRateLimitExceededMode"] !== "CANCEL_ONLY") return refusal;
    if (refusal)
      return session.enter(this.broker, {
        account: key.account,
        action,
        params: { ...params, overLimit: refusal.message },
      });
    if (faults.take("unknown-lost", names)) return UNKNOWN[this.product];
    const body = session.enter(this.broker, { account: key.account, action, params });
    // A cancel-replace counts even if its new order was not attempted. Only its failures have `data`.
    if (!(body instanceof ApiError) || body.data !== undefined) count.add(orders);
    // A FIX session's answers are its reports, which keep their order.
    if (!names.startsWith("fix ")) reply.delayMs = faults.take("late-answer", names)?.ms ?? 0;
    if (faults.take("no-answer", names)) reply.delayMs = Infinity;
    return faults.take("unknown-executed", names) ? UNKNOWN[this.product] : body;
  }

  /** The route's own parameters. The spot API refuses others; the rest ignores them, and the case of names. */
  #accepted({ accepts, names }: Route, values: Values): Values {
    const accepted: Record<string, string | undefined> = {};
    for (const name in values) {
      if (accepts.has(name)) accepted[name] = values[name];
      else if (ENVELOPE.has(name)) continue;
      else if (names.includes(" /api/")) {
        const sent = Object.keys(values);
        const read = sent.filter((each) => accepts.has(each) || ENVELOPE.has(each));
        refuse(
          -1104,
          `Not all sent parameters were read; read '${read.length}' parameter(s) but was sent '${sent.length}'.`,
        );
      } else
        for (const known of accepts) if (known.toLowerCase() === name.toLowerCase()) accepted[known] = values[name];
    }
    return accepted;
  }

  #injectRefusal({ names }: Route, values: Values): ApiError | undefined {
    const { faults } = this.#parts;
    if (this.product !== "usdm" || faults.pending.length === 0) return undefined;
    const kind = REFUSAL_KINDS.find((each) => USDM_REFUSALS[each].hits(names, values) && faults.take(each, names));
    return kind && USDM_REFUSALS[kind].error;
  }

  #injectLimit({ names }: Route, allowance: Allowance, nowMs: number): void {
    const fault = this.#parts.faults.take("429", names) ?? this.#parts.faults.take("418", names);
    if (fault) throw allowance.block(fault.kind === "429" ? 429 : 418, nowMs + fault.ms);
  }

  #injectLag({ names }: Route, rows: ListRow[]): ListRow[] {
    const { faults, session } = this.#parts;
    const fault = faults.take("late-lists", names);
    if (fault === undefined) return rows;
    return rows.filter((row) => (row.time ?? row.createTime ?? row.transactionTime ?? 0) <= session.now - fault.ms);
  }

  #injectSnapshot({ names }: Route, { broker, params }: PublicCall, depth: Depth, reply: Reply): Depth {
    reply.delayMs = this.#parts.faults.take("late-snapshot", names)?.ms ?? 0;
    if (!this.#parts.faults.take("stale-snapshot", names)) return depth;
    const { lastUpdateId, bids, asks } = this.#staleBooks[broker.marketOf(params).listed.index];
    const limit = params.limit(100, 5_000);
    return { ...depth, lastUpdateId, bids: bids.slice(0, limit), asks: asks.slice(0, limit) };
  }
}

function maintenanceReply(route: ApiRequest["route"]): Reply {
  const asksForStatus = !(route instanceof ApiError) && route.names.endsWith("/system/status");
  return { body: asksForStatus ? { status: 1, msg: "system_maintenance" } : MAINTENANCE, meters: [], delayMs: 0 };
}

export function routesByName(routes: readonly Route[]): ReadonlyMap<string, Route> {
  return new Map(routes.flatMap((route) => route.names.split(", ").map((name) => [name, route])));
}

function authenticate(
  { apiKey = "", values, payload }: ApiRequest,
  route: Route,
  key: ApiKey | undefined,
  nowMs: number,
): undefined {
  if (route.security === "none") return;
  if (key === undefined) {
    if (/^[A-Za-z0-9]{64}$/.test(apiKey)) refuse(-2015, BAD_KEY, 401);
    refuse(-2014, "API-key format invalid.", 401);
  }
  if (route.security === "key") return;
  const params = new Params(values);
  const signature = payload === undefined ? "" : (params.text("signature") ?? params.missing("signature"));
  const timestamp = params.time("timestamp") ?? params.missing("timestamp");
  const windowMs = Number(params.matching("recvWindow", /^[0-9]{1,20}(\.[0-9]{1,3})?$/) ?? 5_000);
  checkWindow({ ageMs: nowMs - timestamp, windowMs });
  if (payload !== undefined && !key.verifier.accepts({ payload, signature }))
    refuse(-1022, "Signature for this request is not valid.");
}

export function checkWindow({ ageMs, windowMs }: Readonly<Record<"ageMs" | "windowMs", number>>): void {
  if (windowMs > 60_000) refuse(-1131, "recvWindow must be less than 60000");
  if (ageMs <= -1_000) refuse(-1021, "Timestamp for this request was 1000ms ahead of the server's time.");
  if (ageMs > windowMs) refuse(-1021, "Timestamp for this request is outside of the recvWindow.");
}
