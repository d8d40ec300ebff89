import { ApiError, attempt, refuse } from "../venues/broker/api-error.ts";
import { jsonOf } from "../venues/broker/json-text.ts";
import type { Values } from "../venues/broker/params.ts";
import { isObject } from "../agents/guard/shape.ts";
import { Params, parseJson, valuesOf } from "../venues/broker/params.ts";
import type { Peer } from "./callers.ts";
import type { Connection } from "./connection.ts";
import { frameOf } from "./connection.ts";
import type { Faults } from "./faults.ts";
import type { Gateway, Reply } from "./gateway.ts";
import { routesByName } from "./gateway.ts";
import { LimitError } from "./rate-limits.ts";
import type { PrivateCall, Route } from "./routes/route.ts";
import { open, signed } from "./routes/route.ts";
import { isRequestId } from "./streams/stream-socket.ts";

const NO_PARAMS = new Params({});
const ABOUT_ORDERS = /order/i;

/** A connection to the WebSocket API of spot or futures. */
export class ApiSocket {
  /** Whether it has sent a request about orders. On spot, nothing else tells it from one for the account's events. */
  isForOrders = false;
  readonly #faults: Faults;
  readonly #connection: Connection;
  readonly #gateway: Gateway;
  readonly #peer: Peer;
  readonly #sessionRoutes: ReadonlyMap<string, Route>;
  readonly #returnsLimits: boolean;
  #logon: { readonly apiKey: string; readonly sinceMs: number } | undefined;
  /** By account. */
  readonly #subscriptions = new Map<
    string,
    { readonly id: number; readonly needsLogon: boolean; readonly end: () => void }
  >();
  #subscriptionIds = 0;
  /** The parameters of the last signed request, which a client tends to repeat. */
  #names: Record<"sent" | "signed", readonly string[]> = { sent: [], signed: [] };

