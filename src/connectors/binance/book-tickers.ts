import { z } from "zod";
import { readBoundedBody } from "../feeds/frame-limits.ts";
import type { BestPrices } from "../feeds/live-source.ts";
import type { RequestBudget } from "./client/request-budget.ts";

/** How long one answer serves all symbols. So the checks cost at most 100 of a minute's request weight. */
const SHARED_MS = 3_000;
const WEIGHT = 5;
const REQUEST_MS_MAX = 5_000;

const ticker = z.object({ symbol: z.string(), bidPrice: z.string(), askPrice: z.string() });

/** The best prices of all symbols of a desk, by one request. */
export class BookTickers {
  readonly #url: string;
  readonly #budget: RequestBudget;
  #askedMs = -Infinity;
  #answer: Promise<z.infer<typeof ticker>[]> = Promise.resolve([]);

  constructor(url: string, budget: RequestBudget) {
    this.#url = url;
    this.#budget = budget;
  }

  /** @returns undefined if the request fails, or the rate limits allow none */
  async of(symbol: string, nowMs: number, ended: AbortSignal): Promise<BestPrices | undefined> {
    if (nowMs - this.#askedMs >= SHARED_MS) {
      this.#askedMs = nowMs;
      this.#answer = this.#request(ended).catch(() => []);
    }
    const rows = await this.#answer;
    const row = rows.find((each) => each.symbol === symbol);
    return row && { bid: Number(row.bidPrice), ask: Number(row.askPrice) };
  }

  async #request(ended: AbortSignal): Promise<z.infer<typeof ticker>[]> {
    if (this.#budget.take("read", WEIGHT) > 0) return [];
    const sentMs = this.#budget.nowMs;
    const signal = AbortSignal.any([ended, AbortSignal.timeout(REQUEST_MS_MAX)]);
    const answer = await fetch(this.#url, { signal });
    this.#budget.onResponse(answer, sentMs);
    const text = await readBoundedBody(answer);
    // The answer for one symbol is no list.
    return answer.ok ? z.array(ticker).parse([JSON.parse(text)].flat()) : [];
  }
}
