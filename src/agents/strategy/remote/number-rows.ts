/** Rows of one length for the other side. As bytes they are written and read several times as fast as JSON. */
export function packed(rows: readonly (readonly number[])[]): Float64Array {
  const width = rows.at(0)?.length ?? 0;
  const numbers = new Float64Array(rows.length * width);
  for (const [at, row] of rows.entries())
    for (let place = 0; place < width; place++) numbers[at * width + place] = asInJson(row[place]);
  return numbers;
}

/** A single bar's event is JSON, where an infinity becomes NaN and -0 becomes 0. */
function asInJson(value: number): number {
  return Number.isFinite(value) ? value + 0 : NaN;
}

export function areSame(one: readonly number[], other: readonly number[]): boolean {
  for (let at = 0; at < one.length; at++) if (!Object.is(one[at], other[at])) return false;
  return one.length === other.length;
}
