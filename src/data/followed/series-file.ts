import { mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { messageOf } from "../../agents/guard/isolation.ts";
import { printable } from "../../core/printable.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import type { OwnTableOptions } from "../own/own-table.ts";
import type { OwnTable } from "../own/table-types.ts";
import { type OwnTables, readOwnData } from "../own/read-own-data.ts";
import { tailOf, withTail } from "./appended-rows.ts";

/** Some file systems count time in steps this long, so a second change may leave a file's stamp as it was. */
const STAMP_STEP_MS = 2_000;
/** A failure may be the machine's, such as a full disk, and pass without a change to the file. */
const RETRY_MS = 10_000;
/** So many times show any grid. */
const EARLIER_TIMES_MAX = 100;
const WITH_LINES = /\.(?:csv|tsv|txt)$/i;

export interface SeriesSource extends OwnTableOptions {
  readonly path: string;
}

/** A file of own data, with the last tables that could be read from it. */
export class SeriesFile {
  tables: readonly OwnTable[] = [];
  /** Why it cannot be read now. */
  problem: string | undefined;
  notes: readonly string[] = [];
  /** It grows whenever one of the above may have changed. */
  version = 0;
  readonly #source: SeriesSource;
  #bytes: Buffer | undefined;
  /** A file of hours that holds only its newest row must not pass for one of dates at midnight. */
  #hasTimesOfDay = false;
  /** Nor must its hours pass for instants. */
  #earlierMs: readonly number[] = [];
  #stamp = "";
  /** When to look at its content again even if its stamp stays. */
  #againMs = Infinity;

  constructor(source: SeriesSource) {
    this.#source = source;
  }

  /** Reads a file that nobody is writing. @throws {UserError} */
  async readFinished(): Promise<void> {
    this.#take(await readOwnData(this.#source.path, this.#source));
  }

  /** Reads it again if it has changed. */
  async refresh(): Promise<void> {
    const { path } = this.#source;
    const stamp = stampOf(path);
    const isAtRest = stamp === this.#stamp;
    if (isAtRest && performance.now() < this.#againMs) return;
    this.#stamp = stamp;
    this.#againMs = isAtRest ? Infinity : performance.now() + STAMP_STEP_MS;
    try {
      const bytes = steadyBytes(path);
      if (this.#bytes?.equals(bytes) !== true) this.#take(await this.#read(bytes));
      this.#bytes = bytes;
      if (isAtRest && WITH_LINES.test(path) && !/[\n\r]\0?$/.test(bytes.subarray(-2).toString("latin1"))) {
        this.notes = [...new Set([...this.notes, `${path}: its last line waits until it has a line end.`])];
        this.version++;
      }
    } catch (error) {
      this.problem = printable(messageOf(error));
      this.#bytes = undefined;
      this.#againMs = Math.min(this.#againMs, performance.now() + RETRY_MS);
      this.version++;
    }
  }

  /** Of a text that has only grown, the end is enough. */
  async #read(bytes: Buffer): Promise<OwnTables> {
    const source = { ...this.#source, hasTimesOfDay: this.#hasTimesOfDay, earlierMs: this.#earlierMs };
    const tail = this.#bytes !== undefined && WITH_LINES.test(source.path) ? tailOf(this.#bytes, bytes) : undefined;
    // The whole text gives the same error, with its true line.
    const end = tail && (await readCopy(tail.bytes, source).catch(() => undefined));
    const grown = tail && end && withTail(this.tables[0], end.tables[0], tail.knownLines);
    return grown === undefined ? readCopy(bytes, source) : { tables: [grown], skipped: [] };
  }

  #take({ tables, skipped }: OwnTables): void {
    const filled = tables.filter(({ timeMs }) => timeMs.length > 0);
    if (filled.length > 0) this.#hasTimesOfDay = filled.every(({ hasTimesOfDay }) => hasTimesOfDay === true);
    if (filled.length === 1) {
      const timesMs = new Set([...this.#earlierMs, ...filled[0].timeMs.subarray(-EARLIER_TIMES_MAX)]);
      this.#earlierMs = [...timesMs].sort((a, b) => a - b).slice(-EARLIER_TIMES_MAX);
    }
    this.tables = tables;
    this.notes = [...filled.map(({ place, rule }) => `${place}: ${rule}`), ...skipped];
    this.problem = undefined;
    this.version++;
  }
}

function stampOf(path: string): string {
  try {
    const { ino, size, mtimeMs, ctimeMs } = statSync(path);
    return [ino, size, mtimeMs, ctimeMs].join();
  } catch (error) {
    return messageOf(error);
  }
}

/** A read that overlaps a rewrite may join halves of two numbers, so a second read must confirm it. */
function steadyBytes(path: string): Buffer {
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true) throw new Error(`there is no file ${path}`);
  const bytes = boundedFile(path, BytesMax.state);
  const again = boundedFile(path, BytesMax.state).subarray(0, bytes.length);
  if (!again.equals(bytes)) throw new Error(`${path}: it was rewritten while it was read`);
  return bytes;
}

/** The readers open a file several times, so they get a copy that stays as it is. Messages name the original. */
async function readCopy(bytes: Buffer, source: SeriesSource): Promise<OwnTables> {
  const folder = mkdtempSync(join(tmpdir(), "tradeswarm-series-"));
  const copy = join(folder, basename(source.path));
  const renamed = (text: string): string => text.replaceAll(copy, () => source.path);
  const remove = (): void => rmSync(folder, { recursive: true, force: true });
  process.on("exit", remove);
  try {
    writeFileSync(copy, bytes);
    const { tables, skipped } = await readOwnData(copy, { ...source, isFollowed: true });
    if (tables.length === 0) throw new Error(`${copy}: is empty; it needs at least its header, with a line end`);
    for (const { columns } of tables) for (const column of columns.values()) column.fault &&= renamed(column.fault);
    return {
      tables: tables.map((table) => Object.assign(table, { place: renamed(table.place) })),
      skipped: skipped.map(renamed),
    };
  } catch (error) {
    throw new Error(renamed(messageOf(error)), { cause: error });
  } finally {
    process.off("exit", remove);
    remove();
  }
}
