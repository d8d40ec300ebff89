import type { AgentFactory, AgentHandlers, AgentSetup, Fill, OrderEvent, RunningAgent } from "./port.ts";
import type { Indicators } from "./strategy/indicators/declare-indicators.ts";
import type { PlainFill, PlainReport } from "./strategy/strategy-calls.ts";
import type { Model } from "./models/with-models.ts";

export interface OwnSetup<Parameters> extends AgentSetup<Parameters> {
  /** Declares indicators, which makes the agent a strategy. Call it here, not in a handler. */
  readonly indicators: Indicators;
  /** Those of the file's `export const models`. */
  readonly models: Readonly<Record<string, Model>>;
}

export interface OwnHandlers<State> extends AgentHandlers<RunningAgent<State>> {
  onOrder?(agent: RunningAgent<State>, event: OrderEvent & PlainReport): void;
  onFill?(agent: RunningAgent<State>, fill: Fill & PlainFill): void;
}

/**
 * Marks a file's default export as an agent. The function is called once for each agent that the scenario asks for.
 * It returns the handlers, and each handler gets a {@linkcode RunningAgent} to trade with.
 * @example
 * export const bars = { interval: "1d" };
 *
 * export default defineAgent(({ market, indicators }) => {
 *   const fast = indicators.ema(10);
 *   const slow = indicators.ema(30);
 *   return {
 *     onBar(agent) {
 *       if (fast.crossedAbove(slow)) agent.buy(market, { equity: "50%", exits: { stopLoss: "5%" } });
 *       if (fast.crossedBelow(slow)) agent.close(market);
 *     },
 *   };
 * });
 */
export function defineAgent<Parameters = Readonly<Record<string, unknown>>, State = Record<string, unknown>>(
  create: (setup: OwnSetup<Parameters>) => OwnHandlers<State>,
): AgentFactory<Parameters> {
  return create as AgentFactory<Parameters>;
}
