import { dirname, resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { errorMessage, type Problem, UserError } from "../../core/errors.ts";
import { nearest } from "../../core/suggestion.ts";
import { modulesOf } from "../../loading/inputs/agent-modules.ts";
import { withBarDesks } from "../../loading/inputs/bar-desks.ts";
import { isFile } from "../../loading/code/source-files.ts";
import { readScenario, readScenarioFile, readScenarioText } from "../../loading/inputs/read-scenario.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { deadlineWarnings } from "../../world/deadline-warnings.ts";
import { describedWarnings } from "../../world/scenario/check-described.ts";
import { liveBooksOf } from "../../world/scenario/exchange-venues.ts";
import { keysAt } from "../../world/scenario/known-keys.ts";
import { member } from "../../world/scenario/member.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { type ChangedFields, type Setting, setFields, settingText } from "../../world/scenario/set-fields.ts";
import { unitWarnings } from "../../world/scenario/unit-warnings.ts";
import { parameterFaults } from "../../backtest/inputs/parameter-faults.ts";
import { fileDesksOf, withFileDesks } from "../../loading/inputs/desk-fields/files-in-scenario.ts";
import { withConsole } from "../../backtest/host/agent-console.ts";

type Parameters = Readonly<Record<string, unknown>>;

export interface OpenedScenario {
  readonly scenario: Scenario;
  readonly settings: readonly Setting[];
  /** The files that were read for it, relative to its own. */
  readonly namedFiles: readonly string[];
}

/** A scenario as `run` runs it, with the changes of `--set`. @throws {UserError} */
export async function openScenario(
  file: string,
  { seed, set = [] }: { readonly seed?: number | undefined; readonly set?: readonly string[] | undefined },
): Promise<OpenedScenario> {
  const changed = set.length === 0 ? undefined : setFields(textOf(file), file, set);
  const settings = changed?.settings ?? [];
  if (seed !== undefined && settings.some(({ path, valueText }) => path[0] === "seed" && Number(valueText) !== seed))
    throw new UserError("--seed and --set seed both give the seed: leave one out");
  const namedFiles: string[] = [];
  const read = (name: string): string => {
    if (name === "") return changed?.text ?? readScenarioText(file, name);
    namedFiles.push(name);
    return readScenarioText(file, name);
  };
  let scenario: Scenario;
  try {
    scenario = readScenario(file, seed, undefined, { read });
  } catch (error) {
    throw changed !== undefined && error instanceof UserError ? inTermsOfFile(error, file, settings) : error;
  }
  if (changed !== undefined) checkOwnParameters(scenario, file, changed);
  const hosted = await withBarDesks(scenario, file);
  const fileDesks = await withConsole("stderr", () => fileDesksOf(hosted, file));
  return { scenario: withFileDesks(hosted, fileDesks), settings, namedFiles };
}

/** @throws {UserError} */
export function refuseLiveMarket(scenario: Scenario, wayOn = ""): void {
  if (liveBooksOf(scenario).length > 0)
    throw new UserError(
      `${scenario.name} follows a live market, so it goes by the clock: start it with paper or serve${wayOn}`,
    );
}

/** Whether the user's part in it is one AI trader, as in the file that `new trader` writes. */
export function hasOnlyAiTrader({ population, agents }: Scenario): boolean {
  return agents.length === 0 && population.filter(({ kind }) => kind === "aiTrader").length === 1;
}

/** What is allowed, and probably not meant. */
export function scenarioWarnings(scenario: Scenario): string[] {
  return [...unitWarnings(scenario), ...describedWarnings(scenario), ...deadlineWarnings(scenario)];
}

function textOf(file: string): string {
  try {
    return readScenarioText(file, "");
  } catch (error) {
    throw new UserError(`${file} cannot be read: ${errorMessage(error)}`);
  }
}

/** The user has not seen the changed text, so a problem gets a line only if the file itself has it too. */
function inTermsOfFile(error: UserError, file: string, settings: readonly Setting[]): UserError {
  const own = problemsOf(file);
  const problems = error.problems.map(
    ({ path, message }) => own.find((each) => each.path === path && each.message === message) ?? { path, message },
  );
  return new UserError(`with ${settings.map(settingText).join(" ")}, ${error.message}`, { problems });
}

function problemsOf(file: string): readonly Problem[] {
  try {
    readScenarioFile(file);
    return [];
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return error.problems;
  }
}

/** No schema knows the parameters of an agent from a file, so its text must show that it reads the changed ones. */
function checkOwnParameters({ agents }: Scenario, file: string, { original }: ChangedFields): void {
  const listed = member(original, "agents");
  const before = new Map((Array.isArray(listed) ? listed : []).map((group) => [member(group, "name"), group]));
  const doubts = agents.flatMap((group) => {
    const path = resolve(dirname(file), group.file);
    const earlier = Object(member(before.get(group.name), "parameters")) as Parameters;
    // Loading the file reports that it is missing.
    if (isDeepStrictEqual(earlier, group.parameters) || !isFile(path)) return [];
    const code = modulesOf(path).map((module) => boundedFile(module, BytesMax.text).toString());
    // A mistyped `count` arrives here as a parameter, and should get its suggestion too.
    const groupKeys = keysAt(["agents", 0], original).filter((key) => !Object.hasOwn(group.parameters, key));
    const doubtsOf = (parameters: Parameters, known: Parameters, owner: string): string[] =>
      Object.entries(parameters).flatMap(([name, value]) => {
        const knownValue = member(known, name);
        if (isDeepStrictEqual(value, knownValue)) return [];
        if (value instanceof Object && knownValue instanceof Object && !Array.isArray(value))
          return doubtsOf(value as Parameters, knownValue as Parameters, `${owner}.${name}`);
        // An agent may pass a mapping on without naming its keys, so only a near miss counts within one.
        if (known !== earlier && nearest(name, Object.keys(known)) === undefined) return [];
        const reader = { source: code.join("\n"), file: group.file, member: owner, isNested: known !== earlier };
        return parameterFaults({ [name]: value }, { ...reader, known: [...Object.keys(known), ...groupKeys] });
      });
    return doubtsOf(group.parameters, earlier, group.name);
  });
  if (doubts.length > 0) throw new UserError(doubts.join("\n"));
}
