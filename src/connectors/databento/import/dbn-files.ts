import { readdirSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { UserError } from "../../../core/errors.ts";
import { fileSource, type InputFile, inspectInput, unpack } from "../../../store/import/input-file.ts";
import type { ReadOptions, TextSource } from "../../../store/import/line-reader.ts";
import { ZipArchive } from "../../../store/import/zip-archive.ts";
import { beginsAsDbn, DbnDecoder } from "../dbn/decoder.ts";
import { DbnError, type DbnMetadata } from "../dbn/metadata.ts";
import type { DbnRecord } from "../dbn/record.ts";

/** Not the hidden companions that macOS adds. A browser numbers a second download. */
const DBN_NAME = /(?:^|[/\\])[^./\\][^/\\]*\.dbn(?: ?\(\d+\))?(?:\.zstd?)?$/i;

export interface DbnFile extends TextSource, DbnMetadata {
  /** The file itself, or the zip that holds it. */
  readonly input: InputFile;
}

/** Opens files, and those in folders and zips, for the duration of `read`. They come oldest first. @throws {UserError} */
export async function withDbnFiles<Result>(
  paths: readonly string[],
  read: (files: readonly DbnFile[]) => Result | Promise<Result>,
): Promise<Result> {
  const archives: ZipArchive[] = [];
  const files: DbnFile[] = [];
  try {
    for (const path of paths.flatMap((each) => (isFolder(each) ? filesIn(each) : each))) {
      const input = inspectInput(path);
      const archive = input.packing === "zip" ? await ZipArchive.open(path) : undefined;
      if (archive !== undefined) archives.push(archive);
      const sources = archive === undefined ? [fileSource(input)] : entriesOf(archive);
      if (sources.length === 0) throw new UserError(`${path}: expected a zip with DBN files, found none in it`);
      for (const source of sources) files.push({ ...source, ...(await metadataOf(source)), input });
    }
    return await read(files.sort((a, b) => a.startMs - b.startMs));
  } finally {
    for (const archive of archives) archive.close();
  }
}

/** Judges a file by its name or its first bytes, and a folder or a zip by the names in it. @throws {UserError} */
export async function containsDbn(path: string): Promise<boolean> {
  if (isFolder(path)) return filesIn(path).length > 0;
  if (DBN_NAME.test(path)) return true;
  const input = inspectInput(path);
  if (input.packing === "zip") {
    const archive = await ZipArchive.open(path);
    const entries = entriesOf(archive);
    archive.close();
    return entries.length > 0;
  }
  const pieces = fileSource(input).pieces({});
  const first = await pieces.next();
  await pieces.return(undefined);
  return first.done !== true && beginsAsDbn(first.value);
}

/** The files of definitions that lie beside these. */
export async function definitionsBeside(files: readonly DbnFile[]): Promise<DbnFile[]> {
  const given = new Set(files.map(({ input }) => resolve(input.path)));
  const found: DbnFile[] = [];
  for (const folder of new Set(Array.from(given, (path) => dirname(path))))
    for (const path of filesIn(folder).filter((each) => !given.has(each)))
      try {
        found.push(...(await withDbnFiles([path], (all) => all.filter(({ schema }) => schema === "definition"))));
      } catch (error) {
        // A neighbour may be a download that has only begun.
        if (!(error instanceof UserError)) throw error;
      }
  return found;
}

/** Reads as far as a file goes. @returns a sentence if it is cut or damaged */
export async function readRecords(
  source: TextSource,
  options: ReadOptions,
  onRecord: (record: DbnRecord) => void,
): Promise<string | undefined> {
  const decoder = new DbnDecoder();
  const fault = await decode(source.pieces(options), decoder, onRecord);
  return fault && `${source.name} is cut or damaged (${fault}), so only its first ${decoder.records} records were read`;
}

async function metadataOf(source: TextSource): Promise<DbnMetadata> {
  const decoder = new DbnDecoder();
  const fault = await decode(source.pieces({}), decoder);
  if (decoder.metadata === undefined) throw new UserError(`${source.place}: no record can be read: ${fault}`);
  return decoder.metadata;
}

/** Without `onRecord` it stops after the metadata. @returns the fault that it met */
async function decode(
  pieces: ReturnType<TextSource["pieces"]>,
  decoder: DbnDecoder,
  onRecord?: (record: DbnRecord) => void,
): Promise<string | undefined> {
  try {
    for (;;) {
      const piece = await pieces.next();
      if (piece.done === true) return piece.value ?? (decoder.isWhole ? undefined : "unexpected end of file");
      decoder.push(piece.value, onRecord ?? (() => {}));
      if (onRecord === undefined && decoder.metadata !== undefined) return undefined;
    }
  } catch (error) {
    if (error instanceof DbnError) return error.message;
    throw error;
  } finally {
    await pieces.return(undefined);
  }
}

function entriesOf(archive: ZipArchive): TextSource[] {
  return archive
    .sources()
    .filter(({ name }) => DBN_NAME.test(name))
    .map((entry) =>
      /\.dbn$/i.test(entry.name) ? entry : { ...entry, pieces: (options) => unpack(entry.pieces(options), "zstd") },
    );
}

function filesIn(folder: string): string[] {
  const names = readdirSync(folder).filter((name) => DBN_NAME.test(name));
  return names.sort().map((name) => join(folder, name));
}

function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}
