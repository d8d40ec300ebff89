import { Session } from "node:inspector/promises";

/** By then the command has started its desks. */
const START_MS = 10_000;

/**
 * Node's flags for a process that runs for months and mostly waits. V8 would let its young generation grow to 32 MiB and
 * more. A size in `NODE_OPTIONS` wins.
 */
export function smallHeapFlags(): string[] {
  return /semi.space/.test(process.env["NODE_OPTIONS"] ?? "") ? [] : ["--max-semi-space-size=2"];
}

/** The same for glibc, which would keep for each thread what its start has needed. The user's own settings win. */
export function smallHeapEnvironment(): NodeJS.ProcessEnv {
  return { MALLOC_ARENA_MAX: "2", MALLOC_MMAP_THRESHOLD_: "131072", ...process.env };
}

/** Gives back soon what the checks of a start have needed. It pauses the process, so it is not for one that trades. */
export function shrinkAfterStart(): void {
  const shrink = async (): Promise<void> => {
    const session = new Session();
    session.connect();
    await session.post("HeapProfiler.collectGarbage").finally(() => setImmediate(() => session.disconnect()));
  };
  setTimeout(() => void shrink().catch(() => undefined), START_MS).unref();
}
