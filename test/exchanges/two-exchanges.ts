// A live desk at the model exchanges X and Y, in simulated time. Ether costs 3,000, and a bar lasts five seconds.
import { defineAgent } from "../../src/agents/define-agent.ts";
import type { AgentFactory } from "../../src/agents/port.ts";
import type { CandleQuestion } from "../../src/agents/strategy/candle-service.ts";
import { onBarsOf } from "../../src/agents/strategy/declared-agent.ts";
import { AGENT_FILE, UnattendedDesk } from "../../src/testing/desk/unattended-desk.ts";
import { parseScenario } from "../../src/world/scenario/parse.ts";
import type { Call } from "../hedges/pair-rig.ts";

const BAR_MS = 5_000;
const START_MS = Date.UTC(2024, 1, 29);

export interface Setting {
  /** By venue. */
  readonly kinds?: readonly ("spot" | "contract")[];
  /** At each venue. */
  readonly symbols?: readonly string[];
  /** Whether X has 6,000 of the budget of 10,000, and Y the rest. */
  readonly isDivided?: boolean;
  /** One for each copy. */
  readonly agents?: readonly object[];
}

/** Makes one call at each close. */
export function scripted(calls: readonly Call[], handler: "onBar" | "onBars" = "onBars"): AgentFactory {
  const strategy = defineAgent(({ markets: [first, second] }) => {
    let step = 0;
    const act = (agent: Parameters<Call>[0]): void => {
      if (!agent.isWarmingUp) calls.at(step++)?.(agent, first, second);
    };
    return { [handler]: act };
  });
  return onBarsOf(strategy, { interval: "5s" });
}

/** It has not started yet. */
export function deskOf(agent: AgentFactory, setting: Setting = {}): UnattendedDesk {
  const { kinds = ["spot", "contract"], symbols = ["ETHUSDT"], isDivided = kinds.length > 1, agents = [{}] } = setting;
  const venues = kinds.map((kind, at) => ({
    name: "XY"[at],
    exchange: `${["okx", "bybit"][at]}${kind === "spot" ? "" : "-perp"}`,
    fees: { makerBps: 10, takerBps: 10 },
    instruments: symbols.map((symbol) => ({
      symbol,
      base: symbol.slice(0, 3),
      quote: "USDT",
      tick: 0.01,
      lot: 0.0001,
    })),
  }));
  const money = { cash: { USDT: 10_000 }, budget: 10_000, ...(isDivided && { division: { X: 6_000, Y: 4_000 } }) };
  const shared = { file: AGENT_FILE, desk: "pair", strategy: "s", ...(kinds.length > 1 && { venues: ["X", "Y"] }) };
  const fields = {
    version: 1,
    name: "s",
    date: "2024-02-29",
    start: "00:00",
    venues,
    desks: [{ name: "pair", ...money, strategies: [{ name: "s", budget: 10_000 }] }],
    agents: agents.map((own, at) => ({ name: `copy${at}`, ...shared, ...own })),
  };
  const rig: UnattendedDesk = new UnattendedDesk({
    kinds,
    agent,
    scenario: parseScenario(JSON.stringify(fields), "s.yaml"),
    serve: (question) => ({ rows: candles(question as CandleQuestion, START_MS + rig.nowNs / 1e6) }),
  });
  return rig;
}

function candles({ fromMs, toMs }: CandleQuestion, nowMs: number): number[][] {
  const rows: number[][] = [];
  for (let openMs = Math.max(fromMs, START_MS - BAR_MS); openMs < toMs && openMs + BAR_MS <= nowMs; openMs += BAR_MS)
    rows.push([openMs, 3_000, 3_000, 3_000, 3_000, 100]);
  return rows;
}
