import { dateText, withTrueMinus } from "../format.ts";
import { useFetched } from "../session/fetched.ts";
import { useFlight } from "../session/flight.ts";
import { Swatch } from "../parts/figures.tsx";
import { Empty, Panel } from "../parts/panel.tsx";
import { SeriesChart } from "../parts/series-chart.tsx";
import { DoubtsPanel, toneOf } from "./doubts.tsx";
import { MemberCurvesPanel, MembersPanel } from "./members.tsx";
import type { RunResult } from "../../src/runs/dashboard/protocol.ts";
import type { ResultSummary } from "../../src/results/performance/result-summary.ts";
import { type ReactNode, useMemo } from "react";
import type UPlot from "uplot";

/** A finished run's summary, as the terminal and the report have it. Nothing is judged here. */
export function ResultView(): ReactNode {
  const { desk, status, live } = useFlight();
  const query = new URLSearchParams(desk && { desk: desk.name }).toString();
  const { value, error } = useFetched<RunResult>(`api/summary?${query}`, status.phase);
  if (value === undefined)
    return (
      <div className="view single">
        <Panel title="Result">
          <Empty title={error ? "No summary" : "Loading the result"}>{error}</Empty>
        </Panel>
      </div>
    );
  const { summary, members } = value;
  const hasMemberCurves = members !== undefined && live.run.isOnBars === true;
  return (
    <div className={hasMemberCurves ? "view result of-swarm" : "view result"}>
      <Headline summary={summary} />
      <CurvePanel summary={summary} />
      <DoubtsPanel summary={summary} />
      {hasMemberCurves && <MemberCurvesPanel members={members} />}
      {hasMemberCurves && <MembersPanel members={members} />}
    </div>
  );
}

function Headline({ summary }: { summary: ResultSummary }): ReactNode {
  const { status, go } = useFlight();
  const { madeUp, verdict, title, period, stamps, figures } = summary;
  return (
    <section className="result-head" aria-label="Result">
      {madeUp !== undefined && <p className="banner prose">{madeUp}</p>}
      <div className="verdict">
        <h2 className={`headline ${toneOf(verdict.level) ?? ""}`}>
          {verdict.text} <span className="large">{verdict.remark}</span>
        </h2>
        <p className="prose foreign">
          <b>{title}</b> <span className="muted">{period}</span>{" "}
          {stamps.map((stamp) => (
            <span key={stamp} className="stamp warning">
              {stamp}
            </span>
          ))}
        </p>
        {status.can.includes("report") && (
          <button className="button" onClick={() => go({ view: "results" })}>
            Full report
          </button>
        )}
      </div>
      <dl>
        {figures.map(({ name, value, limited, held, remark }) => (
          <div key={name}>
            <dt className="muted">{name}</dt>
            <dd>
              <b className="figure">{withTrueMinus(value)}</b>
              <small>{withTrueMinus(remark)}</small>
              {limited !== undefined && <p>With the desk's limits {withTrueMinus(limited)}</p>}
              {held !== undefined && <p>Buy and hold {withTrueMinus(held)}</p>}
            </dd>
          </div>
        ))}
      </dl>
    </section>
  );
}

function CurvePanel({ summary: { curve, benchmark } }: { summary: ResultSummary }): ReactNode {
  const firstMs = curve.timeMs.at(0) ?? 0;
  const hasHeld = curve.held.some((amount) => amount !== null);
  const data = useMemo(
    (): UPlot.AlignedData => [
      curve.timeMs.map((timeMs) => (timeMs - firstMs) * 1e6),
      [...curve.equity],
      [...curve.held],
    ],
    [curve, firstMs],
  );
  return (
    <Panel
      title="Equity"
      note={
        <>
          <Swatch colour="gain">This run</Swatch> {hasHeld && <Swatch colour="market">Buy and hold {benchmark}</Swatch>}
        </>
      }
    >
      <SeriesChart
        label="Equity over the whole run, beside buy and hold"
        data={data}
        second="market"
        timeText={(timeNs) => dateText(firstMs + timeNs / 1e6)}
      />
    </Panel>
  );
}
