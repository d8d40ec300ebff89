import { countText, dateText, errorText, labelText, numberText, percentText } from "../format.ts";
import { credentials, fetchJson } from "../session/api.ts";
import { useFetched } from "../session/fetched.ts";
import { useFlight } from "../session/flight.ts";
import { Panel } from "../parts/panel.tsx";
import { Table } from "../parts/table.tsx";
import { RunCurves } from "./run-curves.tsx";
import { RunDifferences } from "./run-differences.tsx";
import type { ListedRun } from "../../src/runs/dashboard/protocol.ts";
import { type ReactNode, useState } from "react";

const RENEW_MS = 10_000;
const MADE_UP = "Made-up prices";
const SORT_KEYS: Readonly<Record<string, (run: ListedRun) => string | number | undefined>> = {
  Run: ({ name }) => name.toLowerCase(),
  Return: ({ figures }) => figures.totalReturn,
  Sharpe: ({ figures }) => figures.sharpe,
  Drawdown: ({ figures }) => figures.maxDrawdown,
  Trades: ({ figures }) => figures.trades,
  Kind: ({ kind }) => kind,
  "Time, UTC": ({ timeMs }) => timeMs,
  Folder: ({ folder }) => folder,
};

/** Every run of the project, to sort, open and compare. */
export function RunsView(): ReactNode {
  const { value: all, error } = useFetched<ListedRun[]>("api/list", undefined, RENEW_MS);
  const [{ by, isRising }, setOrder] = useState({ by: "Time, UTC", isRising: false });
  const [search, setSearch] = useState("");
  const { address, go } = useFlight();
  // A run that was deleted is no longer among them.
  const ticked = address.ticked?.split("\n") ?? [];
  const chosen = (all ?? []).filter(({ folder }) => ticked.includes(folder)).sort((a, b) => a.timeMs - b.timeMs);
  const choose = (runs: readonly ListedRun[]): void =>
    go({ ticked: runs.map(({ folder }) => folder).join("\n") || undefined });
  const [notice, setNotice] = useState<string>();
  const rows = (all ?? [])
    .filter((run) =>
      `${run.folder} ${run.kind} ${run.detail} ${run.isMadeUp ? MADE_UP : ""}`
        .toLowerCase()
        .includes(search.toLowerCase()),
    )
    .sort((one, other) => {
      const [a, b] = [one, other].map(SORT_KEYS[by]);
      if (a === undefined || b === undefined) return Number(a === undefined) - Number(b === undefined);
      return (Number(a > b) - Number(a < b)) * (isRising ? 1 : -1);
    });
  const open = ({ folder, opens, problem, detail }: ListedRun): void => {
    // The row may have room for only a part of the reason.
    if (opens === null) return setNotice(`${folder}: ${problem ?? detail}`);
    const query = `?run=${encodeURIComponent(folder)}`;
    if (opens === "report") return location.assign(`report${query}`);
    setNotice(`Opening ${folder}…`);
    const visit = ({ url }: { url: string }): void => {
      setNotice(undefined);
      const reachable = url.replace(/\/\/(?:0\.0\.0\.0|\[::\])/, `//${location.hostname}`);
      location.assign(`${reachable}&list=${location.host}`);
    };
    fetchJson<{ url: string }>(`api/open${query}`, { method: "POST", headers: credentials() }).then(
      visit,
      (failure: unknown) => setNotice(errorText(failure)),
    );
  };
  const nameCell = (run: ListedRun): ReactNode => {
    const others = chosen.filter(({ folder }) => folder !== run.folder);
    return (
      <div className="row">
        <input
          type="checkbox"
          aria-label={`Compare ${run.folder}`}
          disabled={run.figures.totalReturn === undefined}
          checked={others.length < chosen.length}
          onChange={({ target }) => choose(target.checked ? [...others, run] : others)}
        />
        <button className="name" onClick={() => open(run)} title={`${run.name}: ${run.problem ?? run.detail}`}>
          <span className="row">
            <b className="clip">{run.name}</b> {run.isRunning && <span className="tag">Running</span>}
          </span>
          <small className="row">
            {run.isMadeUp && <span className="tag warning">{MADE_UP}</span>}{" "}
            <span className={run.problem === null ? "clip" : "clip warning"}>{run.problem ?? run.detail}</span>
          </small>
        </button>
      </div>
    );
  };
  return (
    <>
      {(notice ?? error) && (
        <p className="banner" role="alert">
          {notice ?? error}
        </p>
      )}
      <div className={`view runs ${["single", "compared", "paired"].at(chosen.length) ?? "compared"}`}>
        <Panel title="Runs" note={`${countText(rows.length, "folder")} · Tick some to compare them`}>
          <div className="searchable">
            <input
              type="search"
              aria-label="Search runs"
              placeholder="Name, kind, data or parameter"
              value={search}
              onChange={({ target }) => setSearch(target.value)}
            />
            <Table
              rows={rows}
              rowPx={42}
              order={{
                by,
                isRising,
                onSort: (heading) => setOrder({ by: heading, isRising: heading === by && !isRising }),
              }}
              empty={
                all
                  ? ["No runs", "Backtests, sweeps, simulations and desks appear here."]
                  : ["Loading", "Reading the project’s folders."]
              }
              minor={["Kind", "Sharpe", "Drawdown", "Trades", "Folder"]}
              unitPx={8}
              columns={[
                ["Run", 37, nameCell, "text"],
                [
                  "Return",
                  13,
                  ({ figures }) => (
                    <span
                      className={(figures.totalReturn ?? 0) < 0 ? "loss" : figures.totalReturn ? "gain" : undefined}
                    >
                      {percentText(figures.totalReturn)}
                    </span>
                  ),
                ],
                ["Sharpe", 8, ({ figures }) => numberText(figures.sharpe?.toFixed(2))],
                ["Drawdown", 10, ({ figures }) => percentText(figures.maxDrawdown)],
                ["Trades", 8, ({ figures }) => numberText(figures.trades)],
                ["Time, UTC", 18, ({ timeMs }) => <DayAndTime timeMs={timeMs} />],
                ["Kind", 13, ({ kind }) => <span className="tag">{labelText(kind)}</span>, "text"],
                [
                  "Folder",
                  22,
                  ({ folder }) => (
                    <span className="muted" title={folder}>
                      {folder}
                    </span>
                  ),
                  "text",
                ],
              ]}
            />
          </div>
        </Panel>
        {chosen.length > 0 && <RunCurves runs={chosen} />}
        {chosen.length === 2 && <RunDifferences a={chosen[0].folder} b={chosen[1].folder} />}
      </div>
    </>
  );
}

function DayAndTime({ timeMs }: { timeMs: number }): ReactNode {
  const [day, time] = dateText(timeMs).split(" ");
  return (
    <>
      {day} <small>{time}</small>
    </>
  );
}
