import type { Nanos } from "../core/units.ts";
import type { Carrier } from "./carrier.ts";
import type { JournalPort } from "./journal-port.ts";
import type { Link } from "./link.ts";

export interface KernelOptions {
  readonly seed: number;
  /** How long messages travel, or the network that carries them. */
  readonly link: Link | Carrier;
  readonly journal?: JournalPort;
  /** Keeps a hash for each actor of what was delivered to it, besides the run's. */
  readonly tapes?: "of the run" | "of each actor";
  /** Events that may wait for one busy actor; `MAILBOX_EVENTS_MAX` by default. */
  readonly mailboxEventsMax?: number;
  /** Where time begins: later than 0 for a run that joins another one, which is under way. */
  readonly startNs?: Nanos;
  /** Names the kind of a message in errors. */
  readonly describeKind?: (kind: number) => string;
}
