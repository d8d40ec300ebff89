import { z } from "zod";
import { UserError } from "../../core/errors.ts";
import { mismatches } from "../../core/expectation.ts";
import type { Predictor } from "../../learning/predictor.ts";
import { defineAgent } from "../define-agent.ts";
import type { Model } from "../models/with-models.ts";
import type { AgentFactory } from "../port.ts";
import { type Action, actionOf } from "./action-space.ts";
import { DECISION_NS } from "./book-task.ts";
import type { Policy, Task } from "./task.ts";
import { type Settings, taskOf } from "./tasks.ts";

/** The entry of a model's metadata that makes it a policy. */
export const POLICY_KEY = "tradeswarm.policy";
const DECIDED = 1;

const policyNote = z.object({
  version: z.literal(1),
  task: z.record(z.string(), z.unknown()),
  /** The other settings of its training, without any path. */
  environment: z.record(z.string(), z.unknown()),
});
export type PolicyNote = z.output<typeof policyNote>;

/**
 * Trades the model `policy` of an agent's file, on the task that it was trained for.
 * @example
 * export const models = { policy: "./buyer.onnx" };
 * export default policyAgent({ lots: 200 });
 * @param changes replace settings of the task
 */
export function policyAgent(changes: Settings = {}): AgentFactory {
  return defineAgent((setup) => {
    if (!("policy" in Object(setup.models)))
      throw new UserError('policyAgent needs a model: add export const models = { policy: "./FILE" }');
    const model = setup.models["policy"];
    const task = taskOf({ ...noteOf(model, "models.policy").task, ...changes });
    const policy = policyOf(model, task, "models.policy");
    let decided: Action | undefined;
    const { act, ...handlers } = task.create(setup, (agent, { observation, isTerminal }) => {
      decided = isTerminal ? undefined : policy(observation);
      if (decided === undefined) return;
      // In a book it takes as long as it did in training. On candles, that time is within the same bar.
      if (task.bars === undefined) agent.setTimer(DECISION_NS, DECIDED);
      else act(agent, decided);
    });
    if (task.bars !== undefined) return handlers;
    return {
      ...handlers,
      onTimer(agent, tag) {
        if (tag !== DECIDED) handlers.onTimer?.(agent, tag);
        else if (decided !== undefined) act(agent, decided);
      },
    };
  });
}

/** @throws {UserError} if the model is not a policy */
export function noteOf({ metadata }: Pick<Model, "metadata">, origin: string): PolicyNote {
  let value: unknown;
  try {
    value = JSON.parse(metadata[POLICY_KEY]);
  } catch {
    throw new UserError(
      `${origin} is not a policy: expected its task as JSON in the metadata entry ${POLICY_KEY}; in Python, add it with onnx.helper.set_model_props(model, env.policy_metadata)`,
    );
  }
  const { data } = policyNote.safeParse(value);
  if (data === undefined) throw new UserError(`${origin}: ${mismatches(policyNote, value, POLICY_KEY)}`);
  return data;
}

/** @throws {UserError} if the model does not fit the task */
export function policyOf(model: Omit<Predictor, "output">, { observations, actions }: Task, origin: string): Policy {
  for (const [what, names, found] of [
    ["inputs", observations, model.inputCount],
    ["outputs", actions.names, model.outputCount],
  ] as const) {
    if (found !== names.length)
      throw new UserError(`${origin}: expected ${names.length} ${what} (${names.join(", ")}), found ${found}`);
  }
  return (observation) => {
    const outputs = model.predict(observation);
    if (outputs.some(Number.isNaN)) throw new UserError(`${origin} gives NaN for [${observation.join(", ")}]`);
    return actionOf(actions, outputs);
  };
}
