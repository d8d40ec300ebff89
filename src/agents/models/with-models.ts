import type { LoadedModel } from "../../learning/model-file.ts";
import { skillOf } from "../../learning/running-skill.ts";
import { marketNamed } from "../guard/market-of.ts";
import { mismatch } from "../guard/shape.ts";
import type { Market } from "../market.ts";
import type { AgentFactory, AgentSetup } from "../port.ts";
import { Forecaster } from "./forecaster.ts";
import type { ForecastTask } from "./forecaster.ts";

/** A member of the setup's `models`. All calls are synchronous. */
export interface Model {
  readonly inputCount: number;
  readonly outputCount: number;
  readonly metadata: Readonly<Record<string, string>>;
  /** The share of the baseline's squared error that its recent forecasts have removed; NaN before the first outcome. */
  readonly skill: number;
  /** Whether its recent forecasts were clearly worse than the baseline. */
  readonly hasDecayed: boolean;
  /**
   * From the present features of a market, by default the agent's own: the probability that the price will be higher
   * rather than lower, or a regression's expected log return. NaN while a feature has no value, or it is untrained.
   */
  forecast(market?: Market | string): number;
  /** All outputs for a row of the caller's own. */
  predict(row: ArrayLike<number>): Float64Array;
}

/** A model that only takes rows, or one that computes its features too. */
export type ModelPlan = { readonly loaded: LoadedModel } | ForecastTask;

export interface UsedModel {
  readonly name: string;
  readonly trained: LoadedModel["trained"];
  readonly forecaster: Forecaster | undefined;
}

/** A list in the setup, through which the host learns of the models however the factory is wrapped. */
export const USED_MODELS = Symbol("models");

/** Adds `models` to a factory's setup. */
export function withModels(create: AgentFactory, plans: Readonly<Record<string, ModelPlan>>): AgentFactory {
  const wrapper: AgentFactory = (setup: AgentSetup & { readonly [USED_MODELS]?: UsedModel[] }) => {
    const models = Object.entries(plans).map(([name, plan]) => {
      const forecaster = "features" in plan ? new Forecaster(name, plan) : undefined;
      const used = { name, trained: plan.loaded?.trained, forecaster };
      setup[USED_MODELS]?.push(used);
      return [name, modelOf(used, plan, setup)] as const;
    });
    return create({ ...setup, models: Object.fromEntries(models) } as AgentSetup);
  };
  return Object.assign(wrapper, { modelPlans: plans });
}

/** What `withModels` has given a factory. */
export function modelPlansOf(create: AgentFactory<never>): Readonly<Record<string, ModelPlan>> {
  return (create as { readonly modelPlans?: Readonly<Record<string, ModelPlan>> }).modelPlans ?? {};
}

function modelOf({ name, forecaster }: UsedModel, plan: ModelPlan, setup: AgentSetup): Model {
  const { loaded } = plan;
  const learner = forecaster?.learner;
  const inputCount = "features" in plan ? Object.keys(plan.features).length : plan.loaded.predictor.inputCount;
  const outputCount = loaded?.predictor.outputCount ?? (learner?.output === "values" ? 1 : 2);
  const [predicting, forecasting] = [`models.${name}.predict`, `models.${name}.forecast`];
  return {
    inputCount,
    outputCount,
    metadata: { ...loaded?.metadata },
    get skill() {
      return learner === undefined ? NaN : skillOf(learner.skill);
    },
    get hasDecayed() {
      return learner?.skill.hasDecayed === true;
    },
    forecast: (given = setup.market) => {
      if (forecaster === undefined)
        throw new TypeError(
          `${forecasting}: its file names no features; add them with tradeswarm train --onnx, or call predict`,
        );
      const sampler = forecaster.samplers.get(marketNamed(forecasting, given, setup.markets));
      if (sampler === undefined)
        throw new TypeError(`${forecasting}: call it in a handler, for a market whose bars the strategy gets`);
      return forecaster.learner.forecast(sampler.row);
    },
    predict: (row) => {
      const { length = row } = Object(row) as { length?: unknown };
      if (typeof row !== "object" || length !== inputCount)
        throw new TypeError(predicting + mismatch(`a row of ${inputCount} numbers`, length));
      for (let at = 0; at < inputCount; at++)
        if (typeof row[at] !== "number")
          throw new TypeError(`${predicting}: row[${at}]${mismatch("a number", row[at])}`);
      // A copy, so that two results can be compared.
      return (learner ?? loaded)?.predictor?.predict(row).slice() ?? new Float64Array(outputCount).fill(NaN);
    },
  };
}
