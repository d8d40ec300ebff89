import { formatDuration } from "../../core/duration.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import type { MarketState, RunState } from "../events/run-state.ts";
import type { Chart } from "./chart.ts";
import { POINTS_MAX } from "./chart.ts";

/** How long the bars of a chart may last, and how many there are at least, where the run has as many samples. */
const BAR_LENGTHS: readonly Nanos[] = [1, 5, 15, 60].map((seconds) => seconds * NS_PER_SECOND);
const BARS_MIN = 60;

/** Prices, spread and volume of a market over the run. */
export function marketCharts(state: RunState, market: MarketState): readonly Chart[] {
  const intervalNs = state.sampleIntervalNs;
  const { symbol, venue, bidTicks, askTicks, volumeLots } = market.samples;
  if (bidTicks.length === 0) return [];
  const { tick, lot } = market;
  const quote = state.assets[market.quoteAsset].code;
  const step = Math.max(1, Math.ceil(bidTicks.length / POINTS_MAX));
  const picked = Array.from({ length: Math.floor(bidTicks.length / step) }, (_, index) => (index + 1) * step - 1);
  const secondsOf = (sample: number): number => (state.startNs + (sample + 1) * intervalNs) / NS_PER_SECOND;
  const price = (ticks: number): number | null => (ticks === 0 ? null : ticks * Number(tick));
  const perBar = Math.max(step, Math.round(barNs(bidTicks.length * intervalNs) / intervalNs));
  const bars = Array.from({ length: Math.floor(volumeLots.length / perBar) }, (_, index) => (index + 1) * perBar - 1);
  const subject = `${symbol} at ${venue}`;
  return [
    {
      subject,
      title: `${symbol}: best bid and ask`,
      unit: quote,
      kind: "lines",
      fromZero: false,
      labels: ["bid", "ask"],
      seconds: picked.map(secondsOf),
      series: [picked.map((sample) => price(bidTicks[sample])), picked.map((sample) => price(askTicks[sample]))],
    },
    {
      subject,
      title: `${symbol}: spread`,
      unit: quote,
      kind: "lines",
      fromZero: true,
      labels: ["spread"],
      seconds: picked.map(secondsOf),
      series: [
        picked.map((sample) =>
          bidTicks[sample] === 0 || askTicks[sample] === 0 ? null : price(askTicks[sample] - bidTicks[sample]),
        ),
      ],
    },
    {
      subject,
      title: `${symbol}: volume each ${formatDuration(perBar * intervalNs)}`,
      unit: "",
      kind: "bars",
      fromZero: true,
      labels: ["volume"],
      seconds: bars.map(secondsOf),
      series: [bars.map((sample) => (volumeLots[sample] - (volumeLots[sample - perBar] ?? 0)) * Number(lot))],
    },
  ];
}

/** The longest bars of which there are enough. */
function barNs(durationNs: Nanos): Nanos {
  return BAR_LENGTHS.findLast((lengthNs) => durationNs / lengthNs >= BARS_MIN) ?? BAR_LENGTHS[0];
}
