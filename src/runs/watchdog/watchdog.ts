import type { Isolation, Watch } from "../../agents/guard/isolation.ts";
import { AgentStopped } from "../../agents/guard/isolation.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import { CodeOwner } from "./code-owner.ts";
import { CULPRITS } from "./culprits.ts";
import { looksSoFar, register, runAs, shield, unshield } from "./watched-call.ts";

export const RUN_ISOLATION: Isolation = { watchdog: { watch }, timeoutNs: 5 * NS_PER_SECOND };

/** The journal says where agents were stopped. A slower machine must not stop more of them. */
export const REPLAY_ISOLATION: Isolation = {
  ...RUN_ISOLATION,
  watchdog: { watch: (name, onSlow) => watch(name, onSlow, { timeoutFactor: 10 }) },
};

/** A desk's process must be back before its lease runs out and its watcher ends it. */
export const DESK_ISOLATION: Isolation = {
  watchdog: { watch: (name, onSlow) => watch(name, onSlow, { isOnDesk: true }) },
  timeoutNs: NS_PER_SECOND,
};

export const BACKTEST_ISOLATION: Isolation = {
  ...RUN_ISOLATION,
  watchdog: { watch: (name, onSlow) => watch(name, onSlow, { isSynchronous: true }) },
};

function watch(
  name: string,
  onSlow?: () => void,
  { isSynchronous = false, isOnDesk = false, timeoutFactor = 1 } = {},
): Watch {
  const owner = new CodeOwner(name, register({ name, isOnDesk }));
  owner.isSynchronous = isSynchronous;
  const culprit = CULPRITS.find((each) => each.name === name && (isOnDesk || each.subject === owner.subject));
  let taken: readonly { readonly code: CodeOwner; readonly tookNs: number }[] = [];
  return {
    run: (timeoutNs, code, self, first, second) => {
      owner.turns++;
      // A run repeats the calls before the fatal one. A desk resumes after it.
      if (culprit !== undefined && (isOnDesk || owner.turns >= culprit.turn)) throw new AgentStopped(culprit.message);
      const looks = looksSoFar();
      owner.timeoutNs = timeoutFactor * timeoutNs;
      // It is for the guard to say when a failed callback takes effect.
      const earlier = owner.failure;
      owner.failure = undefined;
      try {
        return runAs(owner, code, self, first, second);
      } finally {
        // A callback that loops does so in a replay too.
        owner.timeoutNs = timeoutNs;
        // The guard reports it.
        owner.failure = earlier ?? owner.failure;
        if (owner.failure !== undefined) owner.isReported = true;
        if (looksSoFar() !== looks) onSlow?.();
      }
    },
    throwIfFailed: () => {
      const shared = owner.file?.failure;
      if (shared !== undefined)
        owner.fail(new AgentStopped(`a service or callback of its file failed: ${shared.message}`));
      if (owner.failure !== undefined) throw owner.failure;
    },
    onFailure: (listener) => void owner.onReport.add(listener),
    takeCallbackNs: () => {
      taken = [owner, ...(owner.file ? [owner.file] : [])].map((code) => ({ code, tookNs: code.takeCallbackNs() }));
      return taken.reduce((sum, { tookNs }) => sum + tookNs, 0);
    },
    stopCallbacks: (reason, sparedNs) => {
      for (const { code } of taken.filter(({ tookNs }) => tookNs > sparedNs)) {
        code.fail(new AgentStopped(reason));
        code.report();
      }
    },
    shield,
    unshield,
  };
}
