import { amountText, moneyText, numberText, percentText, signed } from "../../../core/figure-text.ts";
import type { RoundTrip, TrackRecord } from "../../performance/track-record.ts";
import { escapeHtml } from "../html.ts";
import type { ReportClock } from "./clock.ts";

// Lines are SVG that stretches with the page, and labels are HTML. Charts thus fit any screen or paper without a script.

export const MARKED_TRADES_MAX = 100;
const READOUTS_MAX = 600;

/** Places values from 0 (top) to 100 (bottom). */
interface Scale {
  readonly y: (value: number) => number;
  readonly ticks: readonly (readonly [number, string])[];
  readonly isLog: boolean;
}

/** Equity against buying and holding, which the reader can hide, with the drawdown below it on the same time axis. */
export function equityChart(record: TrackRecord, clock: ReportClock): string {
  const { timeMs, equity, price, drawdown } = record.curve;
  const firstPrice = price.find((each) => !Number.isNaN(each)) ?? NaN;
  const held = price.map((each) => (each / firstPrice) * record.startingCash);
  const alone = scaleOf(equity, 5);
  const against = scaleOf([...equity, ...held], 5);
  // An account that is barely invested would be a flat line beside the benchmark, which therefore starts hidden.
  const showsHeld = rangeOf(equity) === 0 || rangeOf(price.map(Math.log)) < 20 * rangeOf(equity.map(Math.log));
  const depth = scaleOf(
    drawdown.map((each) => each * 100),
    3,
    "%",
  );
  const zero = depth.y(0).toFixed(2);
  const area = `<polygon points="0,${zero} ${points(
    record,
    drawdown.map((each) => depth.y(each * 100)),
  )} 100,${zero}"/>`;
  const readouts = readoutsOf(
    record,
    (at) => `${clock.full(timeMs[at])}: ${moneyText(equity[at])}, drawdown ${percentText(drawdown[at])}`,
  );
  const own = (scale: Scale): string => line(record, equity.map(scale.y), "own");
  const logNote = (scale: Scale, view: string): string => (scale.isLog ? `<span class="${view}">log scale</span>` : "");
  const legend = [
    '<span class="gain">━ strategy</span>',
    '<span class="loss">━ drawdown</span>',
    logNote(alone, "alone"),
  ];
  const plots = [`<div class="plot alone">${plot(alone, { name: "Equity", shapes: own(alone) })}</div>`];
  if (firstPrice > 0) {
    // The style sheet shows one of the two plots, as the box says, so that it works without a script.
    const box = `<label><input type="checkbox"${showsHeld ? " checked" : ""}><span aria-hidden="true">━ </span>buy and hold</label>`;
    const shapes = line(record, held.map(against.y), "market") + own(against);
    legend.splice(1, 0, box);
    legend.push(logNote(against, "against"));
    plots.push(`<div class="plot against">${plot(against, { name: "Equity against buy and hold", shapes })}</div>`);
  }
  return `<figure data-readouts="${readouts}"><figcaption>${legend.join("")}<output></output></figcaption>
${plots.join("")}<div class="plot low">${plot(depth, { name: "Drawdown", shapes: area })}</div>${timeAxis(record, clock)}</figure>`;
}

/** An instrument's price with the entries and exits of a fair sample of its trades. */
export function tradesChart(record: TrackRecord, symbol: string, clock: ReportClock): string {
  const { timeMs, leadPrice: price = record.curve.price } = record.curve;
  // A trade's average allows for later splits, and the line does not: its first fill lies on the line.
  const fills = record.curve.leadPrice === undefined ? [] : record.fills;
  const entries = new Map(
    fills.map((fill) => [`${fill.timeMs} ${fill.side === "buy" ? "long" : "short"}`, fill.price]),
  );
  const all = [...record.trades, ...record.openTrades].filter(({ instrument }) => instrument === symbol);
  const trades = fairSample(all).map((trade) => ({
    ...trade,
    entryPrice: entries.get(`${trade.entryMs} ${trade.side}`) ?? trade.entryPrice,
    isOpen: record.openTrades.includes(trade),
  }));
  const scale = scaleOf([...price, ...trades.flatMap(({ entryPrice, exitPrice }) => [entryPrice, exitPrice])], 5);
  const y = (value: number): string => scale.y(value).toFixed(2);
  const spans = trades.map(
    (trade) =>
      `<path class="${toneOf(trade)}" d="M${x(record, trade.entryMs)},${y(trade.entryPrice)} ${x(record, trade.exitMs)},${y(trade.exitPrice)}"/>`,
  );
  const markers = trades.map((trade) => {
    const { agent, side, qty, entryMs, exitMs, entryPrice, exitPrice, profit } = trade;
    const title = escapeHtml(
      `${agent}: ${side} ${amountText(qty)}, ${clock.full(entryMs)} to ${clock.full(exitMs)}, ${signed(moneyText(profit))}`,
    );
    const marker = (atMs: number, value: number, sign: string): string =>
      `<b class="${toneOf(trade)}" style="left:${x(record, atMs)}%;top:${y(value)}%" title="${title}">${sign}</b>`;
    return (
      marker(entryMs, entryPrice, side === "long" ? "▲" : "▼") + marker(exitMs, exitPrice, trade.isOpen ? "○" : "●")
    );
  });
  const readouts = readoutsOf(record, (at) => `${clock.full(timeMs[at])}: ${amountText(price[at])}`);
  const shapes = line(record, price.map(scale.y), "market") + spans.join("");
  return `<figure data-readouts="${readouts}"><figcaption><span>▲ long ▼ short ● exit ○ open</span><span class="gain">━ won</span><span class="loss">━ lost</span>${scale.isLog ? "<span>log scale</span>" : ""}<output></output></figcaption>
<div class="plot">${plot(scale, { name: "Price and trades", shapes })}${markers.join("")}</div>${timeAxis(record, clock)}</figure>`;
}

