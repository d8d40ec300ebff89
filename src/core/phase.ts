// Any layer may say what it is doing. The command line listens, and shows it to a user who has had to wait.

export interface Phase {
  /** Such as "reading prices.xlsx". */
  readonly text: string;
  /** Whether it is expected to keep its thread busy for seconds, without reporting any progress. */
  readonly isLong: boolean;
}

export type PhaseNews = { readonly begun: Phase } | { readonly ended: Phase } | "waiting" | "serving";

let listener: ((news: PhaseNews) => void) | undefined;

/** Names a step until it is disposed of. It is for the few large steps of a command, and not for each of many files or runs. */
export function beginPhase(text: string, { isLong = false } = {}): Disposable {
  const phase = { text, isLong };
  listener?.({ begun: phase });
  return { [Symbol.dispose]: () => listener?.({ ended: phase }) };
}

/** For a loop that waits for another process, and so keeps all timers from firing. */
export function noteWaiting(): void {
  listener?.("waiting");
}

/** From now on the command serves its user, who no longer waits for it. */
export function beginServing(): void {
  listener?.("serving");
}

export function listenToPhases(hear: (news: PhaseNews) => void): Disposable {
  listener = hear;
  return { [Symbol.dispose]: () => void (listener = undefined) };
}
