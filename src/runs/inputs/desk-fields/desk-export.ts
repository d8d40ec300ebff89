// A strategy's `export const desk`. It travels with the agent, and is read only where a desk is made for that file.
import { basename, parse } from "node:path";
import type { AgentFactory } from "../../../agents/port.ts";
import { errorMessage, UserError } from "../../../core/errors.ts";
import { nearest } from "../../../core/suggestion.ts";
import { ALLOWED_STEPS, FIRST_STEPS, firstStepOf } from "./field-rules.ts";
import { type Fields, isMapping } from "./merged-fields.ts";
import { readStatedDesk, type StatedDesk } from "./stated-desk.ts";

export interface DeskExport {
  readonly stated?: StatedDesk | undefined;
  /** Says that the export is taken for the file's own. */
  readonly warning?: string | undefined;
}

interface Exporting {
  readonly path: string;
  readonly exported: () => unknown;
  /** The text of the file. */
  readonly source: () => string;
}

export function withDeskExport<Factory extends AgentFactory<never>>(create: Factory, exporting: Exporting): Factory {
  let known: DeskExport | undefined;
  return Object.assign(create, { deskExport: () => (known ??= readExport(exporting)) });
}

/** @throws {UserError} if the fields are wrong */
export function deskExportOf(create: AgentFactory<never>): DeskExport {
  return (create as { readonly deskExport?: () => DeskExport }).deskExport?.() ?? {};
}

function readExport({ path, exported, source }: Exporting): DeskExport {
  const given = exported();
  if (!isMapping(given) || Object.keys(given).length === 0) return {};
  const file = basename(path);
  const reason = whyOwn(given, source);
  if (reason !== undefined) return { warning: `${file}: its desk sets no field of the desk, since ${reason}` };
  return { stated: readStatedDesk(plainData(given, file), { file, names: [parse(path).name], isSwarm: false }) };
}

/** A program of an earlier release may export something else under this name. */
function whyOwn(given: Fields, source: () => string): string | undefined {
  const steps = Object.keys(given).map((path) => firstStepOf(path));
  const odd = steps.filter((step) => !ALLOWED_STEPS.includes(step));
  if (odd.length === 0) return undefined;
  const reads = source().matchAll(/(?<!agent\.)\bdesk(?:\.(?:get\(["'])?|\[["'])(\w+)(?!\w*["']\s*:)/g);
  const read = Array.from(reads, ([, key]) => key).find((key) => odd.includes(key));
  if (read !== undefined) return `the strategy itself reads desk.${read}`;
  const isMeant = steps.some((step) => nearest(step, FIRST_STEPS) !== undefined);
  return isMeant ? undefined : `a desk has no ${odd.join(" or ")}`;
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
