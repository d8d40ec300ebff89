import type { Lots, Nanos } from "../../core/units.ts";
import type { TimerHandle } from "../../kernel/actor.ts";
import type { FillOutcome } from "../model/fill-outcome.ts";
import type { VenueFill } from "../model/venue-fill.ts";
import type { AheadEntry } from "../model/entries/ahead-entry.ts";
import type { ExecutionEntry } from "../model/entries/execution-entry.ts";
import type { OrderRecord, ReplaceOutcome } from "../model/order-record.ts";
import type { ExecutionAlarm } from "../model/alarm.ts";

/** The execution stage's dependencies. */
export interface ExecutionHost {
  readonly nowNs: Nanos;
  /** Appends to the journal. @returns the entry's number, for `onDurable` */
  write(entry: ExecutionEntry | AheadEntry): number;
  /** See `DeskJournal.writeAhead`. */
  writeAhead?(): void;
  setTimer(delayNs: Nanos, tag: number): TimerHandle;
  cancelTimer(timer: TimerHandle): void;
  /** From when on a venue's fills are not known for sure. */
  fillsSinceNs(venue: number): Nanos;
  /** Registers an order with the portfolio before it is sent. */
  expect(order: OrderRecord): void;
  /** Hands a fill to the portfolio, and to the risk stage what was booked of it. */
  book(fill: VenueFill, order: OrderRecord | undefined): FillOutcome;
  /** Whether `book` journals the fills of a market itself, ahead of what follows from them. */
  writesFills?(market: number): boolean;
  /** Whether a market's venue may carry out an order long after it has said that it has no such order. */
  takesLateOrders?(market: number): boolean;
  /** Whether an order can do nothing but reduce its agent's position. */
  onlyCloses?(order: OrderRecord): boolean;
  /** So many lots of an order will never fill, although the order has yet to end. */
  release?(order: OrderRecord, lots: Lots): void;
  /** An order has left for its venue. */
  onSent(order: OrderRecord): void;
  /** The venue has acknowledged the order. */
  onAccepted(order: OrderRecord): void;
  /** A replace has completed; `reason` is why it was refused, or the venue's note on queue priority. */
  onReplaced(order: OrderRecord, outcome: ReplaceOutcome, reason: string): void;
  /** It is known that the order works, and nothing else is wanted of it yet. */
  onSettled(order: OrderRecord): void;
  /** An order has reached its final state. */
  onFinal(order: OrderRecord): void;
  alarm(alarm: ExecutionAlarm): void;
}
