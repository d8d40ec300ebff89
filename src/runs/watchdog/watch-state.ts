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
} as const;

export const Excess = { time: 0, memory: 1 } as const;

/** The function of the main thread to which a condemned call is unwound. */
export const ENTRY_FUNCTION = "enterAgentCode";
