import UPlot from "uplot";
import { dateText, durationText, errorText, percentText } from "../format.ts";
import { fetchJson } from "../session/api.ts";
import { lineColour } from "../parts/drawing.ts";
import { Swatch } from "../parts/figures.tsx";
import { Empty, Panel } from "../parts/panel.tsx";
import { SeriesChart } from "../parts/series-chart.tsx";
import type { ListedRun } from "../../src/runs/dashboard/protocol.ts";
import { type ReactNode, useEffect, useMemo, useState } from "react";

type NamedRun = Pick<ListedRun, "folder" | "name" | "detail">;
type Curve = readonly (readonly [timeMs: number, gain: number])[];

/** The returns of some runs in one chart: by date if their periods overlap, and otherwise from their starts. */
export function RunCurves({ runs }: { runs: readonly NamedRun[] }): ReactNode {
  return <FetchedCurves key={JSON.stringify(runs.map(({ folder }) => folder))} runs={runs} />;
}

/** Its runs must stay the same. */
function FetchedCurves({ runs }: { runs: readonly NamedRun[] }): ReactNode {
  const [curves, setCurves] = useState<readonly Curve[]>();
  const [error, setError] = useState<string>();
  useEffect(() => {
    Promise.all(runs.map(({ folder }) => fetchJson<Curve>(`api/curve?run=${encodeURIComponent(folder)}`))).then(
      setCurves,
      (failure: unknown) => setError(errorText(failure)),
    );
  }, []);
  if (curves !== undefined) return <Curves runs={runs} curves={curves} />;
  return (
    <Panel title="Return, %">
      <Empty title={error ? "No curves" : "Loading"}>{error}</Empty>
    </Panel>
  );
}

function Curves({ runs, curves }: { runs: readonly NamedRun[]; curves: readonly Curve[] }): ReactNode {
  const starts = curves.flatMap((curve) => curve.at(0)?.[0] ?? []);
  const firstMs = Math.min(...starts);
  // A simulated market has no date, and begins on the first day of 1970.
  const isByDate =
    Math.abs(firstMs) >= 86_400_000 && curves.every((curve) => (curve.at(-1)?.[0] ?? Infinity) > Math.max(...starts));
  const data = useMemo(
    () =>
      UPlot.join(
        curves.map((curve) => [
          curve.map(([timeMs]) => (timeMs - (isByDate ? firstMs : curve[0][0])) * 1e6),
          curve.map(([, gain]) => 100 * gain),
        ]),
      ),
    [curves, isByDate, firstMs],
  );
  return (
    <Panel title="Return, %" note={isByDate ? "By date" : "From each run’s start"}>
      <div className="legended">
        <div className="row">
          {runs.map(({ folder, name, detail }, index) => (
            <Swatch key={folder} colour={lineColour(index)}>
              {runs.length === 2 && `${"AB"[index]}: `}
              <b>{name}</b>
              {detail && ` ${detail}`}: {percentText(curves[index].at(-1)?.[1])}
            </Swatch>
          ))}
        </div>
        <div>
          <SeriesChart
            label="The returns of the chosen runs"
            colour="each"
            data={data}
            timeText={(timeNs) => (isByDate ? dateText(firstMs + timeNs / 1e6) : durationText(timeNs))}
          />
        </div>
      </div>
    </Panel>
  );
}
