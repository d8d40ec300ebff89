import { createHmac, createPrivateKey, createSecretKey, sign } from "node:crypto";
import { z } from "zod";
import { UserError } from "../../../core/errors.ts";
import { LeanRequests, type PlainAnswer, type PlainRequest } from "./lean-requests.ts";
import type { ExchangeKeys } from "../../connector.ts";
import { ConnectorError } from "../../connector.ts";
import { parseAnswer } from "./answers.ts";
import type { RequestBudget, RequestKind } from "./request-budget.ts";
import { regionAdvice } from "../../remote/region-advice.ts";
import { checkMaySend, type MaySend } from "../../connector-error.ts";

export const RECV_WINDOW_MS = 5_000;
/** Binance waits 10 s for its matching engine before it answers that the outcome is unknown. */
const REQUEST_MS_MAX = 12_000;
const UNKNOWN_CODES: ReadonlySet<number> = new Set([-1000, -1001, -1006, -1007, -4116]);
/** Unauthorized, a bad signature, and a key that is unknown, malformed or refused. */
const KEY_CODES: ReadonlySet<number> = new Set([-1002, -1022, -2008, -2014, -2015]);
const TOO_MANY_REQUESTS = -1003;
const TOO_MANY_ORDERS = -1015;
const BAD_TIMESTAMP = -1021;
const THROTTLED = -1008;
/** USD-M documents a 503 with one of these messages, or with `THROTTLED`, as a certain failure. Spot documents no 5xx so. */
const CERTAIN_FAILURES: ReadonlySet<string> = new Set([
  "Service Unavailable.",
  "Internal error; unable to process your request. Please try again.",
]);
/** The first pause that Binance suggests after such a failure. */
const OVERLOAD_PAUSE_MS = 200;
/** Stands for the code that an answer with this HTTP status lacks. */
export const NO_SUCH_ROUTE = 404;

/** Refusals that concern the order, by Binance's codes. */
const REASONS: Readonly<Record<string, readonly number[]>> = {
  insufficientFunds: [-2018, -2019, -2027],
  postOnlyWouldTrade: [-5022],
  fokNotFillable: [-5021],
  minNotional: [-4164],
  invalidQty: [-1111, -4003, -4004, -4005, -4023],
  invalidPrice: [-4001, -4002, -4007, -4013, -4014],
  priceBand: [-4016, -4024, -4131, -4183, -4184],
  reduceOnlyWouldIncrease: [-2022, -4118],
  onlyReducing: [-4189, -4400, -4401],
  stopWouldTrigger: [-2021],
  tooManyOrders: [-2025, -4045],
};
/** Spot has two codes for nearly all of them, and documents their messages. */
const SHARED_CODES: ReadonlySet<number> = new Set([-1013, -2010]);
const MESSAGES: Readonly<Record<string, RegExp>> = {
  insufficientFunds: /insufficient/i,
  postOnlyWouldTrade: /immediately match/,
  stopWouldTrigger: /trigger immediately|relationship of the prices/,
  minNotional: /NOTIONAL/,
  priceBand: /PERCENT_PRICE/,
  tooManyOrders: /MAX_NUM/,
  invalidQty: /LOT_SIZE|quantity/i,
  invalidPrice: /price/i,
};

const failure = z.object({ code: z.number(), msg: z.string() });
/** Why a cancel-replace has placed no order: the new order's failure, or else the cancel's. */
const replaceFailure = z.object({
  data: z.union([
    z.object({ newOrderResponse: failure }).transform(({ newOrderResponse }) => newOrderResponse),
    z
      .object({ newOrderResult: z.literal("NOT_ATTEMPTED"), cancelResponse: failure })
      .transform(({ cancelResponse }) => cancelResponse),
  ]),
});

export type Query = Readonly<Record<string, string | number | undefined>>;

export interface RestRequest {
  readonly method?: "GET" | "POST" | "PUT" | "DELETE";
  /** Relative to the market's API, or absolute. */
  readonly path: string;
  readonly query?: Query;
  readonly weight: number;
  readonly kind?: RequestKind;
  /** Its route has a rate limit of its own, so a refusal must not hold up orders. */
  readonly hasOwnLimit?: boolean;
  readonly security?: "none" | "key" | "signed";
  /** Error codes that mean "there is none", and are read as an undefined answer. */
  readonly absentCodes?: readonly number[];
}

interface BinanceRestOptions {
  readonly api: string;
  readonly keys: ExchangeKeys;
  readonly budget: RequestBudget;
  readonly maySend?: MaySend;
}

/** Signs and sends requests, each once, and classifies their failures. */
export class BinanceRest {
  readonly budget: RequestBudget;
  readonly #options: BinanceRestOptions;
  readonly #sign: (payload: string) => string;
  readonly #requests = new LeanRequests();
  /** By the paths of requests, of which there are few. */
  readonly #addresses = new Map<string, Pick<URL, "origin" | "pathname">>();

