import { CHART_WIDTH, LINE_COLOURS, px, svgOf } from "../study/chart-style.ts";
import type { Estimate } from "../../results/performance/statistics/estimate.ts";
import { estimateText } from "./days.ts";
import type { Band } from "./facts.ts";
import type { Score } from "./scorecard.ts";
import { bandText, isInBand } from "./scorecard.ts";

const ROW = 22;
/** Every row has its own scale, on which its band takes the middle third. */
const [LEFT, THIRD] = [350, 100];
const RIGHT = LEFT + 3 * THIRD;

/** Each statistic with its interval, over its shaded band. @returns SVG */
export function drawScorecard(scores: readonly Score[]): string {
  const rows = scores.flatMap(({ fact, found }) =>
    fact.bands.map((band, i) => {
      const heading = `<line class="grid" x2="${CHART_WIDTH}"/><text x="4" y="15">${fact.name}</text>`;
      return `${i === 0 ? heading : ""}${drawBand(band)}${drawEstimate(band, found[i])}`;
    }),
  );
  const placed = rows.map((row, place) => `<g transform="translate(0 ${ROW * place})">${row}</g>`);
  return svgOf(ROW * rows.length, "Each statistic against its band", placed);
}

function drawBand(band: Band): string {
  const width = band.high === Infinity ? 2 * THIRD : THIRD;
  return [
    `<text x="${LEFT - 10}" y="15" text-anchor="end">${band.label}</text>`,
    `<rect x="${LEFT + THIRD}" y="3" width="${width}" height="16" fill="${LINE_COLOURS[2]}" opacity=".2"/>`,
    `<text x="${CHART_WIDTH - 4}" y="15" text-anchor="end">${bandText(band)}</text>`,
  ].join("");
}

function drawEstimate(band: Band, found: Estimate): string {
  const text = `<text x="${RIGHT + 12}" y="15">${estimateText(found)}</text>`;
  if (found.count === 0) return text;
  const unit = band.high === Infinity ? 2 * Math.abs(found.mean - band.low) || 1 : band.high - band.low;
  const x = (value: number): string =>
    px(Math.min(RIGHT, Math.max(LEFT, LEFT + THIRD * (1 + (value - band.low) / unit))));
  const colour = LINE_COLOURS[isInBand(band, found.mean) ? 0 : 1];
  const line = `<path d="M${x(found.low)} 11H${x(found.high)}" stroke="${colour}" stroke-width="2"/>`;
  return `${text}${Number.isFinite(found.low) ? line : ""}<circle cx="${x(found.mean)}" cy="11" r="4" fill="${colour}"/>`;
}
