import { labelText, numberText, quantityText } from "../format.ts";
import { agentText, symbolOfAgent } from "../member-names.ts";
import { limitAmountText, limitTitle } from "../views/limit-text.ts";
import { useFlight } from "../session/flight.ts";
import { Table } from "../parts/table.tsx";
import { Panel } from "../parts/panel.tsx";
import { Meter, Profit } from "../parts/figures.tsx";
import type { PointRow } from "../../src/runs/dashboard/state.ts";
import { type ReactNode, memo } from "react";

/** Ranks agents by profit: those of the selected desk first, then the rest of the market. */
export function AgentsPanel(): ReactNode {
  const { run, now, history, market, desk, live, status } = useFlight();
  const hasEnded = status.phase === "ended" && now.event >= live.now.event;
  const ranked = now.agents
    .map((agent, index) => ({ ...agent, index }))
    .sort(
      (a, b) => Number(b.desk === desk?.name) - Number(a.desk === desk?.name) || Number(b.profit) - Number(a.profit),
    );
  return (
    <Panel title="Agents" note={desk && run.isOnBars !== true && "The desk’s P&L at exit prices"}>
      <div className="footed">
        <Table
          rows={ranked}
          rowPx={42}
          empty={["No agents", "This scenario has no population."]}
          minor={["Fills", "Denied", "Trend"]}
          unitPx={4}
          columns={[
            [
              "Agent",
              21,
              ({ name, count, isAi, strategy }) => (
                <>
                  <b title={agentText(name)}>
                    {agentText(name)}
                    {count > 1 && ` ×${count}`}
                  </b>{" "}
                  {isAi && <span className="tag">AI</span>}
                  <small className="clip">{symbolOfAgent(name) ?? (strategy !== agentText(name) && strategy)}</small>
                </>
              ),
              "text",
            ],
            ["Trend", 13, ({ index }) => <Sparkline points={history.points} agent={index} />, "text"],
            ["P&L", 19, ({ profit }) => <Profit value={profit} />],
            [
              "Position",
              22,
              ({ positionLots }) => {
                const held = [...positionLots.keys()].filter((each) => positionLots[each] !== 0);
                const shown = held.includes(market) ? market : held.at(0);
                return shown === undefined ? (
                  "Flat"
                ) : (
                  <>
                    {quantityText(run, shown, positionLots[shown])}
                    <small className="clip">
                      {run.markets[shown].symbol}
                      {held.length > 1 && ` +${held.length - 1}`}
                    </small>
                  </>
                );
              },
            ],
            ["Fills", 9, ({ fills }) => numberText(fills)],
            ["Denied", 12, ({ denied }) => numberText(denied)],
            [
              "State",
              18,
              ({ state }) =>
                state === "trading" ? (
                  <span className="muted">{hasEnded ? "Ended" : "Trading"}</span>
                ) : (
                  <span className="warning wrapped">{labelText(state)}</span>
                ),
              "text",
            ],
          ]}
        />
        <NearestLimits />
      </div>
    </Panel>
  );
}

const LIMITS_SHOWN = 3;

/** The limits with the least headroom, in their usual order. */
function NearestLimits(): ReactNode {
  const limits = useFlight().desk?.limits.filter(({ share }) => share !== null) ?? [];
  const nearest = limits.toSorted((a, b) => Number(b.share) - Number(a.share)).slice(0, LIMITS_SHOWN);
  return (
    <div className="row limits">
      {limits
        .filter((each) => nearest.includes(each))
        .map((limit, index) => (
          <div key={index}>
            <small className="clip muted">
              {limitTitle(limit)}
              {limit.scope !== "portfolio" && `, ${agentText(limit.name)}`}
            </small>
            <Meter share={limit.share ?? 0} />
            <small className="clip">
              {limitAmountText(limit, limit.used)} of {limitAmountText(limit, limit.max)}
            </small>
          </div>
        ))}
    </div>
  );
}

const SPARK_POINTS = 101;

const Sparkline = memo(({ points, agent }: { points: readonly PointRow[]; agent: number }): ReactNode => {
  const all = points.map(({ profits }) => profits.at(agent)).filter((profit) => typeof profit === "number");
  const stride = Math.ceil(all.length / SPARK_POINTS);
  const values = all.filter((_, index) => index % stride === 0 || index === all.length - 1);
  if (values.length < 2 || values.every((value) => value === 0)) return null;
  const last = values.length - 1;
  const high = Math.max(0, ...values);
  const line = values.map((value, index) => `${index},${-value}`).join(" ");
  return (
    <svg
      aria-hidden
      className={values[last] < 0 ? "sparkline loss" : "sparkline gain"}
      viewBox={`0 ${-high} ${last} ${high - Math.min(0, ...values) || 1}`}
      preserveAspectRatio="none"
    >
      <polygon points={`0,0 ${line} ${last},0`} />
      <polyline points={line} />
    </svg>
  );
});