  constructor(options: BinanceRestOptions) {
    this.#options = options;
    this.budget = options.budget;
    this.#sign = signerOf(options.keys.secret);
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
    return { apiKey, timestamp, signature: this.#sign(`apiKey=${apiKey}&timestamp=${timestamp}`) };
  }

  async send<Answer>(request: RestRequest, schema: z.ZodType<Answer>): Promise<Answer> {
    const { path, weight, kind = "read", absentCodes = [] } = request;
    const waitMs = this.budget.take(kind, weight);
    if (waitMs > 0) throw new ConnectorError("limited", this.budget.shortage, { retryAfterMs: waitMs });
    const sentMs = this.budget.nowMs;
    const response = await this.#fetch(request);
    const body = parseAnswer(response.text);
    const { status } = response;
    const ok = status >= 200 && status < 300;
    const { code = 0, msg = "" } = (ok ? undefined : failure.safeParse(body).data) ?? {};
    const retryAfterMs =
      request.hasOwnLimit === true
        ? 0
        : this.budget.onResponse(response, sentMs, code === TOO_MANY_ORDERS ? "orders" : "all");
    if (ok && body === undefined) throw new ConnectorError("unknown", `${path}: the answer is not JSON`);
    if (ok || (status < 500 && absentCodes.includes(status === NO_SUCH_ROUTE ? status : code))) {
      const answer = schema.safeParse(ok ? body : undefined);
      if (answer.success) return answer.data;
      const [issue] = answer.error.issues;
      throw new ConnectorError("unknown", `${path}: unexpected answer at "${issue.path.join(".")}": ${issue.message}`);
    }
    const message = `${path}: HTTP ${status}${code === 0 && msg === "" ? "" : `, ${code} ${msg}`}`;
    const advice = regionAdvice({ status, text: msg });
    if (advice !== undefined) throw new ConnectorError("refused", `${advice} (${message})`);
    if (retryAfterMs > 0) throw new ConnectorError("limited", message, { retryAfterMs });
    const isCertain503 = status === 503 && this.#isOfUsdm(path) && (code === THROTTLED || CERTAIN_FAILURES.has(msg));
    if (isCertain503 || (status === 400 && code === THROTTLED))
      throw new ConnectorError("limited", message, { retryAfterMs: OVERLOAD_PAUSE_MS, isOverload: true });
    const cause = replaceFailure.safeParse(body).data?.data;
    if (cause !== undefined && status < 500) throw errorOf(cause.code, cause.msg);
    if (status >= 500 || status === 408 || status === 409 || UNKNOWN_CODES.has(code) || /duplicate/i.test(msg))
      throw new ConnectorError("unknown", message);
    // Without a code it may be the answer of a proxy that has passed the order on.
    if (code === 0 && status !== NO_SUCH_ROUTE && (kind === "order" || kind === "exit"))
      throw new ConnectorError("unknown", message);
    if (code === BAD_TIMESTAMP && request.security !== "none") {
      await this.synchronize().catch(() => undefined);
      throw new ConnectorError("limited", message);
    }
    throw new ConnectorError("refused", message, { reason: reasonOf(code, msg), isOfKey: KEY_CODES.has(code) });
  }

  close(): void {
    this.#requests.close();
  }

  async #fetch(request: RestRequest): Promise<PlainAnswer> {
    const signed = this.#signed(request);
    checkMaySend(this.#options.maySend);
    try {
      return await this.#requests.send(signed);
    } catch (error) {
      const { message, cause } = error as Error;
      throw new ConnectorError(
        "unknown",
        `no answer from ${signed.origin}: ${cause instanceof Error ? cause.message : message}`,
      );
    }
  }

  #signed({ method = "GET", path, query = {}, security = "signed" }: RestRequest): PlainRequest {
    const { origin, pathname } = this.#addressOf(path);
    const fields = new URLSearchParams();
    for (const name of Object.keys(query)) if (query[name] !== undefined) fields.append(name, String(query[name]));
    let search = fields.toString();
    if (security === "signed") {
      search += `${search && "&"}recvWindow=${RECV_WINDOW_MS}&timestamp=${this.budget.nowMs}`;
      search += `&signature=${encodeURIComponent(this.#sign(search))}`;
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

/** What one of Binance's codes means where no HTTP status comes with it. */
export function errorOf(code: number, text: string): ConnectorError {
  const message = `${code} ${text}`;
  if (UNKNOWN_CODES.has(code) || /duplicate/i.test(text)) return new ConnectorError("unknown", message);
  if ([TOO_MANY_REQUESTS, TOO_MANY_ORDERS, BAD_TIMESTAMP].includes(code))
    return new ConnectorError("limited", message, { retryAfterMs: 1_000 });
  return new ConnectorError("refused", message, { reason: reasonOf(code, text), isOfKey: KEY_CODES.has(code) });
}

function reasonOf(code: number, message: string): string | undefined {
  return SHARED_CODES.has(code)
    ? Object.keys(MESSAGES).find((reason) => MESSAGES[reason].test(message))
    : Object.keys(REASONS).find((reason) => REASONS[reason].includes(code));
}

/** Signs by HMAC, or by RSA or Ed25519 if the secret is a private key. @throws {UserError} for a damaged key */
export function signerOf(secret: string): (payload: string) => string {
  if (!secret.includes("-----BEGIN")) {
    const key = createSecretKey(secret, "utf8");
    return (payload) => createHmac("sha256", key).update(payload).digest("hex");
  }
  try {
    const key = createPrivateKey(secret.replaceAll(String.raw`\n`, "\n"));
    return (payload) =>
      sign(key.asymmetricKeyType === "rsa" ? "sha256" : null, Buffer.from(payload), key).toString("base64");
  } catch {
    throw new UserError("the API secret cannot be read: expected an unencrypted RSA or Ed25519 private key in PEM");
  }
}
