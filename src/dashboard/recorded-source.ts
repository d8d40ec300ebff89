import { existsSync, realpathSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { setTimeout } from "node:timers/promises";
import { formatTimeOfDay } from "../core/duration.ts";
import { errorText } from "../core/errors.ts";
import { NS_PER_SECOND } from "../core/units.ts";
import { systemClock } from "../kernel/system-clock.ts";
import { DashboardFeed } from "../runs/dashboard/feed.ts";
import type { RunResult, Update } from "../runs/dashboard/protocol.ts";
import { runInfo } from "../runs/dashboard/run-info.ts";
import type { RunInfo, RunStatus } from "../runs/dashboard/state.ts";
import { departureText } from "../runs/departure-text.ts";
import { isSession } from "../results/kinds/run-files.ts";
import { kindOf } from "../results/kinds/run-kinds.ts";
import { runNameOf } from "../loading/manifest.ts";
import { reopenRun } from "../runs/reopen-run.ts";
import { replayRun } from "../runs/replay-run.ts";
import { RunDirectory } from "../runs/run-directory.ts";
import type { World } from "../world/world.ts";
import { openIntact } from "./intact-journal.ts";
import { sessionMode, sessionPlayback } from "./playback/session-playback.ts";
import type { Playback } from "./playback/playback.ts";
import { END } from "./playback/playback.ts";
import type { ArchiveOptions } from "./run-archive.ts";
import { RunArchive } from "./run-archive.ts";
import { storedResult } from "./run-result.ts";
import type { DashboardSource } from "./source.ts";
import { SessionTrades } from "./trades/session-trades.ts";
import { unplayedTrades } from "./trades/unplayed-trades.ts";

/** If a run takes longer to open, what it has stored is served first. */
const OPENING_MS_MAX = 300;

/** The folder of a simulation or of a desk's results. It is replayed once against its journal, and shown as far as that succeeds. */
export class RecordedSource implements DashboardSource {
  readonly archive: RunArchive;
  /** Resolves when there is something to show, and when the replay is over. Neither rejects. */
  readonly opened: Promise<void>;
  readonly loaded: Promise<void>;
  readonly #options: ArchiveOptions;
  readonly #problems: string[] = [];
  #can: RunStatus["can"][number][] = [];
  #phase: RunStatus["phase"] = "loading";
  #info: RunInfo | undefined;
  #clock: Playback["clock"] = { events: 0, nowNs: 0 };
  #feed: Playback["feed"] | undefined;
  readonly #result: RunResult | undefined;
  /** Set if nothing of a replay is shown. */
  #storedTrades: DashboardSource["trades"];

  /** @throws {UserError} if the folder holds no run */
  constructor(options: ArchiveOptions, signal: AbortSignal) {
    const kind = kindOf(options.folder)?.name;
    const isRun = kind === "simulation" || isSession(options.folder);
    const folder = relative(".", isRun ? realpathSync(options.folder) : RunDirectory.open(options.folder).path) || ".";
    this.#options = { ...options, folder };
    this.archive = new RunArchive(this.#options, () => ({
      event: this.events,
      timeNs: this.#clock.nowNs,
    }));
    if (existsSync(join(folder, "report.html"))) this.#can.push("report");
    else this.#problems.push("The run has no report.html.");
    this.#result = storedResult(folder);
    const { promise, resolve } = Promise.withResolvers<void>();
    this.loaded = this.#replay(signal, resolve)
      .catch((error: unknown) => {
        this.#problems.push(`The run cannot be replayed${this.#feed ? " any further" : ""}: ${errorText(error)}`);
      })
      .finally(() => {
        if (this.#feed === undefined) this.#storedTrades = unplayedTrades(folder);
        this.#phase = "ended";
      });
    this.opened = Promise.race([promise, this.loaded, setTimeout(OPENING_MS_MAX, undefined, { ref: false })]);
  }

  get events(): number {
    return this.#clock.events;
  }

  get checkpoints(): DashboardSource["checkpoints"] {
    return this.#feed?.checkpoints;
  }

  get trades(): DashboardSource["trades"] {
    const { folder } = this.#options;
    return isSession(folder) ? new SessionTrades(folder) : (this.#feed?.trades ?? this.#storedTrades);
  }

  get charts(): DashboardSource["charts"] {
    return this.#feed?.charts;
  }

  get status(): DashboardSource["status"] {
    const { folder } = this.#options;
    return {
      phase: this.#phase,
      folder,
      pace: null,
      can: this.#result === undefined ? this.#can : [...this.#can, "summary"],
      ...(this.#result?.summary.madeUp !== undefined && { hasMadeUpPrices: true }),
      ...(this.#storedTrades !== undefined && { showsStoredTrades: true }),
      problems: this.#problems,
    };
  }

  result(desk: string | null): Promise<RunResult | undefined> {
    const { folder } = this.#options;
    return Promise.resolve(isSession(folder) ? storedResult(folder, desk) : this.#result);
  }

  reach(): Promise<void> {
    return this.loaded;
  }

  update(status: RunStatus, after?: number): Update {
    if (this.#feed !== undefined) return this.#feed.update(status, after);
    // No replay reaches this sequence, so a client that has it gets the replay's own snapshot next.
    return { ...emptySnapshot(this.#options.folder, status, this.#info), sequence: Number.MAX_SAFE_INTEGER };
  }

  async #replay(signal: AbortSignal, onOpened: () => void): Promise<void> {
    const { folder, data, agents } = this.#options;
    if (isSession(folder)) {
      const playback = await sessionPlayback(this.#options, { isThorough: true });
      this.#clock = playback.clock;
      this.#feed = playback.feed;
      this.#can.push("seek");
      onOpened();
      await playback.advance(END, signal);
      this.#problems.push(...playback.problems);
      return;
    }
    const directory = RunDirectory.open(folder);
    using journal = await openIntact(directory.journal);
    const { outline, damage } = journal;
    const { scenario } = outline.manifest;
    const { end } = outline;
    const problems = this.#problems;
    const clock = (timeNs: number): string => formatTimeOfDay(scenario.start + timeNs, 3);
    this.#info = runInfo(scenario, []);
    const last = clock(outline.lastTimeNs);
    if (damage !== undefined) problems.push(`Everything after ${last} is missing: ${damage}`);
    else if (end === undefined) problems.push(`The journal stops at ${last}: the run was cut off, or is still going.`);
    else if (end.failure !== undefined) problems.push(`The run failed at ${last}: ${end.failure}`);
    else if (end.reason === "interrupted") problems.push(`The run was interrupted at ${last}.`);
    if (scenario.desks.some(({ remote }) => remote))
      problems.push("Only the market is shown: its desks left no tapes in this folder.");
    const onKept = (sentence: string): void => void problems.push(sentence);
    const whereabouts = { run: directory.path, data, agents, onKept };
    const { loaded, departure } = await reopenRun(journal.path, outline, { ...whereabouts, signal });
    if (departure !== undefined) {
      const shown =
        departure.provenEvents === 0
          ? "Only what the run has stored is shown."
          : `The run is shown up to ${clock(departure.provenNs)}, and its result and report as they were stored.`;
      problems.push(`${shown} ${departureText(departure, outline.manifest).replaceAll("\n", " ")}`);
    }
    if (loaded === undefined || departure?.provenEvents === 0) {
      // Without markets, the page offers only the views of what is stored.
      this.#info = { ...this.#info, markets: [] };
      return;
    }
    const onWorld = (world: World): void => {
      this.#clock = world.kernel;
      this.#feed = new DashboardFeed(world, { isThorough: true, name: runNameOf(outline.manifest) });
      this.#can.push("seek");
      if (damage === undefined) this.#can.push("fork");
      onOpened();
    };
    const { factories, recording } = loaded;
    await replayRun(journal.path, outline, { factories, recording, clock: systemClock, signal, onWorld, departure });
  }
}

/** For a folder of which nothing can be played. */
export function emptySnapshot(folder: string, status: RunStatus, run: RunInfo = unknownRun(folder)): Update {
  const markets = run.markets.map(() => ({ phase: "closed", lastTicks: null, bids: [], asks: [] }));
  const now = { timeNs: 0, event: 0, markets, desks: [], agents: [] };
  const history = { bars: [], points: [], fills: [], intents: [], decisions: [], marks: [] };
  return { kind: "snapshot", sequence: 0, run, status, now, history };
}

function unknownRun(folder: string): RunInfo {
  const times = { startNs: 0, durationNs: NS_PER_SECOND, barNs: NS_PER_SECOND };
  const mode = isSession(folder) ? sessionMode(folder) : "SIM";
  return { name: basename(dirname(folder)), mode, seed: 0, agents: 0, ...times, markets: [], parameters: {} };
}
