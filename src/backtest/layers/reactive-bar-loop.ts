import { numberOnGrid } from "../../core/decimal.ts";
import type { TickBar } from "../bars/bar-order.ts";
import type { Impact } from "../bars/own-impact.ts";
import type { Row } from "../engine/bar-cursor.ts";
import type { LoopParts } from "../engine/bar-loop.ts";
import { BarLoop } from "../engine/bar-loop.ts";

interface ReactiveParts extends LoopParts {
  readonly impact: Impact;
}

/** Shows the agent each candle moved by what is left of its own impact at the close. */
export class ReactiveBarLoop extends BarLoop {
  readonly #parts: ReactiveParts;
  #impact: Impact;
  #isShared = false;
  /** The row that waits for `showRow`. */
  #waiting: { readonly row: Row; readonly ticks: TickBar } | undefined;

  constructor(parts: ReactiveParts, startMs: number) {
    super(parts, startMs);
    this.#parts = parts;
    this.#impact = parts.impact;
  }

  /** Other members of a swarm move the market too. So each row waits for `showRow`, until they have traded in it. */
  share(impact: Impact): void {
    this.#impact = impact;
    this.#isShared = true;
  }

  showRow(): void {
    if (this.#waiting !== undefined) this.#gatherMoved(this.#waiting.row, this.#waiting.ticks);
    this.#waiting = undefined;
  }

  protected override gather(row: Row, ticks: TickBar): void {
    if (!this.#isShared) return this.#gatherMoved(row, ticks);
    // Both objects will hold the next row by then.
    const { openMs, closeMs, open, high, low, close, volume, side } = row;
    this.#waiting = { row: { openMs, closeMs, open, high, low, close, volume, side }, ticks: { ...ticks } };
    return undefined;
  }

  #gatherMoved(row: Row, ticks: TickBar): void {
    const { desk } = this.#parts;
    const shiftTicks = this.#impact.shiftTicks(ticks.close);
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
