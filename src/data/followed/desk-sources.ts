import { dirname, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { UserError } from "../../core/errors.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import { columnsOnDesk, hasTableOnDesk, type ReadColumn } from "../../loading/inputs/bar-desks.ts";
import { type LoadedFiles, loadFiles } from "../../loading/inputs/load-files.ts";
import { type HistoryQuestion, type NamesQuestion, ownDataService } from "../../desk-host/own-data/own-data-service.ts";
import { originMsOf } from "../../world/scenario/origin-of.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { delayMsOf } from "../own/extra-files.ts";
import { findSeries } from "./find-series.ts";
import { SeriesAnswers } from "./series-answers.ts";
import type { SeriesFile, SeriesSource } from "./series-file.ts";

type DeskSpec = Scenario["desks"][number];

/** A start may meet a file just while it is replaced. */
const SECOND_LOOK_MS = 500;

/** @param scenarioFile what the paths are relative to */
export function sourcesOf(
  { extraData = [] }: Pick<DeskSpec, "extraData">,
  scenarioFile: string,
  venues: Scenario["venues"] = [],
): SeriesSource[] {
  const marketZones = venues.flatMap(({ instruments }) =>
    instruments.map(({ described }) => described?.timeZone ?? "UTC"),
  );
  return extraData.map(({ file, delay = "0", timeZone, dateOrder, decimalMark }) => ({
    path: resolve(dirname(scenarioFile), file),
    delayMs: delayMsOf(delay, "extraData.delay"),
    timeZone,
    marketZones: [...new Set(marketZones)],
    dateOrder,
    decimalMark,
  }));
}

/** `loadFiles` for a simulated run, with the services that give its desks their own data. @throws {UserError} */
export async function loadRunFiles(
  scenario: Scenario,
  scenarioFile: string,
  dataPath: string | undefined,
): Promise<LoadedFiles> {
  const loaded = await loadFiles(scenario, scenarioFile, dataPath);
  const services = { ...loaded.services };
  for (const desk of scenario.desks.filter(({ remote }) => !remote)) {
    const files = await filesOf({ scenario, desk, scenarioFile });
    for (const file of files) await file.readFinished();
    await checkReaders(files, { scenario, desk, scenarioFile });
    if (files.length === 0) continue;
    // A recording may bring its own date.
    const endMs = dataPath === undefined ? originMsOf(scenario) + scenario.duration / NS_PER_MILLISECOND : Infinity;
    const answers = new SeriesAnswers(files, endMs);
    services[ownDataService(desk.name)] = (given) => {
      const question = given as HistoryQuestion | NamesQuestion;
      return question.kind === "names" ? answers.names(question) : answers.history(question);
    };
  }
  return { ...loaded, services };
}

/**
 * For a desk's first start only. Later it may hold a position, so the same faults are alerts.
 * @throws {UserError} if a file is broken, or a column has no source
 */
export async function checkSources(scenario: Scenario, desk: DeskSpec, scenarioFile: string): Promise<void> {
  const files = await filesOf({ scenario, desk, scenarioFile });
  for (const file of files) {
    await file.refresh();
    if (file.problem !== undefined) await sleep(SECOND_LOOK_MS).then(() => file.refresh());
  }
  await checkReaders(files, { scenario, desk, scenarioFile });
}

/** The readers of tables are loaded only for a desk that has files. */
async function filesOf({ scenario, desk, scenarioFile }: Readers): Promise<SeriesFile[]> {
  if (desk.extraData === undefined) return [];
  const module = await import("./series-file.ts");
  return sourcesOf(desk, scenarioFile, scenario.venues).map((source) => new module.SeriesFile(source));
}

interface Readers {
  readonly scenario: Scenario;
  readonly desk: DeskSpec;
  readonly scenarioFile: string;
}

/** @throws {UserError} if a file is broken, or a column has no source */
async function checkReaders(files: readonly SeriesFile[], { scenario, desk, scenarioFile }: Readers): Promise<void> {
  const columns = await columnsOnDesk(scenario, desk.name, scenarioFile);
  const faults = new Set([
    ...files.flatMap(({ problem }) => problem ?? []),
    ...columns.flatMap((column) => faultOf(files, column) ?? []),
  ]);
  const lines = Array.from(faults, (fault) =>
    fault.replace(/--extra-data$/, "$&, or in a scenario as the desk's extraData"),
  );
  if (lines.length > 0) throw new UserError(lines.join("\n"));
  if (files.length > 0 && columns.length === 0 && !(await hasTableOnDesk(scenario, desk.name, scenarioFile)))
    process.stderr.write(
      "warning: no strategy reads the extra data: declare a series with indicators.column, or text with indicators.texts\n",
    );
}

function faultOf(files: readonly SeriesFile[], column: ReadColumn): string | null {
  const { fault, holdsText = false } = findSeries(files, column);
  return holdsText && column.mayHoldText === true ? findSeries(files, { ...column, isText: true }).fault : fault;
}
