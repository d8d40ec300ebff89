import { countText, momentText } from "../format.ts";
import { agentText } from "../member-names.ts";
import { useFlight, type Flight } from "../session/flight.ts";
import { useFetched } from "../session/fetched.ts";
import { useKeys } from "../session/keys.ts";
import { Profit } from "../parts/figures.tsx";
import { Empty, Panel, Tabs } from "../parts/panel.tsx";
import { mainSeries, SeriesChart } from "../parts/series-chart.tsx";
import { useVisibleRows } from "../parts/table.tsx";
import { TradeDetails, tradeTitle } from "./trade-details.tsx";
import { exitReasonText } from "../../src/runs/dashboard/trades/exit-reason-text.ts";
import type { ShownTrade, TradeList, TradeView } from "../../src/runs/dashboard/trades/trade-views.ts";
import { type ReactNode, useEffect, useState } from "react";

const RENEW_MS = 2_000;
const ROW_PX = 50;
/** Pages begin at multiples of this, and reach well beyond the rows in sight on both sides. */
const PAGE_STEP = 100;
const ORDERS = ["Latest", "Best", "Worst"];

/** All trades up to the present, whichever moment the timeline shows. The server sorts, searches and pages them. */
export function TradesView(): ReactNode {
  const flight = useFlight();
  const { run, live, desk, status, address, go } = flight;
  const [order, setOrder] = useState(0);
  const [search, setSearch] = useState("");
  const [leg, setLeg] = useState<{ readonly key: string; readonly at: number }>();
  const [first, setFirst] = useState(0);
  const { member } = address;
  const query = { desk: desk?.name ?? "", order: ORDERS[order].toLowerCase(), search, ...(member && { member }) };
  const { value: list, isFresh, error } = useRenewed<TradeList>("api/trades", { ...query, first: String(first) });

  // It stays out of the address, which only the user changes. A new trade must not replace the one that is being read.
  const [firstKey, setFirstKey] = useState<string>();
  const suggested =
    list !== undefined && isFresh ? (list.trades.find(({ tag }) => tag) ?? list.trades.at(0))?.key : undefined;
  if (firstKey === undefined && suggested !== undefined) setFirstKey(suggested);
  const key = address.trade ?? firstKey;
  const choice = address.trade === undefined && address.fill !== undefined ? fillChoice(flight) : key && { key };
  const ofLeg = leg !== undefined && leg.key === key && { leg: String(leg.at) };
  const chosen = useRenewed<ShownTrade>("api/trade", choice ? { ...query, ...choice, ...ofLeg } : undefined);
  const shown = chosen.error === undefined ? chosen.value : undefined;

  const { ref, indexes, abovePx, belowPx, reveal } = useVisibleRows({ count: list?.count ?? 0, rowPx: ROW_PX });
  const wantedFirst = PAGE_STEP * Math.max(0, Math.floor((indexes.at(0) ?? 0) / PAGE_STEP) - 2);
  if (wantedFirst !== first) setFirst(wantedFirst);
  const tradeAt = (place: number): TradeView | undefined => list?.trades[place - list.first];
  const onPage = list?.trades.findIndex((each) => each.key === (address.trade ?? shown?.trade.key)) ?? -1;
  const current = list !== undefined && onPage >= 0 ? list.first + onPage : (shown?.place ?? -1);
  const select = (place: number): void => {
    const trade = tradeAt(place);
    if (trade !== undefined) go({ trade: trade.key, fill: undefined });
  };
  useKeys({ j: () => select(current + 1), k: () => select(current - 1) });
  useEffect(() => {
    if (current >= 0) reveal(current);
  }, [shown?.trade.key, list === undefined]);
  const rearrange = (change: () => void): void => {
    change();
    ref.current?.scrollTo({ top: 0 });
    setFirstKey(undefined);
  };
  const timeText = (timeMs: number): string => momentText(run, list?.originMs ?? null, timeMs);
  const { curve, members = [] } = list ?? {};
  const curveTitle = status.showsStoredTrades === true ? "P&L as stored" : "P&L over all starts";
  const namesMember = run.isOnBars !== true || run.isSwarm === true || run.agents > 1;
  const problem = error ?? chosen.error;
  return (
    <>
      {list?.problems.map((each) => (
        <p key={each} className="banner">
          {each}
        </p>
      ))}
      <div className={shown ? "view trades" : "view no-trade"}>
        <Panel
          title="Trades"
          note={list && countText(list.count, "trade")}
          tabs={<Tabs labels={ORDERS} selected={order} onSelect={(at) => rearrange(() => setOrder(at))} />}
        >
          <div className="searchable">
            <div className="trade-filter">
              <input
                type="search"
                aria-label="Search trades"
                placeholder="Symbol, tag, exit reason or date"
                value={search}
                onChange={({ target }) => rearrange(() => setSearch(target.value))}
              />
              {namesMember && (members.length > 1 || member !== undefined) && (
                <select
                  aria-label="Member"
                  value={member ?? ""}
                  onChange={({ target }) =>
                    rearrange(() => go({ member: target.value || undefined, trade: undefined, fill: undefined }))
                  }
                >
                  <option value="">Everyone</option>
                  {[...new Set([...members, member ?? []].flat())].map((each) => (
                    <option key={each}>{each}</option>
                  ))}
                </select>
              )}
            </div>
            <div className="scroll" ref={ref}>
              <div style={{ paddingTop: abovePx, paddingBottom: belowPx }}>
                {indexes.map((place) => {
                  const trade = tradeAt(place);
                  if (trade === undefined) return <div key={place} style={{ height: ROW_PX }} />;
                  const { entryMs, exitReason, profit, tag } = trade;
                  const ending = exitReason === undefined ? "(open)" : `→ ${exitReasonText(exitReason)}`;
                  return (
                    <button
                      key={trade.key}
                      className="entry"
                      style={{ height: ROW_PX }}
                      aria-current={place === current}
                      title={`${tradeTitle(trade)}, ${timeText(entryMs)}: ${ownerOf(trade)} ${tag ?? ""} ${ending}`}
                      onClick={() => select(place)}
                    >
                      <span className="row spread">
                        <b className="clip">{tradeTitle(trade)}</b>
                        <Profit value={String(profit)} />
                      </span>
                      <small className="clip">
                        {timeText(entryMs)} {namesMember && ownerOf(trade)}{" "}
                        <span className="muted">
                          {tag} {ending}
                        </span>
                      </small>
                    </button>
                  );
                })}
              </div>
            </div>
          </div>
        </Panel>
        <Panel title={curve ? curveTitle : desk || run.isOnBars === true ? "Equity" : "Price"}>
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
        {shown ? (
          <TradeDetails
            key={`${shown.trade.key} ${shown.leg}`}
            shown={shown}
            owner={namesMember ? ownerOf(shown.trade) : undefined}
            timeText={timeText}
            onLeg={(at) => {
              setLeg({ key: shown.trade.key, at });
              go({ trade: shown.trade.key, fill: undefined });
            }}
          />
        ) : (
          <Panel title="Trade">
            <Empty
              title={
                problem || (list?.count === 0 && status.phase !== "loading") ? "No trade to show" : "Loading the trades"
              }
            >
              {problem ?? "A trade lasts from an agent’s first fill until it is flat again."}
            </Empty>
          </Panel>
        )}
      </div>
    </>
  );
}

