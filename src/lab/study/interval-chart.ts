import { escapeHtml } from "../../results/report/html.ts";
import type { Axis } from "./axis.ts";
import { axisOf } from "./axis.ts";
import { CHART_WIDTH, LINE_COLOURS, px, svgOf } from "./chart-style.ts";
import type { Estimate } from "../../results/performance/statistics/estimate.ts";

export interface IntervalRow {
  readonly label: string;
  readonly found: Estimate;
  /** The sample, drawn as strokes behind its mean. */
  readonly values?: readonly number[];
}

const ROW = 26;
const TOP = 8;
const BOTTOM = 44;
const LETTER = 7.2;
const MARGIN = 24;
/** In a narrow chart, a label has a line of its own. */
const LABEL_LINE = 18;

/** Arms below each other, each a mean with its interval; a line where 0 is. @returns SVG */
export function drawIntervals(
  rows: readonly IntervalRow[],
  options: { readonly title: string; readonly unit: string; readonly width?: number },
): string {
  const { width = CHART_WIDTH } = options;
  const isNarrow = width < CHART_WIDTH;
  const labelWidth = Math.min(width / 2, LETTER * Math.max(...rows.map(({ label }) => label.length)) + MARGIN);
  const left = isNarrow ? MARGIN : labelWidth;
  const right = width - MARGIN;
  const rowHeight = isNarrow ? ROW + LABEL_LINE : ROW;
  const shown = rows.map(({ found }) => found).filter(({ count }) => count > 0);
  const ends = shown.flatMap(({ mean, low, high }) => [mean, low, high]).filter(Number.isFinite);
  for (const { values = [] } of rows) ends.push(Math.min(0, ...values), Math.max(0, ...values));
  const axis = axisOf({
    low: Math.min(0, ...ends),
    high: Math.max(0, ...ends),
    from: left,
    to: right,
    isShort: isNarrow,
  });
  const bottom = TOP + rowHeight * rows.length;
  const grid = axis.ticks.map(({ value, text }) => {
    const x = px(axis.place(value));
    const line = `<line class="${value === 0 ? "zero" : "grid"}" x1="${x}" x2="${x}" y1="${TOP}" y2="${bottom}"/>`;
    return `${line}<text x="${x}" y="${bottom + 16}" text-anchor="middle">${text}</text>`;
  });
  const unit = `<text x="${right}" y="${bottom + 36}" text-anchor="end">${escapeHtml(options.unit)}</text>`;
  const marks = rows.map((row, index) =>
    rowMark(row, { axis, left, isNarrow, y: TOP + rowHeight * (index + 1) - ROW / 2 }),
  );
  return svgOf(bottom + BOTTOM, escapeHtml(options.title), [...grid, unit, ...marks], width);
}

function rowMark(
  { label, found, values = [] }: IntervalRow,
  at: { readonly axis: Axis; readonly left: number; readonly isNarrow: boolean; readonly y: number },
): string {
  const { axis, left, isNarrow, y } = at;
  const place = isNarrow
    ? `x="0" y="${px(y + 4 - LABEL_LINE)}"`
    : `x="${px(left - 10)}" y="${px(y + 4)}" text-anchor="end"`;
  const name = `<text ${place}>${escapeHtml(label)}</text>`;
  if (found.count === 0) return `${name}<text x="${px(left + 6)}" y="${px(y + 4)}">-</text>`;
  const colour = LINE_COLOURS[0];
  const line = Number.isFinite(found.low)
    ? `<line x1="${px(axis.place(found.low))}" x2="${px(axis.place(found.high))}" y1="${px(y)}" y2="${px(y)}" stroke="${colour}" stroke-width="2"/>`
    : "";
  const strokes = values.map(
    (value) => `<path d="M${px(axis.place(value))} ${px(y - 8)}v16" stroke="${LINE_COLOURS[1]}" opacity=".6"/>`,
  );
  return `${name}${strokes.join("")}${line}<circle cx="${px(axis.place(found.mean))}" cy="${px(y)}" r="4.5" fill="${colour}"/>`;
}
