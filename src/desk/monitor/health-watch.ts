import { type Nanos, NS_PER_SECOND } from "../../core/units.ts";
import type { JournalLag } from "../journal/journal-lag.ts";
import type { Reconciliation } from "../model/reconciliation.ts";
import type { OrderPath } from "../order-path/order-path.ts";
import { SETTLE_NS } from "./alert-book.ts";
import type { AlertCause } from "./alert-book.ts";
import type { AlertName } from "./alert-kinds.ts";
import { isByBreaker } from "./circuit-breakers.ts";
import type { HealthPolicy } from "./health-policy.ts";
import { FAILING_JOURNAL, HALTING_VENUE, SHUTDOWN } from "./kill-sources.ts";
import type { Kill, KillSwitch } from "./kill-switch.ts";
import { scopeTitle } from "./scope-text.ts";
import { VOLATILITY_HALT } from "./volatility-halts.ts";
import { dueSinceNs, venueDueSinceNs } from "./market-pauses.ts";
import { PriceCoverage } from "./price-coverage.ts";
import { aboutOf } from "../model/agent-names.ts";
import { gradeText } from "../model/kill-grade.ts";

/** A desk asks for each pool's book at its start. Until that has come, the pool's data is not whole. */
const FIRST_BOOK_NS: Nanos = 5 * NS_PER_SECOND;

/** Alerts for automatic kills, by the source that engages them. */
const ALERT_OF: Readonly<Record<string, AlertName>> = {
  [VOLATILITY_HALT]: "volatilityHalt",
  [FAILING_JOURNAL]: "journalFailing",
  [HALTING_VENUE]: "haltedByVenue",
};

export interface HealthDependencies {
  readonly path: OrderPath;
  readonly kill: KillSwitch;
  readonly journal: JournalLag;
  readonly raise: (cause: AlertCause) => void;
}

/** Looks at what a desk depends on: feeds, venues, its disk, its own pace, and whether what was stopped has stopped. */
export class HealthWatch {
  readonly #path: OrderPath;
  readonly #kill: KillSwitch;
  readonly #policy: HealthPolicy;
  readonly #journal: JournalLag;
  readonly #raise: (cause: AlertCause) => void;
  /** By venue: when its account could last be compared. */
  readonly #comparedNs: Nanos[];
  /** By market. */
  readonly #coverage: readonly PriceCoverage[];
  /** When the desk began, and when it last looked. */
  #startNs: Nanos | undefined;
  #lookedNs: Nanos | undefined;
  #firstLookNs: Nanos | undefined;
  /** How late the desk came to its last look. */
  lagNs: Nanos = 0;
  /** As of that look. */
  isJournalBehind = false;

  constructor({ path, kill, journal, raise }: HealthDependencies, policy: HealthPolicy) {
    this.#path = path;
    this.#kill = kill;
    this.#journal = journal;
    this.#policy = policy;
    this.#raise = raise;
    this.#comparedNs = path.portfolio.listing.venues.map(() => -Infinity);
    this.#coverage = path.portfolio.listing.markets.map(() => new PriceCoverage());
  }

