import type { Lots } from "../../core/units.ts";
import type { ClosedPosition, PositionCloser } from "./position-closer.ts";
import type { JournaledPair } from "./journaled-books.ts";

type Closer = Pick<PositionCloser, "close" | "isReady" | "leftLots">;

/**
 * Takes hedged pairs down in step, in a desk's absence. One leg goes only if the other could follow, and that follows only
 * as far as the first has gone.
 */
export class PairedClosers {
  readonly #pairs: readonly JournaledPair[];
  readonly #closerOf: (market: number) => Promise<Closer | undefined>;
  readonly #signal: AbortSignal | undefined;
  readonly #closing = new Map<number, Promise<ClosedPosition>>();

  /**
   * @param closerOf gives undefined if the market's exchange cannot be reached
   * @param signal stops the closing, but not that of a second leg, which must catch up with its first
   */
  constructor(
    pairs: readonly JournaledPair[],
    closerOf: (market: number) => Promise<Closer | undefined>,
    signal?: AbortSignal,
  ) {
    this.#pairs = pairs;
    this.#closerOf = closerOf;
    this.#signal = signal;
  }

  close(market: number, closer: Closer): Promise<ClosedPosition> {
    const isSecondLeg = this.#pairs.some(({ markets }) => markets[1] === market);
    const signal = isSecondLeg ? undefined : this.#signal;
    const closing =
      this.#closing.get(market) ?? this.#keptLots(market).then((keptLots) => closer.close(keptLots, signal));
    this.#closing.set(market, closing);
    return closing;
  }

  async #keptLots(market: number): Promise<Lots> {
    let keptLots = 0;
    for (const { markets, lots } of this.#pairs) {
      const [first, second] = markets;
      if (market === first && (await (await this.#closerOf(second))?.isReady()) !== true) keptLots += lots[0];
      if (market === second) keptLots += Math.round(lots[1] * (await this.#shareLeft(first, lots[0])));
    }
    return keptLots;
  }

  async #shareLeft(market: number, pairedLots: Lots): Promise<number> {
    const closer = await this.#closerOf(market);
    if (closer === undefined) return 1;
    const { problem } = await this.close(market, closer);
    return problem === undefined ? 0 : Math.min(1, Math.max(0, closer.leftLots / pairedLots));
  }
}
