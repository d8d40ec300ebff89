import { clockText, errorText, numberText } from "../format.ts";
import { useFlight } from "../session/flight.ts";
import { fetchJson } from "../session/api.ts";
import { SeriesChart, mainSeries } from "../parts/series-chart.tsx";
import { Table } from "../parts/table.tsx";
import { Empty, Panel } from "../parts/panel.tsx";
import { Profit } from "../parts/figures.tsx";
import type { DashboardState } from "../../src/runs/dashboard/state.ts";
import type { Update } from "../../src/runs/dashboard/protocol.ts";
import { type ReactNode, useEffect, useMemo, useState } from "react";
import UPlot from "uplot";
import { reduce } from "../../src/runs/dashboard/reduce.ts";

export function ComparisonView(): ReactNode {
  const { address } = useFlight();
  const [fork, setFork] = useState<DashboardState | string>();
  useEffect(() => {
    setFork(undefined);
    fetchJson<Update>(`api/fork?key=${encodeURIComponent(address.fork ?? "")}`).then(
      (update) => setFork(reduce(undefined, update)),
      (error: unknown) => setFork(errorText(error)),
    );
  }, [address.fork]);
  if (typeof fork === "object") return <SideBySide fork={fork} />;
  return (
    <div className="view single">
      <Panel title="Comparison">
        <Empty title={fork === undefined ? "Loading the fork" : "The fork could not be loaded"}>{fork}</Empty>
      </Panel>
    </div>
  );
}

function SideBySide({ fork }: { fork: DashboardState }): ReactNode {
  const { live, desk, deskIndex, market, address } = useFlight();
  const data = useMemo(
    () => UPlot.join([live, fork].map((state) => mainSeries(state, { deskIndex, market }))),
    [live.history, fork, deskIndex, market],
  );
  return (
    <div className="view comparison">
      <Panel title={desk ? `Equity, ${desk.asset}` : "Price"} note="Solid: this run. Dashed: the fork.">
        <SeriesChart label="Both runs over time" data={data} />
      </Panel>
      <Standing title="This run" note={live.status.folder} state={live} />
      <Standing title="The fork" note={address.change} state={fork} />
    </div>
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
          ["Agent", 2, ({ name }) => name, "text"],
          ["P&L", 2, ({ profit }) => <Profit value={profit} />],
          ["Fills", 1, ({ fills }) => numberText(fills)],
          ["Denied", 1, ({ denied }) => numberText(denied)],
        ]}
      />
    </Panel>
  );
}
