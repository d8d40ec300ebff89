// A scenario states its desks itself, so the `desk` of its agents' files does not count there.
import { basename, dirname, resolve } from "node:path";
import { remoteOf } from "../../../agents/strategy/remote/remote-protocol.ts";
import { UserError } from "../../../core/errors.ts";
import type { Scenario } from "../../../world/scenario/schema.ts";
import { loadIfItHas } from "../bar-desks.ts";
import { deskExportOf } from "./desk-export.ts";

const STATES_DESK = /^(?:export const |[ \t]*)desk\s*(?::[^=\n]+)?=/m;

/** @param file the scenario's */
export async function unreadExportWarnings({ agents }: Scenario, file: string): Promise<string[]> {
  const warnings: string[] = [];
  for (const path of new Set(agents.map((group) => resolve(dirname(file), group.file))))
    if (await statesDesk(path))
      warnings.push(`the desk of ${basename(path)} is not read: in a scenario, only the fields under desks count`);
  return warnings;
}

async function statesDesk(path: string): Promise<boolean> {
  const create = await loadIfItHas(path, STATES_DESK);
  try {
    return create !== undefined && deskExportOf(create) !== undefined;
  } catch (error) {
    // Wrong fields are not read either. A file that cannot be loaded is reported by the run.
    return error instanceof UserError && error.problems.length > 0;
  } finally {
    remoteOf(create)?.close();
  }
}
