import { Worker } from "node:worker_threads";

const SLEEPER = `
  const { workerData: longestMs } = process.getBuiltinModule("node:worker_threads");
  const never = new Int32Array(new SharedArrayBuffer(4));
  const SLEEP_MS = 10;
  for (;;) {
    const dueMs = performance.now() + SLEEP_MS;
    Atomics.wait(never, 0, 0, SLEEP_MS);
    const lateMs = performance.now() - dueMs;
    if (lateMs > Atomics.load(longestMs, 0)) Atomics.store(longestMs, 0, lateMs);
  }`;

/** Measures how late the machine wakes a thread that only sleeps. No program on it can be more punctual than that. */
export class StallWatch {
  readonly #longestMs = new Int32Array(new SharedArrayBuffer(4));

  constructor() {
    new Worker(SLEEPER, { eval: true, workerData: this.#longestMs }).unref();
  }

  /** The longest delay since the last call. */
  takeLongestMs(): number {
    return Atomics.exchange(this.#longestMs, 0, 0);
  }
}
