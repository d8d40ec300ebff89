import { axisText, clockText, numberText } from "../format.ts";
import { type Flight, useFlight } from "../session/flight.ts";
import { cssToken, lineColour, lineDash } from "./drawing.ts";
import type { DashboardState, Row } from "../../src/runs/dashboard/state.ts";
import { type ReactNode, useEffect, useRef, useState } from "react";
import UPlot from "uplot";

/** The equity, or the price in a run that has none. */
export function mainSeries(
  state: DashboardState,
  { deskIndex, market }: Pick<Flight, "deskIndex" | "market">,
): UPlot.AlignedData {
  return hasEquity(state) ? equitySeries(state, deskIndex) : priceSeries(state, market);
}

/** False for a market without a desk. A swarm's backtest has no desk either, but has an equity. */
export function hasEquity({ run, now }: DashboardState): boolean {
  return now.desks.length > 0 || run.isOnBars === true;
}

export function equitySeries({ run: { capital }, history }: DashboardState, deskIndex: number): UPlot.AlignedData {
  if (capital === undefined) return sampled(history.points, ({ equity }) => equity[deskIndex] ?? equity[0]);
  return sampled(history.points, ({ profits }) =>
    profits.reduce<number>((sum, profit) => sum + (profit ?? 0), capital),
  );
}

export function priceSeries({ run, history }: DashboardState, market: number): UPlot.AlignedData {
  return sampled(
    history.bars.filter((bar) => bar.market === market),
    ({ close }) => close * Number(run.markets[market].tick),
  );
}

export function sampled<T extends Row>(points: readonly T[], value: (point: T) => number | null): UPlot.AlignedData {
  return [points.map(({ timeNs }) => timeNs), points.map(value)];
}

/**
 * Plots one or two series over the run's time; the second is dashed, unless `second` gives its colour.
 * With the colour "each", any number in those of `lineColour`.
 * With `spanNs` it has no axes and that width.
 */
export function SeriesChart({
  label,
  data,
  colour = "gain",
  second,
  spanNs,
  timeText,
}: {
  label: string;
  data: UPlot.AlignedData;
  colour?: string;
  second?: string;
  spanNs?: number;
  timeText?: (timeNs: number) => string;
}): ReactNode {
  const {
    live: { run },
    theme,
  } = useFlight();
  const ref = useRef<HTMLDivElement>(null);
  const [plot, setPlot] = useState<UPlot>();
  const hasAxes = spanNs === undefined;
  useEffect(() => {
    const element = ref.current;
    if (element === null) return undefined;
    const axis = {
      show: hasAxes,
      stroke: cssToken("text-3"),
      font: `11px ${cssToken("font")}`,
      grid: { stroke: cssToken("line"), width: 1 },
      ticks: { show: false },
    };
    const lines =
      colour === "each"
        ? data.map((_, index) => ({
            stroke: cssToken(lineColour(index)),
            dash: lineDash(index).map((px) => px * devicePixelRatio),
            spanGaps: true,
          }))
        : [
            { stroke: cssToken(colour), fill: `${cssToken(colour)}22` },
            second === undefined ? { stroke: cssToken("text"), dash: [5, 3] } : { stroke: cssToken(second) },
          ];
    const created = new UPlot(
      {
        width: element.clientWidth,
        height: element.clientHeight,
        legend: { show: false },
        ...(hasAxes && { padding: [null, null, null, 36] }),
        cursor: { show: false },
        scales: { x: { time: false } },
        axes: [
          {
            ...axis,
            size: 26,
            space: run.isOnBars === true || timeText ? 110 : 80,
            incrs: TIME_STEPS_NS,
            values: ({ scales: { x } }, times) =>
              times.map((ns) => axisText(timeText?.(ns) ?? clockText(run, ns), Number(x.max) - Number(x.min))),
          },
          { ...axis, side: 1, size: 76, values: (_, values) => values.map(numberText) },
        ],
        series: [
          {},
          ...lines.slice(0, data.length - 1).map((line) => ({ ...line, width: 1.5, points: { show: false } })),
        ],
      },
      undefined,
      element,
    );
    const observer = new ResizeObserver(() =>
      created.setSize({ width: element.clientWidth, height: element.clientHeight }),
    );
    observer.observe(element);
    setPlot(created);
    return () => {
      observer.disconnect();
      created.destroy();
    };
  }, [run.startNs, run.barNs, run.isOnBars, theme, colour, second, hasAxes, data.length]);
  useEffect(() => {
    plot?.setData(data);
    if (spanNs !== undefined) plot?.setScale("x", { min: 0, max: spanNs });
  }, [plot, data, spanNs]);
  return <div className="chart" ref={ref} role="img" aria-label={label} />;
}

const TIME_STEPS_NS = [
  1, 5, 15, 30, 60, 120, 300, 600, 1_800, 3_600, 10_800, 21_600, 86_400, 604_800, 2_592_000, 7_889_400, 31_557_600,
  63_115_200, 94_672_800, 157_788_000, 631_152_000,
].map((seconds) => seconds * 1e9);
