import type { AgentStop, Isolation } from "../agents/guard/isolation.ts";
import { messageOf, wakeUpCall } from "../agents/guard/isolation.ts";
import { ActorFailure } from "../kernel/actor-failure.ts";
import type { Driver } from "../kernel/driver.ts";
import type { Kernel } from "../kernel/kernel.ts";
import type { Desk } from "../desk-host/desk.ts";
import type { AgentMakerOptions } from "./agent-maker.ts";

/** An agent that the run went on without. */
export interface SetAside {
  readonly failure: ActorFailure;
  readonly reason: string;
}

/** The agents of a world that were set aside. */
export class AgentFailures {
  readonly setAside: SetAside[] = [];
  readonly stops: AgentStop[] = [];
  /** Users' agents that have read a later value of the fundamental. */
  readonly lookedAhead = new Set<string>();
  onSetAside: ((agent: SetAside) => void) | undefined;
  onStop: ((stop: AgentStop) => void) | undefined;
  /** Takes wake-up calls. A replay has none: they are in its journal. */
  driver: Driver | undefined;

  /** The options with which the guards of a world's agents report here. */
  connect(
    { kernel, desks }: { readonly kernel: Kernel; readonly desks: readonly Desk[] },
    isolation: Isolation | undefined,
  ): Pick<AgentMakerOptions, "isolation" | "onSetAside" | "onSlow" | "onLookAhead"> {
    const onStop = (stop: AgentStop): void => {
      this.stops.push(stop);
      this.onStop?.(stop);
    };
    const onFailedIdle = (agent: string): void => {
      const host = desks.find(({ options }) => options.roster.agents.includes(agent))?.name ?? agent;
      this.driver?.hand?.(kernel.find(host), wakeUpCall(agent));
    };
    return {
      isolation: isolation && { ...isolation, onStop, onFailedIdle },
      onLookAhead: (agent) => void this.lookedAhead.add(agent),
      onSlow: () => kernel.pause(),
      onSetAside: (actor, event, error) => {
        const reason = messageOf(error);
        const cause = error instanceof Error ? error : reason;
        const failure = new ActorFailure({ actor, event, timeNs: kernel.nowNs, sequence: kernel.events, cause });
        this.setAside.push({ failure, reason });
        this.onSetAside?.({ failure, reason });
        for (const { options, observers } of desks) {
          const agent = options.roster.agents.indexOf(actor);
          // A supervisor raises the alarm itself.
          if (agent >= 0 && options.supervision === undefined)
            observers.onAlarm({ kind: "agentFailed", agent, message: reason, restartsNs: undefined });
        }
      },
    };
  }
}
