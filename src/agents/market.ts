import type { Instrument } from "../model/instrument.ts";
import type { CommitSchedule } from "./commit-schedule.ts";

/** An instrument at a venue, as agents name it. */
export interface Market {
  readonly symbol: string;
  readonly venue: string;
  readonly instrument: Instrument;
  /** When its batches take commits and reveals, where orders must be committed to (docs/reference/commit-reveal.md). */
  readonly commits?: CommitSchedule | undefined;
  /** The venue's actor, and the instrument's number there. */
  readonly venueActor: number;
  readonly index: number;
}
