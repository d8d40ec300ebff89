// The files in a desk's folder that hold its code. Each is whole in itself, so that it is replaced in one step.
import { hash } from "node:crypto";
import { existsSync } from "node:fs";
import { z } from "zod";
import { errorText, UserError } from "../../core/errors.ts";
import { regularFile } from "../../results/kinds/run-files.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { type DeskFolder, replaceFile } from "../desk/desk-folder.ts";
import { withDesk } from "../../desk/model/block-kinds.ts";

export const CODE_FILES = {
  /** What the desk has last traded. */
  live: "kept-code.json",
  /** A scenario's paper and live desks share a folder, and paper confirms nothing for live. */
  paper: "kept-code-paper.json",
  /** What each of those two has traded before its code last changed. */
  livePrevious: "previous-code.json",
  paperPrevious: "previous-code-paper.json",
  /** What a command has read at its start, for the processes that it starts. */
  started: "started-code.json",
  /** What `tradeswarm adopt` has left for the next start. */
  adopted: "adopted-code.json",
} as const;
export type CodeFile = keyof typeof CODE_FILES;

/** An agent's file, then its imports and models. Paths count from the agent's folder, which differs between hosts. */
const agentFiles = z.array(z.object({ path: z.string(), base64: z.string() })).min(1);
/** `name` is an agent's file as the scenario names it. */
export const agentsSchema = z.array(z.object({ name: z.string(), files: agentFiles }));
export type KeptAgent = z.output<typeof agentsSchema>[number];

const recordSchema = z.object({
  format: z.literal(1),
  /** The scenario or the strategy's file that the user has named. */
  file: z.string(),
  /** When the code was read from the user's files. */
  readMs: z.number(),
  /** The scenario's text under the empty name, and those of the files that it names. */
  texts: z.array(z.object({ name: z.string(), text: z.string() })),
  agents: agentsSchema,
  /** Set once a desk has traded it. */
  desk: z.string().optional(),
});
export type CodeRecord = z.output<typeof recordSchema>;

/** @returns undefined if there is none @throws {UserError} if it is damaged */
export function readCode(folder: DeskFolder, which: CodeFile): CodeRecord | undefined {
  const path = folder.file(CODE_FILES[which]);
  if (!existsSync(path)) return undefined;
  try {
    return recordSchema.parse(JSON.parse(boundedFile(regularFile(path), BytesMax.state).toString()));
  } catch (error) {
    const cause = error instanceof z.ZodError ? "it is not in a format of this version" : errorText(error);
    throw new UserError(
      `${path}, the desk's copy of its code, cannot be read: ${cause}. Take a new one from your files: ${withDesk("tradeswarm adopt", folder.path)}`,
    );
  }
}

/** Like `readCode`, for a caller that can do without a damaged one. */
export function findCode(folder: DeskFolder, which: CodeFile): CodeRecord | undefined {
  try {
    return readCode(folder, which);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return undefined;
  }
}

/** @throws {UserError} where the disk does not take it */
export function writeCode(folder: DeskFolder, which: CodeFile, record: CodeRecord): void {
  const text = JSON.stringify(recordSchema.parse(record));
  if (JSON.stringify(findCode(folder, which)) !== text) replaceFile(folder.file(CODE_FILES[which]), `${text}\n`);
}

/** Whether a desk's scenario is made from a strategy's file, a list of them or a swarm at each start. */
export function isOfStrategy({ file, agents }: CodeRecord): boolean {
  return agents.some(({ name }) => name === file);
}

/** A short hash of the user's files, wherever they lie. A scenario that was made of them is not part of it. */
export function versionName(record: CodeRecord): string {
  const files = record.agents.flatMap((agent) => agent.files.map(({ base64 }) => hash("sha256", base64)));
  const texts = isOfStrategy(record) ? [] : record.texts;
  return hash("sha256", JSON.stringify([[...new Set(files)].toSorted(), texts])).slice(0, 8);
}
