import type { Nanos } from "../../core/units.ts";
import type { DeskEntry } from "./entries/desk-entry.ts";

/**
 * A part of a desk that outlives the process. It writes an entry with every change that must not be forgotten, and takes
 * the same entries up again: after a restart all at once, in a standby one by one as the leader writes them.
 */
export interface DurableStage {
  /** Applies an entry without sending anything. Entries of other stages are ignored. */
  follow(entry: DeskEntry, atNs: Nanos): void;
  /** Its durable state, as entries that restore a new stage. */
  remembered(): Iterable<DeskEntry>;
  /** It acts from now on, where until now it has only followed. */
  takeOver?(): void;
}
