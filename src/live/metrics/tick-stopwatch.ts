import type { DeskStopwatch } from "../../desk/model/desk-stopwatch.ts";
import type { Metrics } from "./create-metrics.ts";

/** Orders that may be on their way from the risk stage to the venue and are measured. */
export const MEASURED_ORDERS_MAX = 10_000;

interface Marks {
  readonly beganMs: number;
  /** Undefined where no market data has led to it, but a timer or an answer. */
  readonly ingestedMs: number | undefined;
  readonly intendedMs: number;
  readonly allowedMs: number;
}

/**
 * Measures how long an order takes through the stages of a desk, in real time. Only what becomes an order is booked, when
 * it has left; a tick that nobody acts on costs two looks at the clock.
 */
export class TickStopwatch implements DeskStopwatch {
  readonly #desk: string;
  readonly #metrics: Pick<Metrics, "stage">;
  readonly #nowMs: () => number;
  readonly #orders = new Map<number, Marks>();
  #beganMs = 0;
  #ingestedMs: number | undefined;
  #intendedMs = 0;

  constructor(desk: string, metrics: Pick<Metrics, "stage">, nowMs: () => number) {
    this.#desk = desk;
    this.#metrics = metrics;
    this.#nowMs = nowMs;
  }

  began(): void {
    this.#beganMs = this.#nowMs();
    this.#ingestedMs = undefined;
  }

  ingested(): void {
    this.#ingestedMs = this.#nowMs();
  }

  intended(): void {
    this.#intendedMs = this.#nowMs();
  }

  allowed(order: number): void {
    if (this.#orders.size >= MEASURED_ORDERS_MAX) {
      // The oldest was taken back before it left.
      for (const oldest of this.#orders.keys()) {
        this.#orders.delete(oldest);
        break;
      }
    }
    const marks = { beganMs: this.#beganMs, ingestedMs: this.#ingestedMs, intendedMs: this.#intendedMs };
    this.#orders.set(order, { ...marks, allowedMs: this.#nowMs() });
  }

  sent(order: number): void {
    const marks = this.#orders.get(order);
    // A second attempt was measured the first time.
    if (marks === undefined) return;
    this.#orders.delete(order);
    const { beganMs, ingestedMs, intendedMs, allowedMs } = marks;
    const sentMs = this.#nowMs();
    this.#book("risk", intendedMs, allowedMs);
    this.#book("execution", allowedMs, sentMs);
    if (ingestedMs === undefined) return;
    this.#book("ingest", beganMs, ingestedMs);
    this.#book("signal", ingestedMs, intendedMs);
    this.#book("total", beganMs, sentMs);
  }

  #book(stage: string, fromMs: number, toMs: number): void {
    this.#metrics.stage.observe({ desk: this.#desk, stage }, (toMs - fromMs) / 1e3);
  }
}
