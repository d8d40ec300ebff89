/** What a check of a run, or of its data, has found. */
export interface Finding {
  /** A short name, such as "look-ahead", "warm-up", "fees", "delay" or "data". */
  readonly check: string;
  readonly severity: "critical" | "warning" | "not checked" | "note" | "passed";
  /** One sentence with a number and what to do. `findingText` adds the members. */
  readonly sentence: string;
  /** Set where the check and the severity do not tell the findings apart that other code looks for. */
  readonly kind?: "unfinished" | "shortened" | "unused columns";
  /** The members of a swarm whom it concerns. Left out if it concerns the whole run. */
  readonly members?: readonly string[];
  /** In a summary, further members whose findings have the same cause, with figures of their own. */
  readonly likewise?: readonly string[];
}
