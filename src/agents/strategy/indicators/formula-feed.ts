import { assert } from "../../../core/assert.ts";
import type { Bar } from "../../bar.ts";
import type { BarReader } from "../bar-series.ts";
import type { BarsAhead, Block, ColumnStore, SharedColumn } from "./bars-ahead.ts";
import type { FormulaIndicator } from "./formula-indicator.ts";
import type { Curtain, Timeline } from "./series-values.ts";

/** Formulas are computed for this many bars at a time, so that a wide portfolio seldom visits their state. */
const BLOCK_BARS = 32;

/**
 * Computes one market's formulas ahead of its bars, or takes their columns from an earlier run. A strategy sees none of
 * that before its time: each series hides its last `hidden` rows.
 */
export class FormulaFeed implements BarReader, Curtain {
  hidden = 0;
  step = 0;
  barsInStep = 0;
  readonly #timeline: Timeline;
  /** The closes of the block's bars that have come, and of all of them. Both must meet. */
  #sumOfCloses = 0;
  #expectedSum = 0;
  readonly #roots: readonly FormulaIndicator[];
  readonly #ahead: BarsAhead;
  #isFirst = true;

  /** @param roots each has had no bar */
  constructor(roots: readonly FormulaIndicator[], ahead: BarsAhead, timeline: Timeline) {
    this.#roots = roots;
    this.#ahead = ahead;
    this.#timeline = timeline;
    for (const root of roots) for (const { values } of root.chain()) values.hideBehind(this, BLOCK_BARS);
  }

  add(bar: Bar): void {
    const { step } = this.#timeline;
    this.barsInStep = this.step === step ? this.barsInStep + 1 : 1;
    this.step = step;
    if (this.hidden === 0) return this.#computeFrom(bar);
    this.#sumOfCloses += bar.close;
    if (--this.hidden === 0)
      assert(this.#sumOfCloses === this.#expectedSum, "series were computed from the bars that came");
    return undefined;
  }

  /** All formulas are about to be computed anew, from the bars that have closed. */
  adjust(): void {
    this.hidden = 0;
  }

  /** Has one formula computed anew from the bars that have closed, and brings it as far as the others. */
  rebuild(root: BarReader, lastOpenMs: number, compute: () => void): void {
    const { hidden } = this;
    this.hidden = 0;
    compute();
    if (hidden > 0) this.#ahead.feed(lastOpenMs, hidden, [root]);
    this.hidden = hidden;
  }

  #computeFrom(bar: Bar): void {
    const { columns } = this.#ahead;
    const isFirst = this.#isFirst;
    this.#isFirst = false;
    if (columns === undefined) this.#hide(this.#computeBlock(bar));
    else if (isFirst && this.#canShare(bar, columns)) this.#hide(this.#takeColumns(bar, columns));
    else for (const root of this.#roots) root.add(bar);
  }

  #hide({ count, sumOfCloses }: Block): void {
    this.hidden = count;
    this.#sumOfCloses = 0;
    this.#expectedSum = sumOfCloses;
  }

  #computeBlock(first: Bar): Block {
    for (const root of this.#roots) root.add(first);
    return this.#ahead.feed(first.openMs, BLOCK_BARS - 1, this.#roots);
  }

  /** A chain is not shared, because its titles do not tell which line each link follows. */
  #canShare(first: Bar, columns: ColumnStore): boolean {
    return this.#roots.every(
      (root) => root.chain().length === 1 && (columns.hasRoom || columns.get(keyOf(root, first)) !== undefined),
    );
  }

  #takeColumns(first: Bar, columns: ColumnStore): Block {
    const taken = this.#roots.map((root) => {
      const key = keyOf(root, first);
      const column = columns.get(key) ?? this.#computeColumn(root, first);
      columns.set(key, column);
      root.values.adopt(column.values);
      return column;
    });
    return taken[0];
  }

  #computeColumn(root: FormulaIndicator, first: Bar): SharedColumn {
    root.values.depth = Infinity;
    root.add(first);
    const block = this.#ahead.feed(first.openMs, Infinity, [root]);
    return { ...block, values: root.values.column };
  }
}

/** Smoothed series depend on where they begin. */
function keyOf({ key }: FormulaIndicator, { openMs }: Bar): string {
  return `${key} from ${openMs}`;
}
