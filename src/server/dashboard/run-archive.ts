import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { UserError } from "../../core/errors.ts";
import type { Command } from "../../runs/dashboard/protocol.ts";
import type { RunStatus } from "../../runs/dashboard/state.ts";
import { SeekerProcess } from "./seeker-process.ts";
import type { Point, RunLocation, Seek } from "./seeker.ts";

const LAUNCHER = fileURLToPath(new URL("../../../bin/tradeswarm.js", import.meta.url));
const END: Point = { event: Infinity, timeNs: Infinity };
const OUTPUT_BYTES_MAX = 1 << 28;

export interface ArchiveOptions extends RunLocation {
  /** Where forks are recorded. */
  readonly runs: string;
}

/** What a run's journal gives access to: its past moments, and forks from them. */
export class RunArchive {
  readonly #options: ArchiveOptions;
  readonly #reached: () => Point;
  readonly #seeker: SeekerProcess;
  readonly #closed = new AbortController();
  /** Folders by the key of their command. */
  readonly #forks = new Map<string, string>();
  #shownFork: { readonly folder: string; readonly seeker: SeekerProcess } | undefined;
  #isForking = false;

  /** @param reached returns how far the run has come, after writing its journal up to there */
  constructor(options: ArchiveOptions, reached: () => Point) {
    this.#options = options;
    this.#reached = reached;
    this.#seeker = new SeekerProcess(options);
  }

  /** @returns an `Update` as JSON */
  moment(seek: Omit<Seek, "reached">, signal: AbortSignal): Promise<string> {
    return this.#seeker.seek({ ...seek, reached: this.#reached() }, signal);
  }

  /** @returns an `Update` as JSON */
  forkEnd(key: string, present: RunStatus): Promise<string> {
    const folder = this.forkFolder(key);
    if (this.#shownFork?.folder !== folder) {
      this.#shownFork?.seeker.close();
      this.#shownFork = { folder, seeker: new SeekerProcess({ ...this.#options, folder }) };
    }
    return this.#shownFork.seeker.seek({
      to: END,
      reached: END,
      status: { ...present, folder, phase: "ended", can: [] },
    });
  }

  forkFolder(key: string): string {
    const folder = this.#forks.get(key);
    if (folder === undefined) throw new UserError(`key: expected that of a finished fork, found ${key}`);
    return folder;
  }

  prepareFork({ key, event, set }: Extract<Command, { kind: "fork" }>): { perform(): Promise<string> } {
    const reached = this.#reached().event;
    if (event > reached) throw new UserError(`event: expected at most ${reached}, found ${event}`);
    if (this.#isForking) throw new UserError("another fork is still running");
    const { folder, runs, data, agents } = this.#options;
    const options = Object.entries({ until: event, set, runs, data, agents }).flatMap(([name, value]) =>
      value === undefined ? [] : `--${name}=${value}`,
    );
    return {
      perform: async () => {
        this.#isForking = true;
        const fork = await this.#fork([...options, "--", folder]).finally(() => (this.#isForking = false));
        this.#forks.set(key, fork);
        return fork;
      },
    };
  }

  close(): void {
    this.#closed.abort();
    this.#seeker.close();
    this.#shownFork?.seeker.close();
  }

  /** A fork that misses the scenario's expectations exits with 1, but still has a result. */
  async #fork(args: readonly string[]): Promise<string> {
    const options = { signal: this.#closed.signal, maxBuffer: OUTPUT_BYTES_MAX };
    const output = await new Promise<string>((resolve, reject) => {
      execFile(
        process.execPath,
        [LAUNCHER, "replay", "--fork", "--json", "--quiet", ...args],
        options,
        (_, out, log) => {
          if (out === "") reject(new UserError(log.replace(/^error: /, "").trim() || "the fork was stopped"));
          else resolve(out);
        },
      );
    });
    return (JSON.parse(output) as { run: string }).run;
  }
}
