import { AsyncLocalStorage } from "node:async_hooks";
import { addAbortListener } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import type { Exchange as Client } from "ccxt";
import { errorMessage, UserError } from "../../core/errors.ts";
import { boundedText, BytesMax } from "../../store/bounded-read.ts";
import { readRetryAfterMs } from "../../store/retry-after.ts";
import { ConnectorError } from "../connector.ts";
import type { Dialect, RawAnswer } from "./dialect.ts";
import { isOfKey, messageOf, MissingRoute, outcomeOf, reasonOf } from "./outcome.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import type { RateLimit as OrderLimit } from "../../desk/execution/send-budget.ts";
import type { RateLimit, RequestKind } from "./rate-bucket.ts";
import { RateBucket } from "./rate-bucket.ts";
import { CallCounter } from "./call-counter.ts";
import { regionAdvice } from "../remote/region-advice.ts";
import { checkMaySend, type MaySend } from "../connector-error.ts";

const TIMEOUT_MS = 10_000;
const WINDOW_MS = 2_000;
/** A request stays in its window from its answer on, which is taken to come after so long. */
const ANSWER_MS = 250;
/** A smaller window would leave no room for a reserve. */
const WINDOW_REQUESTS_MIN = 10;
/** The pause after an answer that reports a rate limit and names no time. */
const BACK_OFF_MS = 2_000;

/** One operation of a connector, for which ccxt may send several requests. */
interface Operation {
  readonly kind: RequestKind;
  /** Of a new order, as the exchange must receive it. */
  readonly clientOrderId: string | undefined;
  isOrderSent: boolean;
  requests: number;
}

/** A request's wish for room in a limit, which it gives up at `untilMs`. */
interface Claim {
  readonly kind: RequestKind;
  readonly costMs: number;
  readonly untilMs: number;
}

interface Attempt {
  isSent: boolean;
  isOrder: boolean;
  answer?: RawAnswer;
}

const operations = new AsyncLocalStorage<Operation>();
const attempts = new AsyncLocalStorage<Attempt>();

/** Carries the HTTP requests of all ccxt clients of one venue: it keeps the rate limits, and classifies failures. */
export class Transport {
  readonly #dialect: Dialect;
  readonly #address: string | undefined;
  readonly #nowMs: () => number;
  readonly #maySend: MaySend;
  readonly #buckets = new Map<string, RateLimit>();
  /** For each limit, settles when all reads that have come so far have left or given up. */
  readonly #readsAhead = new Map<RateLimit, Promise<void>>();
  /** ccxt catches its own errors by class, so they are replaced only when they leave it. */
  readonly #failures = new WeakMap<Error, { readonly error: ConnectorError; readonly isOrder: boolean }>();
  #bannedUntilMs = 0;

  constructor(dialect: Dialect, address: string | undefined, nowMs: () => number, maySend?: MaySend) {
    this.#maySend = maySend;
    this.#dialect = dialect;
    this.#address = address;
    this.#nowMs = nowMs;
  }

