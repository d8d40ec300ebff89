import type { RecordRing } from "../../core/record-ring.ts";
import type { Lots, Nanos, Units } from "../../core/units.ts";
import type { Listed } from "../../model/listing.ts";
import type { PhasePlan } from "../auction/phase-plan.ts";
import type { FastBook } from "../fast-book.ts";
import type { Ledger } from "../ledger.ts";
import type { OwnerGroups } from "../owner-groups.ts";
import type { OrderBounds } from "./order-bounds.ts";
import type { OwnerValues } from "./owner-values.ts";

/** In place of a reason: the rule keeps the command and will apply it later, so there is no answer yet. */
export const DEFERRED = -1;

/**
 * A rule of a venue. Each rule has one or more of these parts (docs/reference/venue-rules.md):
 *
 * - a **gate** (`admit`, `admitCancel`) checks each order and replace, or cancel, before the funds check and the
 * book;
 * - an **observer** (`onOrder`, `onTrade`, `onPhase`) receives the reports of each command after settlement;
 * - a **clock** (`nextWakeNs`, `wake`) acts at a time of its own, without a command.
 *
 * All of them read the records in place (model/command.ts, model/report.ts). A rule keeps its state about owners in
 * typed arrays (owner-values.ts) and allocates nothing per command. It gets the time only from its calls.
 */
export interface VenueRule {
  /**
   * Checks the command at `words[at…at+15]`, a submit or replace whose owner has an account. Orders due by `nowNs`
   * have expired. The command may be malformed (a quantity of 0, an impossible combination of flags): a gate accepts
   * what it cannot judge, and the book refuses it.
   * @returns a reason code; `Reason.none` accepts the command. After a refusal, later rules are not called.
   */
  admit?(words: Int32Array, doubles: Float64Array, at: number, nowNs: Nanos): number;
  /**
   * For a rule that accepts every order within some bounds and keeps no state about it: narrows the bounds
   * accordingly. Its gate and `onOrder` are then skipped for orders within the bounds that rest unchanged, and for
   * their cancels.
   */
  narrow?(bounds: OrderBounds): void;
  /** The same as `admit` for a cancel. No rule refuses one, since it only reduces risk, but it may be `DEFERRED`. */
  admitCancel?(words: Int32Array, doubles: Float64Array, at: number, nowNs: Nanos): number;
  /**
   * Receives a report in the layout of `ReportWord`: every event of an order except trades, including refusals by
   * gates.
   */
  onOrder?(words: Int32Array, doubles: Float64Array, at: number, nowNs: Nanos): void;
  /** Receives a trade in the layout of `TradeWord`, with its fees. */
  onTrade?(words: Int32Array, doubles: Float64Array, at: number, nowNs: Nanos): void;
  /** Receives a phase change in the layout of `PhaseChangedWord`; the trades of an auction that ended follow. */
  onPhase?(words: Int32Array, doubles: Float64Array, at: number, nowNs: Nanos): void;
  /** Receives a change of an owner's position without a trade, such as an account's initial position. */
  onPosition?(owner: number, change: Lots): void;
  /** Called for each instrument that the rule applies to, before the first command. */
  join?(site: RuleSite): void;
  /** Time of the next call of `wake`; Infinity for none. May change with each call of the rule. */
  readonly nextWakeNs?: Nanos;
  /** Acts at a time: the venue's actor calls this as soon as `nextWakeNs` is reached. */
  wake?(nowNs: Nanos): void;
}

/** What the rules of one instrument can read, and the actions that they can take. */
export interface RuleSite {
  readonly listed: Listed;
  readonly book: FastBook;
  readonly ledger: Ledger;
  /** The venue's name, and its owners' names by account: commits are bound to them. */
  readonly venueName: string;
  readonly ownerNames: readonly (string | undefined)[];
  /** Where the venue's reports go. */
  readonly reports: RecordRing;
  /** Commands for all other venues: the venue's actor sends them. */
  readonly toVenues: RecordRing;
  readonly groups: OwnerGroups;
  /** A row of numbers per owner, shared by the venue's rules; each rule adds its own columns (`widen`). */
  readonly owners: OwnerValues;
  /**
   * Bounds within which orders pass all gates that check only price and size. A rule that would refuse such an order
   * marks them stale.
   */
  readonly bounds: OrderBounds;
  /** Decides the instrument's phase; observers and clocks may request a halt from it. */
  readonly phases: PhasePlan;
  /**
   * Charges an owner a fee in the quote asset, limited to its free money, and reports it as `charge`. Gates,
   * observers and clocks may call it.
   * @returns the amount paid
   */
  charge(owner: number, units: Units, reason: number): Units;
  /** Pays an owner out of the venue's fees, in the quote asset, and reports it as a negative `charge`. */
  pay(owner: number, units: Units, reason: number): void;
  /** Executes and settles a command of the rule as if its owner had sent it: all gates check it. */
  apply(words: Int32Array, doubles: Float64Array, at: number, nowNs: Nanos): void;
  /**
   * Cancels the owner's orders, settles and notifies the observers. For clocks and `onPhase`: others must
   * request an immediate wake-up instead.
   */
  cancelOrders(owner: number, reason: number, nowNs: Nanos): void;
}
