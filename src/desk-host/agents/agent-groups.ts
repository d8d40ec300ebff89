import type { Lease } from "../../agents/agent-account.ts";
import type { MadeAgent } from "../../agents/made-agent.ts";
import type { ParameterWatch } from "../../agents/parameters/parameter-watch.ts";
import { assert } from "../../core/assert.ts";
import type { DeskAgentsDependencies } from "./agents-dependencies.ts";

type Desk = Pick<DeskAgentsDependencies, "timers" | "options" | "record">;

interface RunningLease {
  readonly value: number;
  /** The value to restore, and the timer that does it. */
  readonly original: number;
  readonly timer: number;
}

interface HostedGroup {
  readonly members: number[];
  readonly parameters: Record<string, unknown>;
  readonly watch: ParameterWatch | undefined;
  /** By parameter. */
  readonly leases: Map<string, RunningLease>;
}

/** The groups of a desk's agents, and the leases on their parameters. A restart of the desk ends all leases. */
export class AgentGroups {
  readonly #groups = new Map<string, HostedGroup>();
  readonly #desk: Desk;
  readonly #told = new Set<string>();

  constructor(desk: Desk) {
    this.#desk = desk;
  }

  add(agent: number, group: NonNullable<MadeAgent["group"]>): void {
    const { name, parameters, watch } = group;
    if (!this.#groups.has(name)) this.#groups.set(name, { members: [], parameters, watch, leases: new Map() });
    this.#find(name).members.push(agent);
  }

  membersOf(group: string): readonly number[] {
    return this.#find(group).members;
  }

  /** The value by which the group acts. */
  parameter(group: string, name: string): number {
    const { parameters, watch } = this.#find(group);
    const value = watch?.keptValue(name) ?? parameters[name];
    assert(typeof value === "number", () => `the group ${group} has no numeric parameter ${name}`);
    return value;
  }

  leaseObstacle(group: string, name: string): string | undefined {
    const obstacle = this.#find(group).watch?.obstacleTo("lease", name);
    if (obstacle !== undefined)
      this.#tellOnce(`${group}.${name} cannot be leased (changed for a while by another agent): ${obstacle}`);
    return obstacle;
  }

  lease({ group, parameter, value, durationNs }: Lease): void {
    assert(
      Number.isFinite(value) && Number.isSafeInteger(durationNs) && durationNs > 0,
      "a lease has a finite value and a duration",
    );
    const { parameters, leases, watch } = this.#find(group);
    const running = leases.get(parameter);
    if (running !== undefined) this.#desk.timers.cancel(running.timer);
    // A fork's change takes the place of a running lease, and must outlast it.
    const wasOverruled = (leased: number): boolean => parameters[parameter] !== leased;
    const isRenewal = running !== undefined && !wasOverruled(running.value);
    const original = isRenewal ? running.original : this.parameter(group, parameter);
    const timer = this.#desk.timers.after(durationNs, () => {
      if (!wasOverruled(value) && watch?.isUnread(parameter) === true)
        this.#tellOnce(
          `the lease on ${group}.${parameter} has had no effect: the strategy did not read the temporary value before it ended`,
        );
      if (!wasOverruled(value)) parameters[parameter] = original;
      leases.delete(parameter);
      if (watch?.keptValue(parameter) !== undefined)
        this.#tellOnce(
          `the lease on ${group}.${parameter} has ended, but the strategy seems to keep a copy of the leased value: restart it`,
        );
    });
    leases.set(parameter, { value, original, timer });
    parameters[parameter] = value;
  }

  #tellOnce(text: string): void {
    if (!this.#told.has(text)) this.#desk.record.notice(text);
    this.#told.add(text);
  }

  #find(name: string): HostedGroup {
    const group = this.#groups.get(name);
    assert(group !== undefined, () => `the desk has no group ${name}`);
    return group;
  }
}
