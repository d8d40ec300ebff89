import type { HostedAgent } from "../hosted-agent.ts";
import type { Market } from "../market.ts";
import type { ColumnRequest, OwnColumn, OwnTexts, TextsRequest } from "../strategy/own-column.ts";

interface Reading {
  readonly market: Market;
  readonly isStaleAt: (closeMs: number) => boolean;
}

/** The columns that one agent reads. In every mode, they decide here whether it may enter. */
export class ReadColumns {
  /** By name, and then by market and stated age. */
  readonly #readings = new Map<string, Map<string, Reading>>();

  /** @returns the same column */
  add<Column extends OwnColumn>(request: ColumnRequest, column: Column): Column {
    if (request.isSpare !== true)
      this.#keep(request, (closeMs) => column.staleAt?.(closeMs, request.staleAfterMs) !== undefined);
    return column;
  }

  /** Silence is no fault of texts, unless their reader has stated an age. @returns the same texts */
  addTexts<Texts extends OwnTexts>(request: TextsRequest, texts: Texts): Texts {
    const { staleAfterMs } = request;
    if (staleAfterMs !== undefined)
      this.#keep(request, (closeMs) => (texts.last(closeMs, 1, Infinity).at(0)?.ageMs ?? Infinity) > staleAfterMs);
    return texts;
  }

  /**
   * Whether an entry would rest on a stale value. A column that is read for its market counts for that market alone, so
   * that one silent symbol does not stop a portfolio. A strategy is judged at its last close, which is when it read its columns.
   */
  blocksEntry({ strategy }: Pick<HostedAgent, "strategy">, market: Market, nowMs: number): boolean {
    return !this.isEmpty && this.isStaleAt(market, strategy?.closeMs ?? nowMs);
  }

  get isEmpty(): boolean {
    return this.#readings.size === 0;
  }

  isStaleAt(market: Market, closeMs: number): boolean {
    return [...this.#readings.values()].some((readings) => {
      const all = [...readings.values()];
      const own = all.filter((reading) => reading.market.symbol === market.symbol);
      return (own.length > 0 ? own : all).some(({ isStaleAt }) => isStaleAt(closeMs));
    });
  }

  #keep({ name, market, staleAfterMs }: TextsRequest, isStaleAt: Reading["isStaleAt"]): void {
    const readings = this.#readings.get(name) ?? new Map<string, Reading>();
    this.#readings.set(name, readings.set(`${market.venue} ${market.symbol} ${staleAfterMs}`, { market, isStaleAt }));
  }
}
