import { numberText, percentText } from "../../../core/figure-text.ts";
import { escapeHtml } from "../html.ts";
import type { Distribution } from "../table.ts";
import { plot, scaleOf } from "./time-charts.ts";

const BINS_MIN = 8;
const BINS_MAX = 30;

/** How many of the other histories reached each figure, with a line at the real one. */
export function histogram({ name, isShare, real, others, remarks }: Distribution): string {
  const text = isShare ? percentText : numberText;
  const asGood = others.filter(({ isAsGood }) => isAsGood).length;
  const values = [...others.map(({ value }) => value), ...(real === null ? [] : [real])];
  const lowest = values.reduce((a, b) => Math.min(a, b));
  const highest = values.reduce((a, b) => Math.max(a, b));
  const binCount = Math.min(BINS_MAX, Math.max(BINS_MIN, 2 * Math.sqrt(others.length)));
  const width = (Math.max(0, highest) - Math.min(0, lowest) || 1) / binCount;
  // A bin begins at the real figure, so that no bar has histories from both sides of the line.
  const origin = real ?? 0;
  const bins = Map.groupBy(others, ({ value }) => Math.floor((value - origin) / width));
  const edgeOf = (bin: number): number => origin + bin * width;

  const factor = isShare ? 100 : 1;
  const ends = [0, origin, edgeOf(Math.min(...bins.keys())), edgeOf(Math.max(...bins.keys()) + 1)];
  const across = scaleOf(
    ends.map((end) => factor * end),
    5,
    isShare ? "%" : "",
  );
  const tallest = Math.max(...Array.from(bins.values(), ({ length }) => length));
  const counts = scaleOf([0, tallest], Math.min(4, tallest));
  const x = (value: number): string => (100 - across.y(factor * value)).toFixed(2);
  const y = (count: number): string => counts.y(count).toFixed(2);

  const bars = Array.from(bins, ([bin, inside]) => {
    const worse = inside.filter(({ isAsGood }) => !isAsGood).length;
    const span = `from ${text(edgeOf(bin))} to ${text(edgeOf(bin + 1))}`;
    const bar = (tone: string, from: number, to: number): string =>
      from === to
        ? ""
        : `<path class="bar ${tone}" d="M${x(edgeOf(bin))},${y(from)}V${y(to)}H${x(edgeOf(bin + 1))}V${y(from)}"><title>${to - from} ${span}</title></path>`;
    return bar("market", 0, worse) + bar("loss", worse, inside.length);
  });
  const line = real === null ? "" : `<path class="own real" d="M${x(real)},0V${y(0)}"/>`;
  const ticks = across.ticks.map(([value, label]) => `<span style="left:${x(value / factor)}%">${label}</span>`);
  const legend = [
    `<span class="gain">┃ the real history: ${real === null ? "undefined" : text(real)}</span>`,
    `<span><span class="market">■</span> ${others.length - asGood} did worse</span>`,
    `<span class="loss">■ ${asGood} did as well</span>`,
    ...remarks.map((remark) => `<span>${escapeHtml(remark)}</span>`),
  ];
  const title = escapeHtml(`Histories by ${name}`);
  return `<figure class="histogram"><figcaption>${legend.join("")}</figcaption>
<div class="plot">${plot(counts, { name: title, shapes: bars.join("") + line })}</div><div class="axis">${ticks.join("")}</div><p>${title}</p></figure>`;
}
