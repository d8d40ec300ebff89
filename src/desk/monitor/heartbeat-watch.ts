/** A desk's last heartbeat. */
export interface Beat {
  readonly pid: number;
  readonly life: number;
  /** When it was given, by the desk's clock. */
  readonly atMs: number;
  /** `ended`: no more heartbeats are expected. */
  readonly state: "trading" | "ended";
}

/** How long a desk may be silent. One that is gone may be on its way back; one that hangs holds its place and does nothing. */
export interface WatchPolicy {
  readonly hangsAfterMs: number;
  readonly goneAfterMs: number;
}

/** Decides by a desk's heartbeat whether it must be stopped from outside. It does so once for each silence, unless that was no use. */
export class HeartbeatWatch {
  readonly #policy: WatchPolicy;
  #last: Beat | undefined;
  #changedMs = 0;
  #lookedMs = 0;
  #hasTripped = false;
  /** Start of the retry delay after a halt that did not reach every venue. */
  #triedMs = -Infinity;

  constructor(policy: WatchPolicy) {
    this.#policy = policy;
  }

  /**
   * Checks the heartbeat. Times are the watcher's own, so that a clock jump cannot stop a desk.
   * @param isAlive whether the process that wrote it exists
   * @returns why the desk must be stopped
   */
  look(beat: Beat | undefined, nowMs: number, isAlive: (pid: number) => boolean): string | undefined {
    // A pause of the watcher, as when the machine sleeps, may have paused the desk too, so it does not count as
    // silence.
    const pauseMs = nowMs - this.#lookedMs;
    if (pauseMs > this.#policy.hangsAfterMs / 2) this.#changedMs += pauseMs;
    this.#lookedMs = nowMs;
    if (beat === undefined) return undefined;
    if (beat.atMs !== this.#last?.atMs || beat.life !== this.#last.life) {
      this.#last = beat;
      this.#changedMs = nowMs;
      this.#hasTripped = false;
      return undefined;
    }
    if (beat.state === "ended" || this.#hasTripped) return undefined;
    const silentMs = nowMs - this.#changedMs;
    const waitedMs = Math.min(silentMs, nowMs - this.#triedMs);
    // Asking the system about a process is dear, and the answer does not matter yet.
    if (waitedMs < Math.min(this.#policy.hangsAfterMs, this.#policy.goneAfterMs)) return undefined;
    const lives = isAlive(beat.pid);
    if (waitedMs < (lives ? this.#policy.hangsAfterMs : this.#policy.goneAfterMs)) return undefined;
    this.#hasTripped = true;
    const what = lives ? "hangs" : "is gone";
    return `process ${beat.pid} ${what}: no heartbeat for ${(silentMs / 1000).toFixed(1)} s`;
  }

  /** The desk could not be stopped everywhere: it must be tried again if it stays silent for as long once more. */
  again(nowMs: number): void {
    this.#hasTripped = false;
    this.#triedMs = nowMs;
    // The heartbeat was not checked during the attempt.
    this.#lookedMs = nowMs;
  }
}
