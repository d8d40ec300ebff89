import { clockText, countText, moneyText, numberText, UNKNOWN } from "../format.ts";
import { activeAlerts, alertText, lastingMarks, markText } from "../deck/alerts.tsx";
import { KillSwitch } from "./kill-switch.tsx";
import { showsResult } from "./navigation.tsx";
import { useFlight } from "../session/flight.ts";
import { Profit } from "../parts/figures.tsx";
import type { AlertView, DeskView, MarkRow, Moment } from "../../src/runs/dashboard/state.ts";
import { type ReactNode, useEffect, useState } from "react";

const MODE_NOTES = {
  SIM: "Nothing here is real",
  BACKTEST: "Prices from a file",
  PAPER: "No real money",
  LIVE: "Real money",
};
const STALE_MS = 3_000;

/** What is at stake now, whichever moment the panels show. Once the run has ended, it follows the timeline. */
export function RunBar(): ReactNode {
  const flight = useFlight();
  const { run, status, live, now: shown, deskIndex, theme, receivedMs, go } = flight;
  if (status.can.includes("list"))
    return (
      <header className="run-bar project">
        <div className="run">
          <h1 className="large">All runs</h1>
          <small>Backtests, sweeps, simulations and desks of this project</small>
        </div>
      </header>
    );
  const now = status.phase === "ended" ? shown : live.now;
  const desk = now.desks.at(deskIndex);
  const speed = {
    loading: "Loading",
    paused: "Paused",
    ended: now === live.now ? "Ended" : "Replay",
    running: status.pace === null ? "Max" : `${status.pace}×`,
  }[status.phase];
  const hasSeed = run.mode === "SIM" || (run.mode === "BACKTEST" && run.isOnBars !== true);
  const inverted = theme === "dark" ? "light" : "dark";
  return (
    <header className="run-bar" data-theme={run.mode === "LIVE" ? inverted : theme}>
      <div className={`mode ${run.mode.toLowerCase()}`}>
        <b className="large">{run.mode}</b>
        <small>{run.isRehearsal === true ? "Play money" : MODE_NOTES[run.mode]}</small>
      </div>
      <div className="run">
        <h1 className="clip prose" title={status.folder}>
          {run.name}
        </h1>
        {now.desks.length > 1 ? (
          <select aria-label="Desk" value={desk?.name} onChange={({ target }) => go({ desk: target.value })}>
            {now.desks.map(({ name }) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        ) : (
          now.markets.length > 0 && (
            <small className="clip">
              {hasSeed && `Seed ${run.seed} · `}
              {countText(run.agents, run.isSwarm === true ? "member" : "agent")}
            </small>
          )
        )}
      </div>
      {status.hasMadeUpPrices === true && run.mode === "BACKTEST" && !showsResult(flight) && (
        <div className="made-up">
          <b className="tag warning">Made-up prices</b>
        </div>
      )}
      {!showsResult(flight) && (
        <>
          <div className="clock">
            <b className="figure">
              {now.markets.length > 0 || run.isOnBars === true ? clockText(run, now.timeNs) : UNKNOWN}
            </b>
            <small>
              {speed}
              {status.phase === "running" && <DataAge receivedMs={receivedMs} />}
            </small>
          </div>
          {desk && <Stakes desk={desk} now={now} />}
          {run.isOnBars === true && desk === undefined && <BacktestProfit now={now} />}
          {run.isOnBars !== true && (desk ?? now.network) && (
            <AlertCount
              alerts={activeAlerts(now, desk)}
              marks={lastingMarks((now === shown ? flight : live).history.marks)}
            />
          )}
        </>
      )}
      {desk && status.can.includes("kill") && <KillSwitch key={desk.name} desk={desk} />}
    </header>
  );
}

function Stakes({ desk, now }: { desk: DeskView; now: Moment }): ReactNode {
  const { run } = useFlight();
  // The last day says little about years of bars, and the account's day little about a part of it.
  const isTotal = run.isOnBars === true || run.capital !== undefined;
  const total = desk.equity === null ? NaN : Number(desk.profit?.total ?? totalProfit(now));
  const profit = isTotal ? String(total) : desk.dayProfit;
  const equity = run.capital === undefined ? desk.equity : String(run.capital + total);
  const percent = (100 * Number(profit)) / (Number(equity) - Number(profit));
  const limit = desk.limits.find((each) => each.scope === "portfolio" && each.limit === "grossExposureMax");
  return (
    <>
      <div className="equity">
        <small>Equity, {desk.asset}</small>
        <b className="large">{moneyText(equity)}</b>
      </div>
      <div className="pnl">
        <small>
          {isTotal ? "Total P&L" : "Day’s P&L at mid"}, {desk.asset}
          {Math.abs(percent) >= 0.005 && Number.isFinite(percent) && ` · ${numberText(percent.toFixed(2))}%`}
        </small>
        <b className="headline">
          <Profit value={profit} />
        </b>
      </div>
      <div className="exposure">
        <small>Gross exposure</small>
        <b>{moneyText(desk.grossExposure)}</b>
        {typeof limit?.share === "number" && <small>{Math.round(limit.share * 100)}% of limit with orders</small>}
      </div>
    </>
  );
}

/** Without a desk: at a backtest's stored end, or in the replay of a swarm, which knows its members' profits by the day. */
function BacktestProfit({ now }: { now: Moment }): ReactNode {
  const { run, live } = useFlight();
  const title = now === live.now ? "Total P&L" : "Members’ P&L at the last day’s end";
  return (
    <div className="pnl">
      <small>{run.currency === undefined ? title : `${title}, ${run.currency}`}</small>
      <b className="headline">
        <Profit value={String(totalProfit(now))} />
      </b>
    </div>
  );
}

function totalProfit({ agents }: Moment): number {
  return agents.reduce((sum, agent) => sum + Number(agent.profit ?? NaN), 0);
}

function AlertCount({ alerts, marks }: { alerts: readonly AlertView[]; marks: readonly MarkRow[] }): ReactNode {
  const texts = [...alerts.map(({ alert, subject }) => alertText(alert, subject)), ...marks.map(markText)];
  return (
    <div className="alerts" role="status">
      <b className={alerts.at(0)?.severity}>{texts.length > 0 ? countText(texts.length, "alert") : "No alerts"}</b>
      {texts.length > 0 && <small className="clip">{texts[0]}</small>}
    </div>
  );
}

function DataAge({ receivedMs }: { receivedMs: number }): ReactNode {
  const [nowMs, setNowMs] = useState(Date.now);
  useEffect(() => {
    const timer = setInterval(() => setNowMs(Date.now()), 500);
    return () => clearInterval(timer);
  }, [receivedMs]);
  const ageMs = Math.max(0, nowMs - receivedMs);
  return <span className={ageMs > STALE_MS ? "warning" : undefined}> · updated {(ageMs / 1e3).toFixed(1)} s ago</span>;
}
