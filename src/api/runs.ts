/** Recorded runs on disk. */
export { Divergence } from "../runs/journal-verifier.ts";
export { replayEvents } from "../runs/replay-events.ts";
export type { ReplayEventsOptions } from "../runs/replay-events.ts";
export type { Replayed } from "../runs/replay-run.ts";
