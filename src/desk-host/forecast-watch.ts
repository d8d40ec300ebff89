import type { ModelInUse } from "../agents/strategy/strategy-port.ts";
import type { AlertCause } from "../desk/monitor/alert-book.ts";
import type { Predictor } from "../learning/predictor.ts";
import { skillOf } from "../learning/running-skill.ts";

/** A model's forecasts against their outcomes. */
export interface ForecastStanding extends Readonly<Record<"right" | "wrong" | "flat" | "retrainings", number>> {
  readonly agent: string;
  readonly model: string;
  readonly output: Predictor["output"];
  readonly state: "working" | "untrained" | "decayed" | "missingFeature";
  /** These three weigh recent rows most, and are null before the first outcome. */
  readonly skill: number | null;
  readonly meanForecast: number | null;
  readonly meanOutcome: number | null;
}

interface Watched {
  readonly agent: string;
  /** That of the agent's latest life. */
  forecaster: ModelInUse;
  state: ForecastStanding["state"];
}

/** Follows the trained models of a desk's strategies, and raises an alert when one stops working. */
export class ForecastWatch {
  readonly #watched = new Map<string, Watched>();
  readonly #raise: (cause: AlertCause) => void;

  constructor(raise: (cause: AlertCause) => void) {
    this.#raise = raise;
  }

  get standings(): ForecastStanding[] {
    return Array.from(this.#watched.values(), ({ agent, state, forecaster: { name: model, learner } }) => {
      const { skill, output, retrainings } = learner;
      const { right, wrong, flat, rows, forecasts, outcomes } = skill;
      const recent = {
        skill: known(skillOf(skill)),
        meanForecast: known(forecasts / rows),
        meanOutcome: known(outcomes / rows),
      };
      return { agent, model, output, state, right, wrong, flat, retrainings, ...recent };
    });
  }

  report(agent: string, forecaster: ModelInUse): void {
    const subject = `${agent}/${forecaster.name}`;
    const watched = this.#watched.get(subject) ?? { agent, forecaster, state: "working" };
    const [before, state] = [watched.state, stateOf(forecaster)];
    this.#watched.set(subject, Object.assign(watched, { forecaster, state }));
    if (state === before || state === "working" || state === "untrained") return;
    const detail =
      state === "decayed"
        ? `its recent squared error is ${(-100 * skillOf(forecaster.learner.skill)).toFixed(1)} % above that of a constant forecast`
        : `it makes no forecasts, because these features have no value: ${forecaster.missing.join(", ")}`;
    this.#raise({ name: "skillDecayed", subject, detail, isOver: () => watched.state === "working" });
  }
}

function stateOf({ isStarved, learner }: ModelInUse): ForecastStanding["state"] {
  if (isStarved) return "missingFeature";
  if (learner.predictor === undefined) return "untrained";
  return learner.skill.hasDecayed ? "decayed" : "working";
}

function known(value: number): number | null {
  return Number.isFinite(value) ? value : null;
}
