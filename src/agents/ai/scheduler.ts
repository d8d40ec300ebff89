import type { Nanos } from "../../core/units.ts";
import type { Agent } from "../port.ts";

/** Callbacks on an agent's timers. */
export class Scheduler {
  readonly #agent: Agent;
  readonly #due = new Map<number, () => void>();
  #lastTag = 0;

  constructor(agent: Agent) {
    this.#agent = agent;
  }

  after(delayNs: Nanos, run: () => void): void {
    this.#lastTag = (this.#lastTag + 1) | 0;
    this.#due.set(this.#lastTag, run);
    this.#agent.setTimer(delayNs, this.#lastTag);
  }

  onTimer(tag: number): void {
    const run = this.#due.get(tag);
    this.#due.delete(tag);
    run?.();
  }
}
