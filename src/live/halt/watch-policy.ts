import type { WatchPolicy } from "../../desk/monitor/heartbeat-watch.ts";
import { LEASE_MS } from "../standby/desk-journal-file.ts";

/** A standby takes the place of a desk that hangs when its lease is over: that must not look like a desk without one. */
export const DEFAULT_WATCH_POLICY: WatchPolicy = { hangsAfterMs: 2 * LEASE_MS, goneAfterMs: 10_000 };
