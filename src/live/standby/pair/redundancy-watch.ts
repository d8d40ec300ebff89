import type { BusInput } from "../../../desk-host/bus-input.ts";
import type { Succession } from "../succession.ts";

const LOOK_MS = 500;
/** 10 s: longer than a routine failover of Redis or a restart of the standby. */
const BAD_LOOKS_MAX = 20;

/**
 * Tells the leader of two hosts when no takeover is possible, and when one is again.
 * @param enter returns false if the desk cannot keep up
 */
export function watchRedundancy(
  succession: Pick<Succession, "status">,
  enter: (input: BusInput) => boolean,
): NodeJS.Timeout {
  const parts = (["standby", "keeper"] as const).map((part) => ({ part, badLooks: 0, isRaised: false }));
  return setInterval(() => {
    for (const state of parts) {
      const problem = succession.status?.[state.part] ?? null;
      // The count runs down instead of starting over, so that a part that mostly fails is reported too.
      state.badLooks = Math.max(0, Math.min(BAD_LOOKS_MAX, state.badLooks + (problem === null ? -1 : 1)));
      const hasChanged = state.badLooks === (state.isRaised ? 0 : BAD_LOOKS_MAX);
      if (hasChanged && enter({ kind: "redundancy", part: state.part, problem })) state.isRaised = !state.isRaised;
    }
  }, LOOK_MS).unref();
}
