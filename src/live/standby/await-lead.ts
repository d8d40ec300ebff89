import { setTimeout as sleep } from "node:timers/promises";
import { ExitCode, UserError } from "../../core/errors.ts";
import type { DeskMemory } from "../../desk/journal/desk-memory.ts";
import type { DeskJournalFile } from "./desk-journal-file.ts";

/** How often a standby looks for new entries, and whether the leader is alive. */
const LOOK_MS = 5;

/**
 * Follows the desk that trades until it is gone, and takes its place.
 * @returns the term; undefined where the signal came first
 * @throws {UserError} where it came to something else than the leader; a new standby begins at the last checkpoint
 */
export async function followAndLead(
  journal: DeskJournalFile,
  memory: DeskMemory,
  signal: AbortSignal,
  onVacant?: () => void,
): Promise<number | undefined> {
  while (!signal.aborted) {
    for (const journaled of journal.earlier) memory.follow(journaled);
    if (!memory.isFaithful)
      throw new UserError("the standby remembers otherwise than the desk that it follows: start it again", {
        exitCode: ExitCode.failed,
      });
    const { isVacant } = journal;
    if (isVacant) onVacant?.();
    const term = isVacant && !signal.aborted ? journal.lead() : undefined;
    if (term !== undefined) return term;
    await sleep(LOOK_MS);
  }
  return undefined;
}

/**
 * Leads at once, or as soon as a leader that is gone may not seem to lead any more.
 * @returns the term
 * @throws {UserError} where one does lead
 */
export async function leadAtOnce(journal: DeskJournalFile): Promise<number> {
  const untilMs = performance.now() + 2 * journal.leaseMs;
  while (performance.now() < untilMs) {
    const term = journal.isVacant ? journal.lead() : undefined;
    if (term !== undefined) return term;
    await sleep(LOOK_MS);
  }
  const { process, host } = journal.leader;
  throw new UserError(
    `process ${process} at ${host} trades for this desk; with --standby this one takes over when it is gone`,
  );
}
