import type { AgentFactory } from "../../agents/port.ts";
import { closeProcesses } from "../host/close-processes.ts";

/** It is no `UserError`, so that no check takes it for a failure of the strategy. */
export class Interrupted extends Error {}

/** Lets Ctrl-C end a rerun, which never returns to the event loop. */
export interface Interruption {
  readonly signal: AbortSignal;
  /** At Ctrl-C the work ends wherever it is, and none of its `finally` blocks runs. @throws {Interrupted} */
  during<Result>(work: () => Result): Promise<Result>;
}

/** Plays a run, or a part of it. @throws {Interrupted} once the processes of the agent are ended */
export async function playInterruptibly<Result>(
  interruption: Interruption | undefined,
  agent: AgentFactory<never>,
  play: () => Result,
): Promise<Result> {
  if (interruption === undefined) return play();
  try {
    return await interruption.during(play);
  } catch (error) {
    if (error instanceof Interrupted) closeProcesses(agent);
    throw error;
  }
}
