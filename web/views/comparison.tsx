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
  const data = useMemo(() => {
    const series = [own, other].map((state): UPlot.AlignedData => {
      const [times, values] = isEquity ? equitySeries(state, deskIndex) : priceSeries(state, market);
      // Backtests line up by date, other runs by their start.
      const shiftNs = own.run.isOnBars && other.run.isOnBars ? state.run.startNs - own.run.startNs : 0;
      return [Array.from(times, (timeNs) => timeNs + shiftNs), values];
    });
    return UPlot.join(series);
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
        <Panel title={isEquity ? "Equity" : "Price"} note={`Solid: this run. Dashed: ${title.toLowerCase()}.`}>
          <SeriesChart label="Both runs over time" data={data} />
        </Panel>
        <WhatDiffers own={own} other={other} title={title} />
        <Standing title="This run" note={own.status.folder} state={own} />
        <Standing title={title} note={other.status.folder} state={other} />
      </div>
    </>
  );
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
  return (
    <Panel title={`${title} at ${clockText(state.run, state.now.timeNs)}`} note={note}>
      <Table
        rows={state.now.agents}
        empty={["No agents", "This scenario has no population."]}
        columns={[
          ["Agent", 2, ({ name }) => agentText(name), "text"],
          ["P&L", 2, ({ profit }) => <Profit value={profit} />],
          ["Fills", 1, ({ fills }) => numberText(fills)],
          ["Denied", 1, ({ denied }) => numberText(denied)],
        ]}
      />
    </Panel>
  );
}
