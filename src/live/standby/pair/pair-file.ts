import { z } from "zod";
import { UserError } from "../../../core/errors.ts";
import type { DeskFolder } from "../../desk/desk-folder.ts";
import { readText, replaceFile } from "../../desk/desk-folder.ts";

const FILE = "pair.json";

const schema = z.object({
  format: z.literal(1),
  /** Identifies this folder's journal in the lease. */
  host: z.string(),
  /** The id of the host with which it last shared the journal. */
  partner: z.string().optional(),
  /** With the key, lets `kill`, `watch` and `status` reach the other host. */
  peer: z.object({ host: z.string(), port: z.int() }),
  key: z.string(),
});
export type Pairing = z.output<typeof schema>;

/** @returns undefined for a desk on one host @throws {UserError} if the file is unreadable */
export function readPairing(folder: DeskFolder): Pairing | undefined {
  const text = readText(folder.file(FILE));
  try {
    return text === undefined ? undefined : schema.parse(JSON.parse(text));
  } catch {
    throw new UserError(`${folder.file(FILE)} is damaged or of another version: expected format 1`);
  }
}

export function writePairing(folder: DeskFolder, pairing: Pairing): void {
  replaceFile(folder.file(FILE), `${JSON.stringify(pairing, undefined, 2)}\n`);
}

/** A process without the lease could trade beside the other host. @throws {UserError} */
export function refusePairedFolder(folder: DeskFolder): void {
  if (readPairing(folder) !== undefined)
    throw new UserError(
      `${folder.path} belongs to a desk on two hosts: start it with --peer, or stop the other host for good and delete ${folder.file(FILE)}`,
    );
}
