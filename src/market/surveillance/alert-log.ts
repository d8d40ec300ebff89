import type { Alert, DetectorName } from "./alert.ts";
import type { EventTrail } from "./event-trail.ts";
import type { SurveyedEvent } from "./surveyed-event.ts";

/** Most alerts of a log, and most events of evidence per alert. */
export const ALERTS_MAX = 10_000;
export const EVIDENCE_MAX = 64;

/** A detector's finding at the current event. */
export interface Occurrence {
  readonly accounts: readonly number[];
  /** Multiple of the threshold, at least 1. */
  readonly score: number;
  readonly finding: string;
  readonly isInconclusive?: boolean;
  /** The verdict rests on repetition, so an earlier, inconclusive occurrence is evidence too. */
  readonly isCumulative?: boolean;
  /** Sequence numbers, in any order. */
  readonly evidence: Iterable<number>;
}

/** Collects the findings of detectors. Repeated findings about the same accounts count as occurrences of one alert. */
export class AlertLog {
  readonly #trail: EventTrail;
  readonly #exempt: readonly number[];
  readonly #alerts = new Map<string, Alert>();
  /** Number of alerts dropped at the limit. */
  dropped = 0;

  constructor(trail: EventTrail, exempt: readonly number[] = []) {
    this.#exempt = exempt;
    this.#trail = trail;
  }

  get trail(): EventTrail {
    return this.#trail;
  }

  /** In order of their first occurrence. */
  get alerts(): readonly Alert[] {
    return [...this.#alerts.values()];
  }

  raise(detector: DetectorName, { instrument, timeNs }: SurveyedEvent, occurrence: Occurrence): void {
    if (occurrence.accounts.some((account) => this.#exempt.includes(account))) return;
    const accounts = occurrence.accounts.toSorted((a, b) => a - b);
    const key = [detector, instrument, ...accounts].join(" ");
    let known = this.#alerts.get(key);
    if (known === undefined && this.#alerts.size >= ALERTS_MAX) {
      this.dropped++;
      return;
    }
    const { score, isInconclusive = false, isCumulative = false } = occurrence;
    if (known !== undefined && isCumulative && !isInconclusive) known = { ...known, isInconclusive };
    const occurrences = (known?.occurrences ?? 0) + 1;
    if (known !== undefined && (isInconclusive === known.isInconclusive ? score <= known.score : isInconclusive)) {
      this.#alerts.set(key, { ...known, occurrences, lastNs: timeNs });
      return;
    }
    this.#alerts.set(key, {
      detector,
      isInconclusive,
      instrument,
      accounts,
      score,
      occurrences,
      firstNs: known?.firstNs ?? timeNs,
      lastNs: timeNs,
      finding: occurrence.finding,
      evidence: this.#trail.read(occurrence.evidence).slice(-EVIDENCE_MAX),
    });
  }
}
