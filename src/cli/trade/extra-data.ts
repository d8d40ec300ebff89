import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { intervalText } from "../../core/bar-interval.ts";
import { UserError } from "../../core/errors.ts";
import { withConsole } from "../../backtest/host/agent-console.ts";
import { checkSources, sourcesOf } from "../../data/followed/desk-sources.ts";
import { extraFiles } from "../../data/own/extra-files.ts";
import type { DeskFolder } from "../../live/desk/desk-folder.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import type { StrategyFlags } from "./strategy-options.ts";

type DeskSpec = Scenario["desks"][number];

/** The desk's `extraData` that a command line stands for. @throws {UserError} */
export function extraDataOf({
  extraData,
  extraDelay,
  timeZone,
  dateOrder,
  decimalMark,
}: StrategyFlags): DeskSpec["extraData"] {
  const files = extraFiles(extraData, extraDelay).map(({ path, delayMs }) => ({
    file: resolve(path),
    delay: delayMs === 0 ? undefined : intervalText(delayMs),
    timeZone,
    dateOrder,
    decimalMark,
  }));
  if (files.length > 0) return files;
  if ((timeZone ?? dateOrder) !== undefined) throw new UserError("--time-zone and --date-order need --extra-data");
  if (decimalMark !== undefined) throw new UserError("--decimal-mark needs --extra-data");
  return undefined;
}

interface Start {
  readonly file: string;
  readonly folder: DeskFolder;
  readonly isFresh?: boolean | undefined;
}

/** A desk that has run before may hold a position, and starts whatever its files hold. @throws {UserError} */
export async function checkFirstStart(
  scenario: Scenario,
  desk: DeskSpec,
  { file, folder, isFresh }: Start,
): Promise<void> {
  if (isFresh === true || !existsSync(folder.journal))
    await withConsole("stderr", () => checkSources(scenario, desk, file));
}

/** The time up to which all of the files have rows, if there are any. @throws {UserError} */
export async function extraDataEndMs(flags: StrategyFlags): Promise<number | undefined> {
  const endsMs: number[] = [];
  for (const source of sourcesOf({ extraData: extraDataOf(flags) }, ".")) {
    const { readOwnData } = await import("../../data/own/read-own-data.ts");
    const { tables } = await readOwnData(source.path, source);
    endsMs.push(Math.max(...tables.map(({ textKnownMs }) => textKnownMs.reduce((last, ms) => Math.max(last, ms), 0))));
  }
  return endsMs.length === 0 ? undefined : Math.min(...endsMs);
}
