import type { Nanos, Ticks } from "../../core/units.ts";
import { PhaseChangedWord, TradingPhase } from "../../model/phase.ts";
import { RECORD_WORDS, RecordKind } from "../../model/record.ts";
import { Side } from "../../model/side.ts";
import { CallTally } from "../call-tally.ts";
import type { OwnerGroups } from "../owner-groups.ts";
import type { Alert, DetectorName } from "./alert.ts";
import { AlertLog } from "./alert-log.ts";
import type { Detector } from "./detector.ts";
import { DETECTOR_KINDS } from "./detector-kinds.ts";
import { EventTrail } from "./event-trail.ts";
import { SurveyedEvent } from "./surveyed-event.ts";

export interface SurveillanceOptions {
  /** By instrument; read before each command. */
  readonly books: readonly { bestPriceTicks(side: Side): Ticks }[];
  readonly groups: OwnerGroups;
  /** By instrument: the longest wait at its speed bump. */
  readonly bumpsNs?: readonly Nanos[] | undefined;
  /** Accounts that stand for a crowd. They get no alerts and form no rings, but their trades count as evidence about others. */
  readonly exempt?: readonly number[] | undefined;
  /** All detectors if left out. */
  readonly detectors?: readonly DetectorName[] | undefined;
}

/**
 * Watches one venue. It receives every command before the venue executes it, and every report afterwards. It changes
 * nothing, so a run gives the same result with or without it.
 *
 * Where owners have several accounts, a second set of detectors sees those as one. So an offence can neither be spread
 * over accounts nor hidden behind the honest trading of another.
 */
export class Surveillance {
  readonly #books: SurveillanceOptions["books"];
  readonly #event = new SurveyedEvent();
  readonly #trail = new EventTrail();
  readonly #log: AlertLog;
  readonly #ownerLog: AlertLog;
  readonly #groups: OwnerGroups;
  readonly #ofAccounts: readonly Detector[];
  readonly #ofOwners: readonly Detector[];
  /** Those of `#ofOwners` that have no twin in `#ofAccounts`. */
  readonly #ofOwnersOnly: readonly Detector[];
  readonly #call: CallTally;
  readonly #callTrades: number[] = [];
  readonly #isInCall: boolean[];
  readonly #phaseWords = new Int32Array(RECORD_WORDS);
  readonly #phaseDoubles = new Float64Array(this.#phaseWords.buffer);

  constructor({ books, groups, detectors, exempt, bumpsNs = books.map(() => 0) }: SurveillanceOptions) {
    this.#books = books;
    this.#log = new AlertLog(this.#trail, exempt);
    this.#ownerLog = new AlertLog(this.#trail, exempt);
    this.#groups = groups;
    this.#call = new CallTally(groups);
    this.#isInCall = books.map(() => false);
    const kinds = DETECTOR_KINDS.filter(({ name }) => detectors?.includes(name) ?? true);
    const create = (log: AlertLog, only?: "accounts" | "owners"): Detector[] =>
      kinds.filter((kind) => kind.only === only).map((kind) => kind.create({ log, groups, bumpsNs }));
    this.#ofAccounts = [...create(this.#log), ...create(this.#log, "accounts")];
    this.#ofOwnersOnly = create(this.#ownerLog, "owners");
    this.#ofOwners = [...create(this.#ownerLog), ...this.#ofOwnersOnly];
  }

  /** In order of their first occurrence. An alert about an owner names all of its accounts, and replaces theirs. */
  get alerts(): readonly Alert[] {
    const groups = this.#groups;
    const keyOf = ({ detector, instrument, isInconclusive, accounts }: Alert): string =>
      [
        detector,
        instrument,
        isInconclusive,
        ...accounts.map((account) => groups.leadOf(account)).sort((a, b) => a - b),
      ].join(" ");
    const { alerts } = this.#ownerLog;
    const known = new Set(alerts.map(keyOf));
    return [
      ...this.#log.alerts.filter((alert) => !known.has(keyOf(alert))),
      ...alerts.map((alert) => ({
        ...alert,
        accounts: alert.accounts.flatMap((lead) => groups.accountsOf(lead)).sort((a, b) => a - b),
      })),
    ].sort((a, b) => a.firstNs - b.firstNs);
  }

  /** Number of alerts dropped at the limit. */
  get dropped(): number {
    return this.#log.dropped + this.#ownerLog.dropped;
  }

  /** A command that the venue is about to execute. */
  command(timeNs: Nanos, words: Int32Array, at: number): void {
    const event = this.#event;
    event.readCommand(words, at);
    const book = this.#books[event.instrument];
    event.bidTicks = book?.bestPriceTicks(Side.buy) ?? 0;
    event.askTicks = book?.bestPriceTicks(Side.sell) ?? 0;
    this.#show(timeNs);
  }

  /** A report of a command's result. */
  report(timeNs: Nanos, words: Int32Array, at: number): void {
    const kind = words[at];
    if (kind === RecordKind.phaseChanged) this.#enterPhase(words, at);
    const isCollateral = kind === RecordKind.collateralLocked || kind === RecordKind.collateralReleased;
    if (kind > RecordKind.requestRejected && !isCollateral) return;
    this.#event.readReport(words, at);
    this.#show(timeNs);
    if (kind === RecordKind.trade && this.#event.isAuction) this.#tally(words, at);
  }

  #enterPhase(words: Int32Array, at: number): void {
    for (let word = 0; word < RECORD_WORDS; word++) this.#phaseWords[word] = words[at + word];
    this.#call.begin(this.#phaseDoubles[PhaseChangedWord.volumeLots >> 1]);
    this.#isInCall[words[at + PhaseChangedWord.instrument]] =
      words[at + PhaseChangedWord.phase] === TradingPhase.auction;
  }

  #tally(words: Int32Array, at: number): void {
    const event = this.#event;
    this.#call.add(words, at);
    this.#callTrades[event.account] = this.#callTrades[event.makerAccount] = event.sequence;
    if (!this.#call.isComplete) return;
    for (const detector of this.#ofAccounts) detector.seeCall?.(event, this.#call, this.#callTrades);
    for (const detector of this.#ownerDetectors) detector.seeCall?.(event, this.#call, this.#callTrades);
  }

  get #ownerDetectors(): readonly Detector[] {
    return this.#groups.count === 0 ? this.#ofOwnersOnly : this.#ofOwners;
  }

  #show(timeNs: Nanos): void {
    const event = this.#event;
    event.sequence++;
    event.timeNs = timeNs;
    this.#trail.add(event);
    // Events without an account or an instrument are refused commands, and concern no account.
    if (event.account < 0 || event.instrument < 0 || event.instrument >= this.#books.length) return;
    event.isInCall = this.#isInCall[event.instrument];
    for (const detector of this.#ofAccounts) detector.see(event);
    if (this.#groups.count > 0) event.mergeAccounts(this.#groups);
    for (const detector of this.#ownerDetectors) detector.see(event);
  }
}
