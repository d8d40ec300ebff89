import { dirname, resolve } from "node:path";
import { errorMessage, UserError } from "../../core/errors.ts";
import type { Nanos } from "../../core/units.ts";
import { SCENARIO_CHARS_MAX } from "../../world/scenario/finding.ts";
import { parseScenario } from "../../world/scenario/parse.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { withOwnDesks } from "./own-desks.ts";
import { withStandIns } from "./stand-ins.ts";
import { readText } from "./read-text.ts";
import type { ScenarioUse } from "../../world/scenario/parse.ts";

/** Gives the text of a file that a scenario names. The empty name stands for the scenario itself. */
export type ScenarioReader = (name: string) => string;

export interface ScenarioReading extends ScenarioUse {
  /** From the disk by default. */
  readonly read?: ScenarioReader | undefined;
}

/**
 * Reads a scenario's file and the files that it names, and gives it another seed or time of day where one is asked for.
 * @throws {UserError} with everything that is wrong with it
 */
export function readScenario(file: string, seed: number | undefined, start?: Nanos, use?: ScenarioReading): Scenario {
  const scenario = readScenarioFile(file, undefined, use);
  return { ...withStandIns(scenario), seed: seed ?? scenario.seed, start: start ?? scenario.start };
}

/** For commands that go by the clock. @throws {UserError} also for a contest, whose entrants must not trade together */
export function readSingleRun(file: string, seed: number | undefined, start?: Nanos, use?: ScenarioReading): Scenario {
  const scenario = readScenario(file, seed, start, use);
  if (scenario.contest !== undefined) throw new UserError(`${file} is a contest of many runs: start it with run`);
  return scenario;
}

/** A scenario without stand-ins, for commands that run none of its agents. `onRead` gets each path that it reads. */
export function readScenarioFile(file: string, onRead?: (path: string) => void, use?: ScenarioReading): Scenario {
  const read = use?.read ?? ((name: string): string => readScenarioText(file, name));
  let text: string;
  try {
    text = read("");
  } catch (error) {
    throw new UserError(`${file} cannot be read: ${errorMessage(error)}`);
  }
  const readFile = (path: string): string => {
    onRead?.(path);
    return read(path);
  };
  const scenario = parseScenario(text, file, readFile, use);
  // Processes that do not know the scenario's folder load a user's broker too.
  const venues = scenario.venues.map((venue) =>
    venue.brokerFile === undefined ? venue : { ...venue, brokerFile: resolve(dirname(file), venue.brokerFile) },
  );
  return withOwnDesks({ ...scenario, venues }, readFile);
}

/** @throws {Error} */
export function readScenarioText(file: string, name: string): string {
  return readText(name === "" ? file : resolve(dirname(file), name), SCENARIO_CHARS_MAX);
}
