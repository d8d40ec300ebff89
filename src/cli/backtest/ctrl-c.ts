import { setImmediate } from "node:timers/promises";
import { createContext, Script } from "node:vm";
import { Interrupted, type Interruption } from "../../backtest/engine/interruption.ts";
import { abandonCall } from "../../loading/watchdog/watched-call.ts";
import { REPEATED_SIGNAL_MS } from "../shell/interrupt.ts";

/** Ctrl-C during a backtest's checks. A listener would wait for the end of a rerun, so `node:vm` has V8 break that off. */
export class CtrlC implements Interruption, Disposable {
  readonly #controller = new AbortController();
  readonly signal: AbortSignal = this.#controller.signal;
  readonly #script = new Script("work()");
  readonly #context = createContext();

  constructor() {
    process.on("SIGINT", this.#stop);
  }

  async during<Result>(work: () => Result): Promise<Result> {
    // The script takes the signal from the listeners. One that waits for them is delivered within two turns of the loop.
    await setImmediate();
    await setImmediate();
    if (this.signal.aborted) throw new Interrupted();
    // An error that left the script would get a line of its source added.
    this.#context["work"] = (): { result: Result } | { error: unknown } => {
      try {
        return { result: work() };
      } catch (error) {
        return { error };
      }
    };
    const ending = this.#runScript() as { result: Result } | { error: unknown };
    if ("error" in ending) throw ending.error;
    return ending.result;
  }

  [Symbol.dispose](): void {
    if (!this.signal.aborted) process.off("SIGINT", this.#stop);
  }

  #runScript(): unknown {
    try {
      return this.#script.runInContext(this.#context, { breakOnSigint: true });
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ERR_SCRIPT_EXECUTION_INTERRUPTED") throw error;
      abandonCall();
      this.#stop();
      throw new Interrupted();
    }
  }

  /** A second Ctrl-C ends the program. */
  readonly #stop = (): void => {
    this.#controller.abort();
    setTimeout(() => process.off("SIGINT", this.#stop), REPEATED_SIGNAL_MS).unref();
  };
}
