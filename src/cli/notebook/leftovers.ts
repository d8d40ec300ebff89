import { setImmediate } from "node:timers/promises";
import { hasLastingImports } from "../../loading/inputs/module-hooks.ts";
import { MEMORY_BYTES } from "../../loading/watchdog/memory-meter.ts";
import { SAFEPOINT } from "../../loading/watchdog/safepoints.ts";

/** Node never frees a module, and keeps much of what a large job has taken. */
const RESIDENT_BYTES_MAX = Math.min(768 * 2 ** 20, MEMORY_BYTES / 2);
/** Nobody can collect the exit codes of the processes that a sweep's thread has started, so they stay in the system's table. */
const THREADS_MAX = 100;
const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
/** The global variables that the program and its packages add when they are first needed. */
const OWN_GLOBALS = new Set([SAFEPOINT, "__zod_globalConfig", "__zod_globalRegistry"]);
/** What would call code later. Requests that are under way, such as a write, end by themselves. */
const LASTING_RESOURCE = /^(?:Timeout|Immediate|TCP\w+Wrap|UDPWrap|ProcessWrap|FSEventWrap|StatWatcher)$/;

/** Finds what commands have left in the process that a fresh one would not have. The next command then gets a new one. */
export class Leftovers {
  readonly #atStart = stateOfProcess();
  #threads = 0;

  constructor() {
    process.on("worker", () => this.#threads++);
  }

  async exist(): Promise<boolean> {
    // Handles that the command has closed are gone after one turn of the event loop.
    await setImmediate();
    const isChanged = stateOfProcess().some((part, at) => part !== this.#atStart[at]);
    const isWorn = this.#threads > THREADS_MAX || process.memoryUsage.rss() > RESIDENT_BYTES_MAX;
    return isChanged || isWorn || hasLastingImports();
  }
}

function stateOfProcess(): unknown[] {
  const globals = Object.getOwnPropertyNames(globalThis).filter((name) => !OWN_GLOBALS.has(name));
  const resources = process.getActiveResourcesInfo().filter((kind) => LASTING_RESOURCE.test(kind));
  return [
    globals.sort().join(),
    resources.sort().join(),
    JSON.stringify(process.env),
    process.exitCode,
    globalThis.console,
    // A strategy may replace these to get a seeded chance or a fixed time.
    Math.random,
    Date.now,
    ...SIGNALS.map((signal) => process.listenerCount(signal)),
  ];
}
