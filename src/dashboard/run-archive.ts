import { existsSync, globSync, realpathSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { UserError } from "../core/errors.ts";
import { settingChanges } from "../runs/comparison/setting-changes.ts";
import type { OptionChange } from "../runs/comparison/compare-runs.ts";
import { isBacktest } from "../results/kinds/run-files.ts";
import type { Command } from "../runs/dashboard/protocol.ts";
import type { RunStatus } from "../runs/dashboard/state.ts";
import { BacktestSource } from "./backtest/backtest-source.ts";
import { runFork } from "./fork-process.ts";
import { SeekerProcess } from "./seeker-process.ts";
import type { Point, RunLocation } from "./playback/playback.ts";
import { END } from "./playback/playback.ts";
import type { Seek } from "./seeker.ts";

export interface ArchiveOptions extends RunLocation {
  /** Where forks are recorded. */
  readonly runs: string;
}

/** Returns how far the run has come, after writing its journal up to there. */
type Reached = (purpose: "seek" | "fork") => Seek["reached"];

/** What a run's journal gives access to: its past moments, forks from them, and the runs beside it. */
export class RunArchive {
  readonly #options: ArchiveOptions;
  readonly #reached: Reached;
  readonly #seeker: SeekerProcess;
  readonly #closed = new AbortController();
  #compared: { readonly folder: string; readonly seeker: SeekerProcess } | undefined;
  #isForking = false;

  constructor(options: ArchiveOptions, reached: Reached) {
    this.#options = options;
    this.#reached = reached;
    this.#seeker = new SeekerProcess(options);
  }

  /** @returns an `Update` as JSON */
  moment(seek: Omit<Seek, "reached">, signal: AbortSignal): Promise<string> {
    return this.#seeker.seek({ ...seek, reached: this.#reached("seek") }, signal);
  }

  /** Whether a seek to this point would come to where the run is anyway. */
  isPresent({ event, timeNs }: Point): boolean {
    const reached = this.#reached("seek");
    return event >= reached.event && timeNs >= reached.timeNs;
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

  /** The settings and files in which one of `others` differs from this run. */
  differencesTo(run: string): OptionChange[] {
    return settingChanges({ a: this.#options.folder, b: this.other(run) });
  }

  /**
   * @param timeNs stops a simulation there. A backtest on bars counts its time otherwise, and is shown at its end.
   * @returns an `Update` as JSON
   */
  endOf(run: string, present: RunStatus, timeNs = Infinity): Promise<string> {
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
      to: { ...END, timeNs },
      reached: END,
      status: { ...present, folder, phase: "ended", can: [] },
    });
  }

  prepareFork({ event, set, keepsLater = false }: Extract<Command, { kind: "fork" }>): {
    perform(onProgress?: (share: number) => void): Promise<string>;
  } {
    const reached = this.#reached("fork").event;
    if (event > reached) throw new UserError(`event: expected at most ${reached}, found ${event}`);
    if (this.#isForking) throw new UserError("another fork is still running");
    const { folder, runs, data, agents } = this.#options;
    const options = Object.entries({ until: event, set, runs, data, agents }).flatMap(([name, value]) =>
      value === undefined ? [] : `--${name}=${value}`,
    );
    const args = [...options, ...(keepsLater ? ["--keep-later"] : []), "--", folder];
    return {
      perform: async (onProgress = () => undefined) => {
        this.#isForking = true;
        const fork = await runFork(args, { signal: this.#closed.signal, onProgress }).finally(
          () => (this.#isForking = false),
        );
        return relative(".", realpathSync(fork));
      },
    };
  }

  close(): void {
    this.#closed.abort();
    this.#seeker.close();
    this.#compared?.seeker.close();
  }
}
