import { HAS_SUPERVISOR } from "../../loading/watchdog/culprits.ts";

/** A supervisor sends one message only: that its own parent is gone. */
const ORPHANED = HAS_SUPERVISOR ? "message" : "disconnect";

/** An event of stdout. Unless somebody listens, the process exits at once. */
export const READER_GONE = "readerGone";

/** A launcher such as npx passes on a signal that its whole group has got. One that follows so soon is no second Ctrl-C. */
export const REPEATED_SIGNAL_MS = 250;

interface InterruptOptions {
  /** How long it keeps running without its parent, so that dependent processes can shut down. */
  readonly orphanMs?: number;
  /** Whether a closed stdout stops it cleanly too, as a desk needs to cancel its orders. */
  readonly stopsWithReader?: boolean;
  /** How long after the first signal another one is ignored. */
  readonly repeatedMs?: number;
}

/**
 * Turns Ctrl-C into a signal: the first one stops the work cleanly, a second one ends the program. A program that was
 * started by another one of ours is also stopped when that one is gone.
 */
export function onInterrupt({ orphanMs = 0, stopsWithReader = false, repeatedMs }: InterruptOptions = {}): {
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
    if (repeatedMs !== undefined) setTimeout(release, repeatedMs).unref();
    else if (!HAS_SUPERVISOR) release();
    controller.abort();
  };
  const onOrphaned = (): void => void setTimeout(stop, orphanMs);
  process.on("SIGINT", stop);
  process.on("SIGTERM", stop);
  process.on(ORPHANED, onOrphaned);
  // Sent when the terminal closes, often twice, or when the shell of a suspended job exits.
  process.on("SIGHUP", stop);
  if (stopsWithReader) process.stdout.on(READER_GONE, stop);
  return {
    signal: controller.signal,
    release: () => {
      release();
      process.off("SIGHUP", stop);
      process.stdout.off(READER_GONE, stop);
    },
  };
}
