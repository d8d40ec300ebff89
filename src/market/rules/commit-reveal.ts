import type { Nanos, Units } from "../../core/units.ts";
import { assert } from "../../core/assert.ts";
import { CommandWord } from "../../model/command.ts";
import { CollateralWord, CommitWord, RevealWord, commitmentOf } from "../../model/commitment.ts";
import { TimeInForce, timeInForceOf } from "../../model/order-flags.ts";
import { PhaseChangedWord, TradingPhase } from "../../model/phase.ts";
import { Reason } from "../../model/reason.ts";
import { RECORD_WORDS, RecordKind } from "../../model/record.ts";
import { ReportWord } from "../../model/report.ts";
import { writeRefusal } from "../book/report-writer.ts";
import { COMMITS_MAX, CommitTable } from "./commit-table.ts";
import type { RuleSite, VenueRule } from "./rule.ts";
import { DEFERRED } from "./rule.ts";

const { owner: OWNER, orderId: ORDER_ID } = CommandWord;
const { submitOrder: SUBMIT, cancelOrder: CANCEL, commitOrder: COMMIT, orderAccepted: ACCEPTED } = RecordKind;
const { none: NONE } = Reason;

/** Reasons for refusing a revealed order that are not its owner's fault; the owner keeps its collateral. */
const NOT_THE_OWNERS_DOING: readonly number[] = [Reason.halted, Reason.marketClosed, Reason.killSwitch];

export interface CommitRevealOptions {
  /** Length of the reveal window at the end of each auction; commits come before it. */
  readonly revealNs: Nanos;
  /**
   * Collateral per commit, in units of the quote asset: the same for all, so that it reveals nothing about the order.
   */
  readonly collateralUnits: Units;
  /** The part of it that is lost if the order is not revealed, does not match the commit, or is refused by the book. */
  readonly penaltyUnits: Units;
  /** Most commits of one owner in one batch. */
  readonly commitsMax: number;
}

/**
 * Accepts orders in auctions only after a commit: before the reveal window nobody knows them, the venue included, and
 * during it nobody can still react to them (docs/reference/commit-reveal.md).
 */
export class CommitReveal implements VenueRule {
  declare private readonly site: RuleSite;
  declare private readonly options: CommitRevealOptions;
  private readonly commits = new CommitTable();
  /** The orders revealed in this batch. They stay until it ends: otherwise each would be a free option. */
  private readonly revealed = new CommitTable();
  /** Cancels that wait for the batch's end, each once, and the accounts that have engaged their own kill switch. */
  private readonly deferred = new Map<string, Int32Array>();
  private readonly selfStopped = new Set<number>();
  /** Planned end of the current auction; 0 without one. */
  private batchEndNs: Nanos = 0;
  /** Whether the current order is a revealed one. */
  private isRevealing = false;
  private readonly words = new Int32Array(RECORD_WORDS);
  private readonly doubles = new Float64Array(this.words.buffer);

  constructor(options: CommitRevealOptions, site: RuleSite) {
    assert(options.penaltyUnits <= options.collateralUnits, "a penalty is paid out of the collateral");
    this.options = options;
    this.site = site;
  }

  /** Refuses orders that are not revealed, and replaces, which would be orders without a commit. */
  admit(words: Int32Array, doubles: Float64Array, at: number): number {
    if (!this.isRevealing) return Reason.commitRequired;
    const isTimed = timeInForceOf(words[at | CommandWord.flags]) === TimeInForce.GTD;
    return isTimed && doubles[(at | CommandWord.expireTimeNs) >> 1] <= this.batchEndNs ? Reason.invalidExpiry : NONE;
  }

  admitCancel(words: Int32Array, _doubles: Float64Array, at: number): number {
    return this.defers(words, at) ? DEFERRED : NONE;
  }

  /** Keeps a cancel of one order or of all until the batch ends, if it would remove a revealed order. */
  defers(words: Int32Array, at: number): boolean {
    const owner = words[at | OWNER];
    const isOfOne = words[at] === CANCEL;
    const orderId = isOfOne ? words[at | ORDER_ID] : 0;
    if ((isOfOne ? this.revealed.find(owner, orderId) : this.revealed.countOf(owner)) === 0) return false;
    this.deferred.set(`${words[at]} ${owner} ${orderId}`, words.slice(at, at + RECORD_WORDS));
    return true;
  }

  /** Notes that an account has stopped itself. @returns whether its orders stay until the batch ends */
  defersStop(account: number): boolean {
    const stays = this.revealed.countOf(account) > 0;
    if (stays || this.commits.countOf(account) > 0) this.selfStopped.add(account);
    return stays;
  }

  /** An auction ends, and usually the next one begins. */
  onPhase(words: Int32Array, doubles: Float64Array, at: number, nowNs: Nanos): void {
    // An owner had no chance to reveal if the auction ended before its planned end, and pays no penalty.
    const wasInTime = nowNs >= this.batchEndNs;
    if (this.commits.count > 0)
      this.commits.removeAll((owner, orderId) =>
        wasInTime ? this.forfeit(owner, orderId, Reason.notRevealed) : this.release(owner, orderId, Reason.batchVoid),
      );
    const isCall = words[at + PhaseChangedWord.phase] === TradingPhase.auction;
    this.batchEndNs = isCall ? doubles[(at + PhaseChangedWord.untilNs) >> 1] : 0;
    this.revealed.removeAll();
    for (const cancel of this.deferred.values()) this.site.apply(cancel, new Float64Array(cancel.buffer), 0, nowNs);
    for (const account of this.selfStopped) this.site.cancelOrders(account, Reason.killSwitch, nowNs);
    this.deferred.clear();
    this.selfStopped.clear();
  }

