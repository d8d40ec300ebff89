import { RateWindow } from "../../core/rate-window.ts";
import { readRetryAfterMs } from "../../store/retry-after.ts";
import { readBoundedBody } from "../feeds/frame-limits.ts";
import type { RequestBudget } from "./client/request-budget.ts";

const REQUEST_MS_MAX = 10_000;
/** The pause without a `Retry-After`, by status: 429 warns of the rate limit, and 418 is a ban of two minutes or more. */
const PAUSE_MS: Readonly<Partial<Record<number, number>>> = { 418: 120_000, 429: 1_000 };

export interface SnapshotLimits {
  /** The most levels a side that the market gives. */
  readonly levels: number;
  /** Requests of that size that stay below the limit on request weight. */
  readonly perMinute: number;
  /** What a request costs of a budget that is shared with other requests. */
  readonly weight?: number;
  readonly budget?: RequestBudget | undefined;
}

/** A REST address for snapshots of books. It keeps Binance's limits, since a client that ignores them is banned. */
export class SnapshotEndpoint {
  readonly #address: string;
  readonly #limits: SnapshotLimits;
  readonly #rate: RateWindow;
  readonly #nowMs: () => number;
  #pausedUntilMs = -Infinity;
  #isRequesting = false;

  constructor(address: string, limits: SnapshotLimits, nowMs: () => number) {
    this.#address = address;
    this.#limits = limits;
    this.#rate = new RateWindow({ eventsMax: limits.perMinute, windowMs: 60_000 });
    this.#nowMs = nowMs;
  }

  /** @returns undefined if no request may be made now @throws {Error} if the request fails */
  async request(symbol: string, ended: AbortSignal): Promise<string | undefined> {
    if (this.#isRequesting || this.#nowMs() < this.#pausedUntilMs || !this.#rate.admits(this.#nowMs()))
      return undefined;
    const { levels, weight = 0, budget } = this.#limits;
    if (budget !== undefined && budget.take("read", weight) > 0) return undefined;
    const sentMs = budget?.nowMs ?? 0;
    this.#isRequesting = true;
    try {
      const signal = AbortSignal.any([ended, AbortSignal.timeout(REQUEST_MS_MAX)]);
      const answer = await fetch(`${this.#address}/depth?symbol=${symbol}&limit=${levels}`, { signal });
      budget?.onResponse(answer, sentMs);
      if (answer.ok) return await readBoundedBody(answer);
      const pauseMs = readRetryAfterMs(answer.headers) ?? PAUSE_MS[answer.status] ?? 0;
      this.#pausedUntilMs = this.#nowMs() + pauseMs;
      await answer.body?.cancel();
      throw new Error(`HTTP ${answer.status}${pauseMs > 0 ? `; no request for ${pauseMs / 1000} s` : ""}`);
    } finally {
      this.#isRequesting = false;
    }
  }
}
