import type { OwnHandlers } from "../../src/agents/define-agent.ts";
import { defineAgent } from "../../src/agents/define-agent.ts";
import type { Market } from "../../src/agents/market.ts";
import type { AgentFactory, RunningAgent } from "../../src/agents/port.ts";
import type { BarSettings } from "../../src/agents/strategy/bar-settings.ts";
import { onBarsOf } from "../../src/agents/strategy/declared-agent.ts";
import { CandleDesk } from "../../src/testing/desk/candle-desk.ts";
import type { Prices } from "../../src/testing/strategy-hosts.ts";
import { BAR_MS, inBacktest, inSimulation, START_MS } from "../../src/testing/strategy-hosts.ts";

/** By the number of the close; the first after the start is 1. */
export type Steps = Partial<Record<number, (agent: RunningAgent, ...markets: Market[]) => unknown>>;

export const closeOf = (closeMs: number): number => (closeMs - START_MS) / BAR_MS;

/** A portfolio that takes given steps. */
export function scripted(
  steps: Steps,
  more: OwnHandlers<Record<string, unknown>> = {},
  bars: BarSettings = {},
): AgentFactory {
  const create = defineAgent(({ markets }) => ({
    ...more,
    onBars(agent, closed) {
      more.onBars?.(agent, closed);
      steps[closeOf(closed[0].closeMs)]?.(agent, ...markets);
    },
  }));
  return onBarsOf(create, bars);
}

export function failuresOf({ desk }: Pick<CandleDesk, "desk">): string[] {
  return desk.record.alarms.flatMap((alarm) => (alarm.kind === "agentFailed" ? alarm.message : []));
}

const atExchange =
  (kind: "spot" | "contract") =>
  (agent: AgentFactory, prices: Prices): void => {
    const failures = failuresOf(new CandleDesk(agent, prices, { kind }).start().runTo());
    if (failures.length > 0) throw new Error(failures[0]);
  };

/** Each throws the strategy's first error. Paper trading is the live desk with another connector. */
export const HOSTS = {
  backtest: inBacktest,
  simulation: inSimulation,
  spot: atExchange("spot"),
  contracts: atExchange("contract"),
};
