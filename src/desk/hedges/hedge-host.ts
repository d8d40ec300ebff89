import type { Nanos } from "../../core/units.ts";
import type { Side } from "../../model/side.ts";
import type { HedgeEntry } from "../model/entries/hedge-entry.ts";
import type { IntentOutcome } from "../model/intent-outcome.ts";
import type { Intent } from "../model/intent.ts";
import type { PriceLevel } from "../model/market-event.ts";
import type { AlertCause } from "../monitor/alert-book.ts";
import type { OrderPath } from "../order-path/order-path.ts";

/** What the hedges of one order path need of their desk. */
export interface HedgeHost {
  readonly path: OrderPath;
  nowNs(): Nanos;
  /** One side of a book, from its best price. That is the only level unless the desk follows the book. */
  levels(market: number, side: Side): readonly PriceLevel[];
  after(delayNs: Nanos, run: () => void): void;
  /** Takes an intent through the risk stage, whatever has become of its agent. */
  send(intent: Intent): IntentOutcome;
  write(entry: HedgeEntry): void;
  /** Whether orders leave without being journaled, so that the next start would not know them. */
  isJournalFailing(): boolean;
  isShuttingDown(): boolean;
  raise(cause: AlertCause): void;
}