  constructor(connection: Connection, gateway: Gateway, peer: Peer, faults: Faults) {
    this.#faults = faults;
    this.#connection = connection;
    this.#gateway = gateway;
    this.#peer = peer;
    this.#returnsLimits = connection.url.searchParams.get("returnRateLimits") !== "false";
    const userData: Route[] = [
      open("session.subscriptions", 2, "", () =>
        [...this.#subscriptions.values()].map(({ id }) => ({ subscriptionId: id })),
      ),
      { ...signed("userDataStream.subscribe", 2, "", (call) => this.#subscribe(call, true)), security: "key" },
      signed("userDataStream.subscribe.signature", 2, "", (call) => this.#subscribe(call, false)),
      open("userDataStream.unsubscribe", 2, "subscriptionId", ({ params }) => {
        const wanted = params.integer("subscriptionId");
        if (this.#unsubscribe(({ id }) => (wanted ?? id) === id) === 0 && wanted !== undefined)
          refuse(-2036, "User Data Stream subscription not active.");
        return {};
      }),
    ];
    this.#sessionRoutes = routesByName([
      signed("session.logon", 2, "", ({ key }) => {
        if (key.verifier.algorithm !== "ed25519") refuse(-4056, "Only Ed25519 API keys are supported.");
        this.#logon = { apiKey: key.apiKey, sinceMs: Date.now() };
        return this.#status();
      }),
      open("session.status", 2, "", () => this.#status()),
      open("session.logout", 2, "", () => {
        this.#logon = undefined;
        this.#unsubscribe(({ needsLogon }) => needsLogon);
        return this.#status();
      }),
      ...(gateway.product === "spot" ? userData : []),
    ]);
    connection.webSocket.on("close", () => this.#subscriptions.forEach(({ end }) => end()));
  }

  onMessage(text: string): void {
    const message = parseJson(text);
    let values: Values = NO_PARAMS.values;
    let id: unknown = null;
    const route = attempt(() => {
      if (!isObject(message)) refuse(-1135, "Invalid JSON Request");
      id = isRequestId(message["id"]) ? message["id"] : NO_PARAMS.missing("id");
      values = valuesOf(message["params"] ?? {});
      return this.#routeOf(message["method"], values);
    });
    if (!(route instanceof ApiError)) this.isForOrders ||= ABOUT_ORDERS.test(route.names);
    if (this.isForOrders && this.#faults.refusesOrderSockets) return this.#connection.webSocket.terminate();
    const { apiKey, returnRateLimits } = values;
    const payload = apiKey === undefined ? undefined : this.#payloadOf(values);
    const reply = this.#gateway.answer({
      route,
      values,
      apiKey: apiKey ?? this.#logon?.apiKey,
      payload,
      peer: this.#peer,
    });
    const showsLimits = returnRateLimits === undefined ? this.#returnsLimits : returnRateLimits !== "false";
    const limits = showsLimits
      ? `,"rateLimits":[${reply.meters.reduce((list, { json }) => (list && `${list},`) + json, "")}]`
      : "";
    this.#send(
      frameOf(
        `{"id":${typeof id === "number" ? id : JSON.stringify(id)},${this.#connection.timeUnit(outcomeOf(reply.body))}${limits}}`,
      ),
      reply,
    );
  }

  #routeOf(method: unknown, { apiKey }: Values): Route {
    if (typeof method !== "string") return NO_PARAMS.missing("method");
    const name = method.startsWith("v") ? method.replace(/^v[13]\//, "") : method;
    const route = this.#gateway.routes.get(name) ?? this.#sessionRoutes.get(name);
    if (route === undefined || name.includes(" ")) refuse(-1020, "This operation is not supported.");
    if (name === "userDataStream.subscribe" && (this.#logon === undefined || apiKey !== undefined))
      refuse(-1193, "WebSocket session not authenticated.", 401);
    return route.security !== "none" && apiKey === undefined && this.#logon === undefined
      ? NO_PARAMS.missing("apiKey")
      : route;
  }

  #payloadOf(values: Values): string {
    const sent = Object.keys(values);
    const last = this.#names.sent;
    if (sent.length !== last.length || sent.some((name, index) => name !== last[index]))
      this.#names = { sent, signed: sent.filter((name) => name !== "signature").sort() };
    let payload = "";
    for (const name of this.#names.signed) payload += `${payload && "&"}${name}=${values[name]}`;
    return payload;
  }

  #send(frame: string, { delayMs, body }: Reply): void {
    const connection = this.#connection;
    if (delayMs === 0) connection.send(frame);
    else if (delayMs === Infinity) connection.webSocket.terminate();
    else setTimeout(() => connection.send(frame), delayMs).unref();
    if (body instanceof LimitError && body.status === 418) connection.close(1008, "Too many requests");
  }

  #status(): object {
    return {
      apiKey: this.#logon?.apiKey ?? null,
      authorizedSince: this.#logon?.sinceMs ?? null,
      connectedSince: this.#connection.openedMs,
      returnRateLimits: this.#returnsLimits,
      serverTime: Date.now(),
      userDataStream: this.#subscriptions.size > 0,
    };
  }

  #subscribe({ users, client, key }: PrivateCall, needsLogon: boolean): object {
    if (this.#subscriptions.has(key.account)) refuse(-2035, "User Data Stream subscription already active.");
    const id = this.#subscriptionIds++;
    this.#subscriptions.set(key.account, {
      id,
      needsLogon,
      end: users.subscribe(client.spot, (json) => this.#sendEvent(id, json)),
    });
    return { subscriptionId: id };
  }

  /** @returns how many subscriptions ended */
  #unsubscribe(matches: (subscription: { readonly id: number; readonly needsLogon: boolean }) => boolean): number {
    const ended = [...this.#subscriptions].filter(([, subscription]) => matches(subscription));
    for (const [account, { id, end }] of ended) {
      end();
      this.#subscriptions.delete(account);
      this.#sendEvent(id, JSON.stringify({ e: "eventStreamTerminated", E: Date.now() }));
    }
    return ended.length;
  }

  #sendEvent(id: number, json: string): void {
    this.#connection.send(frameOf(`{"subscriptionId":${id},"event":${this.#connection.timeUnit(json)}}`));
  }
}

function outcomeOf(body: object): string {
  if (!(body instanceof ApiError)) return `"status":200,"result":${jsonOf(body)}`;
  const error =
    body instanceof LimitError
      ? { ...body.toJSON(), data: { serverTime: Date.now(), retryAfter: body.untilMs } }
      : body;
  return `"status":${body.status},"error":${JSON.stringify(error)}`;
}
