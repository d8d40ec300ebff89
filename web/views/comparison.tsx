import { clockText, numberText } from "../format.ts";
import { agentText } from "../member-names.ts";
import { useFlight } from "../session/flight.ts";
import { useFetched } from "../session/fetched.ts";
import { SeriesChart, equitySeries, hasEquity, priceSeries } from "../parts/series-chart.tsx";
import { Table } from "../parts/table.tsx";
import { Empty, Panel, Tabs } from "../parts/panel.tsx";
import { Profit } from "../parts/figures.tsx";
import type { DashboardState } from "../../src/runs/dashboard/state.ts";
import { type ReactNode, useMemo, useState } from "react";
import UPlot from "uplot";
import { type MomentPair, useSameMoment } from "../time/same-moment.ts";
import { WhatDiffers } from "../time/what-differs.tsx";
import { ReportPanel } from "./results.tsx";
import { StoredComparison } from "./stored-comparison.tsx";

/** The share by which two curves may begin apart, and still be drawn as amounts. */
const ALIKE_MAX = 0.01;

export function ComparisonView(): ReactNode {
  const {
    address: { other },
    run,
    status,
    go,
  } = useFlight();
  const [tab, setTab] = useState(0);
  const runs = useFetched<string[]>("api/runs", other);
  // A backtest on bars is compared by its files, so nothing is replayed.
  const isStored = run.isOnBars === true;
  const end = useSameMoment(isStored ? undefined : other);
  const hint = `Choose another run above${status.can.includes("fork") ? ", or fork this one" : ""}.`;
  let content = <Notice title="No run chosen" text={runs.error ?? hint} />;
  if (other && tab === 1)
    content = (
      <div className="view pair">
        <ReportPanel title="This run’s report" />
        <ReportPanel title="The other report" run={other} />
      </div>
    );
  else if (other && (isStored || (status.phase === "ended" && end.value?.other.run.isOnBars === true)))
    content = <StoredComparison other={other} />;
  else if (end.value) content = <SideBySide {...end.value} />;
  else if (other)
    content = (
      <Notice title={end.error ? "The run could not be loaded" : "Replaying the other run"} text={end.error ?? other} />
    );
  return (
    <>
      <div className="toolbar row spread">
        <select
          aria-label="Run to compare with"
          value={other ?? ""}
          onChange={({ target }) => go({ other: target.value || undefined })}
        >
          <option value="">Compare with…</option>
          {runs.value?.map((folder) => (
            <option key={folder}>{folder}</option>
          ))}
        </select>
        {status.can.includes("report") && <Tabs labels={["Overview", "Reports"]} selected={tab} onSelect={setTab} />}
      </div>
      {content}
    </>
  );
}

function Notice({ title, text }: { title: string; text: string }): ReactNode {
  return (
    <div className="view single">
      <Panel title="Comparison">
        <Empty title={title}>{text}</Empty>
      </Panel>
    </div>
  );
}

function SideBySide({ own, other }: MomentPair): ReactNode {
  const { deskIndex, market } = useFlight();
  const isEquity = hasEquity(own) && hasEquity(other);
  const [data, heading] = useMemo(() => {
    const series = [own, other].map((state) =>
      isEquity ? equitySeries(state, deskIndex) : priceSeries(state, market),
    );
    const [first, second] = series.map(([, values]) => firstOf(values));
    // Amounts in two currencies, or far apart, would leave one curve flat.
    const isAlike = assetOf(own, deskIndex) === assetOf(other, deskIndex) && Math.abs(second / first - 1) < ALIKE_MAX;
    if (isAlike || !(first > 0 && second > 0)) return [UPlot.join(series), isEquity ? "Equity" : "Price"] as const;
    return [UPlot.join(series.map(inPercent)), isEquity ? "Return, %" : "Price change, %"] as const;
  }, [own.history, other, deskIndex, market]);
  const title = other.run.name === `${own.run.name}-fork` ? "The fork" : "The other run";
  return (
    <>
      {other.status.problems.map((problem) => (
        <p key={problem} className="banner">
          {title}: {problem}
        </p>
      ))}
      <div className="view comparison">
        <Panel title={heading} note={`Solid: this run. Dashed: ${title.toLowerCase()}.`}>
          <SeriesChart label="Both runs over time" data={data} />
        </Panel>
        <WhatDiffers own={own} other={other} title={title} />
        <Standing title="This run" note={own.status.folder} state={own} />
        <Standing title={title} note={other.status.folder} state={other} />
      </div>
    </>
  );
}

function assetOf({ run, now }: DashboardState, deskIndex: number): string | undefined {
  return (now.desks.at(deskIndex) ?? now.desks.at(0))?.asset ?? run.markets.at(0)?.quote;
}

function firstOf(values: UPlot.AlignedData[number]): number {
  return Array.from(values).find((value) => typeof value === "number") ?? NaN;
}

/** The change since the first value. */
function inPercent([times, values]: UPlot.AlignedData): UPlot.AlignedData {
  const first = firstOf(values);
  return [times, Array.from(values, (value) => (typeof value === "number" ? 100 * (value / first - 1) : null))];
}

function Standing({
  title,
  note,
  state,
}: {
  title: string;
  note: string | undefined;
  state: DashboardState;
}): ReactNode {
  const asset = assetOf(state, useFlight().deskIndex);
  return (
    <Panel title={`${title} at ${clockText(state.run, state.now.timeNs)}`} note={note}>
      <Table
        rows={state.now.agents}
        empty={["No agents", "This scenario has no population."]}
        columns={[
          ["Agent", 2, ({ name }) => agentText(name), "text"],
          [asset === undefined ? "P&L" : `P&L, ${asset}`, 2, ({ profit }) => <Profit value={profit} run={state.run} />],
          ["Fills", 1, ({ fills }) => numberText(fills)],
          ["Denied", 1, ({ denied }) => numberText(denied)],
        ]}
      />
    </Panel>
  );
}
