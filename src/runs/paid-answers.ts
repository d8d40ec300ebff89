import { cpSync, existsSync, globSync, realpathSync } from "node:fs";
import { dirname, join } from "node:path";

import { UserError } from "../core/errors.ts";
import type { Nanos } from "../core/units.ts";
import { boundedFile, BytesMax } from "../store/bounded-read.ts";
import { DurableMap } from "../store/durable-map.ts";
import type { Manifest } from "../loading/manifest.ts";
import { scenarioKey } from "./stored-scenario.ts";

/** In a run's folder. The journal gets an answer only when it arrives in simulated time. */
const ANSWERS_FILE = "model-answers.jsonl";

export interface PaidAnswer {
  /** A hash of the question. */
  readonly key: string;
  readonly tookNs: Nanos;
  /** Left out for other services than models, which are asked again. */
  readonly content?: unknown;
  /** For a reply to a request without tools: a hash of that alone, by which a fork finds it. */
  readonly request?: string;
}

/** By the question's number. */
export type PaidAnswers = DurableMap<PaidAnswer>;

export function openPaidAnswers(folder: string): Promise<PaidAnswers> {
  return DurableMap.open(join(folder, ANSWERS_FILE));
}

/**
 * For a run or a contest that starts over with the answers of one that was cut off.
 * @returns what copies them into the new folder
 * @throws {UserError} if there are none, or the two would take different courses
 */
export function earlierAnswers(path: string, manifests: readonly Manifest[]): (folder: string) => void {
  // `latest` is about to point elsewhere.
  const from = existsSync(path) ? realpathSync(path) : path;
  const files = globSync([ANSWERS_FILE, `*/seed-*/${ANSWERS_FILE}`], { cwd: from });
  if (files.length === 0) throw new UserError(`--resume: ${path} holds no answers of a model`);
  const courses = new Set(manifests.map(courseOf));
  for (const file of files.map((each) => join(from, dirname(each), "manifest.json")).filter(existsSync)) {
    const earlier = JSON.parse(boundedFile(file, BytesMax.text).toString()) as Manifest;
    if (!courses.has(courseOf(earlier)))
      throw new UserError(
        `--resume: the scenario, its seed or its files differ from those of ${path}, which was: ${earlier.command}`,
      );
  }
  return (folder) => {
    for (const file of files) cpSync(join(from, file), join(folder, file));
  };
}

/** The paid answers of an earlier release's run stay usable as long as the questions are the same. */
function courseOf({ scenario, files }: Manifest): string {
  return [scenarioKey(scenario), ...files.map(({ sha256 }) => sha256)].join(" ");
}