/** Even steps from the worst trade to the best, so that the sample wins as often and as much as all of them. */
function fairSample(trades: readonly RoundTrip[]): RoundTrip[] {
  const byProfit = trades.toSorted((a, b) => a.profit - b.profit);
  if (byProfit.length <= MARKED_TRADES_MAX) return byProfit;
  const step = byProfit.length / MARKED_TRADES_MAX;
  return Array.from({ length: MARKED_TRADES_MAX }, (_, at) => byProfit[Math.floor((at + 0.5) * step)]);
}

function toneOf({ profit }: RoundTrip): string {
  return profit > 0 ? "gain" : "loss";
}

export function plot({ y, ticks }: Scale, { name, shapes }: { name: string; shapes: string }): string {
  const grid = ticks.map(([value, label]) => `<i style="top:${y(value).toFixed(2)}%"><span>${label}</span></i>`);
  return `${grid.join("")}<svg viewBox="0 0 100 100" preserveAspectRatio="none" role="img" aria-label="${name}">${shapes}</svg>`;
}

export function timeAxis(record: TrackRecord, clock: ReportClock): string {
  const labels = clock.ticks().map(([timeMs, label]) => `<span style="left:${x(record, timeMs)}%">${label}</span>`);
  return `<div class="axis">${labels.join("")}</div>`;
}

function line(record: TrackRecord, ys: readonly number[], role: "market" | "own"): string {
  return `<polyline class="${role}" points="${points(record, ys)}"/>`;
}

function points(record: TrackRecord, ys: readonly number[]): string {
  return ys
    .map((y, at) => (Number.isFinite(y) ? `${x(record, record.curve.timeMs[at])},${Math.round(y * 10) / 10} ` : ""))
    .join("");
}

export function x({ startMs, endMs }: TrackRecord, timeMs: number): number {
  return Math.round((10_000 * (timeMs - startMs)) / (endMs - startMs || 1)) / 100;
}

/** The texts that appear under the pointer, at even steps of time. */
export function readoutsOf(
  { curve, startMs, endMs }: TrackRecord,
  textAt: (point: number) => string,
  timeMs: readonly number[] = curve.timeMs,
): string {
  let point = 0;
  return Array.from({ length: READOUTS_MAX + 1 }, (_, step) => {
    while (timeMs[point + 1] <= startMs + ((endMs - startMs) * step) / READOUTS_MAX) point++;
    return textAt(point);
  }).join("|");
}

function extremes(values: readonly number[]): [number, number] {
  const known = values.filter(Number.isFinite);
  return known.length === 0 ? [0, 0] : [Math.min(...known), Math.max(...known)];
}

function rangeOf(values: readonly number[]): number {
  const [low, high] = extremes(values);
  return high - low;
}

export function scaleOf(values: readonly number[], ticksMax: number, unit = ""): Scale {
  const [low, high] = extremes(values);
  if (high - low <= 1e-12 * Math.abs(high))
    return { y: () => 50, ticks: [[low, amountText(low) + unit]], isLog: false };
  const isLog = low > 0 && high > 5 * low;
  const warp = isLog ? Math.log : Number;
  const y = (value: number): number => 3 + (94 * (warp(high) - warp(value))) / (warp(high) - warp(low));
  if (isLog) {
    const round = roundNumbers(low, high);
    const kept = round.filter((_, index) => index % Math.ceil(round.length / (ticksMax + 2)) === 0);
    return { y, isLog, ticks: kept.map((value) => [value, amountText(value)]) };
  }
  const [step] = roundNumbers((high - low) / ticksMax, high - low);
  const decimals = Math.max(0, -Math.floor(Math.log10(step) + 1e-9));
  const ticks: [number, string][] = [];
  for (let count = Math.ceil(low / step); count * step <= high; count++)
    ticks.push([count * step, numberText(count * step, decimals) + unit]);
  return { y, isLog, ticks };
}

/** 1, 2, 5, 10, 20 and so on, within a positive range. */
function roundNumbers(low: number, high: number): number[] {
  const numbers: number[] = [];
  for (let power = Math.floor(Math.log10(low)); 10 ** power <= high; power++)
    numbers.push(...[1, 2, 5].map((digit) => digit * 10 ** power));
  return numbers.filter((value) => value >= low && value <= high);
}
