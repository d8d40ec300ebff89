/** A `query` is a read about one order, which the desk waits for. */
export type RequestKind = "read" | "query" | "order" | "exit" | "cancel";

/** The share of a limit that each kind may fill. Reads can wait, and cancels must always find room. */
const SHARES: Readonly<Record<RequestKind, number>> = { read: 0.7, query: 0.7, order: 0.8, exit: 0.9, cancel: 1 };
/** Room that a cancel has asked for in vain is kept for it this long. */
const HEAD_START_MS = 300;
/** A request without an answer is taken to have arrived after this long, so that it cannot hold up cancels for longer. */
const TRAVEL_MS_MAX = 3_000;

export type RateLimit = Pick<RateBucket, "windowMs" | "take" | "observe"> & Partial<Pick<RateBucket, "answered">>;

/** One rate limit, as a sliding window. As in ccxt, a request's cost is the time that it takes up at the highest rate. */
export class RateBucket {
  readonly windowMs: number;
  /** In order of `atMs`, the latest time at which the exchange may have counted a request. */
  readonly #sent: { readonly takenMs: number; atMs: number; readonly costMs: number }[] = [];
  readonly #closedUntilMs = { read: 0, query: 0, order: 0, exit: 0, cancel: 0 };
  #usedMs = 0;

  constructor(windowMs: number) {
    this.windowMs = windowMs;
  }

  /** Counts a request if it fits. @returns 0 if it does, or else the time until it is worth asking again */
  take(kind: RequestKind, costMs: number, nowMs: number): number {
    if (nowMs < this.#closedUntilMs[kind]) return this.#closedUntilMs[kind] - nowMs;
    const sent = this.#sent;
    while (sent.length > 0 && sent[0].atMs + this.windowMs <= nowMs) this.#usedMs -= sent.shift()?.costMs ?? 0;
    // A request that costs more than its share would never leave, or would take the reserve.
    const chargeMs = Math.min(costMs, SHARES.read * this.windowMs);
    // Reads alone must not keep out an order that costs more than the difference of their shares.
    const besideReadsMs =
      kind === "order" || kind === "exit" ? Math.min(this.windowMs, SHARES.read * this.windowMs + chargeMs) : 0;
    const roomMs = Math.max(SHARES[kind] * this.windowMs, besideReadsMs);
    if (sent.length > 0 && this.#usedMs + chargeMs > roomMs) {
      const freeMs = Math.min(sent[0].atMs, nowMs) + this.windowMs;
      if (kind === "cancel") this.observe(SHARES.exit, freeMs + HEAD_START_MS);
      return freeMs - nowMs;
    }
    sent.push({ takenMs: nowMs, atMs: nowMs + TRAVEL_MS_MAX, costMs: chargeMs });
    this.#usedMs += chargeMs;
    return 0;
  }

  /** A request's window begins with its answer: a delayed burst could otherwise arrive together with the next one. */
  answered({ takenMs, nowMs }: Record<"takenMs" | "nowMs", number>): void {
    const request = this.#sent.findLast((each) => each.takenMs === takenMs && each.atMs > nowMs);
    if (request === undefined) return;
    request.atMs = nowMs;
    this.#sent.sort((one, other) => one.atMs - other.atMs);
  }

  /** Takes the exchange's own count, which includes other clients of the account. */
  observe(share: number, untilMs: number): void {
    for (const kind of ["read", "query", "order", "exit", "cancel"] as const)
      if (share >= SHARES[kind]) this.#closedUntilMs[kind] = Math.max(this.#closedUntilMs[kind], untilMs);
  }
}
