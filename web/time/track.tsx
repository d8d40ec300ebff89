import { axisText, clockText } from "../format.ts";
import { markText } from "../deck/alerts.tsx";
import { useFlight } from "../session/flight.ts";
import { NOW, atTime } from "../session/address.ts";
import { SeriesChart, hasEquity, mainSeries } from "../parts/series-chart.tsx";
import { type ReactNode, useMemo } from "react";

const STEPS = 1_800;
const AXIS_PARTS = 6;

/** The whole run in one strip: equity, fills and marks, under a slider. */
export function Track({ timeNs }: { timeNs: number }): ReactNode {
  const { run, live, status, deskIndex, market, go } = useFlight();
  const { points, marks } = live.history;
  const isOpenEnded = run.mode === "PAPER" || run.mode === "LIVE";
  const spanNs = Math.max(1, live.now.timeNs, isOpenEnded ? 0 : run.durationNs);
  const percent = (ns: number): string => `${(ns / spanNs) * 100}%`;
  const isEquity = hasEquity(live);
  const data = useMemo(() => mainSeries(live, { deskIndex, market }), [points, deskIndex, market]);
  const ticks = (count: "buys" | "sells", top: number): string =>
    points
      .filter((point) => point[count] > 0)
      .map((point) => `M${Math.round((point.timeNs / spanNs) * STEPS)} ${top}v6`)
      .join("");
  const scrub = (step: number): void => {
    const targetNs = (step / STEPS) * spanNs;
    go(targetNs >= live.now.timeNs ? NOW : atTime(targetNs));
  };
  const current = marks.findLast(
    (mark) => mark.hasAlert !== true && mark.timeNs <= timeNs && timeNs <= (mark.endNs ?? Infinity),
  );
  return (
    <div className="track">
      <div className="curve">
        <SeriesChart
          label={isEquity ? "Equity over the run" : "Price over the run"}
          data={data}
          spanNs={spanNs}
          colour={isEquity ? "gain" : "market"}
        />
      </div>
      <svg className="marks" aria-hidden viewBox={`0 0 ${STEPS} 58`} preserveAspectRatio="none">
        <path className="buy" d={ticks("buys", 42)} />
        <path className="sell" d={ticks("sells", 50)} />
        {marks.map((mark) => (
          <rect
            key={mark.id}
            className={mark.kind === "kill" || mark.kind === "fault" ? "critical" : "warning"}
            x={percent(mark.timeNs)}
            width={percent(Math.max(spanNs / 500, (mark.endNs ?? live.now.timeNs) - mark.timeNs))}
            height={mark.kind === "alert" ? 4 : 40}
          />
        ))}
      </svg>
      <div className="future" style={{ left: percent(live.now.timeNs) }} />
      <div className="axis row spread" aria-hidden>
        {Array.from({ length: AXIS_PARTS + 1 }, (_, part) => (
          <small key={part}>{axisText(clockText(run, (spanNs * part) / AXIS_PARTS), spanNs)}</small>
        ))}
      </div>
      <div className="cursor" style={{ left: percent(timeNs) }} />
      <b className="flag clip" style={{ left: percent(timeNs), translate: percent(-timeNs) }}>
        {clockText(run, timeNs)}
        {current && ` · ${markText(current)}`}
      </b>
      {status.can.includes("seek") && (
        <input
          type="range"
          aria-label="Time"
          aria-valuetext={clockText(run, timeNs)}
          max={STEPS}
          value={Math.round((timeNs / spanNs) * STEPS)}
          onChange={({ target }) => scrub(target.valueAsNumber)}
        />
      )}
    </div>
  );
}
