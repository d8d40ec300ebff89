import { type Outcome, outcomeOfStep } from "../../agents/advice/question.ts";
import type { DecisionEvent } from "../../agents/decision-event.ts";

const UNANSWERED: Outcome = { failure: { kind: "tooSlow", message: "the session got no answer to this question" } };

/** What one agent's advisers answered in a session. Its backtest gets the same at the same closes, and asks no model. */
export class SessionAdvice {
  /** By adviser and close: the questions, in order. */
  readonly #asked = new Map<string, string[]>();
  readonly #outcomes = new Map<string, Outcome>();

  /** @param closeMs the last that the agent has decided on; NaN before the first */
  onStep(step: DecisionEvent, closeMs: number): void {
    if (step.kind === "begun") {
      const key = `${step.adviser} ${closeMs}`;
      this.#asked.set(key, [...(this.#asked.get(key) ?? []), step.decision]);
    } else if (step.kind === "ended") this.#outcomes.set(step.decision, outcomeOfStep(step));
  }

  next(adviser: string, closeMs: number): Outcome {
    return this.#outcomes.get(this.#asked.get(`${adviser} ${closeMs}`)?.shift() ?? "") ?? UNANSWERED;
  }
}
