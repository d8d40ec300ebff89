import type { Nanos } from "../core/units.ts";
import type { DeskEntry } from "../desk/model/entries/desk-entry.ts";
import type { DeskObservers } from "../desk/model/desk-observer.ts";
import type { ActorContext } from "../kernel/actor.ts";
import type { DeskOptions } from "./desk-options.ts";
import type { DeskTimers } from "./desk-timers.ts";
import type { VenueAdapter } from "./venue-adapter.ts";

/** Dependencies shared by all parts of a desk. */
export interface DeskDependencies {
  readonly options: DeskOptions;
  readonly venues: readonly VenueAdapter[];
  /** The event that the desk handles. */
  readonly context: () => ActorContext;
  readonly nowNs: () => Nanos;
  readonly timers: DeskTimers;
  /** Observers of real orders and market data. */
  readonly observers: DeskObservers;
  /** Appends to the desk's journal. @returns the entry's number */
  readonly write: (entry: DeskEntry) => number;
}
