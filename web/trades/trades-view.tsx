import { countText, momentText } from "../format.ts";
import { agentText } from "../member-names.ts";
import { useFlight, type Flight } from "../session/flight.ts";
import { useFetched } from "../session/fetched.ts";
import { useKeys } from "../session/keys.ts";
import { Profit } from "../parts/figures.tsx";
import { Empty, Panel, Tabs } from "../parts/panel.tsx";
import { mainSeries, SeriesChart } from "../parts/series-chart.tsx";
import { useVisibleRows } from "../parts/table.tsx";
import { RENEW_MS, TradeDetails, tradeTitle } from "./trade-details.tsx";
import type { TradeList, TradeView } from "../../src/runs/dashboard/trades/trade-views.ts";
import { type ReactNode, useEffect, useMemo, useState } from "react";

const ROW_PX = 50;
const ORDERS = { Latest: 0, Best: -1, Worst: 1 };

/** All trades up to the present, whichever moment the timeline shows. */
export function TradesView(): ReactNode {
  const flight = useFlight();
  const { run, live, desk, status, address, go } = flight;
  const path = `api/trades?desk=${encodeURIComponent(desk?.name ?? "")}`;
  const { value: list, error } = useFetched<TradeList>(
    path,
    status.phase,
    status.phase === "running" ? RENEW_MS : undefined,
  );
  const [order, setOrder] = useState(0);
  const [search, setSearch] = useState("");
  const trades = useMemo(
    () =>
      (list?.trades ?? [])
        .filter(({ agent, instrument, side, tag = "", exitReason = "open" }) =>
          `${agent} ${instrument} ${side} ${tag} ${exitReason}`.toLowerCase().includes(search.toLowerCase()),
        )
        .sort((a, b) => Object.values(ORDERS)[order] * (a.profit - b.profit)),
    [list, order, search],
  );
  const trade =
    list?.trades.find(({ key }) => key === address.trade) ??
    (address.fill === undefined ? (trades.find(({ tag }) => tag) ?? trades.at(0)) : tradeOfFill(trades, flight));
  const { ref, indexes, abovePx, belowPx, reveal } = useVisibleRows({ count: trades.length, rowPx: ROW_PX });
  const current = trades.findIndex(({ key }) => key === trade?.key);
  const select = (index: number): void => {
    if (index in trades) go({ trade: trades[index].key, fill: undefined });
  };
  useKeys({ j: () => select(current + 1), k: () => select(current - 1) });
  useEffect(() => {
    if (current < 0) return;
    reveal(current);
    // A new trade must not replace the one that is being read.
    select(current);
  }, [trade?.key]);
  const timeText = (timeMs: number): string => momentText(run, list?.originMs ?? null, timeMs);
  const curve = list?.curve;
  const replayedTitle = run.isOnBars === true ? "P&L of the swarm" : "P&L over all starts";
  const curveTitle = status.showsStoredTrades === true ? "P&L as stored" : replayedTitle;
  return (
    <>
      {list?.problems.map((problem) => (
        <p key={problem} className="banner">
          {problem}
        </p>
      ))}
      <div className={trade ? "view trades" : "view no-trade"}>
        <Panel
          title="Trades"
          note={countText(trades.length, "trade")}
          tabs={<Tabs labels={Object.keys(ORDERS)} selected={order} onSelect={setOrder} />}
        >
          <div className="searchable">
            <input
              type="search"
              aria-label="Search trades"
              placeholder="Agent, symbol, tag or exit reason"
              value={search}
              onChange={({ target }) => setSearch(target.value)}
            />
            <div className="scroll" ref={ref}>
              <div style={{ paddingTop: abovePx, paddingBottom: belowPx }}>
                {indexes.map((index) => {
                  const { key, agent, entryMs, exitReason, profit, tag } = trades[index];
                  return (
                    <button
                      key={key}
                      className="entry"
                      style={{ height: ROW_PX }}
                      aria-current={index === current}
                      onClick={() => select(index)}
                    >
                      <span className="row spread">
                        <b className="clip">{tradeTitle(trades[index])}</b>
                        <Profit value={String(profit)} />
                      </span>
                      <small className="clip">
                        {timeText(entryMs)} {(run.isOnBars !== true || run.agents > 1) && agentText(agent)}{" "}
                        <span className="muted">
                          {tag} {exitReason === undefined ? "(open)" : `→ ${exitReason}`}
                        </span>
                      </small>
                    </button>
                  );
                })}
              </div>
            </div>
          </div>
        </Panel>
        <Panel title={curve ? curveTitle : desk ? "Equity" : "Price"}>
          {list && (
            <SeriesChart
              label="The whole run"
              timeText={(timeNs) => timeText(timeNs / 1e6)}
              data={
                curve
                  ? [curve.map(([timeMs]) => timeMs * 1e6), curve.map(([, profit]) => profit)]
                  : mainSeries(live, flight)
              }
            />
          )}
        </Panel>
        {trade ? (
          <TradeDetails key={trade.key} trade={trade} timeText={timeText} />
        ) : (
          <Panel title="Trade">
            <Empty title={error || (list && status.phase !== "loading") ? "No trade to show" : "Loading the trades"}>
              {error ?? "A trade lasts from an agent’s first fill until it is flat again."}
            </Empty>
          </Panel>
        )}
      </div>
    </>
  );
}

/** The trade of that agent and market which is nearest in time: a desk hears of a fill later than the venue dates it. */
function tradeOfFill(trades: readonly TradeView[], { run, address }: Flight): TradeView | undefined {
  const [timeNs, market, ...agent] = (address.fill ?? "").split(" ");
  const { symbol, venue } = run.markets.at(Number(market)) ?? {};
  const timeMs = Number(timeNs) / 1e6;
  const distanceOf = ({ entryMs, exitMs }: TradeView): number => Math.max(0, entryMs - timeMs, timeMs - exitMs);
  return trades
    .filter(
      (each) =>
        each.instrument === symbol &&
        (run.isOnBars === true || each.venue === venue) &&
        ((run.isOnBars === true && run.agents === 1) || each.agent === agent.join(" ")),
    )
    .sort((a, b) => distanceOf(a) - distanceOf(b))
    .at(0);
}
