import type { AgentStopped } from "../../agents/guard/isolation.ts";
import type { Nanos } from "../../core/units.ts";

/** Who answers for running code: an agent, or an agent's file for its top level and its services. */
export class CodeOwner {
  /** Failures in this process that happened outside of a handler. */
  static reports = 0;
  readonly name: string;
  /** Its number at the watchdog's thread. */
  readonly subject: number;
  timeoutNs: Nanos = 0;
  /** How much of the memory the process may fill before this code is blamed for a leak. */
  memoryShare = 1 / 2;
  /** Calls of its factory and handlers so far. */
  turns = 0;
  /** Processor time of its callbacks and services. */
  callbackNs: Nanos = 0;
  /** An agent fails with its file. */
  file: CodeOwner | undefined;
  failure: AgentStopped | undefined;
  isReported = false;
  /** Whether its run never returns to the event loop, so that no callback could run in time. */
  isSynchronous = false;
  readonly listeners = new Set<(failure: AgentStopped) => void>();
  readonly onReport = new Set<() => void>();

  constructor(name: string, subject: number) {
    this.name = name;
    this.subject = subject;
  }

  takeCallbackNs(): Nanos {
    const { callbackNs } = this;
    this.callbackNs = 0;
    return callbackNs;
  }

  /** @returns the first failure, which is final */
  fail(failure: AgentStopped): AgentStopped {
    this.failure ??= failure;
    for (const listener of this.listeners) listener(this.failure);
    return this.failure;
  }

  /** Names a failure that happened outside of a handler. */
  report(cause?: unknown): void {
    if (this.failure === undefined || this.isReported) return;
    this.isReported = true;
    CodeOwner.reports++;
    const place = cause instanceof Error ? /\n +at .*/.exec(cause.stack ?? "")?.[0] : undefined;
    process.stderr.write(`error: ${this.name} failed outside of its handlers: ${this.failure.message}${place ?? ""}\n`);
    for (const listener of this.onReport) listener();
  }
}
