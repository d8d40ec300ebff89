import { createPrivateKey, sign } from "node:crypto";
import { z } from "zod";
import { errorMessage, UserError } from "../../../core/errors.ts";
import { LeanRequests, type PlainAnswer, type PlainRequest } from "./lean-requests.ts";
import type { ExchangeKeys, OrderWay } from "../../connector.ts";
import { ConnectorError } from "../../connector.ts";
import { parseAnswer } from "./answers.ts";
import type { RequestBudget, RequestKind } from "./request-budget.ts";
import {
  BAD_TIMESTAMP,
  concernsSocket,
  failureAnswer,
  failureOf,
  halvesOf,
  NO_SUCH_ROUTE,
  TOO_MANY_ORDERS,
} from "./failures.ts";
import type { ApiAnswer, ApiConnection } from "./api-connection.ts";
import { hmacSigner } from "./hmac-signer.ts";
import { OrderSocket } from "./order-socket.ts";
import { type Query, type RequestSigner, signedParams } from "./signed-params.ts";
import { checkMaySend, type MaySend } from "../../connector-error.ts";

export const RECV_WINDOW_MS = 5_000;
/** Binance waits 10 s for its matching engine before it answers that the outcome is unknown. */
const REQUEST_MS_MAX = 12_000;

export type { Query };

export interface RestRequest {
  readonly method?: "GET" | "POST" | "PUT" | "DELETE";
  /** Relative to the market's API, or absolute. */
  readonly path: string;
  readonly query?: Query;
  /** Its name in the WebSocket API, if it should go that way. */
  readonly socketMethod?: string;
  readonly weight: number;
  readonly kind?: RequestKind;
  /** Its route has a rate limit of its own, so a refusal must not hold up orders. */
  readonly hasOwnLimit?: boolean;
  readonly security?: "none" | "key" | "signed";
  /** Error codes that mean "there is none", and are read as an undefined answer. */
  readonly absentCodes?: readonly number[];
  /** It changes a resting order. If that is gone, its refusal has the reason `unknownOrder`. */
  readonly needsOpenOrder?: boolean;
  /** For a cancel-replace: if only its cancel succeeds, the results of both halves are read as the answer. */
  readonly acceptsHalfDone?: boolean;
}

/** A market's WebSocket API. */
export interface SocketTerms {
  readonly url: string;
  /** Of opening a connection. */
  readonly weight: number;
  /** A signed read, by which a new connection shows that it takes the key. */
  readonly probe: RestRequest;
}

interface BinanceRestOptions {
  readonly api: string;
  readonly keys: ExchangeKeys;
  readonly budget: RequestBudget;
  readonly maySend?: MaySend;
}

/** Signs and sends requests by REST or by the WebSocket API, and classifies their failures. None takes effect twice. */
export class BinanceRest {
  readonly budget: RequestBudget;
  readonly #options: BinanceRestOptions;
  readonly #signer: RequestSigner;
  readonly #requests = new LeanRequests();
  /** By the paths of requests, of which there are few. */
  readonly #addresses = new Map<string, Pick<URL, "origin" | "pathname">>();
  /** Methods that the WebSocket API has refused as not for it. */
  readonly #restOnly = new Set<string>();
  #socket: OrderSocket | undefined;
  #onNotice: ((text: string) => void) | undefined;
  /** If it is set, requests that could go either way go by this one or fail. */
  #onlyWay: OrderWay | undefined;
  #isClosed = false;

  constructor(options: BinanceRestOptions) {
    this.#options = options;
    this.budget = options.budget;
    this.#signer = { apiKey: options.keys.key, recvWindow: RECV_WINDOW_MS, sign: signerOf(options.keys.secret) };
  }

  /** Errs on the late side, because Binance allows a timestamp to be 5 s behind but only 1 s ahead. */
  async synchronize(): Promise<void> {
    const sentMs = performance.now();
    const { serverTime } = await this.send(
      { path: "time", weight: 1, kind: "cancel", security: "none" },
      z.object({ serverTime: z.number() }),
    );
    // A slow answer only shows that the clock lies within its round trip.
    const aheadMs = this.budget.nowMs - serverTime;
    const tripMs = performance.now() - sentMs;
    if (tripMs < 1_000 || aheadMs < 0 || aheadMs > tripMs) this.budget.setClock(serverTime);
  }

