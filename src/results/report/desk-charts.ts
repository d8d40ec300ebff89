import { NS_PER_SECOND } from "../../core/units.ts";
import type { DeskSeries, RunState } from "../events/run-state.ts";
import type { Chart } from "./chart.ts";
import { POINTS_MAX } from "./chart.ts";

/** What a desk earned and held over the run. */
export function deskCharts(
  { startNs }: RunState,
  { name, samples, strategies, reportingAsset }: DeskSeries,
): readonly Chart[] {
  const step = Math.max(1, Math.ceil(samples.length / POINTS_MAX));
  const points = samples.filter((_, place) => place % step === 0);
  if (points.length < 2) return [];
  const { code, decimals } = reportingAsset;
  const amount = (units: number | null): number | null => (units === null ? null : units / 10 ** decimals);
  const shared = {
    subject: `desk ${name}`,
    unit: code,
    kind: "lines",
    seconds: points.map(({ eventTimeNs }) => (startNs + eventTimeNs) / NS_PER_SECOND),
  } as const;
  return [
    {
      ...shared,
      title: "Profit and loss by strategy",
      fromZero: false,
      labels: strategies,
      series: strategies.map((_, strategy) => points.map(({ profits }) => amount(profits[strategy]))),
    },
    {
      ...shared,
      title: "Held, long and short together",
      fromZero: true,
      labels: ["held"],
      series: [points.map(({ exposure }) => amount(exposure))],
    },
  ];
}
