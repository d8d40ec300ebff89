import { formatTimeOfDay } from "../../core/duration.ts";
import type { Problem } from "../../core/errors.ts";
import { UserError } from "../../core/errors.ts";
import { namesText } from "../../core/names-text.ts";
import { changeText, interventionText, isIntervention } from "../../runs/interventions.ts";
import type { ReplayPoint } from "./replay-point.ts";
import { grouped } from "../../core/grouped.ts";
import type { LoadedFiles } from "../../loading/inputs/load-files.ts";
import type { Manifest } from "../../loading/manifest.ts";
import { currentCommit, currentVersions, runNameOf } from "../../loading/manifest.ts";
import type { JournalOutline, Replayed } from "../../runs/replay-run.ts";
import type { Change } from "../../world/change.ts";
import { answeredQuestion } from "../../kernel/external-input.ts";
import { applyChange, isUnread } from "../../world/change.ts";
import { withoutRemovedFields } from "../../world/scenario/removed-fields.ts";
import type { World } from "../../world/world.ts";
import { flyRecorded } from "../simulate/recorded-flight.ts";
import { shellWord } from "../shell/shell-word.ts";
import { summaryText } from "../simulate/summary-text.ts";
import type { Terminal } from "../shell/terminal.ts";
import { mayPayAdvisers } from "../../loading/inputs/scenario-models.ts";
import { openPaidAnswers } from "../../runs/paid-answers.ts";

/**
 * Replays the old run up to the point, and continues from there with the changes, as a run of its own.
 * What the old run got from outside after the point is left out, unless `keepLater` is set.
 */
export async function forkRun(parts: {
  /** The old run's folder. */
  readonly run: string;
  readonly outline: JournalOutline;
  readonly loaded: LoadedFiles;
  /** The old run at the point. */
  readonly replayed: Replayed;
  readonly point: ReplayPoint;
  readonly options: {
    readonly set: readonly string[];
    readonly until?: string | undefined;
    readonly keepLater?: boolean | undefined;
    readonly runs: string;
    readonly json?: boolean | undefined;
  };
  readonly terminal: Terminal;
  readonly signal: AbortSignal;
}): Promise<number> {
  const { run, outline, loaded, options, terminal, signal, replayed } = parts;
  const { events, nowNs, questions } = replayed.world.kernel;
  const momentNs = parts.point.untilNs ?? nowNs;
  const keepsLater = options.keepLater === true;
  const changes = readChanges(options.set, replayed.world);
  const earlier = outline.changes.filter((change) => change.events <= events);
  const laterChanges = outline.changes.slice(earlier.length);
  const laterInputs = new Set(outline.inputs.filter((input) => isIntervention(input) && input.timeNs > momentNs));
  const { start } = outline.manifest.scenario;
  const later = [
    ...Array.from(
      laterInputs,
      (input) => `${formatTimeOfDay(start + input.timeNs)} ${interventionText(replayed.world, input)}`,
    ),
    ...laterChanges.map((change) => `${changeText(change)} after ${grouped(String(change.events))} events`),
  ];
  const set = options.set.map((text) => ` --set ${shellWord(text)}`).join("");
  const manifest: Manifest = {
    format: outline.manifest.format,
    scenario: withoutRemovedFields(outline.manifest.scenario),
    scenarioFile: outline.manifest.scenarioFile,
    files: loaded.files,
    startedAt: new Date().toISOString(),
    versions: currentVersions(),
    commit: currentCommit(),
    command: `tradeswarm replay ${shellWord(run)} --until ${shellWord(options.until ?? String(events))} --fork${set}${keepsLater ? " --keep-later" : ""}`,
    forkedFrom: { run, events },
  };
  const hasAdvisers = mayPayAdvisers(manifest.scenario);
  if (hasAdvisers)
    terminal.log("The advisers get the original's answers to equal questions. New ones are paid, within its budget.");
  const flight = await flyRecorded({
    manifest,
    loaded,
    terminal,
    signal,
    runs: options.runs,
    name: runNameOf(manifest),
    originalAnswers: hasAdvisers ? await openPaidAnswers(run) : undefined,
    stops: replayed.world.failures.stops,
    changes: [...earlier, ...changes, ...(keepsLater ? laterChanges : [])],
    inputs: outline.inputs
      // What the old run asked later was asked in another course of things: it is asked anew.
      .filter((input) => (answeredQuestion(input) ?? 0) <= questions.count)
      .filter((input) => keepsLater || !laterInputs.has(input)),
  });
  const { summary, wallMs } = flight;
  const unread = changes.filter((change) => isUnread(flight.world, change)).map(({ path }) => path);
  for (const path of unread) terminal.log(`warning: ${path} was never read after the change, which so had no effect`);
  if (options.json === true)
    terminal.outJson({
      ...summary,
      wallMs,
      run: flight.run,
      forkedFrom: manifest.forkedFrom,
      changes,
      unread,
      [keepsLater ? "repeated" : "leftOut"]: later,
    });
  else {
    const what = changes.map(changeText).join(", ") || "nothing changed";
    const origin = `forked from   ${run} after ${grouped(String(events))} events: ${what}`;
    const laterText = namesText(later, "; ");
    const after = keepsLater ? `repeated      ${laterText}` : `left out      ${laterText} (--keep-later repeats them)`;
    const lines = [origin, ...(later.length > 0 ? [after] : []), `run           ${flight.run}`];
    terminal.out([summaryText(summary, wallMs, flight.results), ...lines].join("\n"));
  }
  return flight.exitCode;
}

/**
 * Reads what is to be changed, and tries it on the world at the point, which nobody needs any more.
 * @throws {UserError} with everything that cannot be changed so
 */
function readChanges(texts: readonly string[], world: World): Change[] {
  const problems: Problem[] = [];
  const changes = texts.flatMap((text) => {
    const change = parseChange(text, world.kernel.events);
    if (change === undefined) problems.push({ path: "", message: `expected group.parameter=value, found ${text}` });
    return change ?? [];
  });
  for (const change of changes) {
    try {
      applyChange(world, change);
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      problems.push(...error.problems);
    }
  }
  if (problems.length > 0) throw new UserError("--set: the change cannot be made", { problems });
  return changes;
}

function parseChange(text: string, events: number): Change | undefined {
  const match = /^([^=]+)=(.*)$/s.exec(text);
  if (match === null) return undefined;
  const [, path, valueText] = match;
  return { events, path, value: parseValue(valueText) };
}

/** What is no JSON is meant as text, such as 10s. */
function parseValue(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
