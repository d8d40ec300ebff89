import type { Lots, Nanos, Ticks, Units } from "../../core/units.ts";
import type { Side } from "../../model/side.ts";
import type { Intent } from "../model/intent.ts";
import type { LimitName } from "../model/limits.ts";
import type { DeskMarket } from "../model/listing.ts";
import type { DeniedReason } from "../model/denied-reason.ts";
import type { Reference } from "../model/reference.ts";
import type { RiskDesk } from "./risk-desk.ts";
import type { Scope } from "../model/scope.ts";
import type { Finding } from "../model/intent-outcome.ts";

/** An intent on its way through the checks. One instance is reused for all intents. */
export interface RiskRequest {
  intent: Intent;
  side: Side;
  nowNs: Nanos;
  market: DeskMarket;
  scopes: readonly Scope[];
  reference: Reference;
  /** The remainder of the intent's quantity after the checks so far. */
  lots: Lots;
  /** Lots of the agent's working orders that will be gone before this reduce-only one is sent, and their funds. */
  yieldingLots: Lots;
  yieldingUnits: Units;
  /** Lots already filled of the order that it replaces. */
  filledLots: Lots;
  /** The worst price at which the order would trade: its limit, or as far as a market order may reach. */
  priceTicks: Ticks;
  /**
   * Value of one lot in the reporting asset at the dearest price at which it would trade: a sale gets what the
   * market pays, however little it asks for.
   */
  unitsOfLot: Units;
  /** The current check's finding, which explains the decision. */
  readonly finding: Finding;
}

/** One thing that is looked at before an order may leave. */
export interface RiskCheck {
  readonly reason: DeniedReason;
  /** Given for a check that allows everything unless one of these limits is set. */
  readonly limits?: readonly LimitName[];
  /** Whether orders that do nothing but close what is held pass without being looked at. */
  readonly sparesExits?: boolean;
  /** The same for the orders that add to a hedge, which `hedgeOnly` has cut to what shrinks their pair's net position. */
  readonly sparesHedges?: boolean;
  /**
   * How many of `request.lots` may go: all of them, fewer, or none. A check that answers with fewer has written into
   * `request.finding` why.
   */
  lotsAllowed(request: RiskRequest, desk: RiskDesk): Lots;
}

/** A measured value, its limit, and the scope that sets the limit. */
export interface Reach {
  readonly scope?: Scope;
  readonly limit: number;
  readonly found: number;
}

/** Notes why a check allows fewer lots than are left. @returns the lots, for the check to return */
export function allow(request: RiskRequest, lots: Lots, { scope, limit, found }: Reach): Lots {
  request.finding.scope = scope;
  request.finding.limit = limit;
  request.finding.found = found;
  return Math.max(0, Math.min(lots, request.lots));
}
