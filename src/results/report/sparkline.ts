const MARKS = "▁▂▃▄▅▆▇█";

/** One character of a curve that is drawn in a line of text, as high as the value lies between the two ends of the scale. */
export function heightMark(value: number, { low, high }: Readonly<Record<"low" | "high", number>>): string {
  return MARKS[Math.round(((MARKS.length - 1) * (value - low)) / (high - low)) || 0];
}
