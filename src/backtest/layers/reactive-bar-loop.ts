import { numberOnGrid } from "../../core/decimal.ts";
import type { TickBar } from "../bars/bar-order.ts";
import type { OwnImpact } from "../bars/own-impact.ts";
import type { Row } from "../bar-cursor.ts";
import type { LoopParts } from "../bar-loop.ts";
import { BarLoop } from "../bar-loop.ts";

interface ReactiveParts extends LoopParts {
  readonly impact: OwnImpact;
}

/** Shows the agent each candle moved by what is left of its own impact at the close. */
export class ReactiveBarLoop extends BarLoop {
  readonly #parts: ReactiveParts;

  constructor(parts: ReactiveParts, startMs: number) {
    super(parts, startMs);
    this.#parts = parts;
  }

  protected override gather(row: Row, ticks: TickBar): void {
    const { impact, desk } = this.#parts;
    const shiftTicks = impact.shiftTicks(ticks.close);
    if (shiftTicks === 0) return super.gather(row, ticks);
    const moved = (priceTicks: number): number =>
      numberOnGrid(Math.max(1, priceTicks + shiftTicks), desk.market.instrument.tick);
    const prices = {
      open: moved(ticks.open),
      high: moved(ticks.high),
      low: moved(ticks.low),
      close: moved(ticks.close),
    };
    const { openMs, closeMs, volume, side } = row;
    return super.gather({ openMs, closeMs, ...prices, volume, side }, ticks);
  }
}
