import { createHmac } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { z } from "zod";
import { parseJson } from "../../venues/broker/params.ts";
import { messageOf } from "../ccxt/outcome.ts";
import { allPages } from "../ccxt/pages.ts";
import type { RequestKind } from "../ccxt/rate-bucket.ts";
import { RateBucket } from "../ccxt/rate-bucket.ts";
import type { ExchangeKeys } from "../connector.ts";
import { ConnectorError } from "../connector.ts";
import { readBoundedBody } from "../feeds/frame-limits.ts";
import { refusalOf } from "./answers.ts";
import { checkMaySend, type MaySend } from "../connector-error.ts";

const REQUEST_MS_MAX = 10_000;
/** A signature lasts 30 s. An order's is dated back, so that its fate is known sooner. */
const BACKDATE_MS = 20_000;
const PAUSE_MS = 1_000;
const PAGE_ROWS = 100;

export interface Request {
  readonly method?: "POST" | "DELETE";
  readonly path: string;
  readonly body?: object;
  readonly kind?: RequestKind;
}

export function signatureOf({ secret }: ExchangeKeys, text: string): string {
  return createHmac("sha256", Buffer.from(secret, "base64")).update(text).digest("base64");
}

/** Coinbase Exchange's REST API within its rate limit: 15 requests a second with keys, and 10 without. */
export class CoinbaseRest {
  /** How far the exchange's clock is ahead. */
  offsetMs = 0;
  readonly #origin: string;
  readonly #keys: ExchangeKeys | undefined;
  readonly #maySend: MaySend;
  readonly #bucket = new RateBucket(1_000);
  readonly #closed = new AbortController();

  constructor(origin: string, keys?: ExchangeKeys, maySend?: MaySend) {
    this.#maySend = maySend;
    this.#origin = origin;
    this.#keys = keys;
  }

  /** A schema that allows undefined gets that for Coinbase's own "not found". */
  async send<Answer>(request: Request, schema: z.ZodType<Answer>): Promise<Answer> {
    return (await this.#ask(request, schema)).answer;
  }

  /** Reads pages, newest first, up to the last one or one that ends in a row that is too old. */
  list<Row>(path: string, row: z.ZodType<Row>, isTooOld?: (row: Row) => boolean): Promise<Row[]> {
    return allPages(async (cursor) => {
      const after = cursor === undefined ? "" : `&after=${encodeURIComponent(cursor)}`;
      const { answer, next } = await this.#ask({ path: `${path}&limit=${PAGE_ROWS}${after}` }, z.array(row));
      const rows = answer.filter((each) => isTooOld?.(each) !== true);
      return { rows, next: rows.length < PAGE_ROWS ? undefined : next };
    });
  }

  close(): void {
    this.#closed.abort();
  }

  async #ask<Answer>(
    request: Request,
    schema: z.ZodType<Answer>,
  ): Promise<{ answer: Answer; next: string | undefined }> {
    const takenMs = await this.#take(request.kind ?? "read");
    const [{ ok, status, headers }, body] = await this.#fetch(request).finally(() =>
      this.#bucket.answered({ takenMs, nowMs: performance.now() }),
    );
    const message = z.object({ message: z.string() }).safeParse(body).data?.message;
    const place = `/${request.path.split(/[/?]/)[1]}`;
    const parsed = schema.safeParse(ok ? (body ?? null) : undefined);
    if (parsed.success && (ok || (status === 404 && /^(order )?not ?found$/i.test(message ?? ""))))
      return { answer: parsed.data, next: headers.get("cb-after") ?? undefined };
    if (ok)
      throw new ConnectorError("unknown", `${place}: unexpected answer at "${parsed.error?.issues[0].path.join(".")}"`);
    const text = `${place}: HTTP ${status}, ${message ?? "without a message"}`;
    if (status === 429) {
      this.#bucket.observe(1, performance.now() + PAUSE_MS);
      throw new ConnectorError("limited", text, { retryAfterMs: PAUSE_MS });
    }
    if (status === 401 && message !== undefined && !/timestamp/i.test(message))
      throw new ConnectorError("refused", text, { isOfKey: true });
    // Without a message it may be the answer of a proxy that has passed the request on.
    throw status >= 500 || status === 408 || message === undefined
      ? new ConnectorError("unknown", text)
      : refusalOf(text);
  }

  /** Only a read waits for room. */
  async #take(kind: RequestKind): Promise<number> {
    for (const startMs = performance.now(); ;) {
      const nowMs = performance.now();
      const retryAfterMs = this.#bucket.take(kind, 1_000 / (this.#keys ? 15 : 10), nowMs);
      if (retryAfterMs === 0) return nowMs;
      if (kind !== "read" || nowMs - startMs > REQUEST_MS_MAX)
        throw new ConnectorError("limited", "the rate limit is used up", { retryAfterMs });
      await sleep(retryAfterMs, undefined, { signal: this.#closed.signal });
    }
  }

  async #fetch(request: Request): Promise<[Response, unknown]> {
    const [keys, method, body] = [this.#keys, request.method ?? "GET", request.body && JSON.stringify(request.body)];
    const seconds = ((Date.now() + this.offsetMs - (method === "POST" ? BACKDATE_MS : 0)) / 1_000).toFixed(3);
    const signed = keys && {
      "CB-ACCESS-KEY": keys.key,
      "CB-ACCESS-PASSPHRASE": keys.passphrase ?? "",
      "CB-ACCESS-TIMESTAMP": seconds,
      "CB-ACCESS-SIGN": signatureOf(keys, seconds + method + request.path + (body ?? "")),
    };
    checkMaySend(this.#maySend);
    try {
      const response = await fetch(this.#origin + request.path, {
        method,
        headers: { "content-type": "application/json", ...signed },
        body: body ?? null,
        redirect: "error",
        signal: AbortSignal.any([this.#closed.signal, AbortSignal.timeout(REQUEST_MS_MAX)]),
      });
      return [response, parseJson(await readBoundedBody(response))];
    } catch (error) {
      throw new ConnectorError(
        "unknown",
        `${this.#origin}: ${messageOf(error instanceof Error ? (error.cause ?? error) : error)}`,
      );
    }
  }
}
