// A run of an earlier edition is tried out first, because what a replay has shown or written cannot be taken back.
import type { AgentFactory } from "../agents/port.ts";
import { isOfEarlierEdition } from "../core/edition.ts";
import { errorText, UserError } from "../core/errors.ts";
import { ActorFailure } from "../kernel/actor-failure.ts";
import { systemClock } from "../kernel/system-clock.ts";
import type { World } from "../world/world.ts";
import { loadFreshAgent } from "../loading/inputs/agent-modules.ts";
import { type LoadedFiles, reloadFiles } from "../loading/inputs/load-files.ts";
import type { Whereabouts } from "../loading/inputs/moved-files.ts";
import { Divergence, type MatchedHash } from "./journal-verifier.ts";
import { type Departure, type JournalOutline, type Replayed, type ReplayOptions, replayRun } from "./replay-run.ts";

export interface ReopenOptions extends Whereabouts, Pick<ReplayOptions, "signal" | "onProgress" | "eventsMax"> {
  /** The path of a recording that has moved. */
  readonly data?: string | undefined;
}

/** A run that can be replayed: as a whole, or up to the last matching hash if it has a departure. */
interface Playable {
  readonly loaded: LoadedFiles;
  readonly departure?: Departure | undefined;
  /** The trial of an earlier edition, if it has found no difference. */
  readonly trial?: Replayed | undefined;
}

/** A run of an earlier edition whose code, data or scenario cannot be used any more. */
interface Unplayable {
  readonly loaded?: undefined;
  readonly departure: Departure;
  readonly trial?: undefined;
}

export type Reopened = Playable | Unplayable;

/**
 * Loads the files of a stored simulation. For one of an earlier edition, it also finds out how far today's rules repeat it.
 * @throws {UserError} if a run of today's edition lacks a file, or one has changed
 */
export async function reopenRun(journal: string, outline: JournalOutline, options: ReopenOptions): Promise<Reopened> {
  const { data, run, agents, onKept, ...limits } = options;
  const { scenario, files } = outline.manifest;
  const load = (): Promise<LoadedFiles> => reloadFiles(scenario, files, data, { run, agents, onKept });
  if (!isOfEarlierEdition(outline.manifest)) return { loaded: await load() };

  const reached: { loaded?: LoadedFiles; world?: World; hash: MatchedHash } = {
    hash: { sequence: 0, events: 0, timeNs: 0 },
  };
  try {
    const loaded = await load();
    const trial = await replayRun(journal, outline, {
      ...limits,
      clock: systemClock,
      factories: await freshFactories(loaded),
      recording: loaded.recording,
      onWorld: (world) => void Object.assign(reached, { loaded, world }),
      onMatch: (hash) => void (reached.hash = hash),
    });
    return { loaded, trial };
  } catch (error) {
    const { loaded, world, hash } = reached;
    const proven = { provenSequence: hash.sequence, provenEvents: hash.events, provenNs: hash.timeNs };
    const departure = { ...firstDifference(error, world), ...proven };
    return loaded === undefined ? { departure } : { loaded, departure };
  }
}

/** An agent's module keeps its variables, so the trial gets copies of its own. */
async function freshFactories({ files }: LoadedFiles): Promise<Map<string, AgentFactory>> {
  const factories = new Map<string, AgentFactory>();
  for (const { role, name, path } of files) if (role === "agent") factories.set(name, await loadFreshAgent(path));
  return factories;
}

function firstDifference(error: unknown, world: World | undefined): Pick<Departure, "sequence" | "timeNs" | "reason"> {
  if (error instanceof Divergence) return { sequence: error.sequence, timeNs: error.timeNs, reason: error.reason };
  if (!(error instanceof UserError || error instanceof ActorFailure)) throw error;
  return { timeNs: world?.kernel.nowNs ?? 0, reason: errorText(error) };
}
