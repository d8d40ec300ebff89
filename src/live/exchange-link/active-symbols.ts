import type { ExchangeHoldings } from "../../connectors/connector.ts";
import type { LineParts } from "./line-parts.ts";

/** So many symbols are asked about in each snapshot without a reason, in turn. */
const IN_TURN = 2;
const SWEEP_MS = 120_000;

/** Chooses the symbols that a snapshot asks about: a request for each would use up the rate limit. */
export class ActiveSymbols {
  readonly #parts: LineParts;
  /** By symbol: the exchange's time of the last sign of a fill. */
  readonly #tradedMs = new Map<string, number>();
  /** By symbol: what the account last held. */
  readonly #held = new Map<string, string>();
  #turn = 0;
  #sweptMs = -Infinity;
  #isSweeping = true;

  constructor(parts: LineParts) {
    this.#parts = parts;
  }

  get withOrders(): string[] {
    const { books, terms } = this.#parts;
    const working = new Set(books.working().map(({ plan }) => terms.symbolOf(plan.market)));
    return this.#choose((symbol) => working.has(symbol));
  }

  withFills(sinceMs: number): string[] {
    return this.#choose((symbol) => (this.#tradedMs.get(symbol) ?? -Infinity) >= sinceMs);
  }

  onFill(symbol: string, timeMs: number): void {
    this.#tradedMs.set(symbol, Math.max(timeMs, this.#tradedMs.get(symbol) ?? 0));
  }

  /** A change shows a fill that the stream has not brought. */
  onHoldings(holdings: ExchangeHoldings): void {
    const { connector, terms } = this.#parts;
    for (const [symbol, { listed }] of terms.markets) {
      const held = qtyHeld(holdings, listed.instrument);
      if ((this.#held.get(symbol) ?? held) !== held) this.onFill(symbol, connector.nowMs());
      this.#held.set(symbol, held);
    }
  }

  /** Has the next snapshot ask about all, unless one just did. A round trip that the stream missed changes only the cash. */
  sweep(): void {
    this.#isSweeping ||= performance.now() - this.#sweptMs > SWEEP_MS;
  }

  /** Called after each read that has succeeded. */
  advance(): void {
    if (this.#isSweeping) this.#sweptMs = performance.now();
    this.#isSweeping = false;
    this.#turn += IN_TURN;
  }

  #choose(isActive: (symbol: string) => boolean): string[] {
    const { connector, terms } = this.#parts;
    const symbols = [...terms.markets.keys()];
    // On a chain the lists cost nothing.
    if (this.#isSweeping || connector.filters === undefined) return symbols;
    return symbols.filter((symbol, place) => (place + this.#turn) % symbols.length < IN_TURN || isActive(symbol));
  }
}

/** An account's position in a contract, or its balance of a spot market's base asset. */
export function qtyHeld(
  { positions, balances }: ExchangeHoldings,
  { symbol, base }: { readonly symbol: string; readonly base: string },
): string {
  const qty =
    positions === undefined
      ? balances.find(({ asset }) => asset === base)?.total
      : positions.find((each) => each.symbol === symbol)?.qty;
  return qty ?? "0";
}
