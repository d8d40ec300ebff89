import { countText, marketText, momentText } from "../format.ts";
import { agentText } from "../member-names.ts";
import { atFill } from "../session/address.ts";
import { useFetched } from "../session/fetched.ts";
import { type Flight, useFlight } from "../session/flight.ts";
import { Empty } from "../parts/panel.tsx";
import { Candles } from "../trades/trade-chart.tsx";
import type { DrawnFill, Levels } from "../trades/chart-series.ts";
import type { AgentView } from "../../src/runs/dashboard/state.ts";
import type { StrategyChart } from "../../src/runs/dashboard/trades/trade-views.ts";
import { type ReactNode, useState } from "react";

const RENEW_MS = 1_000;

/** What a strategy has seen of the selected market up to the moment shown. Give each strategy and market its own key. */
export function StrategyCandles({ agent }: { agent: AgentView }): ReactNode {
  const flight = useFlight();
  const { run, market, go } = flight;
  const { chart, error } = useChart(agent.name);
  if (chart === undefined)
    return (
      <Empty title={error ? "No candles" : "Loading the candles"}>
        {error ?? `They are those of ${agentText(agent.name)}.`}
      </Empty>
    );
  const { candles, exits, originMs } = chart;
  if (candles.length === 0)
    return <Empty title="No candles yet">The strategy waits for its history, or for its first close.</Empty>;
  const warmUp = candles.filter(({ isWarmUp }) => isWarmUp).length;
  return (
    <Candles
      label={`${countText(candles.length, "candle")} of ${marketText(run, market)}, ${warmUp} of them from the warm-up`}
      drawing={{ candles, exits, fills: fillsOf(flight, agent, chart) }}
      levels={levelsOf(flight, agent, chart)}
      timeText={(timeMs) => momentText(run, originMs, timeMs)}
      onFill={({ timeMs }) => go(atFill({ timeNs: timeMs * 1e6, market, agent: chart.agent }))}
    />
  );
}

/** The last answer stays while the next one is on its way, or the desk is silent. */
function useChart(agent: string): { chart: StrategyChart | undefined; error: string | undefined } {
  const { now, market, past, status, address, isSeeking } = useFlight();
  const query = new URLSearchParams({ agent, market: String(market) });
  if (past !== undefined) query.set("timeNs", String(now.timeNs));
  // A moment that is only passed on the way to another is not worth a replay.
  const isWaiting = status.phase === "loading" || (isSeeking && address.play === undefined);
  const isMoving = past === undefined && status.phase === "running";
  const { value, error } = useFetched<StrategyChart>(
    isWaiting ? undefined : `api/chart?${query.toString()}`,
    isMoving ? undefined : String(now.event),
    isMoving ? RENEW_MS : undefined,
  );
  const [kept, keep] = useState<StrategyChart>();
  if (value && value !== kept) keep(value);
  // The candles of another moment must not pass for those of this one.
  return { chart: error !== undefined && past !== undefined ? undefined : (value ?? kept), error };
}

function fillsOf(
  { run, history, market }: Flight,
  { name }: AgentView,
  { agent, candles }: StrategyChart,
): DrawnFill[] {
  const tick = Number(run.markets[market].tick);
  return history.fills
    .filter((fill) => fill.market === market && [name, agent].includes(fill.agent))
    .map(({ timeNs, side, priceTicks }) => ({ timeMs: timeNs / 1e6, side, price: priceTicks * tick }))
    .filter(({ timeMs }) => timeMs >= candles[0].timeMs);
}

function levelsOf({ run, now, desk, market }: Flight, { positionLots }: AgentView, chart: StrategyChart): Levels {
  const priceOf = (ticks: number | null | undefined): number | undefined =>
    typeof ticks === "number" ? ticks * Number(run.markets[market].tick) : undefined;
  const Last = priceOf(now.markets[market].lastTicks);
  // A swarm's backtest has no desk that lists what is held.
  if (desk === undefined) {
    const exits = positionLots[market] === 0 ? undefined : chart.exits.at(-1);
    return { Last, Stop: exits?.stop, "Take-profit": exits?.target };
  }
  const held = desk.holdings?.find((each) => each.agent === chart.agent && each.market === market);
  return {
    Last,
    Entry: priceOf(held?.costTicks),
    Stop: priceOf(held?.stopTicks),
    "Take-profit": priceOf(held?.targetTicks),
  };
}
