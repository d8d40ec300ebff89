import { realpathSync } from "node:fs";
import { relative } from "node:path";
import { isBacktest } from "../results/kinds/run-files.ts";
import { BacktestSource } from "./backtest/backtest-source.ts";
import { END } from "./playback/playback.ts";
import { type ArchiveOptions, RunArchive } from "./run-archive.ts";
import type { DashboardSource } from "./source.ts";

export interface OpenedRun {
  readonly source: DashboardSource & { readonly archive: RunArchive };
  /** Resolves when all is known about what the run lacks. */
  readonly loaded: Promise<void>;
}

/** Opens a stored run as far as it takes to show something. @throws {UserError} if the folder holds no run */
export async function openRun(options: ArchiveOptions, signal: AbortSignal): Promise<OpenedRun> {
  if (isBacktest(options.folder)) {
    const folder = relative(".", realpathSync(options.folder)) || ".";
    const archive = new RunArchive({ ...options, folder }, () => END);
    return { source: Object.assign(new BacktestSource(folder), { archive }), loaded: Promise.resolve() };
  }
  // It brings the simulator with it, which a backtest need not wait for.
  const { RecordedSource } = await import("./recorded-source.ts");
  const source = new RecordedSource(options, signal);
  await source.opened;
  return { source, loaded: source.loaded };
}