  /** The share of their open hours in which an exchange's markets had prices, on average; 1 at a simulated venue. */
  pricedShare(venue: number): number {
    const markets = this.#path.portfolio.listing.markets.filter((market) => market.venue === venue);
    return markets.reduce((share, { number }) => share + this.#coverage[number].share, 0) / Math.max(1, markets.length);
  }

  /** By venue: time since its last account update, or since its markets reopened. */
  silenceNs(venue: number, nowNs: Nanos): Nanos {
    const dueNs = Math.min(nowNs, venueDueSinceNs(this.#path.portfolio.listing, venue, nowNs));
    return nowNs - Math.max(this.#comparedNs[venue], this.#startNs ?? nowNs, dueNs);
  }

  /** By market: how old its last price is. A closed market's does not age. */
  ageNs(market: number, nowNs: Nanos): Nanos {
    const { listing, references } = this.#path.risk.desk;
    const dueNs = Math.min(nowNs, dueSinceNs(listing.markets[market], nowNs));
    return nowNs - Math.max(references[market].updatedNs, this.#startNs ?? nowNs, dueNs);
  }

  /** The lag, with that of the desk's time behind the clock, as a share of what is allowed. */
  lateness(trailNs: Nanos): number {
    return (this.lagNs + trailNs) / this.#policy.lagNsMax;
  }

  onReconciled({ venue, isStale }: Reconciliation, nowNs: Nanos): void {
    if (!isStale) this.#comparedNs[venue] = nowNs;
  }

  /** @param dueNs how long after the last look this one was to be */
  tick(nowNs: Nanos, dueNs: Nanos): void {
    this.#startNs ??= nowNs;
    this.lagNs = this.#lookedNs === undefined ? 0 : Math.max(0, nowNs - this.#lookedNs - dueNs);
    this.#measureCoverage(nowNs);
    this.#lookedNs = nowNs;
    const { lagNsMax } = this.#policy;
    if (this.lagNs > lagNsMax) {
      const detail = `${milliseconds(this.lagNs)} late`;
      this.#raise({ name: "deskBehind", subject: "desk", detail, isOver: () => this.lagNs <= lagNsMax });
    }
    this.#lookAtJournal(nowNs);
    this.#lookAtVenues(nowNs);
    this.#lookAtFeeds(nowNs);
    this.#lookAtKills(nowNs);
  }

  #lookAtJournal(nowNs: Nanos): void {
    const { journalLagNsMax } = this.#policy;
    const lagNs = this.#journal.lagNs(nowNs);
    this.isJournalBehind = lagNs > journalLagNsMax;
    if (!this.isJournalBehind) return;
    const detail = `${milliseconds(lagNs)} for a write to reach the disk; writes that wait: ${this.#journal.waiting}`;
    const isOver = (): boolean => this.#journal.lagNs(this.#lookedNs ?? nowNs) <= journalLagNsMax;
    this.#raise({ name: "journalBehind", subject: "desk", detail, isOver });
  }

  #lookAtVenues(nowNs: Nanos): void {
    const { venueSilenceNsMax } = this.#policy;
    for (const [venue, subject] of this.#path.portfolio.listing.venues.entries()) {
      this.#lookAtAccess(venue, subject);
      const health = this.#path.execution.health[venue];
      const silenceNs = this.silenceNs(venue, nowNs);
      // A refused key explains the silence, and the network is not to blame.
      if (health.keyRefusal?.of === "account") continue;
      if (health.state.account === "awaited") {
        const detail =
          "the desk has started without it, trades at its other exchanges, and connects to it once it answers";
        this.#raise({
          name: "venueSilent",
          subject,
          detail,
          isOver: () => health.state.account !== "awaited",
          settleNs: 0,
        });
      }
      if (health.state.account === "awaited" || silenceNs <= venueSilenceNsMax) continue;
      const isOver = (): boolean => this.silenceNs(venue, this.#lookedNs ?? nowNs) <= venueSilenceNsMax;
      const detail = `no answer about the account for ${seconds(silenceNs)}${health.fault === undefined ? "" : `: ${health.fault}`}`;
      this.#raise({ name: "venueSilent", subject, detail, isOver });
    }
  }

  #lookAtAccess(venue: number, subject: string): void {
    const health = this.#path.execution.health[venue];
    if (health.keyRefusal !== undefined) {
      const isOver = (): boolean => health.keyRefusal === undefined;
      this.#raise({ name: "keyRefused", subject, detail: health.keyRefusal.words, isOver });
    }
    if (health.objection !== undefined)
      this.#raise({ name: "entriesBarred", subject, detail: health.objection, isOver: () => false });
    const detail = this.#path.accounts.unknownPast.waitingText(venue);
    if (detail !== undefined)
      this.#raise({ name: "unknownPast", subject, detail, isOver: () => !health.hasUnknownPast, settleNs: 0 });
  }

  /** The line to an exchange stays up, and reports a lost feed as an empty quote. */
  #measureCoverage(nowNs: Nanos): void {
    const { listing, references } = this.#path.risk.desk;
    for (const market of listing.markets) {
      if (!this.#path.accounts.followers.has(market.venue) || nowNs < dueSinceNs(market, nowNs)) continue;
      const { bidTicks, askTicks } = references[market.number];
      const ageNs = this.ageNs(market.number, nowNs);
      const hasPrice = bidTicks + askTicks > 0 && ageNs <= this.#policy.feedAgeNsMax;
      this.#coverage[market.number].add(nowNs - (this.#lookedNs ?? nowNs), { ageNs, hasPrice });
    }
  }

  #lookAtFeeds(nowNs: Nanos): void {
    const { feedAgeNsMax } = this.#policy;
    const { listing, references } = this.#path.risk.desk;
    this.#firstLookNs ??= nowNs;
    const isStarting = nowNs < this.#firstLookNs + FIRST_BOOK_NS;
    for (const { number, venue, listed, swaps } of listing.markets) {
      const subject = `${listed.instrument.symbol} at ${listing.venues[venue]}`;
      const ageNs = this.ageNs(number, nowNs);
      if (ageNs > feedAgeNsMax) {
        const isOver = (): boolean => this.ageNs(number, this.#lookedNs ?? nowNs) <= feedAgeNsMax;
        this.#raise({
          name: "feedStale",
          subject,
          symbol: listed.instrument.symbol,
          detail: `no price for ${seconds(ageNs)}`,
          isOver,
        });
      }
      if (isStarting && swaps !== undefined) continue;
      if (!references[number].isDegraded || nowNs < dueSinceNs(listing.markets[number], nowNs)) continue;
      const isOver = (): boolean => !references[number].isDegraded;
      this.#raise({
        name: "feedDegraded",
        subject,
        symbol: listed.instrument.symbol,
        detail: "too many of its price updates are late, missing or invalid",
        isOver,
      });
    }
  }

  #lookAtKills(nowNs: Nanos): void {
    for (const kill of this.#kill.engaged) {
      const { scope, grade, by, atNs } = kill;
      // A desk that starts finds its last shutdown in the journal, and releases it.
      if (by === SHUTDOWN) continue;
      const isOver = (): boolean =>
        !this.#kill.engaged.some((other) => other.scope === scope && other.by === by && other.grade === grade);
      // A harder grade at the same scope is news.
      const about = { subject: killSubject(kill), ...aboutOf(scope) };
      // A volatility halt ends by itself, and may come again at once; all others a person ends.
      const settleNs = by === VOLATILITY_HALT ? SETTLE_NS : 0;
      this.#raise({ name: alertOfKill(kill), ...about, detail: `by ${by}`, isOver, settleNs });
      if (nowNs - atNs <= this.#policy.killNsMax) continue;
      const left = (): number => {
        const { pending, unknown } = this.#kill.status(kill);
        return pending + unknown.length;
      };
      const orders = left();
      if (orders === 0) continue;
      const detail = `${orders} orders may still be open at the exchange`;
      this.#raise({ name: "killUnfinished", ...about, detail, isOver: () => left() === 0 });
    }
  }
}

export function alertOfKill({ by }: Kill): AlertCause["name"] {
  return isByBreaker(by) ? "breakerTripped" : (ALERT_OF[by] ?? "killEngaged");
}

/** The subject of the alerts about a kill. */
export function killSubject({ grade, scope }: Kill): string {
  return `${gradeText(grade)} of ${scopeTitle(scope)}`;
}

function seconds(durationNs: Nanos): string {
  return `${Math.round(durationNs / 1e9)} s`;
}

function milliseconds(durationNs: Nanos): string {
  return `${Math.round(durationNs / 1e6)} ms`;
}
