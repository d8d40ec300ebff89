import type { Nanos } from "../core/units.ts";
import { systemClock } from "../kernel/system-clock.ts";
import type { World } from "../world/world.ts";
import type { EventStream } from "../results/events/event-stream.ts";
import { eventsOf } from "../results/events/event-stream.ts";
import { departed } from "./departure-text.ts";
import { reopenRun } from "./reopen-run.ts";
import type { Replayed, ReplayOptions } from "./replay-run.ts";
import { readOutline, replayRun } from "./replay-run.ts";
import { RunDirectory } from "./run-directory.ts";

export interface ReplayEventsOptions extends Pick<ReplayOptions, "untilNs" | "signal"> {
  /** Joins before the first event of this time or later, or at the end of a shorter run. 0 by default. */
  readonly fromNs?: Nanos;
  /** The path of a recording that has moved. */
  readonly data?: string;
  /** The folder of agents' files that have moved. */
  readonly agents?: string;
}

/**
 * Replays a run's folder, checking it against its journal, and calls `join` once with its event stream.
 * If today's rules do not repeat a run of an earlier edition, it stops at the last matching hash, and the result has a `departure`.
 * @throws {UserError} if the journal is damaged or a file of the run has changed
 * @throws {Divergence} at the first difference from the journal
 */
export async function replayEvents(
  run: string,
  join: (stream: EventStream, world: World) => void,
  { fromNs = 0, data, agents, ...limits }: ReplayEventsOptions = {},
): Promise<Replayed> {
  const { journal, path } = RunDirectory.open(run);
  const outline = readOutline(journal);
  const { loaded, departure } = await reopenRun(journal, outline, { run: path, data, agents, signal: limits.signal });
  if (loaded === undefined) throw departed(`${run} cannot be replayed`, departure, outline.manifest);
  return replayRun(journal, outline, {
    ...limits,
    factories: loaded.factories,
    recording: loaded.recording,
    departure,
    clock: systemClock,
    breakpoint: { beforeNs: fromNs, onReached: (world) => join(eventsOf(world), world) },
  });
}