function ownerOf({ member, agent }: TradeView): string {
  return member ?? agentText(agent);
}

interface Renewed<Answer> {
  readonly value: Answer | undefined;
  readonly isFresh: boolean;
  readonly error: string | undefined;
}

/** The last answer stays while the next is on its way, and is not fresh then. Without a query there is none. */
function useRenewed<Answer extends object>(path: string, query: Record<string, string> | undefined): Renewed<Answer> {
  const { phase } = useFlight().status;
  const url = query && `${path}?${new URLSearchParams(query).toString()}`;
  const { value, error } = useFetched<Answer>(url, phase, phase === "running" ? RENEW_MS : undefined);
  const [kept, keep] = useState<Answer>();
  if (value && value !== kept) keep(value);
  return { value: query && (value ?? kept), isFresh: value !== undefined, error };
}

/** The fill of the address, as `/api/trade` takes it. A strategy's backtest shows the agents of all symbols under one name. */
function fillChoice({ run, address }: Flight): Record<string, string> {
  const [timeNs, market, ...agent] = (address.fill ?? "").split(" ");
  const { symbol = "", venue = "" } = run.markets.at(Number(market)) ?? {};
  const isAnyones = run.isOnBars === true && run.isSwarm !== true;
  return {
    timeMs: String(Number(timeNs) / 1e6),
    instrument: symbol,
    venue,
    ...(!isAnyones && { agent: agent.join(" ") }),
  };
}
