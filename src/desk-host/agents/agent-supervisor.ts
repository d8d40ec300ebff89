import { AgentStopped } from "../../agents/guard/isolation.ts";
import type { HostedAgent } from "../../agents/hosted-agent.ts";
import type { AgentHandlers } from "../../agents/port.ts";
import type { Nanos } from "../../core/units.ts";
import { SupervisedHandlers } from "./supervised-handlers.ts";

/** What a desk does when one of its agents throws. */
export interface SupervisionPolicy {
  readonly orders: "cancel" | "keep";
  /** Initial and maximum delay before a restart; it doubles with each consecutive failure. */
  readonly pauseNs: Nanos;
  readonly pauseNsMax: Nanos;
  /** Failures in a row after which it stays out. */
  readonly failuresMax: number;
  /** Running for this long resets the count of consecutive failures. */
  readonly steadyNs: Nanos;
}

export interface SupervisorHost {
  readonly nowNs: () => Nanos;
  after(delayNs: Nanos, run: () => void): void;
  member(agent: number): HostedAgent | undefined;
  cancelOrders(agent: number): void;
  /** @param restartsNs how long until it is restarted; undefined where it is not */
  onFailed(agent: number, error: unknown, restartsNs: Nanos | undefined): void;
}

interface Supervised {
  readonly handlers: SupervisedHandlers;
  readonly make: () => AgentHandlers;
  failures: number;
  pauseNs: Nanos;
  startedNs: Nanos;
}

/**
 * Isolates a desk's agents: an exception stops only the agent that threw it. Its orders are canceled, and after a pause
 * it restarts with fresh state.
 */
export class AgentSupervisor {
  readonly #policy: SupervisionPolicy;
  readonly #host: SupervisorHost;
  readonly #agents = new Map<number, Supervised>();

  constructor(policy: SupervisionPolicy, host: SupervisorHost) {
    this.#policy = policy;
    this.#host = host;
  }

  /** An agent's epoch; timers of earlier epochs are ignored. */
  epochOf(agent: number): number {
    return this.#agents.get(agent)?.handlers.epoch ?? 0;
  }

  /** @param make recreates the agent @returns the handlers that the desk is to call instead of the agent's own */
  supervise(agent: number, first: AgentHandlers, make: () => AgentHandlers): AgentHandlers {
    const handlers = new SupervisedHandlers(first, (error) => this.#onFailure(agent, error));
    this.#agents.set(agent, { handlers, make, failures: 0, pauseNs: 0, startedNs: 0 });
    return handlers.guarded;
  }

  attempt(agent: number, run: () => void): void {
    this.#agents.get(agent)?.handlers.attempt(run);
  }

  #onFailure(agent: number, error: unknown): void {
    const { orders, pauseNs, pauseNsMax, failuresMax, steadyNs } = this.#policy;
    const supervised = this.#agents.get(agent);
    if (supervised === undefined) return;
    const isSteady = this.#host.nowNs() - supervised.startedNs >= steadyNs;
    supervised.failures = isSteady ? 1 : supervised.failures + 1;
    const isOver = supervised.failures >= failuresMax || error instanceof AgentStopped;
    supervised.pauseNs = supervised.failures === 1 ? pauseNs : Math.min(2 * supervised.pauseNs, pauseNsMax);
    const restartsNs = isOver ? undefined : supervised.pauseNs;
    if (orders === "cancel") this.#host.cancelOrders(agent);
    this.#host.onFailed(agent, error, restartsNs);
    if (restartsNs !== undefined) this.#host.after(restartsNs, () => this.#restart(agent, supervised));
  }

  #restart(agent: number, supervised: Supervised): void {
    const member = this.#host.member(agent);
    if (member === undefined) return;
    supervised.startedNs = this.#host.nowNs();
    supervised.handlers.begin(supervised.make, member);
  }
}
