import type { Debugger, Session } from "node:inspector";
import { ENTRY_FUNCTION } from "./watch-state.ts";

/** How often the main thread must answer without having stopped, before it counts as spinning. */
const PINGS = 5;

const BUSY_FOR_20_MS = "for (const end = Date.now() + 20; Date.now() < end; );";

type Phase = "running" | "pausing" | "stepping" | "spinning" | "closed";

/**
 * Ends the main thread's call into an agent by restarting the entry function, which then throws. V8's debugger leaves the
 * frames below it intact, which `node:vm` can only do at the price of a thread for each call.
 *
 * V8 restarts a frame only from a step or a breakpoint, and can abort if asked to after a plain pause. So each pause is
 * followed by a step, and by breakpoints, because a loop of one statement never completes a step. `for (;;);` and regular
 * expressions have no place for either. But by then their frame is interpreted, and a request to terminate unwinds it.
 */
export class Unwinder {
  readonly #session: Session;
  readonly #isSafe: () => boolean;
  #phase: Phase = "running";
  #pings = 0;
  #isPinging = false;

  /** @param isSafe asked while the main thread is paused */
  constructor(session: Session, isSafe: () => boolean) {
    this.#session = session;
    this.#isSafe = isSafe;
    session.on("Debugger.paused", ({ params }) => this.#onPaused(params));
    session.post("Debugger.enable");
  }

  /** Makes the next attempt, unless one is under way. */
  advance(): void {
    if (this.#phase === "running") this.#post("Debugger.pause", "pausing");
    if (this.#phase !== "stepping" || this.#isPinging) return;
    if (this.#pings++ === PINGS) this.#post("Debugger.pause", "spinning");
    else {
      this.#isPinging = true;
      this.#session.post("Runtime.getIsolateId", () => (this.#isPinging = false));
    }
  }

  close(): void {
    this.#phase = "closed";
  }

  #onPaused({ callFrames: frames, hitBreakpoints = [] }: Debugger.PausedEventDataType): void {
    const phase = this.#phase;
    if (phase === "closed") return;
    const entry = frames.find(({ functionName }) => functionName === ENTRY_FUNCTION);
    if (entry === frames[0] && phase !== "pausing") this.#post("Debugger.disable", "closed");
    else if (entry === undefined || entry === frames[0] || !this.#isSafe()) this.#post("Debugger.resume", "running");
    // A generator or an async function is above it.
    else if (Reflect.get(entry, "canBeRestarted") !== true) this.#post("Debugger.stepOut", "stepping");
    else if (phase === "stepping" || hitBreakpoints.length > 0) this.#restart(entry);
    else if (phase === "spinning") {
      // Both requests must arrive within this pause, so the main thread is kept busy. If they do not, it is paused again.
      this.#session.post("Runtime.evaluate", { expression: BUSY_FOR_20_MS });
      this.#restart(entry);
      this.#session.post("Debugger.resume", { terminateOnResume: true });
    } else this.#step(frames[0]);
  }

  #step({ location, functionLocation: start = location }: Debugger.CallFrame): void {
    this.#phase = "pausing";
    this.#session.post("Debugger.getPossibleBreakpoints", { start, restrictToFunction: true }, (error, found) => {
      if (this.#phase === "closed") return;
      for (const place of error === null ? found.locations : [])
        this.#session.post("Debugger.setBreakpoint", { location: place });
      this.#post("Debugger.stepInto", "stepping");
    });
  }

  #restart({ callFrameId }: Debugger.CallFrame): void {
    this.#post("Debugger.restartFrame", "stepping", { callFrameId, mode: "StepInto" });
  }

  #post(method: string, phase: Phase, parameters: object = {}): void {
    this.#phase = phase;
    this.#pings = 0;
    this.#session.post(method, parameters);
  }
}
