import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import type { ListedRun } from "../../runs/dashboard/protocol.ts";
import { describeRun, isRunning } from "./describe-run.ts";

/** The folders within a run from which its row is read: a sweep's best variant, and the desks of a paper run. */
const READ_FOLDERS = /^(?:best|desks(?:[/\\][^/\\]+)?)$/;

interface Known {
  readonly stamp: string;
  readonly run: Promise<ListedRun>;
}

/** The rows of the list. A run is read again only when one of its files has changed, or its desk has started or stopped. */
export class KnownRuns {
  #known = new Map<string, Known>();

  /** Forgets all other folders. */
  async describe(folders: readonly string[]): Promise<ListedRun[]> {
    const known = new Map<string, Known>();
    const runs: ListedRun[] = [];
    for (const folder of folders) {
      // The stamp is taken first, so that a change while the run is read shows the next time.
      const stamp = stampOf(folder);
      const earlier = this.#known.get(folder);
      const entry = earlier?.stamp === stamp ? earlier : { stamp, run: describeRun(folder) };
      known.set(folder, entry);
      runs.push(await entry.run);
    }
    this.#known = known;
    return runs;
  }
}

function stampOf(folder: string): string {
  try {
    return [isRunning(folder), ...fileStamps(folder, "")].join();
  } catch (error) {
    return String(error);
  }
}

function fileStamps(run: string, within: string): string[] {
  return readdirSync(join(run, within)).flatMap((name) => {
    const file = join(within, name);
    const stats = statSync(join(run, file), { throwIfNoEntry: false });
    if (stats?.isDirectory() === true && READ_FOLDERS.test(file)) return fileStamps(run, file);
    return `${file} ${stats?.size} ${stats?.ctimeMs}`;
  });
}
