import { numberText } from "../../../core/figure-text.ts";
import { escapeHtml } from "../../../results/report/html.ts";
import { plot, scaleOf } from "../../../results/report/results/time-charts.ts";
import { px } from "../../study/chart-style.ts";
import type { Score } from "../scores.ts";
import { isClose } from "./findings.ts";
import { MARKET_NAMES, RIVALS, shortText } from "./tables.ts";

/** From back to front. */
const MARKETS = ["default", "otherHalf", "real", "twin"] as const;
const LABELS_MAX = 4;
/** How much the default market may stretch the scale that the others need. Beyond that it leaves the picture. */
const STRETCH_MAX = 1.5;

/** One score in all four markets, under its three distances. @returns HTML */
export function scoreChart(score: Score): string {
  const { label, unit, type, curves, points, distances } = score;
  const isResponse = type === "response";
  const valuesOf = (market: keyof typeof curves): number[] =>
    (curves[market] ?? []).map((value) => (isResponse ? value : 100 * value));
  const near = [0, ...MARKETS.slice(1).flatMap(valuesOf)];
  const reach = STRETCH_MAX * Math.max(...near.map(Math.abs));
  const far = valuesOf("default").map((value) => Math.max(-reach, Math.min(reach, value)));
  const scale = scaleOf([...near, ...far], 5, isResponse ? "" : "%");
  const x = (place: number): string => px((100 * place) / (points.length - Number(isResponse)));
  const shapes = MARKETS.map((market) => {
    const ys = valuesOf(market).map((value) => px(scale.y(value)));
    if (isResponse) return `<polyline class="${market}" points="${ys.map((y, at) => `${x(at)},${y}`).join(" ")}"/>`;
    if (market === "default" || market === "otherHalf")
      return `<polyline class="${market}" points="${ys.map((y, at) => `${x(at)},${y} ${x(at + 1)},${y}`).join(" ")}"/>`;
    const [left, zero] = [market === "real" ? 0.12 : 0.5, px(scale.y(0))];
    const bars = ys.map((y, at) => `M${x(at + left)},${zero}V${y}H${x(at + left + 0.38)}V${zero}`);
    return `<path class="${market} bars" d="${bars.join("")}"/>`;
  });
  const step = points.length <= 8 && points.every((point) => point < 1000) ? 1 : Math.ceil(points.length / LABELS_MAX);
  const labels = points.map((point, at) =>
    at % step === 0 ? `<span style="left:${x(at)}%">${unit === "ns" ? timeText(point) : shortText(point)}</span>` : "",
  );
  const title = escapeHtml(isResponse || unit === "" || unit === "ns" ? label : `${label}, ${unit}`);
  const legend = RIVALS.map(
    (market) => `<span class="${market}">${MARKET_NAMES[market]} ${numberText(distances[market], 3)}</span>`,
  );
  return `<figure><h3>${title}${isClose(score) ? "" : ' <em class="warning">far</em>'}</h3>
<figcaption><span class="real">real</span>${legend.join("")}</figcaption>
<div class="plot">${plot(scale, { name: title, shapes: shapes.join("") })}</div><div class="axis">${labels.join("")}</div></figure>`;
}

function timeText(ns: number): string {
  const power = Math.min(3, Math.floor(Math.log10(Math.max(1, ns)) / 3));
  return `${shortText(ns / 1000 ** power)} ${["ns", "µs", "ms", "s"][power]}`;
}
