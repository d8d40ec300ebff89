import { UNKNOWN, labelText, moneyText, numberText, scopeText } from "../format.ts";
import { KillProgress } from "../shell/kill-switch.tsx";
import { StrategiesPanel } from "./strategies.tsx";
import { limitAmountText, limitTitle, shownLimits } from "./limit-text.ts";
import { blockTexts } from "../shell/desk-banners.tsx";
import { LimitDialog } from "./limit-dialog.tsx";
import type { DeskView, LimitView } from "../../src/runs/dashboard/state.ts";
import { useFlight } from "../session/flight.ts";
import { SeriesChart, sampled } from "../parts/series-chart.tsx";
import { Table } from "../parts/table.tsx";
import { Empty, Panel } from "../parts/panel.tsx";
import { FactList, Meter, Profit } from "../parts/figures.tsx";
import { type ReactNode, useMemo, useState } from "react";
import { ForecastsPanel } from "./forecasts.tsx";

export function RiskView(): ReactNode {
  const {
    desk,
    deskIndex,
    status,
    run,
    history: { points },
  } = useFlight();
  const [edited, setEdited] = useState<LimitView>();
  const equity = useMemo(() => sampled(points, (point) => point.equity[deskIndex]), [points, deskIndex]);
  const drawdown = useMemo(() => {
    let peak = -Infinity;
    return sampled(points, (point) => {
      const value = point.equity[deskIndex];
      if (value === null) return null;
      peak = Math.max(peak, value);
      return value - peak;
    });
  }, [points, deskIndex]);
  if (desk === undefined) return null;
  // A backtest on bars has no kill switch, and no strategies to switch.
  const isOnBars = run.isOnBars === true;
  const isPart = run.capital !== undefined && !isOnBars;
  const accountNote = isPart ? `Whole account, ${desk.asset}` : desk.asset;
  return (
    <div className={isOnBars ? "view risk-on-bars" : "view risk"}>
      <Panel title="Limits" note="Tightest first">
        <Table
          rows={shownLimits(desk).toSorted((a, b) => (b.share ?? -1) - (a.share ?? -1))}
          rowPx={42}
          empty={[
            "No limits",
            isOnBars ? "Set them with --limit." : "Set them under the desk’s limits in the scenario.",
          ]}
          minor={["Use", "Used"]}
          columns={[
            [
              "Limit",
              4,
              (limit) => (
                <>
                  <b>{limitTitle(limit)}</b>
                  <small>{scopeText(limit)}</small>
                </>
              ),
              "text",
            ],
            [
              "Use",
              3,
              ({ share }) => (share === null ? <small>Checked on each order</small> : <Meter share={share} />),
              "text",
            ],
            ["Used", 2, (limit) => limitAmountText(limit, limit.used)],
            [
              "Allowed",
              2.6,
              (limit) =>
                status.can.includes("limit") ? (
                  <button className="button" title="Change this limit" onClick={() => setEdited(limit)}>
                    {limitAmountText(limit, limit.max)}
                  </button>
                ) : (
                  limitAmountText(limit, limit.max)
                ),
            ],
            [
              "Headroom",
              2,
              ({ share }) => (share === null ? UNKNOWN : <b>{(Math.max(0, 1 - share) * 100).toFixed(1)}%</b>),
            ],
          ]}
        />
        {edited && <LimitDialog desk={desk.name} edited={edited} onClose={() => setEdited(undefined)} />}
      </Panel>
      {!isOnBars && <StoppedPanel desk={desk} />}
      <Panel title="Exposure" note={desk.asset}>
        <FactList
          facts={{
            Gross: moneyText(desk.grossExposure),
            ...Object.fromEntries(
              (desk.venueExposures ?? []).map(({ venue, gross }) => [`at ${venue}`, moneyText(gross)]),
            ),
            Net: moneyText(desk.netExposure),
            [isPart ? "Account’s equity" : "Equity"]: moneyText(desk.equity),
            [isPart ? "Account’s P&L today" : "Day’s P&L"]: <Profit value={desk.dayProfit} />,
            [isPart ? "Account’s drawdown" : "Drawdown"]: moneyText(desk.drawdown),
          }}
        />
      </Panel>
      <Panel title="Equity" note={accountNote}>
        <SeriesChart label="Equity over time" data={equity} />
      </Panel>
      <Panel title="Drawdown" note={accountNote}>
        <SeriesChart label="Drawdown over time" data={drawdown} colour="loss" />
      </Panel>
      <Panel title="Denials by reason">
        <Table
          rows={Object.entries(desk.denials).sort(([, a], [, b]) => b - a)}
          empty={["No denials", "Orders that the risk stage refuses are counted here."]}
          columns={[
            ["Reason", 3, ([reason]) => labelText(reason), "text"],
            ["Orders", 1, ([, count]) => numberText(count)],
          ]}
        />
      </Panel>
      {!isOnBars && <StrategiesPanel desk={desk} />}
      {desk.forecasts && <ForecastsPanel forecasts={desk.forecasts} />}
    </div>
  );
}

function StoppedPanel({ desk }: { desk: DeskView }): ReactNode {
  const flight = useFlight();
  return (
    <Panel title="Stopped">
      {desk.kills.length === 0 && desk.blocks === undefined ? (
        <Empty title="Nothing is stopped">Whatever holds orders back appears here.</Empty>
      ) : (
        <div className="stack stopped">
          {desk.kills.map((kill) => (
            <KillProgress key={`${kill.scope} ${kill.name} ${kill.grade} ${kill.by}`} kill={kill} />
          ))}
          {blockTexts(flight, desk.blocks ?? []).map((text) => (
            <p key={text}>{text}</p>
          ))}
        </div>
      )}
    </Panel>
  );
}
