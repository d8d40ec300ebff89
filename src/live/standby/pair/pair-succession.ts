import { setTimeout as sleep } from "node:timers/promises";
import { ExitCode, UserError } from "../../../core/errors.ts";
import type { DeskMemory } from "../../../desk/journal/desk-memory.ts";
import type { DeskJournalFile } from "../desk-journal-file.ts";
import type { Succession, SuccessionEvents } from "../succession.ts";
import type { PairHost } from "./pair-host.ts";
import type { PairStatus } from "./pair-lease.ts";
import { StartOver } from "../start-over.ts";

const LOOK_MS = 5;

/** Succession between two hosts, for one desk after the other in this process. */
export class PairSuccession implements Succession {
  readonly #host: PairHost;
  #generation = 0;
  #isFaithful = true;

  constructor(host: PairHost) {
    this.#host = host;
  }

  get isLeader(): boolean {
    return this.#host.leader?.lease.isValid === true;
  }

  get isReady(): boolean {
    return this.#host.isReady;
  }

  get status(): PairStatus | undefined {
    return this.#host.leader?.lease.status;
  }

  /** Call it before anything reads the journal for the next desk. */
  async prepare(): Promise<void> {
    await this.#host.standBy();
    this.#generation = this.#host.folder.generation;
  }

  async awaitLead(journal: DeskJournalFile, memory: DeskMemory, events: SuccessionEvents): Promise<number | undefined> {
    const lead = (epoch: number): void => {
      if (journal.leadAs(epoch) !== epoch)
        throw new UserError("another process writes this host's journal", { exitCode: ExitCode.failed });
    };
    while (!events.signal.aborted) {
      if (this.#generation !== this.#host.folder.generation) throw new StartOver("the journal has a new leader");
      if (this.#isFaithful) for (const journaled of journal.earlier) memory.follow(journaled);
      if (!memory.isFaithful) {
        // Another version or scenario may keep its state differently, and must still be able to take over.
        this.#isFaithful = false;
        throw new StartOver(
          "the standby's state differs from the leader's, so it will take over from the last checkpoint",
        );
      }
      const epoch = await this.#host.claim(events, lead);
      if (epoch !== undefined) return epoch;
      await sleep(LOOK_MS);
    }
    return undefined;
  }

  onDurable(entry: number): void {
    this.#host.leader?.onDurable(entry);
  }

  resign(): Promise<void> {
    return this.#host.resign();
  }
}
