// `tradeswarm export --follow`. It only reads the desk's files, so no reader can hold up the desk.
import { existsSync, realpathSync } from "node:fs";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { FillKeys } from "../../runs/compliance-log/fill-keys.ts";
import { type LoggedRow, loggedFillOf } from "../../runs/compliance-log/session-log.ts";
import { readHeader } from "../../runs/tapes/session-tape.ts";
import { ExitCode, UserError } from "../../core/errors.ts";
import { beginServing } from "../../core/phase.ts";
import { printable } from "../../core/printable.ts";
import { GrowingRows } from "../../live/results/growing-rows.ts";
import { NdjsonWriter } from "../../runs/compliance-log/ndjson-writer.ts";
import { isSession } from "../../results/kinds/run-files.ts";
import { type FillRow, RESULT_FILES } from "../../results/summary/session-results.ts";
import { isReaderGone, StdoutSink } from "../shell/stdout-sink.ts";
import { createTerminal } from "../shell/terminal.ts";
import { filterOf, logRowOf } from "./desk-log-rows.ts";
import { openTapes, resultsMeantBy, type TapedResults } from "./desk-tapes.ts";
import type { ExportCommandOptions } from "./export-options.ts";

const POLL_MS = 50;
/** A paper desk's folder names the run that has its results, which may be another one after a restart. */
const FOLDER_CHECK_MS = 1_000;

/** Ends only when its reader does, or by a signal. @returns the exit code */
export async function exportFollowCommand(run: string, options: ExportCommandOptions): Promise<number> {
  const terminal = createTerminal(options);
  const sink = new StdoutSink();
  const follower = await FillFollower.open(run, options, {
    write: (bytes) => sink.write(bytes),
    log: (text) => terminal.log(text),
  });
  beginServing();
  try {
    for (let checkedMs = performance.now(); ; await sleep(POLL_MS)) {
      if (performance.now() - checkedMs >= FOLDER_CHECK_MS) {
        checkedMs = performance.now();
        await follower.checkFolder();
      }
      await follower.printNewFills();
    }
  } catch (error) {
    if (isReaderGone(error)) return ExitCode.ok;
    throw error;
  }
}

export interface FollowerOutput {
  readonly write: (bytes: Uint8Array) => void;
  readonly log: (text: string) => void;
}

/** What turns the lines of one file of fills into rows. */
interface Reading {
  readonly desk: TapedResults;
  readonly keys: FillKeys;
  readonly isWanted: (row: LoggedRow) => boolean;
}

/** Prints a desk's fills from its first one, or from the one after `--after`. */
export class FillFollower {
  /** Without links, since `runs/latest` moves on with the next run. */
  readonly #run: string;
  readonly #options: ExportCommandOptions;
  readonly #output: FollowerOutput;
  #results: string;
  #reading: Reading;
  #rows: GrowingRows;
  /** The key of `--after`, until its fill has come. */
  #awaitedKey: string | undefined;
  #hasRead = false;

  /** @throws {UserError} unless the run is one paper or live desk, and the options fit its fills */
  static async open(run: string, options: ExportCommandOptions, output: FollowerOutput): Promise<FillFollower> {
    checkOptions(options);
    if (!existsSync(run)) throw new UserError(`there is no folder ${run}`);
    return new FillFollower(realpathSync(run), await readingOf(run, options), options, output);
  }

  private constructor(run: string, reading: Reading, options: ExportCommandOptions, output: FollowerOutput) {
    this.#run = run;
    this.#options = options;
    this.#output = output;
    this.#results = resolve(resultsMeantBy(run));
    this.#reading = reading;
    this.#rows = rowsOf(reading);
    this.#awaitedKey = options.after;
  }

  /** Prints all fills that the desk has written since the last call. @throws {UserError} if none has the key of `--after` */
  async printNewFills(): Promise<void> {
    for (let next = this.#rows.read(); next.lines.length > 0; next = this.#rows.read()) {
      if (next.firstNumber === 1) await this.#beginFile();
      this.#print(next.lines, next.firstNumber);
    }
    if (this.#awaitedKey !== undefined)
      throw new UserError(
        `--after: no fill of ${this.#reading.desk.name} has the key ${printable(this.#awaitedKey)}. Leave it out to get all that are in ${this.#results}`,
      );
  }

  /** Goes with the desk if that has begun to write into another folder. */
  async checkFolder(): Promise<void> {
    const results = resolve(resultsMeantBy(this.#run));
    if (results === this.#results || !isSession(results)) return;
    await this.printNewFills();
    this.#results = results;
    this.#reading = await readingOf(this.#run, this.#options);
    this.#rows = rowsOf(this.#reading);
    this.#hasRead = false;
    this.#output.log(`${this.#reading.desk.name} now writes into ${results}, whose fills follow`);
  }

  /** The folder may now be that of a new desk, whose keys and times are others. */
  async #beginFile(): Promise<void> {
    this.#reading = await readingOf(this.#results, this.#options);
    if (this.#hasRead)
      this.#output.log(
        `${pathOf(this.#reading)} has changed, so it is read from its start. A repeated fill has the same key.`,
      );
    this.#hasRead = true;
  }

  #print(lines: readonly string[], firstNumber: number): void {
    const { desk, keys, isWanted } = this.#reading;
    const writer = new NdjsonWriter({ write: this.#output.write, commit() {}, discard() {} });
    for (const [at, line] of lines.entries()) {
      const fill = parseFill(line);
      if (fill === undefined) {
        this.#output.log(`warning: ${pathOf(this.#reading)}:${firstNumber + at} is damaged, and is left out`);
        continue;
      }
      const row = loggedFillOf(fill, keys.next(fill));
      if (this.#awaitedKey === row.key) this.#awaitedKey = undefined;
      else if (this.#awaitedKey === undefined && isWanted(row)) writer.write(logRowOf(desk, row));
    }
    writer.commit();
  }
}

function checkOptions({ kind, source = "venue", format = "ndjson" }: ExportCommandOptions): void {
  if (kind.some((each) => each !== "fill") || source !== "venue")
    throw new UserError(
      "--follow prints only fills. The other rows need a replay, which export makes without --follow",
    );
  if (format !== "ndjson") throw new UserError(`--follow prints lines of JSON, and no ${format}`);
}

async function readingOf(run: string, options: ExportCommandOptions): Promise<Reading> {
  const results = resultsMeantBy(run);
  if (!isSession(results))
    throw new UserError(
      `--follow: expected the folder of a paper or live desk that has started, but ${run} has no session`,
    );
  const desks = await openTapes(results, options, readHeader);
  if (desks.length > 1)
    throw new UserError(`--follow takes one desk: name one of ${desks.map(({ folder }) => folder).join(", ")}`);
  const [desk] = desks;
  return { desk, keys: new FillKeys(desk.name, desk.originMs), isWanted: filterOf(desk, desks, options) };
}

function pathOf({ desk }: Reading): string {
  return join(desk.folder, RESULT_FILES.fills);
}

function rowsOf(reading: Reading): GrowingRows {
  return new GrowingRows(join(realpathSync(reading.desk.folder), RESULT_FILES.fills));
}

function parseFill(line: string): FillRow | undefined {
  try {
    const fill = JSON.parse(line) as FillRow;
    return Number.isFinite(fill.timeNs) && typeof fill.clientOrderId === "string" ? fill : undefined;
  } catch {
    return undefined;
  }
}
