import { hash } from "node:crypto";
import { statSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { messageOf } from "../../agents/guard/isolation.ts";
import { MODEL_SETTINGS, planOfModel } from "../../agents/models/model-settings.ts";
import type { ModelSettings } from "../../agents/models/model-settings.ts";
import type { ModelPlan } from "../../agents/models/with-models.ts";
import { UserError } from "../../core/errors.ts";
import { readModel } from "../../learning/model-file.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { isPythonFile } from "../python/python-modules.ts";
import { viewOf } from "../code/kept-code.ts";

const MODELS_MAX = 32;

/**
 * Reads the models that an agent's file declares.
 * @param files the agent's file, and then all that a run would keep with it
 * @returns the models by name, or what is wrong
 */
export function loadModels(
  { models, features }: { readonly models?: unknown; readonly features?: unknown },
  files: readonly string[],
): Record<string, ModelPlan> | string {
  const entries = Object.entries(models as Record<string, string | ModelSettings>);
  if (entries.length > MODELS_MAX) return `models: expected at most ${MODELS_MAX}, found ${entries.length}`;
  const plans: Record<string, ModelPlan> = {};
  for (const [name, given] of entries) {
    const settings = typeof given === "string" ? { file: given } : given;
    const problem = MODEL_SETTINGS(settings);
    if (problem !== undefined) return `models.${name}${problem}`;
    try {
      plans[name] = loadModel(settings, features, files);
    } catch (error) {
      return `models.${name}: ${error instanceof UserError ? error.describe() : messageOf(error)}`;
    }
  }
  return plans;
}

/** @throws {UserError} */
export function modelBytes(path: string): Buffer {
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true) throw new UserError(`there is no file ${path}`);
  return boundedFile(path, BytesMax.text);
}

function loadModel({ file, ...settings }: ModelSettings, features: unknown, files: readonly string[]): ModelPlan {
  if (file === undefined)
    return planOfModel(settings, { loaded: undefined, features, key: keyOf([settings, features]) });
  const { original, sourceOf } = viewOf(files[0]);
  const path = sourceOf(resolve(dirname(original), file));
  const bytes = modelBytes(path);
  const statement = isPythonFile(files[0]) ? "Model(…)" : "export const models";
  if (!files.includes(path))
    throw new UserError(`write "${file}" out in \`${statement}\`, so that runs can find and keep the model`);
  return planOfModel(settings, {
    loaded: readModel(bytes, file),
    features,
    key: keyOf([settings, hash("sha256", bytes)]),
  });
}

function keyOf(parts: unknown): string {
  const text = JSON.stringify(parts, (_, value: unknown) => (typeof value === "function" ? String(value) : value));
  return hash("sha256", text).slice(0, 16);
}
