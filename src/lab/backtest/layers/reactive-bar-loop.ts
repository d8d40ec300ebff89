import { numberOnGrid } from "../../../core/decimal.ts";
import type { TickBar } from "../../../venues/bars/bar-order.ts";
import type { OwnImpact } from "../../../venues/bars/own-impact.ts";
import type { BarChunk } from "../../data/bar-types.ts";
import type { LoopParts } from "../bar-loop.ts";
import { BarLoop } from "../bar-loop.ts";

const PRICES = ["open", "high", "low", "close"] as const;
const cell = (): Float64Array => new Float64Array(1);

interface ReactiveParts extends LoopParts {
  readonly impact: OwnImpact;
}

/** Shows the agent each candle moved by what is left of its own impact at the close. */
export class ReactiveBarLoop extends BarLoop {
  readonly #parts: ReactiveParts;
  readonly #moved: BarChunk = {
    openMs: cell(),
    open: cell(),
    high: cell(),
    low: cell(),
    close: cell(),
    volume: cell(),
  };

  constructor(parts: ReactiveParts, startMs: number) {
    super(parts, startMs);
    this.#parts = parts;
  }

  protected override gather(chunk: BarChunk, row: number, volume: number, ticks: TickBar): void {
    const { impact, desk } = this.#parts;
    const shiftTicks = impact.shiftTicks(ticks.close);
    if (shiftTicks === 0) return super.gather(chunk, row, volume, ticks);
    this.#moved.openMs[0] = chunk.openMs[row];
    for (const price of PRICES)
      this.#moved[price][0] = numberOnGrid(Math.max(1, ticks[price] + shiftTicks), desk.market.instrument.tick);
    return super.gather(this.#moved, 0, volume, ticks);
  }
}
