import type { RandomStream } from "../../core/random.ts";
import type { Nanos } from "../../core/units.ts";
import type { IngestPolicy } from "./ingest-policy.ts";

/** Caps the backoff regardless of the policy. */
const DOUBLINGS_MAX = 16;

export interface ConnectionHost {
  readonly nowNs: Nanos;
  readonly random: RandomStream;
  connect(): void;
  disconnect(): void;
  after(delayNs: Nanos, run: () => void): number;
}

/**
 * Keeps the connection to a provider open. After each failure the wait doubles, and a random part of it is taken, so that
 * many clients of a venue that comes back do not come back at once.
 */
export class Connection {
  readonly #policy: IngestPolicy;
  readonly #host: ConnectionHost;
  #isUp = false;
  #failures = 0;
  #upNs = 0;
  #receivedNs = 0;
  /** Counts the attempts: timers of earlier ones are ignored. */
  #attempt = 0;

  constructor(policy: IngestPolicy, host: ConnectionHost) {
    this.#policy = policy;
    this.#host = host;
  }

  get isUp(): boolean {
    return this.#isUp;
  }

  /** Whether it has been down, or could not be opened, since it was last good. */
  get wasLost(): boolean {
    return this.#failures > 0;
  }

  /** Time of the last inbound traffic. */
  get receivedNs(): Nanos {
    return this.#receivedNs;
  }

  open(): void {
    const attempt = ++this.#attempt;
    // An unanswered attempt also counts as failed.
    this.#host.after(this.#policy.silenceNsMax, () => {
      if (attempt === this.#attempt && !this.#isUp) this.onDown();
    });
    this.#host.connect();
  }

  onUp(): void {
    this.#isUp = true;
    this.#upNs = this.#host.nowNs;
    this.#receivedNs = this.#upNs;
  }

  /** Any inbound traffic: a message, a heartbeat, a pong. */
  onReceived(nowNs: Nanos): void {
    this.#receivedNs = nowNs;
  }

  /** The connection is gone, or could not be opened. */
  onDown(): void {
    const { nowNs, random } = this.#host;
    // A connection that outlasted the longest backoff counts as healthy.
    if (this.#isUp && nowNs - this.#upNs > this.#policy.reconnectNsMax) this.#failures = 0;
    this.#isUp = false;
    const { reconnectNsMin, reconnectNsMax } = this.#policy;
    const waitNs = Math.min(reconnectNsMax, reconnectNsMin * (1 << Math.min(this.#failures, DOUBLINGS_MAX)));
    this.#failures++;
    const attempt = ++this.#attempt;
    this.#host.after(Math.ceil(waitNs * (0.5 + random.uniform() / 2)), () => {
      if (attempt === this.#attempt) this.open();
    });
  }

  /** @returns whether a connection that looked open has been given up, because nothing came over it */
  closeIfSilent(nowNs: Nanos): boolean {
    if (!this.#isUp || nowNs - this.#receivedNs <= this.#policy.silenceNsMax) return false;
    this.#host.disconnect();
    return true;
  }
}
