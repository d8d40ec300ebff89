// A strategy's `export const desk`. It travels with the agent, and is read only where a desk is made for that file.
import { basename, parse } from "node:path";
import type { AgentFactory } from "../../../agents/port.ts";
import { errorMessage, UserError } from "../../../core/errors.ts";
import { deskReader } from "./desk-reader.ts";
import { type Fields, isMapping } from "./merged-fields.ts";
import type { StatedDesk } from "./stated-desk.ts";

interface Exporting {
  readonly path: string;
  readonly exported: () => unknown;
}

export function withDeskExport<Factory extends AgentFactory<never>>(create: Factory, exporting: Exporting): Factory {
  let known: StatedDesk | undefined;
  return Object.assign(create, { deskExport: () => (known ??= readExport(exporting)) });
}

/** @throws {UserError} if the fields are wrong */
export function deskExportOf(create: AgentFactory<never>): StatedDesk | undefined {
  return (create as { readonly deskExport?: () => StatedDesk | undefined }).deskExport?.();
}

function readExport({ path, exported }: Exporting): StatedDesk | undefined {
  const given = exported();
  if (given === undefined) return undefined;
  const file = basename(path);
  if (!isMapping(given)) throw new UserError(`${file}: desk: expected an object with the fields of a desk`);
  if (Object.keys(given).length === 0) return undefined;
  return deskReader()(plainData(given, file), { file, names: [parse(path).name], isSwarm: false });
}

/** What JSON cannot hold becomes a text, which the schema then refuses at its place. */
function plainData(given: Fields, file: string): Fields {
  const asData = (_key: string, value: unknown): unknown => {
    if (typeof value === "function" || typeof value === "bigint") return `a ${typeof value}`;
    return typeof value === "number" && !Number.isFinite(value) ? String(value) : value;
  };
  try {
    return JSON.parse(JSON.stringify(given, asData)) as Fields;
  } catch (error) {
    throw new UserError(`${file}: desk: expected plain data: ${errorMessage(error)}`);
  }
}