  /** Moves a URL to the venue's `address`, if it has one. */
  redirect(url: string): string {
    if (this.#address === undefined) return url;
    const { origin } = new URL(this.#address);
    const path = url.replace(/^(?:\w+:\/\/)?[^/?]*/, "");
    return (url.startsWith("ws") ? origin.replace("http", "ws") : origin) + path;
  }

  /** Runs calls of ccxt. Nested operations keep the kind of the outer one. @throws {ConnectorError} */
  async run<T>(kind: RequestKind, act: () => Promise<T>, clientOrderId?: string): Promise<T> {
    const operation = operations.getStore() ?? { kind, clientOrderId, isOrderSent: false, requests: 0 };
    try {
      return await operations.run(operation, act);
    } catch (error) {
      const failure = this.#failures.get(error as Error);
      // Once an order has left, only the answer to that very request can refuse it.
      if (operation.isOrderSent && failure?.isOrder !== true) throw new ConnectorError("unknown", messageOf(error));
      if (error instanceof ConnectorError || error instanceof UserError) throw error;
      // A read that had to precede an order has failed.
      if (clientOrderId !== undefined && !operation.isOrderSent && (failure?.error.outcome ?? "unknown") === "unknown")
        throw new ConnectorError("refused", messageOf(error));
      throw failure?.error ?? new ConnectorError("unknown", messageOf(error));
    }
  }

  /** The pace at which orders find room. ccxt knows only one rate for all requests, unless the dialect says more. */
  orderLimit({ rateLimit = WINDOW_MS }: Pick<Client, "rateLimit">, kind: "spot" | "swap"): OrderLimit {
    const windowMs = this.#windowMsOf(rateLimit);
    const windowNs = (windowMs + ANSWER_MS) * NS_PER_MILLISECOND;
    const orders = this.#dialect.ordersMax?.(kind);
    return orders === undefined
      ? { messages: Math.floor(windowMs / Math.max(1, rateLimit)), windowNs, counts: "messages" }
      : { messages: orders, windowNs, counts: "orders" };
  }

  #windowMsOf(rateLimit: number): number {
    return this.#dialect.windowMs ?? Math.max(WINDOW_MS, WINDOW_REQUESTS_MIN * rateLimit);
  }

  /** Takes over a client's requests until the signal aborts. */
  attach(client: Client, signal: AbortSignal): void {
    const { rateLimit = WINDOW_MS } = client;
    const windowMs = this.#windowMsOf(rateLimit);
    const signAndSend = client.fetch2.bind(client);
    client.fetchImplementation = (url: string, init: RequestInit) => this.#send(url, init, signal);
    client.fetch2 = async (path: string, api, method = "GET", params = {}, config = {}): Promise<unknown> => {
      const name = this.#dialect.bucket?.(path, method) ?? "";
      const Limit = name === "" && this.#dialect.hasCallCounter === true ? CallCounter : RateBucket;
      const bucket: RateLimit = this.#buckets.get(name) ?? new Limit(windowMs);
      this.#buckets.set(name, bucket);
      const cost = Number(client.calculateRateLimiterCost(api ?? [], method, path, params, config));
      // ccxt rates requests as free where it does not model their limit.
      const usualMs = (cost > 0 ? cost : 1) * rateLimit;
      const takenMs = await this.#admit(bucket, this.#dialect.costMs?.(name, usualMs, params) ?? usualMs, signal);
      const attempt: Attempt = { isSent: false, isOrder: false };
      try {
        return await attempts.run(attempt, () => signAndSend(path, api, method, params, config));
      } catch (error) {
        if (error instanceof Error)
          this.#failures.set(error, { error: this.#judge(error, attempt, bucket), isOrder: attempt.isOrder });
        throw error;
      } finally {
        bucket.answered?.({ takenMs, nowMs: performance.now() });
        const usage = attempt.answer && this.#dialect.usage?.(attempt.answer.headers, this.#nowMs());
        if (usage !== undefined && usage.forMs > 0) bucket.observe(usage.share, performance.now() + usage.forMs);
      }
    };
  }

  /**
   * An order never waits for room. Nor does a cancel, which the caller repeats, unless that would lose its progress.
   * Reads wait in turn, because small ones would take each bit of room before a heavy one fits. No other kind joins
   * their line.
   * @returns when the bucket took the request
   */
  #admit(bucket: RateLimit, costMs: number, signal: AbortSignal): Promise<number> {
    const operation = operations.getStore() ?? { kind: "read" as const, requests: 0 };
    const { kind } = operation;
    const mayWait = kind === "read" || kind === "query" || (kind === "cancel" && operation.requests++ > 0);
    const untilMs = performance.now() + (mayWait ? Math.max(TIMEOUT_MS, bucket.windowMs) : 0);
    const take = (): Promise<number> => this.#takeRoom(bucket, { kind, costMs, untilMs }, signal);
    // During a ban a read fails at once.
    if (kind !== "read" || performance.now() < this.#bannedUntilMs) return take();
    // Those ahead give up sooner than this read would, so the line needs no timer of its own.
    const ahead = this.#readsAhead.get(bucket) ?? Promise.resolve();
    const taken = unlessAborted(ahead, signal).then(take);
    const ended = Promise.allSettled([ahead, taken]).then(() => undefined);
    this.#readsAhead.set(bucket, ended);
    return taken;
  }

  async #takeRoom(bucket: RateLimit, { kind, costMs, untilMs }: Claim, signal: AbortSignal): Promise<number> {
    for (;;) {
      const nowMs = performance.now();
      const isBanned = nowMs < this.#bannedUntilMs;
      const retryAfterMs = Math.ceil(isBanned ? this.#bannedUntilMs - nowMs : bucket.take(kind, costMs, nowMs));
      if (retryAfterMs === 0) return nowMs;
      if (isBanned || nowMs + retryAfterMs > untilMs)
        throw new ConnectorError("limited", "the exchange's rate limit is reached", { retryAfterMs });
      await sleep(retryAfterMs, undefined, { signal: AbortSignal.any([signal]) });
    }
  }

  async #send(url: string, init: RequestInit, closed: AbortSignal): Promise<Response> {
    checkMaySend(this.#maySend);
    const [operation, attempt = { isSent: false, isOrder: false }] = [operations.getStore(), attempts.getStore()];
    if (operation?.clientOrderId !== undefined) {
      const hasId = `${url} ${JSON.stringify(init.body)}`.includes(operation.clientOrderId);
      if (init.method !== "GET" && !hasId)
        throw new ConnectorError(
          "refused",
          "ccxt would send this order without its client order id, so it could not be tracked",
        );
      if (hasId && operation.isOrderSent) throw new ConnectorError("unknown", "ccxt tried to send an order twice");
      attempt.isOrder = hasId;
      operation.isOrderSent ||= hasId;
    }
    attempt.isSent = true;
    // ccxt's own timeout ends with the headers, and would let a stalled body hang.
    const late = new AbortController();
    const timer = setTimeout(() => late.abort(), TIMEOUT_MS);
    try {
      const response = await fetch(this.redirect(url), {
        ...init,
        redirect: "error",
        signal: AbortSignal.any([closed, late.signal]),
      });
      const text = await boundedText(response.body, BytesMax.state, "the answer");
      attempt.answer = { status: response.status, headers: response.headers, text };
      return new Response(response.body && text, response);
    } catch (error) {
      // ccxt quotes only the cause's own message, which is empty where several addresses were tried.
      if (error instanceof Error && error.cause instanceof AggregateError)
        error.cause.message = errorMessage(error.cause);
      throw error;
    } finally {
      clearTimeout(timer);
    }
  }

  #judge(error: Error, { isSent, isOrder, answer }: Attempt, bucket: RateLimit): ConnectorError {
    if (answer?.status === 404)
      return new MissingRoute("refused", `HTTP 404: ${messageOf(error)}`, {
        reason: isOrder ? "invalidFlags" : undefined,
      });
    const advice = answer && regionAdvice(answer);
    if (advice !== undefined)
      return new ConnectorError("refused", `${advice} (${messageOf(error)})`, { isOfKey: isOfKey(error, answer) });
    const outcome = isSent ? outcomeOf(error, answer, this.#dialect) : "refused";
    if (outcome !== "limited" || answer === undefined)
      return new ConnectorError(outcome, messageOf(error), {
        reason: outcome === "refused" ? reasonOf(error, this.#dialect) : undefined,
        isOfKey: isOfKey(error, answer),
      });
    const askedMs = readRetryAfterMs(answer.headers) ?? 0;
    const banMs = askedMs > 0 ? askedMs : this.#dialect.banMs?.(answer);
    if (banMs === undefined) bucket.observe(1, performance.now() + BACK_OFF_MS);
    else this.#bannedUntilMs = Math.max(this.#bannedUntilMs, performance.now() + banMs);
    return new ConnectorError(outcome, messageOf(error), { retryAfterMs: banMs ?? BACK_OFF_MS });
  }
}

async function unlessAborted(awaited: Promise<void>, signal: AbortSignal): Promise<void> {
  const aborted = Promise.withResolvers<never>();
  // A signal of its own, because Node warns when one has more than ten listeners.
  const listener = addAbortListener(AbortSignal.any([signal]), () => aborted.reject(signal.reason));
  await Promise.race([awaited, aborted.promise]).finally(() => listener[Symbol.dispose]());
}
