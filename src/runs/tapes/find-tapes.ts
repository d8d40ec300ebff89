// Finds a session's tapes, and the code that it ran.
import { hash } from "node:crypto";
import { existsSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { UserError } from "../../core/errors.ts";
import { locateCode } from "../../loading/inputs/load-files.ts";
import { keptLayoutOf, layoutsOf } from "../../loading/inputs/moved-files.ts";
import { deskTapes, tapeName } from "../../results/kinds/run-files.ts";
import type { ManifestFile } from "../../loading/manifest.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import type { TapeHeader } from "./session-tape.ts";

/** The tapes in the folder of a paper run, or of one desk's results. @throws {UserError} if there are none */
export function findTapes(run: string): string[] {
  if (statSync(run, { throwIfNoEntry: false })?.isDirectory() !== true)
    throw new UserError(`there is no folder ${run}`);
  const names = deskTapes(run);
  if (names.length === 0)
    throw new UserError(
      `${run}: expected a session of tradeswarm paper or live --results, found no ${tapeName("*")}; tradeswarm replay checks other runs`,
    );
  return names.sort(new Intl.Collator("en", { numeric: true }).compare).map((name) => join(run, name));
}

/** The names of the files that are not as the session had them. */
export function changedFilesOf(files: readonly ManifestFile[]): string[] {
  return files
    .filter((file) => !existsSync(file.path) || hash("sha256", boundedFile(file.path, BytesMax.text)) !== file.sha256)
    .map((file) => basename(file.path));
}

/** The code that the session ran. Failing that, the files as they are now. @throws {UserError} if an agent's file is gone */
export async function codeOfTape(
  header: TapeHeader,
  run: string,
  agents: string | undefined,
): Promise<{ readonly files: readonly ManifestFile[]; readonly keptCode?: string }> {
  if (header.keepsCode === true && agents === undefined) {
    const said: string[] = [];
    const { files, problems } = await locateCode(header.files, { run, onKept: (sentence) => said.push(sentence) });
    if (problems.length === 0) return { files, ...(said.length > 0 && { keptCode: said[0] }) };
  }
  const kept = agents === undefined ? keptLayoutOf(header.files, run) : undefined;
  const present = layoutsOf(header.files, { run, agents });
  const layouts = kept === undefined ? present : [...present, kept];
  const isMissing = (file: ManifestFile): boolean => file.role === "agent" && !existsSync(file.path);
  const isWhole = (layout: readonly ManifestFile[]): boolean => layout.every((file) => existsSync(file.path));
  const files = layouts.find(isWhole) ?? layouts.find((layout) => !layout.some(isMissing));
  if (files === undefined)
    throw new UserError(`there is no file ${layouts[0].find(isMissing)?.path}; name its folder with --agents`);
  return { files };
}
