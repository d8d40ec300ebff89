import type { HostedAgent } from "../../agents/hosted-agent.ts";
import type { BarFeed } from "../../agents/strategy/bar-feed.ts";
import type { DeskAgentsDependencies } from "../agents/agents-dependencies.ts";
import { agentsOf } from "./member-state.ts";

interface Progress {
  /** Undefined until the agent has said which bars it takes. */
  feed: BarFeed | undefined;
  /** The latest close that it has been given. */
  givenMs: number;
}

/** How far each of a swarm's agents on bars has come. */
export class MemberCloses {
  readonly #desk: DeskAgentsDependencies;
  readonly #hosted: readonly (HostedAgent | undefined)[];
  readonly #progress = new Map<number, Progress>();

  constructor(desk: DeskAgentsDependencies, hosted: readonly (HostedAgent | undefined)[]) {
    this.#desk = desk;
    this.#hosted = hosted;
  }

  get hasAgents(): boolean {
    return this.#progress.size > 0;
  }

  add(agent: number): void {
    this.#progress.set(agent, { feed: undefined, givenMs: -Infinity });
  }

  has(agent: number): boolean {
    return this.#progress.has(agent);
  }

  note(agent: number, change: Partial<Progress>): void {
    Object.assign(this.#progress.get(agent) ?? {}, change);
  }

  givenMs(agent: number): number {
    return this.#progress.get(agent)?.givenMs ?? -Infinity;
  }

  /** How long after a close an agent can have its bars at the earliest. */
  settlingMs(agent: number): number {
    return this.#progress.get(agent)?.feed?.settlingMs ?? 0;
  }

  /** Whether an agent has yet to handle one of its closes up to this time. */
  awaits(agent: number, timeMs: number): boolean {
    const progress = this.#progress.get(agent);
    if (progress === undefined || this.#desk.isOutForGood(agent)) return false;
    const { feed, givenMs } = progress;
    return feed === undefined || givenMs < feed.closeBy(timeMs) || this.#hosted[agent]?.strategy?.isDeciding === true;
  }

  /** The same for all agents of a member. Before any close, it awaits their start. */
  awaitsMember(member: number, timeMs: number): boolean {
    return agentsOf(this.#desk.options.roster, member).some(
      (agent) =>
        this.awaits(agent, timeMs) ||
        (this.has(agent) && this.givenMs(agent) === -Infinity && !this.#desk.isOutForGood(agent)),
    );
  }
}
