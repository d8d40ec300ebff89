import type { AgentCode, Isolation, Watch } from "../../agents/guard/isolation.ts";
import { AgentStopped } from "../../agents/guard/isolation.ts";
import { type Nanos, NS_PER_SECOND } from "../../core/units.ts";
import { CodeOwner } from "./code-owner.ts";
import { type Culprit, CULPRITS } from "./culprits.ts";
import { looksSoFar, register, runAs, shield, unshield } from "./watched-call.ts";

export const RUN_ISOLATION: Isolation = { watchdog: { watch }, timeoutNs: 5 * NS_PER_SECOND };

/** The journal says where agents were stopped. A slower machine, or more garbage in the heap, must not stop one sooner. */
export const REPLAY_ISOLATION: Isolation = {
  ...RUN_ISOLATION,
  watchdog: { watch: (name, onSlow) => watch(name, onSlow, { timeoutFactor: 10, memoryShare: 2 / 3 }) },
};

/** A desk's process must be back before its lease runs out and its watcher ends it. */
export const DESK_ISOLATION: Isolation = {
  watchdog: { watch: (name, onSlow) => watch(name, onSlow, { isOnDesk: true }) },
  timeoutNs: NS_PER_SECOND,
};

export const BACKTEST_ISOLATION: Isolation = {
  ...RUN_ISOLATION,
  watchdog: { watch: (name, onSlow) => watch(name, onSlow, { isSynchronous: true }) },
};

const UNWATCHED: Watch = {
  run: (_timeoutNs, code, self, first, second) => code.call(self, first, second),
  throwIfFailed: () => undefined,
  onFailure: () => undefined,
  shield: () => undefined,
  unshield: () => undefined,
};

/** A table's code runs in Python, and each call to it has its own time limit. So a backtest of it needs no watchdog. */
export const TABLE_ISOLATION: Isolation = { ...RUN_ISOLATION, watchdog: { watch: () => UNWATCHED } };

/** By name. A backtest is never started again, so its runs need not be told apart. */
const subjectsOfBacktests = new Map<string, number>();

interface WatchOptions {
  readonly isSynchronous?: boolean;
  readonly isOnDesk?: boolean;
  readonly timeoutFactor?: number;
  readonly memoryShare?: number;
}

function watch(name: string, onSlow?: () => void, options: WatchOptions = {}): Watch {
  return new AgentWatch(name, onSlow, options);
}

class AgentWatch implements Watch {
  readonly #owner: CodeOwner;
  readonly #culprit: Culprit | undefined;
  readonly #onSlow: (() => void) | undefined;
  readonly #isOnDesk: boolean;
  readonly #timeoutFactor: number;
  /** Whether a call needs nothing around it, as at each bar of a backtest. */
  readonly #isPlain: boolean;
  #taken: readonly { readonly code: CodeOwner; readonly tookNs: number }[] = [];

  constructor(name: string, onSlow: (() => void) | undefined, options: WatchOptions) {
    const { isSynchronous = false, isOnDesk = false, timeoutFactor = 1 } = options;
    const subject = (isSynchronous ? subjectsOfBacktests.get(name) : undefined) ?? register({ name, isOnDesk });
    if (isSynchronous) subjectsOfBacktests.set(name, subject);
    const owner = new CodeOwner(name, subject);
    owner.isSynchronous = isSynchronous;
    owner.memoryShare = options.memoryShare ?? owner.memoryShare;
    this.#owner = owner;
    this.#culprit = CULPRITS.find((each) => each.name === name && (isOnDesk || each.subject === owner.subject));
    this.#onSlow = onSlow;
    this.#isOnDesk = isOnDesk;
    this.#timeoutFactor = timeoutFactor;
    this.#isPlain = this.#culprit === undefined && onSlow === undefined && timeoutFactor === 1;
  }

  run(timeoutNs: Nanos, code: AgentCode, self?: unknown, first?: unknown, second?: unknown): unknown {
    const owner = this.#owner;
    owner.turns++;
    const isUsual = this.#isPlain && owner.failure === undefined && owner.timeoutNs === timeoutNs;
    if (!isUsual) return this.#runWithCare(timeoutNs, code, self, first, second);
    try {
      return runAs(owner, code, self, first, second);
    } finally {
      // The guard reports it.
      if (owner.failure !== undefined) owner.isReported = true;
    }
  }

  #runWithCare(timeoutNs: Nanos, code: AgentCode, self: unknown, first: unknown, second: unknown): unknown {
    const owner = this.#owner;
    const culprit = this.#culprit;
    // A run repeats the calls before the fatal one. A desk resumes after it.
    if (culprit !== undefined && (this.#isOnDesk || owner.turns >= culprit.turn))
      throw new AgentStopped(culprit.message);
    const looks = looksSoFar();
    owner.timeoutNs = this.#timeoutFactor * timeoutNs;
    // It is for the guard to say when a failed callback takes effect.
    const earlier = owner.failure;
    owner.failure = undefined;
    try {
      return runAs(owner, code, self, first, second);
    } finally {
      // A callback that loops does so in a replay too.
      owner.timeoutNs = timeoutNs;
      // The guard reports it.
      owner.failure = earlier ?? owner.failure;
      if (owner.failure !== undefined) owner.isReported = true;
      if (this.#onSlow !== undefined && looksSoFar() !== looks) this.#onSlow();
    }
  }

  throwIfFailed(): void {
    const owner = this.#owner;
    const shared = owner.file?.failure;
    if (shared !== undefined)
      owner.fail(new AgentStopped(`a service or callback of its file failed: ${shared.message}`));
    if (owner.failure !== undefined) throw owner.failure;
  }

  onFailure(listener: () => void): void {
    this.#owner.onReport.add(listener);
  }

  takeCallbackNs(): Nanos {
    const owner = this.#owner;
    this.#taken = [owner, ...(owner.file ? [owner.file] : [])].map((code) => ({ code, tookNs: code.takeCallbackNs() }));
    return this.#taken.reduce((sum, { tookNs }) => sum + tookNs, 0);
  }

  stopCallbacks(reason: string, sparedNs: Nanos): void {
    for (const { code } of this.#taken.filter(({ tookNs }) => tookNs > sparedNs)) {
      code.fail(new AgentStopped(reason));
      code.report();
    }
  }

  shield(): void {
    shield();
  }

  unshield(): void {
    unshield();
  }
}
