import { TABLE_TIME } from "../../loading/python/posted-requests.ts";

/** What further threads must save by the clock. Each loads the program, perhaps pandas too, and compiles the engine anew. */
const SAVED_MS_MIN = 1_500;
/** A shorter stretch says little about the runs to come. */
const STRETCH_MS_MIN = 300;
/** About so much of the first stretch goes into compiling the engine, and does not come again. */
const COLD_MS = 600;

/** Threads share caches, and often the halves of one physical core, so each does less than one alone would. */
const THREAD_EFFICIENCY = 0.75;

/** How long something has taken. */
export interface Spent {
  readonly clockMs: number;
  /** Of this process's threads, and of the functions of tables. */
  readonly busyMs: number;
}

/** Times the runs of a job's first lane, to tell when the other cores are worth starting threads on. */
export class ThreadPayoff {
  readonly #cores: number;
  readonly #spentSoFar: () => Spent;
  #runsLeft: number;
  /** Of the present stretch. */
  #runs = 0;
  #start: Spent | undefined;
  #coldMs = COLD_MS;

  /** @param runs how many the job has, at most */
  constructor(runs: number, cores: number, spentSoFar: () => Spent = spentByProcess) {
    this.#runsLeft = runs;
    this.#cores = cores;
    this.#spentSoFar = spentSoFar;
  }

  /** Call it before each run, or each batch of runs. */
  begin(): void {
    this.#start ??= this.#spentSoFar();
  }

  /**
   * Threads can only fill the time in which cores are idle. A core is not idle while V8 compiles the engine on it, or while
   * Python computes the next table.
   * @returns whether they pay, now that so many more runs have ended
   */
  paysAfter(runs: number): boolean {
    this.#runs += runs;
    this.#runsLeft -= runs;
    const now = this.#spentSoFar();
    const start = this.#start ?? now;
    const clockMs = now.clockMs - start.clockMs;
    const warmMs = clockMs - this.#coldMs;
    if (warmMs < STRETCH_MS_MIN || this.#cores === 1) return false;
    const savedShare = 1 - (now.busyMs - start.busyMs) / (THREAD_EFFICIENCY * this.#cores * clockMs);
    const savedMsPerRun = (savedShare * warmMs) / this.#runs;
    this.#coldMs = 0;
    this.#runs = 0;
    this.#start = now;
    return savedMsPerRun * this.#runsLeft > SAVED_MS_MIN;
  }
}

function spentByProcess(): Spent {
  const { user, system } = process.cpuUsage();
  return { clockMs: performance.now(), busyMs: (user + system) / 1_000 + TABLE_TIME.ms };
}
