import { formatTimeOfDay } from "../../core/duration.ts";
import type { Progress } from "../../kernel/driver.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { CommandStatus } from "./command-status.ts";
import { compact } from "./terminal.ts";

/** How far long work is: a bar that moves on a terminal, a line every few seconds elsewhere, nothing when quiet. */
export class ProgressBar {
  readonly #status: CommandStatus | undefined;

  constructor({ isQuiet }: { readonly isQuiet: boolean }) {
    this.#status = isQuiet ? undefined : CommandStatus.current;
  }

  /** @param share what is done, 0 to 1 */
  update(share: number, text: string): void {
    this.#status?.showProgress(share, text);
  }

  /** Takes the bar away. */
  clear(): void {
    this.#status?.showPhase();
  }
}

/** Shows how far a run is, from now on. */
export function showRun(bar: ProgressBar, scenario: Scenario): (progress: Progress) => void {
  const startMs = performance.now();
  return ({ timeNs, events }) => {
    const seconds = Math.max(performance.now() - startMs, 1) / 1000;
    const speed = compact(timeNs / 1e9 / seconds);
    const text = `${formatTimeOfDay(scenario.start + timeNs)}  ${compact(events / seconds)} events/s  ${speed} x real time`;
    bar.update(timeNs / scenario.duration, text);
  };
}
