import type { IncomingMessage } from "node:http";
import { assert } from "../../core/assert.ts";
import { ApiError, attempt, refuse } from "../../venues/broker/api-error.ts";
import { Params, parseJson, valuesOf } from "../../venues/broker/params.ts";
import type { ApiKey } from "../api-keys.ts";
import { MAINTENANCE } from "../faults.ts";
import type { Gateway, GatewayParts, Reply } from "../gateway.ts";
import type { Meter } from "../rate-limits.ts";
import type { AccountCall } from "./account-routes.ts";
import { ACCOUNT_ROUTES } from "./account-routes.ts";
import { keyOf, perSecond, textOf } from "./conventions.ts";
import { PUBLIC_ROUTES } from "./public-routes.ts";

export const COINBASE_PATH = /^\/(time|currencies|products|accounts|fees|orders|fills)($|[/?])/;
const SIGNATURE_LIFE_MS = 30_000;

class CoinbaseError extends ApiError {
  override toJSON(): object {
    return { message: this.message };
  }
}

/** The part of Coinbase Exchange's REST API that a trading client needs beside FIX. */
export class CoinbaseRest {
  readonly #parts: GatewayParts;
  readonly #gateway: Gateway;
  /** By account; public requests share one. */
  readonly #meters = new Map<string | undefined, Meter>();

  constructor(parts: GatewayParts, spot: Gateway) {
    this.#parts = parts;
    this.#gateway = spot;
  }

  answer(request: IncomingMessage, text: string | undefined): Reply {
    const reply: Reply = { body: {}, meters: [], delayMs: 0 };
    const body = attempt(() => this.#route(request, text ?? refuse(-1101, "Request too large", 413), reply));
    return {
      ...reply,
      body: body instanceof ApiError ? new CoinbaseError(body.code, textOf(body), body.status) : body,
    };
  }

  #route(request: IncomingMessage, body: string, reply: Reply): object {
    if (this.#parts.faults.isInMaintenance) throw MAINTENANCE;
    const { exchange, now } = this.#parts.session;
    const { pathname, searchParams } = new URL(request.url ?? "", "http://localhost");
    const [, resource, id = "", ...rest] = pathname.split("/");
    const name = `${request.method} /${[resource, ...(id === "" ? [] : ["ID"]), ...rest].join("/")}`;
    const sent = body === "" ? {} : valuesOf(parseJson(body) ?? refuse(-1100, "Invalid JSON"));
    const params = new Params({ ...Object.fromEntries(searchParams), ...sent });
    const call = { exchange, now, id, params };
    const key = name in ACCOUNT_ROUTES ? this.#authenticate(request, body) : undefined;
    const meter = this.#meters.get(key?.account) ?? perSecond(key ? 30 : 15, this.#parts);
    this.#meters.set(key?.account, meter);
    if (meter.add(1, Date.now()) > meter.limit) refuse(-1003, `${key ? "Private" : "Public"} rate limit exceeded`, 429);
    if (key === undefined)
      return name in PUBLIC_ROUTES ? PUBLIC_ROUTES[name](call) : refuse(-1020, "Route not found", 404);
    const account = exchange.clients.get(key.account)?.spot;
    assert(account !== undefined, "each key has an account");
    const act: AccountCall["act"] = (action, values) => {
      const { body: answer, delayMs } = this.#gateway.act(key, action, values);
      reply.delayMs ||= delayMs;
      if (answer instanceof ApiError) throw answer;
    };
    return ACCOUNT_ROUTES[name]({ ...call, account, act, reply, statuses: searchParams.getAll("status") });
  }

  #authenticate({ headers, method, url }: IncomingMessage, body: string): ApiKey {
    const [apiKey, passphrase, signature, seconds] = ["key", "passphrase", "sign", "timestamp"].map((name) =>
      String(headers[`cb-access-${name}`]),
    );
    const key = keyOf(this.#parts.keys, { apiKey, passphrase, signature, payload: `${seconds}${method}${url}${body}` });
    return Math.abs(1_000 * Number(seconds) - Date.now()) <= SIGNATURE_LIFE_MS
      ? key
      : refuse(-1021, "request timestamp expired");
  }
}
