import type { DeskStopwatch, GivenData } from "../../desk/model/desk-stopwatch.ts";
import type { MarketEvent } from "../../desk/model/market-event.ts";
import type { Metrics } from "./create-metrics.ts";

/** Orders that may be on their way to the risk stage, or from there to the venue, and are measured. */
export const MEASURED_ORDERS_MAX = 10_000;

/** When some market data reached the desk, and when it was clean. */
interface Arrival {
  readonly beganMs: number;
  readonly ingestedMs: number;
}

/** The market data that has led to an order, and the time in which its agent decided. */
interface Cause extends Arrival {
  readonly givenMs: number;
  readonly decidedMs: number;
}

interface Marks {
  /** Undefined where no market data has led to it, but a timer or an answer. */
  readonly cause: Cause | undefined;
  readonly intendedMs: number;
  readonly allowedMs: number;
}

/**
 * Measures how long an order takes through the stages of a desk, in real time. Only what becomes an order is booked, when
 * it has left; a tick that nobody acts on costs two looks at the clock. The time for which data waits for a strategy's
 * turn, or an order for its cash, is in no stage but `total`.
 */
export class TickStopwatch implements DeskStopwatch {
  readonly #desk: string;
  readonly #metrics: Pick<Metrics, "stage">;
  readonly #nowMs: () => number;
  readonly #orders = new Map<number, Marks>();
  /** By market: the last change of its book. */
  readonly #books: (Arrival | undefined)[] = [];
  /** By market and interval: the last bar. */
  readonly #bars = new Map<string, Arrival>();
  /** By agent: the book that it was last given. */
  readonly #seenBooks = new Map<number, Arrival>();
  /** By agent: what its running handler was given. */
  readonly #given = new Map<number, Omit<Cause, "decidedMs">>();
  /** By agent and its id of an order that is no intent yet. */
  readonly #requests = new Map<string, Cause>();
  #decision: { readonly agent: number; readonly cause: Cause } | undefined;
  #beganMs = 0;
  #ingestedMs: number | undefined;
  #intent: Omit<Marks, "allowedMs"> | undefined;

  constructor(desk: string, metrics: Pick<Metrics, "stage">, nowMs: () => number) {
    this.#desk = desk;
    this.#metrics = metrics;
    this.#nowMs = nowMs;
  }

  began(): void {
    this.#beganMs = this.#nowMs();
    this.#ingestedMs = this.#intent = undefined;
  }

  ingested({ kind, market }: Pick<MarketEvent, "kind" | "market">): void {
    this.#ingestedMs = this.#nowMs();
    if (kind === "quote" || kind === "bookDelta" || kind === "bookSnapshot")
      this.#books[market] = { beganMs: this.#beganMs, ingestedMs: this.#ingestedMs };
  }

  barCame(market: number, intervalMs: number): void {
    this.#bars.set(`${market} ${intervalMs}`, { beganMs: this.#beganMs, ingestedMs: this.#nowMs() });
  }

  given(agent: number, data: GivenData | undefined): void {
    const arrival = data && this.#latestOf(data);
    // A book that has not changed since the last call is not why a strategy acts now.
    if (arrival === undefined || arrival === this.#seenBooks.get(agent)) return void this.#given.delete(agent);
    if (data?.intervalMs === undefined) this.#seenBooks.set(agent, arrival);
    this.#given.set(agent, { beganMs: arrival.beganMs, ingestedMs: arrival.ingestedMs, givenMs: this.#nowMs() });
  }

  decided(agent: number, send: () => void): void {
    const outer = this.#decision;
    const given = this.#given.get(agent);
    this.#given.delete(agent);
    this.#decision = given && { agent, cause: { ...given, decidedMs: this.#nowMs() } };
    try {
      send();
    } finally {
      this.#decision = outer;
    }
  }

  requested(agent: number, orderId: number): void {
    if (this.#decision?.agent === agent) keep(this.#requests, `${agent} ${orderId}`, this.#decision.cause);
    // A repeat follows a refusal, and not the data on which the order was decided.
    else if (this.#requests.size > 0) this.#requests.delete(`${agent} ${orderId}`);
  }

  intended(agent: number, orderId: number | undefined): void {
    const intendedMs = this.#nowMs();
    const key = `${agent} ${orderId}`;
    const cause = this.#requests.get(key) ?? this.#presentTick(intendedMs);
    this.#requests.delete(key);
    this.#intent = { cause, intendedMs };
  }

  allowed(order: number): void {
    // A flatten or a hedge goes to the risk stage directly, and must not get the marks of the intent before it.
    if (this.#intent !== undefined) keep(this.#orders, order, { ...this.#intent, allowedMs: this.#nowMs() });
    this.#intent = undefined;
  }

  sent(order: number): void {
    const marks = this.#orders.get(order);
    // A second attempt was measured the first time.
    if (marks === undefined) return;
    this.#orders.delete(order);
    const { cause, intendedMs, allowedMs } = marks;
    const sentMs = this.#nowMs();
    this.#book("risk", intendedMs, allowedMs);
    this.#book("execution", allowedMs, sentMs);
    if (cause === undefined) return;
    this.#book("ingest", cause.beganMs, cause.ingestedMs);
    this.#book("signal", cause.givenMs, cause.decidedMs);
    this.#book("total", cause.beganMs, sentMs);
  }

  /** The cause of an order that comes in the same event as market data. */
  #presentTick(decidedMs: number): Cause | undefined {
    const ingestedMs = this.#ingestedMs;
    return ingestedMs === undefined
      ? undefined
      : { beganMs: this.#beganMs, ingestedMs, givenMs: ingestedMs, decidedMs };
  }

  #latestOf({ markets, intervalMs }: GivenData): Arrival | undefined {
    let latest: Arrival | undefined;
    for (const market of markets) {
      const arrival = intervalMs === undefined ? this.#books[market] : this.#bars.get(`${market} ${intervalMs}`);
      if (arrival !== undefined && arrival.ingestedMs >= (latest?.ingestedMs ?? -Infinity)) latest = arrival;
    }
    return latest;
  }

  #book(stage: string, fromMs: number, toMs: number): void {
    this.#metrics.stage.observe({ desk: this.#desk, stage }, (toMs - fromMs) / 1e3);
  }
}

/** A full map loses its oldest order, which was taken back on its way. */
function keep<Key, Value>(map: Map<Key, Value>, key: Key, value: Value): void {
  if (map.size >= MEASURED_ORDERS_MAX) map.delete(map.keys().next().value as Key);
  map.set(key, value);
}