  /** The parameters of a signed request of the WebSocket API that has no others. */
  credentials(): Query {
    const [apiKey, timestamp] = [this.#options.keys.key, this.budget.nowMs];
    return { apiKey, timestamp, signature: this.#signer.sign(`apiKey=${apiKey}&timestamp=${timestamp}`) };
  }

  /** Begins to open the WebSocket API, by which requests with a `socketMethod` go whenever it is up. */
  openSocket({ url, weight, probe }: SocketTerms, onNotice: (text: string) => void): void {
    if (this.#isClosed) return;
    this.#onNotice = onNotice;
    this.#socket ??= new OrderSocket({
      url,
      countAttempt: () => this.#count("read", weight),
      probe: (connection) => this.#send(probe, z.unknown(), connection),
      onNotice,
    });
  }

  /** See `Connector.keepTo`. */
  async keepTo(way: OrderWay | undefined): Promise<void> {
    this.#onlyWay = way;
    if (way === "websocket") await this.#socket?.started;
  }

  /** Over an open socket, the request is written before this returns. */
  send<Answer>(request: RestRequest, schema: z.ZodType<Answer>): Promise<Answer> {
    const { socketMethod } = request;
    if (socketMethod === undefined || this.#onlyWay === "rest") return this.#send(request, schema, undefined);
    const connection = this.#socket?.connection;
    if (connection?.takesRequests === true && !this.#restOnly.has(socketMethod))
      return this.#send(request, schema, connection);
    if (this.#onlyWay === undefined) return this.#send(request, schema, undefined);
    const problem = connection === undefined ? this.#socket?.problem : `it does not take ${socketMethod}`;
    return Promise.reject(new ConnectorError("refused", `the WebSocket API cannot be used: ${problem}`));
  }

  close(): void {
    this.#isClosed = true;
    this.#socket?.close();
    this.#requests.close();
  }

  /** @param connection undefined for REST */
  async #send<Answer>(
    request: RestRequest,
    schema: z.ZodType<Answer>,
    connection: ApiConnection | undefined,
  ): Promise<Answer> {
    const { path, weight, kind = "read", absentCodes = [], socketMethod = "" } = request;
    this.#count(kind, weight);
    const sentMs = this.budget.nowMs;
    let response: ApiAnswer | PlainAnswer;
    if (connection === undefined) response = await this.#fetch(request);
    else {
      const params = signedParams(request.query ?? {}, this.#signer, sentMs);
      checkMaySend(this.#options.maySend);
      response = await connection.request(socketMethod, params);
    }
    const body = "text" in response ? parseAnswer(response.text) : response.body;
    const { status } = response;
    const ok = status >= 200 && status < 300;
    const failure = ok ? undefined : failureAnswer.safeParse(body).data;
    const code = failure?.code ?? 0;
    const scope = code === TOO_MANY_ORDERS ? "orders" : "all";
    let retryAfterMs = 0;
    if (!("text" in response)) retryAfterMs = this.budget.onSocketAnswer(response, sentMs, scope);
    else if (request.hasOwnLimit !== true) retryAfterMs = this.budget.onResponse(response, sentMs, scope);
    if (connection !== undefined && kind !== "read" && status < 500 && concernsSocket(failure)) {
      if (!this.#restOnly.has(socketMethod))
        this.#onNotice?.(`${socketMethod} goes by REST from now on, since the WebSocket API says: ${failure?.msg}`);
      this.#restOnly.add(socketMethod);
      return this.send(request, schema);
    }
    if (ok && body === undefined) throw new ConnectorError("unknown", `${path}: the answer is not JSON`);
    const halves = !ok && status < 500 && request.acceptsHalfDone === true ? halvesOf(body) : undefined;
    const isAbsent = status < 500 && absentCodes.includes(status === NO_SUCH_ROUTE ? status : code);
    if (ok || halves !== undefined || isAbsent) {
      const answer = schema.safeParse(ok ? body : halves);
      if (answer.success) return answer.data;
      const [issue] = answer.error.issues;
      throw new ConnectorError("unknown", `${path}: unexpected answer at "${issue.path.join(".")}": ${issue.message}`);
    }
    const error = failureOf({ request, status, body, retryAfterMs, isOfUsdm: this.#isOfUsdm(path) });
    const isClockOff = code === BAD_TIMESTAMP && error.outcome === "refused" && request.security !== "none";
    if (isClockOff) await this.synchronize().catch(() => undefined);
    // A pause that Binance demands holds for REST too, and a request that is half done cannot be sent again as a whole.
    const mayGoByRest = this.#onlyWay === undefined && retryAfterMs === 0 && halvesOf(body) === undefined;
    if (connection !== undefined && mayGoByRest && deservesSecondWay(kind, error))
      return this.#send(request, schema, undefined);
    throw isClockOff ? new ConnectorError("limited", error.message) : error;
  }

  #count(kind: RequestKind, weight: number): void {
    const waitMs = this.budget.take(kind, weight);
    if (waitMs > 0) throw new ConnectorError("limited", this.budget.shortage, { retryAfterMs: waitMs });
  }

  async #fetch(request: RestRequest): Promise<PlainAnswer> {
    const signed = this.#signed(request);
    checkMaySend(this.#options.maySend);
    try {
      return await this.#requests.send(signed);
    } catch (error) {
      const { cause } = error as Error;
      const why = errorMessage(cause instanceof Error ? cause : error);
      throw new ConnectorError("unknown", `no answer from ${signed.origin}: ${why}`);
    }
  }

  #signed({ method = "GET", path, query = {}, security = "signed" }: RestRequest): PlainRequest {
    const { origin, pathname } = this.#addressOf(path);
    const fields = new URLSearchParams();
    for (const name of Object.keys(query)) if (query[name] !== undefined) fields.append(name, String(query[name]));
    let search = fields.toString();
    if (security === "signed") {
      search += `${search && "&"}recvWindow=${RECV_WINDOW_MS}&timestamp=${this.budget.nowMs}`;
      search += `&signature=${encodeURIComponent(this.#signer.sign(search))}`;
    }
    const headers = security === "none" ? {} : { "X-MBX-APIKEY": this.#options.keys.key };
    return {
      method,
      origin,
      path: search === "" ? pathname : `${pathname}?${search}`,
      headers,
      timeoutMs: REQUEST_MS_MAX,
    };
  }

  #isOfUsdm(path: string): boolean {
    return this.#addressOf(path).pathname.startsWith("/fapi/");
  }

  #addressOf(path: string): Pick<URL, "origin" | "pathname"> {
    const known = this.#addresses.get(path);
    if (known !== undefined) return known;
    const { origin, pathname } = new URL(path, `${this.#options.api}/`);
    this.#addresses.set(path, { origin, pathname });
    return { origin, pathname };
  }
}

/**
 * Whether a request that the socket has refused gets one try by REST. Nobody knows all reasons that REST does not share, and a
 * position must not stay open for one of them. A cancel counts too, since on spot a stop holds the coins that an exit needs.
 */
function deservesSecondWay(kind: RequestKind, { outcome, reason }: ConnectorError): boolean {
  // These two are what a post-only order and a late cancel must expect.
  if (outcome === "unknown" || reason === "postOnlyWouldTrade" || reason === "unknownOrder") return false;
  return kind === "exit" || kind === "cancel";
}

/** Signs by HMAC, or by RSA or Ed25519 if the secret is a private key. @throws {UserError} for a damaged key */
export function signerOf(secret: string): (payload: string) => string {
  if (!secret.includes("-----BEGIN")) return hmacSigner(secret);
  try {
    const key = createPrivateKey(secret.replaceAll(String.raw`\n`, "\n"));
    return (payload) =>
      sign(key.asymmetricKeyType === "rsa" ? "sha256" : null, Buffer.from(payload), key).toString("base64");
  } catch {
    throw new UserError("the API secret cannot be read: expected an unencrypted RSA or Ed25519 private key in PEM");
  }
}
