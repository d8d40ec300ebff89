import { countText, dateText, errorText, labelText, numberText, percentText } from "../format.ts";
import { credentials, fetchJson } from "../session/api.ts";
import { useFetched } from "../session/fetched.ts";
import { Panel } from "../parts/panel.tsx";
import { Table } from "../parts/table.tsx";
import { RunCurves } from "./run-curves.tsx";
import { RunDifferences } from "./run-differences.tsx";
import type { ListedRun } from "../../src/runs/dashboard/protocol.ts";
import { type ReactNode, useState } from "react";

const RENEW_MS = 10_000;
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
  const [chosen, setChosen] = useState<readonly ListedRun[]>([]);
  const [notice, setNotice] = useState<string>();
  const rows = (all ?? [])
    .filter(({ folder, kind, detail }) => `${folder} ${kind} ${detail}`.toLowerCase().includes(search.toLowerCase()))
    .sort((one, other) => {
      const [a, b] = [one, other].map(SORT_KEYS[by]);
      if (a === undefined || b === undefined) return Number(a === undefined) - Number(b === undefined);
      return (Number(a > b) - Number(a < b)) * (isRising ? 1 : -1);
    });
  const open = ({ folder, opens }: ListedRun): void => {
    const query = `?run=${encodeURIComponent(folder)}`;
    if (opens === "report") return location.assign(`report${query}`);
    setNotice(`Opening ${folder}…`);
    const visit = ({ url }: { url: string }): void => {
      setNotice(undefined);
      location.assign(url.replace(/\/\/(?:0\.0\.0\.0|\[::\])/, `//${location.hostname}`));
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
          onChange={({ target }) =>
            setChosen(target.checked ? [...others, run].sort((a, b) => a.timeMs - b.timeMs) : others)
          }
        />
        <button
          className="name"
          disabled={run.opens === null}
          onClick={() => open(run)}
          title={run.problem ?? run.detail}
        >
          <b>{run.name}</b> {run.isRunning && <span className="tag">Running</span>}
          <small className={run.problem === null ? "clip" : "clip warning"}>{run.problem ?? run.detail}</small>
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
              minor={["Sharpe", "Drawdown", "Trades", "Kind", "Folder"]}
              columns={[
                ["Run", 28, nameCell, "text"],
                [
                  "Return",
                  11,
                  ({ figures }) => (
                    <span
                      className={(figures.totalReturn ?? 0) < 0 ? "loss" : figures.totalReturn ? "gain" : undefined}
                    >
                      {percentText(figures.totalReturn)}
                    </span>
                  ),
                ],
                ["Sharpe", 7, ({ figures }) => numberText(figures.sharpe?.toFixed(2))],
                ["Drawdown", 8, ({ figures }) => percentText(figures.maxDrawdown)],
                ["Trades", 7, ({ figures }) => numberText(figures.trades)],
                ["Time, UTC", 20, ({ timeMs }) => dateText(timeMs)],
                ["Kind", 10, ({ kind }) => <span className="tag">{labelText(kind)}</span>, "text"],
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
        {chosen.length > 0 && <RunCurves key={chosen.length} runs={chosen} />}
        {chosen.length === 2 && <RunDifferences a={chosen[0].folder} b={chosen[1].folder} />}
      </div>
    </>
  );
}