  /** Handles the commit or the reveal at `words[at…at+15]`, whose owner has an account. */
  take(words: Int32Array, doubles: Float64Array, at: number, nowNs: Nanos): void {
    const reason = words[at] === COMMIT ? this.commit(words, doubles, at, nowNs) : this.reveal(words, at, nowNs);
    if (reason !== NONE) writeRefusal(this.site.reports, this.site.listed.index, words, at, reason);
  }

  private commit(words: Int32Array, doubles: Float64Array, at: number, nowNs: Nanos): number {
    const { commits, site, options, batchEndNs } = this;
    const owner = words[at | OWNER];
    const orderId = words[at | ORDER_ID];
    if (site.ownerNames[owner] === undefined) return Reason.notPermitted;
    if (batchEndNs === 0) return Reason.noBatch;
    if (doubles[(at + CommitWord.batchEndNs) >> 1] !== batchEndNs) return Reason.wrongBatch;
    if (nowNs >= batchEndNs - options.revealNs) return Reason.commitTooLate;
    if (commits.find(owner, orderId) !== 0 || site.book.find(owner, orderId) !== undefined)
      return Reason.duplicateOrderId;
    let held = 0;
    for (const account of site.groups.accountsOf(owner)) held += commits.countOf(account);
    if (held >= options.commitsMax || commits.count >= COMMITS_MAX) return Reason.tooManyCommits;
    const { quoteAsset } = site.listed;
    if (site.ledger.free(owner, quoteAsset) < options.collateralUnits) return Reason.insufficientFunds;
    site.ledger.reserve(owner, quoteAsset, options.collateralUnits);
    commits.add(words, at);
    this.report(RecordKind.collateralLocked, owner, orderId, NONE);
    return NONE;
  }

  private reveal(words: Int32Array, at: number, nowNs: Nanos): number {
    const { commits, site, batchEndNs } = this;
    const owner = words[at | OWNER];
    const orderId = words[at | ORDER_ID];
    const commit = commits.find(owner, orderId);
    if (commit === 0) return Reason.noCommit;
    if (nowNs < batchEndNs - this.options.revealNs) return Reason.revealTooEarly;
    // The auction ends at this instant, and the penalty is charged with it.
    if (nowNs >= batchEndNs) return Reason.revealTooLate;
    const name = site.ownerNames[owner];
    const isTheOne =
      name !== undefined && commits.matches(commit, commitmentOf({ venue: site.venueName, owner: name }, words, at));
    commits.remove(commit);
    if (!isTheOne) {
      this.forfeit(owner, orderId, Reason.commitMismatch);
      return Reason.commitMismatch;
    }
    // The released collateral may pay for the order.
    this.release(owner, orderId, NONE);
    const reason = this.submit(words, at, nowNs);
    if (reason === NONE) this.revealed.add(words, at);
    else if (!NOT_THE_OWNERS_DOING.includes(reason) || this.selfStopped.has(owner))
      site.charge(owner, this.options.penaltyUnits, reason);
    return NONE;
  }

  /** Submits the revealed order. @returns the reason for refusing it, or `Reason.none` */
  private submit(reveal: Int32Array, at: number, nowNs: Nanos): number {
    const { words, doubles, site } = this;
    const { reports } = site;
    for (let word = 0; word < RECORD_WORDS; word++) words[word] = word < RevealWord.salt ? reveal[at + word] : 0;
    words[0] = SUBMIT;
    const number = reports.written;
    this.isRevealing = true;
    site.apply(words, doubles, 0, nowNs);
    this.isRevealing = false;
    // Orders that expire now are reported before it.
    for (let next = number; next !== reports.written; next = (next + 1) | 0) {
      const report = reports.offsetOf(next);
      const isOfOrder =
        reports.words[report + ReportWord.owner] === words[OWNER] &&
        reports.words[report + ReportWord.orderId] === words[ORDER_ID];
      if (!isOfOrder) continue;
      if (reports.words[report] === ACCEPTED) return NONE;
      if (reports.words[report] === RecordKind.orderRejected) return reports.words[report + ReportWord.reason];
    }
    assert(false, "a revealed order is accepted or refused");
    return NONE;
  }

  private forfeit(owner: number, orderId: number, reason: number): void {
    this.release(owner, orderId, reason);
    const { penaltyUnits } = this.options;
    const paid = this.site.charge(owner, penaltyUnits, reason);
    assert(paid === penaltyUnits, "the collateral covers the penalty");
  }

  private release(owner: number, orderId: number, reason: number): void {
    this.site.ledger.release(owner, this.site.listed.quoteAsset, this.options.collateralUnits);
    this.report(RecordKind.collateralReleased, owner, orderId, reason);
  }

  private report(kind: number, owner: number, orderId: number, reason: number): void {
    const { reports, listed } = this.site;
    const at = reports.append();
    reports.words.fill(0, at, at + RECORD_WORDS);
    reports.words[at] = kind;
    reports.words[at + CollateralWord.instrument] = listed.index;
    reports.words[at + CollateralWord.owner] = owner;
    reports.words[at + CollateralWord.orderId] = orderId;
    reports.words[at + CollateralWord.reason] = reason;
    reports.doubles[(at + CollateralWord.units) >> 1] = this.options.collateralUnits;
  }
}
