import { chmodSync, mkdtempSync, rmSync, truncateSync } from "node:fs";
import { copyFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { systemClock } from "../kernel/system-clock.ts";
import type { JournalOutline } from "../runs/replay-run.ts";
import { readOutlineInTurns } from "../runs/replay-run.ts";
import { JournalCorrupt } from "../store/journal/journal-error.ts";

export interface IntactJournal extends Disposable {
  readonly path: string;
  readonly outline: JournalOutline;
  readonly damage?: string;
}

/**
 * Opens a journal or, if it is corrupt, a temporary copy of the segments before the damage.
 * @throws {UserError} if not even its manifest is intact
 */
export async function openIntact(journal: string): Promise<IntactJournal> {
  try {
    return {
      path: journal,
      outline: await readOutlineInTurns(journal, systemClock),
      [Symbol.dispose]: () => undefined,
    };
  } catch (error) {
    if (!(error instanceof JournalCorrupt) || error.sequence === 0) throw error;
    const folder = mkdtempSync(join(tmpdir(), "tradeswarm-intact-"));
    const remove = (): void => rmSync(folder, { recursive: true, force: true });
    const path = join(folder, "journal.tsj");
    try {
      await copyFile(journal, path);
      chmodSync(path, 0o600);
      truncateSync(path, error.byteOffset);
      return {
        path,
        outline: await readOutlineInTurns(path, systemClock),
        damage: error.message,
        [Symbol.dispose]: remove,
      };
    } catch {
      remove();
      throw error;
    }
  }
}
