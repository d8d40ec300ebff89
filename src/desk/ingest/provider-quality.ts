import { DurationHistogram } from "../../core/duration-histogram.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_MINUTE } from "../../core/units.ts";
import { DelayRecovery } from "./delay-recovery.ts";
import type { IngestPolicy } from "./ingest-policy.ts";

/** Quality and clock offset are measured over the last one to two such windows. */
const WINDOW_NS = NS_PER_MINUTE;
/** Of fewer messages no share is taken. */
const MESSAGES_TO_JUDGE = 100;

/** A provider's counters since the start. */
export interface FeedCounts {
  messages: number;
  rejected: number;
  duplicates: number;
  /** Book resynchronizations, for any reason. */
  gaps: number;
}

/** How a provider does, to be compared with others. */
export interface ProviderReport extends Readonly<FeedCounts> {
  /** Share of the time since the start in which the connection was up. */
  readonly availability: number;
  /** Delay above the recent minimum, since clock offset cannot be separated from minimum latency. */
  readonly delayNs: { readonly p50: Nanos; readonly p99: Nanos; readonly max: Nanos };
  /** How far the provider's clock is behind ours, the shortest way included; undefined before the first message. */
  readonly clockOffsetNs: Nanos | undefined;
}

interface Window {
  readonly counts: FeedCounts;
  readonly delays: DurationHistogram;
  offsetNsMin: number;
}

/** Measures a provider's stream while it runs, so that it is seen to get worse before it fails. */
export class ProviderQuality {
  readonly total: FeedCounts = noCounts();
  /** While the percentile of delays is bad. */
  #recovery: DelayRecovery | undefined;
  #current: Window = newWindow();
  #before: Window = newWindow();
  #windowEndsNs: Nanos = Infinity;
  #startNs: Nanos = 0;
  #excusedUntilNs: Nanos = -Infinity;
  #upNs = 0;
  #upSinceNs: Nanos | undefined;

  start(nowNs: Nanos): void {
    this.#startNs = nowNs;
    this.#windowEndsNs = nowNs + WINDOW_NS;
  }

  /** The connection is open; the clock at its other end may be another one than before. */
  onUp(nowNs: Nanos): void {
    this.#upSinceNs ??= nowNs;
    this.#current.offsetNsMin = Infinity;
    this.#before.offsetNsMin = Infinity;
  }

  onDown(sinceNs: Nanos): void {
    if (this.#upSinceNs !== undefined) this.#upNs += Math.max(0, sinceNs - this.#upSinceNs);
    this.#upSinceNs = undefined;
  }

  /**
   * Records a message. Equal times mean that it has no venue timestamp, so it gives no delay sample.
   * @returns its delay above the minimum
   */
  onMessage(eventNs: Nanos, receiveNs: Nanos): Nanos {
    const current = this.#current;
    current.counts.messages++;
    this.total.messages++;
    const offsetNs = receiveNs - eventNs;
    if (offsetNs === 0) return 0;
    if (offsetNs < current.offsetNsMin) current.offsetNsMin = offsetNs;
    const delayNs = offsetNs - Math.min(current.offsetNsMin, this.#before.offsetNsMin);
    if (receiveNs < this.#excusedUntilNs) return delayNs;
    current.delays.add(delayNs);
    this.#recovery?.onDelay(delayNs, receiveNs);
    return delayNs;
  }

  /** Takes no delay samples until then. */
  excuseDelays(untilNs: Nanos): void {
    this.#excusedUntilNs = untilNs;
  }

  forgetDelays(): void {
    this.#current = { ...this.#current, delays: new DurationHistogram() };
    this.#before = { ...this.#before, delays: new DurationHistogram() };
  }

  count(what: Exclude<keyof FeedCounts, "messages">): void {
    this.#current.counts[what]++;
    this.total[what]++;
  }

  /** Why the provider counts as degraded; undefined where it does well. */
  judge(nowNs: Nanos, policy: IngestPolicy): string | undefined {
    if (nowNs >= this.#windowEndsNs) {
      this.#before = this.#current;
      this.#current = newWindow();
      this.#windowEndsNs = nowNs + WINDOW_NS;
    }
    const messages = this.#sum("messages") + this.#sum("rejected");
    if (this.#sum("gaps") > policy.gapsMax) return `${this.#sum("gaps")} gaps`;
    if (messages < MESSAGES_TO_JUDGE) {
      this.#recovery = undefined;
      return undefined;
    }
    if (this.#sum("rejected") > messages * policy.rejectShareMax) return `${this.#sum("rejected")} rejects`;
    const delayNs = this.#delays().percentile(0.99);
    if (delayNs <= policy.delayNsMax) {
      this.#recovery = undefined;
      return undefined;
    }
    this.#recovery ??= new DelayRecovery(policy.delayNsMax);
    return this.#recovery.hasRecovered ? undefined : `delays of ${Math.round(delayNs / 1e6)} ms`;
  }

  report(nowNs: Nanos): ProviderReport {
    const upNs = this.#upNs + (this.#upSinceNs === undefined ? 0 : nowNs - this.#upSinceNs);
    const offsetNs = Math.min(this.#current.offsetNsMin, this.#before.offsetNsMin);
    const delays = this.#delays();
    return {
      ...this.total,
      availability: nowNs > this.#startNs ? upNs / (nowNs - this.#startNs) : 0,
      delayNs: { p50: delays.percentile(0.5), p99: delays.percentile(0.99), max: delays.percentile(1) },
      clockOffsetNs: offsetNs === Infinity ? undefined : offsetNs,
    };
  }

  #sum(what: keyof FeedCounts): number {
    return this.#current.counts[what] + this.#before.counts[what];
  }

  #delays(): DurationHistogram {
    const delays = new DurationHistogram();
    delays.addAll(this.#current.delays);
    delays.addAll(this.#before.delays);
    return delays;
  }
}

function noCounts(): FeedCounts {
  return { messages: 0, rejected: 0, duplicates: 0, gaps: 0 };
}

function newWindow(): Window {
  return { counts: noCounts(), delays: new DurationHistogram(), offsetNsMin: Infinity };
}
