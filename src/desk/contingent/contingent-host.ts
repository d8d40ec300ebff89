import type { Nanos } from "../../core/units.ts";
import type { ContingentOrder } from "../model/contingent-order.ts";
import type { DeskEntry } from "../model/entries/desk-entry.ts";
import type { IntentTerms } from "../model/intent.ts";
import type { IntentOutcome } from "../model/intent-outcome.ts";
import type { OrderPath } from "../order-path/order-path.ts";

/** What contingent orders need from their desk. */
export interface ContingentOrdersHost {
  readonly nowNs: Nanos;
  readonly path: OrderPath;
  /** Whether stops rest at the exchanges that offer it. */
  readonly restsStops?: boolean;
  intend(agent: number, market: number, terms: IntentTerms): IntentOutcome;
  write(entry: DeskEntry): number;
  after(delayNs: Nanos, run: () => void): unknown;
  /** Subscribes to a market's trades, unless the desk has them already. */
  followTrades?(market: number): void;
  onHeld?(order: ContingentOrder): void;
  /** A trigger was reached. */
  onTriggered?(order: ContingentOrder): void;
  /** Nothing of it trades any more; `reason` is why the risk stage denied it, `canceledByOwner`, `expired` or `none`. */
  onEnded?(order: ContingentOrder, reason: string): void;
}
