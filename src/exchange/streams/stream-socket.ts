import { RateWindow } from "../../core/rate-window.ts";
import { ApiError, attempt, refuse } from "../../venues/broker/api-error.ts";
import type { Broker } from "../../venues/broker/broker.ts";
import { isObject } from "../../agents/guard/shape.ts";
import { parseJson } from "../../venues/broker/params.ts";
import type { Connection } from "../connection.ts";
import { frameOf } from "../connection.ts";
import type { MarketStreams, Subscriber } from "./market-streams.ts";
import { combinedFrame } from "./market-streams.ts";
import type { UserStreams } from "./user-streams.ts";
import { sendExpiry } from "./user-streams.ts";

/** The route of USD-M, the form, and stream names. ccxt adds `/ws` to a base that must contain `/stream`. */
export const STREAM_PATH = /^(?:\/(public|market|private|usdm))?\/(stream\/ws|stream|ws)(?:\/(.*))?$/;
const LISTEN_KEY = /^[0-9a-f]{64}$/;
const STREAMS_MAX = 1_024;
const NAME_CHARS_MAX = 128;

export interface StreamSources {
  readonly broker: Broker;
  readonly markets: MarketStreams;
  readonly users: UserStreams;
  readonly limitFactor: number;
}

/** A connection to the market streams, or to an account's user data. */
export class StreamSocket implements Subscriber {
  readonly connection: Connection;
  isCombined: boolean;
  readonly #sources: StreamSources;
  readonly #route: string | undefined;
  readonly #rate: RateWindow;
  /** By stream: how to unsubscribe. As on Binance, an unknown stream is accepted and stays silent. */
  readonly #streams = new Map<string, (() => void) | undefined>();

  constructor(connection: Connection, sources: StreamSources) {
    const { url, webSocket } = connection;
    const [, route, form, path = ""] = STREAM_PATH.exec(url.pathname) ?? [];
    this.connection = connection;
    this.isCombined = form === "stream";
    this.#sources = sources;
    // `/usdm` is not Binance's: it serves all three routes, for a client with a single address.
    this.#route = route === "usdm" ? undefined : route;
    this.#rate = new RateWindow({ eventsMax: (route ? 10 : 5) * Math.max(1, sources.limitFactor) });
    const names = [
      path.replaceAll("%40", "@"),
      ...url.searchParams.getAll("streams"),
      ...url.searchParams.getAll("listenKey"),
    ];
    for (const name of names.join("/").split("/")) if (!/^\d{0,9}$/.test(name)) this.#subscribe(name.replace(" ", "+"));
    webSocket.on("ping", () => this.#admits());
    webSocket.on("close", () => this.#streams.forEach((unsubscribe) => unsubscribe?.()));
  }

  onMessage(text: string): void {
    if (!this.#admits()) return;
    const request = parseJson(text);
    const id = isObject(request) && isRequestId(request["id"]) ? request["id"] : undefined;
    const result = attempt(() => {
      if (!isObject(request)) refuse(3, "Invalid JSON: expected value at line 1 column 1");
      if (id === undefined) refuse(2, "Invalid request: request ID must be an unsigned integer");
      const params = request["params"] ?? [];
      return this.#answer(
        request["method"],
        Array.isArray(params) ? params : refuse(2, "Invalid request: params must be an array"),
      );
    });
    this.connection.send(
      frameOf(JSON.stringify(result instanceof ApiError ? { ...result.toJSON(), id } : { result, id })),
    );
  }

  #answer(method: unknown, params: readonly unknown[]): unknown {
    switch (method) {
      case "SUBSCRIBE":
      case "UNSUBSCRIBE":
        if (!params.every((name): name is string => typeof name === "string" && name.length <= NAME_CHARS_MAX))
          refuse(2, "Invalid request: invalid stream");
        for (const name of params) {
          if (method === "SUBSCRIBE") this.#subscribe(name);
          else {
            this.#streams.get(name)?.();
            this.#streams.delete(name);
          }
        }
        return null;
      case "LIST_SUBSCRIPTIONS":
        return [...this.#streams.keys()];
      case "GET_PROPERTY":
      case "SET_PROPERTY":
        if (typeof params[0] !== "string") refuse(2, "Invalid request: property name must be a string");
        if (params[0] !== "combined") refuse(0, "Unknown property");
        if (method === "GET_PROPERTY") return this.isCombined;
        this.isCombined =
          typeof params[1] === "boolean" ? params[1] : refuse(1, "Invalid value type: expected Boolean");
        return null;
      default:
        refuse(
          2,
          "Invalid request: unknown variant, expected one of `SUBSCRIBE`, `UNSUBSCRIBE`, `LIST_SUBSCRIPTIONS`, `SET_PROPERTY`, `GET_PROPERTY`",
        );
    }
  }

  #subscribe(name: string): void {
    if (this.#streams.has(name)) return;
    if (this.#streams.size >= STREAMS_MAX) return this.connection.close(1008, "Too many streams");
    this.#streams.set(
      name,
      this.#route === "private" || (this.#route === undefined && LISTEN_KEY.test(name))
        ? this.#followAccount(name)
        : this.#followMarket(name),
    );
  }

  #followMarket(name: string): (() => void) | undefined {
    const route = /@depth|@rpiDepth|bookTicker/.test(name) ? "public" : "market";
    const isHere = this.#route === undefined || this.#route === route || name.endsWith("@trade");
    return isHere ? this.#sources.markets.subscribe(this.#sources.broker, name, this) : undefined;
  }

  #followAccount(name: string): (() => void) | undefined {
    const { users } = this.#sources;
    const [listenKey, ...types] = name.split("@");
    types.push(...this.connection.url.searchParams.getAll("events").flatMap((list) => list.split(/[/,]/)));
    const send = (event: string, type: string): void => {
      const json = this.connection.timeUnit(event);
      if (types.length === 0 || types.includes(type) || type === "listenKeyExpired")
        this.connection.send(this.isCombined ? combinedFrame(name, json) : frameOf(json));
    };
    const unsubscribe = users.follow(listenKey, send);
    // Listen keys do not survive a restart, and a client that reconnects must learn that.
    if (unsubscribe === undefined) sendExpiry(listenKey, send);
    return unsubscribe;
  }

  #admits(): boolean {
    if (this.connection.isOpen && !this.#rate.admits(performance.now()))
      this.connection.close(1008, "Too many requests");
    return this.connection.isOpen;
  }
}

export function isRequestId(id: unknown): id is string | number | null {
  return id === null || Number.isInteger(id) || (typeof id === "string" && id.length <= NAME_CHARS_MAX);
}
