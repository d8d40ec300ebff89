import { HAS_SUPERVISOR } from "../runs/watchdog/culprits.ts";

/** A supervisor sends one message only: that its own parent is gone. */
const ORPHANED = HAS_SUPERVISOR ? "message" : "disconnect";

/**
 * Turns Ctrl-C into a signal: the first one stops the work cleanly, a second one ends the program. A program that was
 * started by another one of ours is also stopped when that one is gone.
 * @param options `orphanMs`: how long it keeps running then, so that dependent processes can shut down
 */
export function onInterrupt({ orphanMs = 0 }: { readonly orphanMs?: number } = {}): {
  readonly signal: AbortSignal;
  readonly release: () => void;
} {
  const controller = new AbortController();
  const release = (): void => {
    process.off("SIGINT", stop);
    process.off("SIGTERM", stop);
    process.off(ORPHANED, onOrphaned);
  };
  const stop = (): void => {
    // A service manager signals both processes, so the child gets one signal twice. The supervisor does the counting.
    if (!HAS_SUPERVISOR) release();
    controller.abort();
  };
  const onOrphaned = (): void => void setTimeout(stop, orphanMs);
  process.on("SIGINT", stop);
  process.on("SIGTERM", stop);
  process.on(ORPHANED, onOrphaned);
  // Sent when the terminal closes, often twice, or when the shell of a suspended job exits.
  process.on("SIGHUP", stop);
  return {
    signal: controller.signal,
    release: () => {
      release();
      process.off("SIGHUP", stop);
    },
  };
}
