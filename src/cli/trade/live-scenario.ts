import { join } from "node:path";
import { UserError } from "../../core/errors.ts";
import { DeskFolder } from "../../live/desk/desk-folder.ts";
import { withDesks } from "../../loading/inputs/bar-desks.ts";
import { readSingleRun } from "../../loading/inputs/read-scenario.ts";
import { withRecordingDate } from "../../loading/inputs/recording-date.ts";
import type { DeskSpec } from "../../world/scenario/desk-schema.ts";
import type { ScenarioUse } from "../../world/scenario/parse.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { brokerFilesOf } from "../../world/scenario/exchange-venues.ts";
import { DESKS } from "../operate/find-desk.ts";
import type { LiveCommandOptions } from "./live-options.ts";
import type { DeskCode } from "../../live/code/desk-code.ts";

/** Reads a scenario for `paper`, `live` or `rehearse`. @throws {UserError} */
export async function readDeskScenario(
  file: string,
  code: DeskCode,
  { start, data, dropsRemovedFields = false }: Pick<LiveCommandOptions, "start" | "data"> & ScenarioUse = {},
): Promise<Scenario> {
  const written = readSingleRun(file, undefined, start, { isOpenEnded: true, dropsRemovedFields, read: code.read });
  code.takeAgents([...written.agents.map((group) => group.file), ...brokerFilesOf(written)]);
  const scenario = await withDesks(written, file);
  if (scenario.desks.length === 0) throw new UserError(`${file} has no desk, so nobody would trade`);
  return withRecordingDate(scenario, data);
}

/** The desk that `--confirm` names. @throws {UserError} */
export function confirmedDesk(
  { desks }: Scenario,
  options: LiveCommandOptions,
): { readonly spec: DeskSpec; readonly folder: DeskFolder } {
  const { confirm } = options;
  const spec = desks.find(({ name }) => name === confirm);
  if (spec !== undefined) return { spec, folder: confirmedFolder(options) };
  const found = confirm === undefined ? "nothing" : `--confirm=${confirm}`;
  throw new UserError(
    `this trades on an account at a venue: confirm it with ${desks.map(({ name }) => `--confirm=${name}`).join(" or ")}, found ${found}`,
  );
}

/** The folder of the desk that `--confirm` names, which is known before its scenario is read. */
export function confirmedFolder({ confirm = "", desk }: LiveCommandOptions): DeskFolder {
  return new DeskFolder(desk ?? join(DESKS, confirm));
}

/** @throws {UserError} for an option of two hosts or of a served market that this desk cannot have */
export function checkPlace(scenario: Scenario, options: LiveCommandOptions): void {
  if (
    options.peer === undefined &&
    (options.listen ?? options.lease ?? options.leaseTime ?? options.withoutStandby) !== undefined
  )
    throw new UserError("--listen, --lease, --lease-time and --without-standby need --peer, the desk's other host");
  if (options.venue !== undefined) return;
  const onChain = scenario.venues.find(({ wallet }) => wallet !== undefined);
  if (options.peer !== undefined && onChain !== undefined)
    throw new UserError(
      `--peer cannot be used with ${onChain.name}: its wallet's pending transactions are kept on one host only`,
    );
  if (options.peer !== undefined && options.paper === true)
    throw new UserError("--peer cannot be used with --paper at an exchange: the account is kept on one host only");
  for (const flag of ["start", "data"] as const)
    if (options[flag] !== undefined)
      throw new UserError(`--${flag} needs --venue: without it, orders go to a real exchange`);
}
