import { readFileSync } from "node:fs";

/** Measures the main thread's time from another thread, leaving out its waits for a processor. */
export class MainThreadTime {
  #cpuMs = cpuMs();

  /** The time since the last call. It is capped at `intervalMs`, so a suspended process is not taken for a loop. */
  lapMs(intervalMs: number): number {
    const beforeMs = this.#cpuMs;
    this.#cpuMs = cpuMs();
    return isRunnable() ? Math.min(intervalMs, this.#cpuMs - beforeMs) : intervalMs;
  }
}

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** Only Linux tells a thread that waits for a processor from one that blocks. */
function isRunnable(): boolean {
  try {
    return readFileSync("/proc/self/stat", "latin1").includes(") R ");
  } catch {
    return false;
  }
}
