import { formatDuration } from "../../core/duration.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";

/** The int32 words that the main thread and the watchdog's thread share. */
export const WatchWord = {
  /** The number of the call that is running; 0 for none. */
  call: 0,
  /** The number of whoever is called, and how long the call may take. */
  subject: 1,
  timeoutMs: 2,
  /** 1 while the agent is inside of the run's own code. */
  shielded: 3,
  /** From the watchdog: the call that must end, and its `Excess`. */
  condemned: 4,
  excess: 5,
  /** From the watchdog: counts its looks. */
  looks: 6,
  /** From the watchdog: 1 while the process is large enough to meter the agents' memory. */
  isLarge: 7,
  /** See `Culprit`. */
  turn: 8,
} as const;

export const Excess = { time: 0, memory: 1, interrupt: 2 } as const;

/** Why the call was condemned. */
export function excessText(state: Int32Array, callBytesMax: number): string {
  if (state[WatchWord.excess] === Excess.interrupt) return "it did not return after Ctrl-C";
  return state[WatchWord.excess] === Excess.memory
    ? `it took more than ${Math.round(callBytesMax / 2 ** 20)} MiB of memory at once`
    : `it did not return within ${formatDuration(state[WatchWord.timeoutMs] * NS_PER_MILLISECOND)} (timeout)`;
}

/** The function of the main thread to which a condemned call is unwound. */
export const ENTRY_FUNCTION = "enterAgentCode";
