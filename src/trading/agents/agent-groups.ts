import type { Lease } from "../../agents/agent-account.ts";
import type { MadeAgent } from "../../agents/made-agent.ts";
import { assert } from "../../core/assert.ts";
import type { DeskTimers } from "../desk-timers.ts";

interface HostedGroup {
  readonly members: number[];
  readonly parameters: Record<string, unknown>;
  /** By parameter: the value to restore, and the timer that does it. */
  readonly leases: Map<string, { readonly original: number; readonly timer: number }>;
}

/** The groups of a desk's agents, and the leases on their parameters. A restart of the desk ends all leases. */
export class AgentGroups {
  readonly #groups = new Map<string, HostedGroup>();
  readonly #timers: DeskTimers;

  constructor(timers: DeskTimers) {
    this.#timers = timers;
  }

  add(agent: number, { name, parameters }: NonNullable<MadeAgent["group"]>): void {
    if (!this.#groups.has(name)) this.#groups.set(name, { members: [], parameters, leases: new Map() });
    this.#find(name).members.push(agent);
  }

  membersOf(group: string): readonly number[] {
    return this.#find(group).members;
  }

  parameter(group: string, name: string): number {
    const value = this.#find(group).parameters[name];
    assert(typeof value === "number", () => `the group ${group} has no numeric parameter ${name}`);
    return value;
  }

  lease({ group, parameter, value, durationNs }: Lease): void {
    assert(
      Number.isFinite(value) && Number.isSafeInteger(durationNs) && durationNs > 0,
      "a lease has a finite value and a duration",
    );
    const { parameters, leases } = this.#find(group);
    const running = leases.get(parameter);
    if (running !== undefined) this.#timers.cancel(running.timer);
    const original = running?.original ?? this.parameter(group, parameter);
    const timer = this.#timers.after(durationNs, () => {
      parameters[parameter] = original;
      leases.delete(parameter);
    });
    leases.set(parameter, { original, timer });
    parameters[parameter] = value;
  }

  #find(name: string): HostedGroup {
    const group = this.#groups.get(name);
    assert(group !== undefined, () => `the desk has no group ${name}`);
    return group;
  }
}
