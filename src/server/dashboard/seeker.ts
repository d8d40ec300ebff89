import { ActorFailure } from "../../kernel/actor-failure.ts";
import { discardingJournal } from "../../kernel/journal-port.ts";
import { systemClock } from "../../kernel/system-clock.ts";
import { VirtualDriver } from "../../kernel/virtual-driver.ts";
import { DashboardFeed } from "../../runs/dashboard/feed.ts";
import type { RunStatus } from "../../runs/dashboard/state.ts";
import { fly, guardsOf } from "../../runs/flight.ts";
import { reloadFiles } from "../../runs/inputs/load-files.ts";
import type { JournalOutline } from "../../runs/replay-run.ts";
import { RunDirectory } from "../../runs/run-directory.ts";
import type { Change } from "../../world/change.ts";
import { World } from "../../world/world.ts";
import { openIntact } from "./intact-journal.ts";

/** One step back tends to follow another, so a restart keeps this many moments before its target. */
const TRAIL_EVENTS = 20;

/** A run's folder, and where its recording and agents are if they have moved. */
export interface RunLocation {
  readonly folder: string;
  readonly data?: string | undefined;
  readonly agents?: string | undefined;
}

/** The last event within both bounds, either of which may be Infinity. */
export interface Point {
  readonly event: number;
  readonly timeNs: number;
}

export interface Seek {
  readonly to: Point;
  /** How far the run has come. Its journal holds every input up to there. */
  readonly reached: Point;
  readonly after?: number | undefined;
  readonly status: RunStatus;
}

interface Cursor {
  readonly world: World;
  readonly feed: DashboardFeed;
  readonly driver: VirtualDriver;
  /** Those not applied yet. */
  readonly changes: Change[];
}

/** Replays a run to any point, one seek at a time. Going forward continues the replay; going back restarts it. */
export class Seeker {
  readonly #location: RunLocation;
  #known: { readonly outline: JournalOutline; readonly reached: Point } | undefined;
  #cursor: Cursor | undefined;
  #hasLoadedAgents = false;
  /** Snapshots as JSON, by event. */
  readonly #trail = new Map<number, string>();

  constructor(location: RunLocation) {
    this.#location = location;
  }

  /** @returns an `Update` as JSON; undefined if only a new process can get there */
  async seek({ to, reached, after, status }: Seek): Promise<string | undefined> {
    const kept = to.timeNs === Infinity ? this.#trail.get(to.event) : undefined;
    if (kept !== undefined) return JSON.stringify({ ...(JSON.parse(kept) as object), status });
    const event = Math.min(to.event, reached.event);
    const outline = this.#outline({ event, timeNs: to.timeNs }, reached);
    const kernel = this.#cursor?.world.kernel;
    if (kernel !== undefined && (kernel.events > event || kernel.nowNs > to.timeNs)) this.#cursor = undefined;
    // An agent's module keeps its variables from the last replay.
    if (this.#cursor === undefined && this.#hasLoadedAgents) return undefined;
    this.#hasLoadedAgents = outline.manifest.files.some(({ role }) => role === "agent");
    const isRestart = this.#cursor === undefined;
    const cursor = (this.#cursor ??= await this.#start(outline));
    if (isRestart && event === to.event && event < Infinity) {
      this.#trail.clear();
      for (let earlier = Math.max(0, event - TRAIL_EVENTS); earlier < event; earlier++) {
        await this.#advance(cursor, { ...to, event: earlier });
        this.#trail.set(cursor.world.kernel.events, JSON.stringify(cursor.feed.update(status)));
      }
    }
    await this.#advance(cursor, { ...to, event });
    return JSON.stringify(cursor.feed.update(status, after));
  }

  async #advance({ world, driver, changes }: Cursor, to: Point): Promise<void> {
    try {
      await fly(world, {
        clock: systemClock,
        createDriver: () => driver,
        untilNs: to.timeNs,
        eventsMax: to.event,
        changes: [...changes],
        onChange: () => void changes.shift(),
      });
    } catch (error) {
      this.#cursor = undefined;
      if (!(error instanceof ActorFailure) || error.message !== this.#known?.outline.end?.failure) throw error;
    }
  }

  /** Reads a growing journal again only for a point beyond what was read. */
  #outline(to: Point, reached: Point): JournalOutline {
    const known = this.#known;
    if (known && (known.outline.end || to.event <= known.reached.event || to.timeNs < known.reached.timeNs))
      return known.outline;
    using journal = openIntact(RunDirectory.open(this.#location.folder).journal);
    const { outline } = journal;
    if (outline.inputs.length !== known?.outline.inputs.length || outline.stops?.length !== known.outline.stops?.length)
      this.#cursor = undefined;
    this.#known = { outline, reached };
    return outline;
  }

  async #start({ manifest, stops, inputs, changes }: JournalOutline): Promise<Cursor> {
    const { folder, data, agents } = this.#location;
    const { scenario } = manifest;
    const run = RunDirectory.open(folder).path;
    const { factories, recording } = await reloadFiles(scenario, manifest.files, data, { run, agents });
    const world = new World(scenario, {
      journal: discardingJournal,
      factories,
      recording,
      ...guardsOf(manifest, stops),
    });
    const driver = new VirtualDriver(world.kernel, { clock: systemClock, inputs });
    return { world, driver, feed: new DashboardFeed(world), changes: [...changes] };
  }
}
