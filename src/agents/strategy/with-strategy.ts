import { assert } from "../../core/assert.ts";
import { HANDLER_NAMES } from "../create-agent.ts";
import { HostedAgent } from "../hosted-agent.ts";
import type { Agent, AgentHandlers } from "../port.ts";
import { BarAgent } from "./bar-agent.ts";
import type { DeclaredAgent } from "./declared-agent.ts";
import { RunningStrategy } from "./running-strategy.ts";
import type { Universe } from "./universe.ts";

/** Puts the strategy layer between an agent on bars and its host. Bars reach it through the host's `StrategyPort`. */
export function withStrategy(declared: DeclaredAgent, universe: Universe): AgentHandlers {
  const { handlers } = declared;
  if (!declared.isStrategy)
    return { ...handlers, onStart: (agent) => new BarAgent(hosted(agent), declared, universe).start() };
  let strategy: RunningStrategy | undefined;
  const own = declared.forecasters.length > 0 ? ["onOrder", "onTimer"] : ["onOrder"];
  const names = HANDLER_NAMES.filter((name) => own.includes(name) || handlers[name] !== undefined);
  return {
    ...Object.fromEntries(names.map((name) => [name, (_: Agent, event: unknown) => strategy?.handle(name, event)])),
    onStart: (agent) => {
      strategy = new RunningStrategy(hosted(agent), declared, universe);
      strategy.start();
    },
  };
}

export function hosted(agent: Agent): HostedAgent {
  assert(agent instanceof HostedAgent, "the strategy layer runs on a desk or in a backtest");
  return agent;
}
