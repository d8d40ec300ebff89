import type { Nanos } from "../../../core/units.ts";

/** A value for each span of time since an origin, or null. It is plain data, so that a desk can save it. */
export interface TimeBlocks<Value> {
  spanNs: Nanos;
  values: (Value | null)[];
}

export interface BlockRules<Value> {
  /** Beyond so many blocks, neighbours are joined and the span doubles. */
  readonly blocksMax: number;
  readonly join: (earlier: Value, later: Value) => Value;
}

export function addToBlock<Value>(
  blocks: TimeBlocks<Value>,
  sinceNs: Nanos,
  value: Value,
  { blocksMax, join }: BlockRules<Value>,
): void {
  const joined = (earlier: Value | null, later: Value | null = null): Value | null =>
    earlier === null || later === null ? (earlier ?? later) : join(earlier, later);
  while (sinceNs >= blocksMax * blocks.spanNs) {
    const { values } = blocks;
    const length = Math.ceil(values.length / 2);
    blocks.values = Array.from({ length }, (_, pair) => joined(values[2 * pair], values[2 * pair + 1]));
    blocks.spanNs *= 2;
  }
  const at = Math.max(0, Math.floor(sinceNs / blocks.spanNs));
  while (blocks.values.length <= at) blocks.values.push(null);
  blocks.values[at] = joined(blocks.values[at], value);
}
