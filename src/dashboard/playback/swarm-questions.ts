import type { DecisionEvent } from "../../agents/decision-event.ts";

interface DatedStep {
  readonly step: DecisionEvent;
  readonly unixMs: number;
}

/** The steps of a swarm's questions to advisers, in order of time. Each member has run on a clock of its own. */
export class SwarmQuestions {
  /** By agent: the Unix time at which its clock began. */
  readonly #originsMs = new Map<string, number>();
  readonly #steps: DatedStep[] = [];
  #isSorted = false;
  #taken = 0;

  add(step: DecisionEvent): void {
    if (step.adviser === undefined) return;
    const atMs = Math.round(step.atNs / 1e6);
    if (step.kind === "begun") this.#originsMs.set(step.agent, Date.parse(step.time) - atMs);
    this.#steps.push({ step, unixMs: (this.#originsMs.get(step.agent) ?? 0) + atMs });
  }

  hasAsked(agent: string): boolean {
    return this.#originsMs.has(agent);
  }

  /** The next steps before a time, on a clock that begins at `originMs`. Call it once all have been added. */
  *takeBefore(endMs: number, originMs: number): Generator<DecisionEvent> {
    if (!this.#isSorted) this.#steps.sort((a, b) => a.unixMs - b.unixMs);
    this.#isSorted = true;
    while (this.#taken < this.#steps.length && this.#steps[this.#taken].unixMs < endMs) {
      const { step, unixMs } = this.#steps[this.#taken++];
      yield { ...step, atNs: (unixMs - originMs) * 1e6 };
    }
  }
}
