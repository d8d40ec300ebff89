import type { AgentFactory } from "../../agents/port.ts";
import { remoteOf } from "../../agents/strategy/remote/remote-protocol.ts";
import { swarmOf } from "../../loading/inputs/swarm-module.ts";

/** Ends the process of a strategy in Python, or those of a swarm's members. */
export function closeProcesses(agent: AgentFactory<never>): void {
  for (const { create } of swarmOf(agent)?.modules.values() ?? [{ create: agent }]) remoteOf(create)?.close();
}
