import { execFile } from "node:child_process";
import { existsSync, globSync, realpathSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { UserError } from "../core/errors.ts";
import type { Command } from "../runs/dashboard/protocol.ts";
import type { RunStatus } from "../runs/dashboard/state.ts";
import { isBacktest } from "../runs/kinds/run-files.ts";
import { BacktestSource } from "./backtest/backtest-source.ts";
import { SeekerProcess } from "./seeker-process.ts";
import type { RunLocation } from "./playback/playback.ts";
import { END } from "./playback/playback.ts";
import type { Seek } from "./seeker.ts";

const LAUNCHER = fileURLToPath(new URL("../../bin/tradeswarm.js", import.meta.url));
const OUTPUT_BYTES_MAX = 1 << 28;

export interface ArchiveOptions extends RunLocation {
  /** Where forks are recorded. */
  readonly runs: string;
}

/** What a run's journal gives access to: its past moments, forks from them, and the runs beside it. */
export class RunArchive {
  readonly #options: ArchiveOptions;
  readonly #reached: () => Seek["reached"];
  readonly #seeker: SeekerProcess;
  readonly #closed = new AbortController();
  #compared: { readonly folder: string; readonly seeker: SeekerProcess } | undefined;
  #isForking = false;

  /** @param reached returns how far the run has come, after writing its journal up to there */
  constructor(options: ArchiveOptions, reached: () => Seek["reached"]) {
    this.#options = options;
    this.#reached = reached;
    this.#seeker = new SeekerProcess(options);
  }

  /** @returns an `Update` as JSON */
  moment(seek: Omit<Seek, "reached">, signal: AbortSignal): Promise<string> {
    return this.#seeker.seek({ ...seek, reached: this.#reached() }, signal);
  }

  /** The other runs below `--runs` and beside this one, newest first. */
  get others(): string[] {
    const own = realpathSync(this.#options.folder);
    const beside = join(own, "../..");
    const roots = [this.#options.runs, ...(existsSync(join(beside, "latest")) ? [beside] : [])];
    const found = roots.flatMap((cwd) =>
      globSync("*/*/{,*/seed-*/}{journal.tsj,backtest.json}", { cwd }).map((file) =>
        realpathSync(join(cwd, dirname(file))),
      ),
    );
    return [...new Set(found)]
      .filter((folder) => folder !== own)
      .map((folder) => relative(".", folder))
      .sort((a, b) => basename(b).localeCompare(basename(a)));
  }

  /** @throws {UserError} unless the folder is one of `others` */
  other(folder: string): string {
    if (this.others.includes(folder)) return folder;
    throw new UserError(`run: expected another run below ${this.#options.runs}, found ${folder}`);
  }

  /** @returns an `Update` as JSON */
  endOf(run: string, present: RunStatus): Promise<string> {
    const folder = this.other(run);
    if (isBacktest(folder)) {
      const source = new BacktestSource(folder);
      return Promise.resolve(JSON.stringify(source.update({ ...present, ...source.status, can: [] })));
    }
    if (this.#compared?.folder !== folder) {
      this.#compared?.seeker.close();
      this.#compared = { folder, seeker: new SeekerProcess({ ...this.#options, folder }) };
    }
    return this.#compared.seeker.seek({
      to: END,
      reached: END,
      status: { ...present, folder, phase: "ended", can: [] },
    });
  }

  prepareFork({ event, set }: Extract<Command, { kind: "fork" }>): { perform(): Promise<string> } {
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
        return relative(".", realpathSync(fork));
      },
    };
  }

  close(): void {
    this.#closed.abort();
    this.#seeker.close();
    this.#compared?.seeker.close();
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
