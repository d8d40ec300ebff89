import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import type { TimeInForce } from "../../model/order-flags.ts";
import type { Side } from "../../model/side.ts";
import type { PartOf } from "./contingent-order.ts";
import type { OrderHandling } from "./venue-port.ts";
import type { Exits } from "./exits.ts";
import type { OrderLabel } from "./order-label.ts";

/** The inputs to an agent's decision, for reproducing it and measuring its age. */
export interface IntentBasis {
  /** Sequence number of the last market event that it saw. */
  readonly sequence: number;
  /** The mid that it saw, in half ticks: bid plus ask. */
  readonly midHalfTicks: number;
}

/** An agent's unchecked decision to trade. The risk and execution stages decide whether it becomes an order. */
export interface Intent {
  /** The agent's own number of it, counted up: the same number twice is the same intent twice. */
  readonly number: number;
  /** The agent's number in the roster. */
  readonly agent: number;
  readonly market: number;
  readonly side: Side;
  readonly qtyLots: Lots;
  /** Worst price at which it may trade; undefined for a market order. */
  readonly limitTicks: Ticks | undefined;
  /** For a market order: a price beyond which it must not trade, however far one may reach otherwise. */
  readonly boundTicks?: Ticks | undefined;
  /** How long it may rest; until canceled if left out. */
  readonly timeInForce?: TimeInForce | undefined;
  readonly postOnly?: boolean | undefined;
  /** Whether it is to close what the agent holds and no more. Venues know nothing but the account, which many trade on. */
  readonly reduceOnly?: boolean | undefined;
  /** Further instructions for the venue. */
  readonly handling?: OrderHandling | undefined;
  /** The agent's stop price. */
  readonly stopTicks?: Ticks | undefined;
  /** Exits for the resulting position. */
  readonly exits?: Exits | undefined;
  /** Whether it does nothing but close what the agent holds: nothing that keeps risk away is in its way. */
  readonly isExit?: boolean | undefined;
  /** Whether it only reduces, and its author sends again what is cut off. It can then close a pair in steps. */
  readonly mayGoInSteps?: boolean | undefined;
  /** Whether it is the unfilled rest of a market order that only closes. The desk's own orders do not hold it up. */
  readonly isRemainder?: boolean | undefined;
  /** The desk's number of the agent's working order that it is to change, in place of sending another one. */
  readonly replaces?: number | undefined;
  /** Of which order that waited at the desk it is a part. */
  readonly part?: PartOf | undefined;
  /** Of which large order it is a part. */
  readonly parent?: number | undefined;
  readonly label?: OrderLabel | undefined;
  /** When it was made, and until when it may be sent. */
  readonly madeNs: Nanos;
  readonly expiresNs: Nanos;
  /** How long the agent thinks that it is right, and how sure it is, from 0 to 1. For the record. */
  readonly horizonNs?: Nanos | undefined;
  readonly confidence?: number | undefined;
  readonly basis: IntentBasis;
}

/** The part of an intent that its author chooses. The desk adds the rest. */
export type IntentTerms = Omit<Intent, "number" | "agent" | "market" | "madeNs" | "expiresNs" | "basis">;
