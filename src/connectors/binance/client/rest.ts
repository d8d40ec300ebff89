import { createHmac, createPrivateKey, createSecretKey, sign } from "node:crypto";
import { z } from "zod";
import { UserError } from "../../../core/errors.ts";
import { LeanRequests, type PlainAnswer, type PlainRequest } from "./lean-requests.ts";
import type { ExchangeKeys } from "../../connector.ts";
import { ConnectorError } from "../../connector.ts";
import { parseAnswer } from "./answers.ts";
import type { RequestBudget, RequestKind } from "./request-budget.ts";
import { BAD_TIMESTAMP, failureAnswer, failureOf, halvesOf, NO_SUCH_ROUTE, TOO_MANY_ORDERS } from "./failures.ts";
import { checkMaySend, type MaySend } from "../../connector-error.ts";

export const RECV_WINDOW_MS = 5_000;
/** Binance waits 10 s for its matching engine before it answers that the outcome is unknown. */
const REQUEST_MS_MAX = 12_000;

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
  /** It changes a resting order. If that is gone, its refusal has the reason `unknownOrder`. */
  readonly needsOpenOrder?: boolean;
  /** For a cancel-replace: if only its cancel succeeds, the results of both halves are read as the answer. */
  readonly acceptsHalfDone?: boolean;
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
    const code = ok ? 0 : (failureAnswer.safeParse(body).data?.code ?? 0);
    const retryAfterMs =
      request.hasOwnLimit === true
        ? 0
        : this.budget.onResponse(response, sentMs, code === TOO_MANY_ORDERS ? "orders" : "all");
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
    if (code === BAD_TIMESTAMP && error.outcome === "refused" && request.security !== "none") {
      await this.synchronize().catch(() => undefined);
      throw new ConnectorError("limited", error.message);
    }
    throw error;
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
