import type { Nanos } from "../../core/units.ts";
import type { AgentFactory } from "../port.ts";
import { remoteOf } from "../strategy/remote/remote-protocol.ts";
import { sourceOfFactory, type SourceUse, startKeepsNothing, useInSource } from "./use-in-source.ts";

/** One handler of one life of an agent, or its factory, as of its latest call. */
export interface Reader {
  readonly phase: "start" | "warmUp" | "trading";
  readonly nowNs: Nanos;
  /** The time of the call before. */
  readonly previousNs: Nanos;
}

interface Watched {
  value: unknown;
  /** What the agents got at their last read. */
  lastRead: unknown;
  /** The value has changed, and no agent has read it since. */
  isUnread: boolean;
  isReadAtStart: boolean;
  /** Some handler has read it in two calls. */
  isReadAgain: boolean;
  /** Some handler has come back for it after a call without it, and so renews any copy. */
  isReadAfterPause: boolean;
  /** Until then: when each reader last read it, or undefined if that was in the warm-up. */
  readonly reads: Map<Reader, Nanos | undefined>;
}

/** Notices when a group of the user's agents reads its parameters, and so tells whether a change would reach them. */
export class ParameterWatch {
  readonly #watched = new Map<string, Watched>();
  /** The text of each handler but `onStart`. */
  readonly #sources = new Set<string>();
  readonly #create: AgentFactory;
  #reader: Reader | undefined;
  #hasTraded = false;

  /** Turns the fields of `parameters` into accessors. A proxy would break agents that clone the object. */
  constructor(parameters: Record<string, unknown>, create: AgentFactory) {
    this.#create = create;
    for (const name of Object.keys(parameters)) this.#watch(parameters, name);
    // An agent that only logs its parameters has not read them.
    const shown = (): object => this.during(undefined, () => ({ ...parameters }));
    Object.defineProperty(parameters, Symbol.for("nodejs.util.inspect.custom"), { value: shown });
  }

  /** Runs code whose reads count as those of `reader`. */
  during<Result>(reader: Reader | undefined, code: () => Result): Result {
    const outer = this.#reader;
    this.#reader = reader;
    this.#hasTraded ||= reader?.phase === "trading";
    try {
      return code();
    } finally {
      this.#reader = outer;
    }
  }

  addHandlerSource(source: string): void {
    this.#sources.add(source);
  }

  /**
   * Why a change would not reach the agents, with the remedy; undefined if it would.
   * A lease asks for more than a lasting change does, since its end must reach them too.
   */
  obstacleTo(change: "lease" | "lasting", name: string): string | undefined {
    if (remoteOf(this.#create) !== undefined)
      return "a Python strategy gets its parameters only at its start. Start it with the other value, or let it ask an adviser";
    const habit = this.#badHabit(change, name);
    if (habit === undefined) return undefined;
    return `the strategy ${habit}. Read parameters.${name} at each call of the handler that uses it, and keep no copy, or let the strategy ask an adviser`;
  }

  isUnread(name: string): boolean {
    return this.#watched.get(name)?.isUnread === true;
  }

  /** An earlier value that the agents seem to have kept in spite of a change; else undefined. */
  keptValue(name: string): unknown {
    const watched = this.#watched.get(name);
    if (watched?.isUnread !== true) return undefined;
    return this.#isKeptFromStart(name) || this.#isKeptFromFirstCalls(name, watched) ? watched.lastRead : undefined;
  }

  #isKeptFromStart(name: string): boolean {
    if (this.#watched.get(name)?.isReadAtStart !== true) return false;
    return !startKeepsNothing(sourceOfFactory(this.#create), this.#sources, name);
  }

  #isKeptFromFirstCalls(name: string, { reads, isReadAgain, isReadAfterPause }: Watched): boolean {
    if (isReadAfterPause) return false;
    if (!isReadAgain) return [...reads].some(hasStoppedReading);
    // A strategy may read its entry level only while it is flat, so a pause alone shows no copy.
    return [...reads].every(hasStoppedReading) && this.#useOf(name) === "stored";
  }

  #useOf(name: string): SourceUse {
    return useInSource(this.#sources, name);
  }

  #badHabit(change: "lease" | "lasting", name: string): string | undefined {
    const watched = this.#watched.get(name);
    if (watched === undefined) return "has set it itself";
    if (this.#isKeptFromStart(name)) return "read it at its start, and what it made of it then would not change";
    if (this.#isKeptFromFirstCalls(name, watched)) return "has stopped reading it, so it seems to keep a copy";
    if (watched.isReadAgain) return undefined;

    const use = this.#useOf(name);
    const wasRead = watched.reads.size > 0;
    if (use === "stored" && (wasRead || change === "lease")) return "seems to keep a copy of it";
    if (wasRead || use !== "absent") return undefined;
    if (watched.isReadAtStart) return "has read it only at its start";
    const isAheadOfAllReads = change === "lasting" && !this.#hasTraded;
    return isAheadOfAllReads ? undefined : "has not read it so far";
  }

  #watch(parameters: Record<string, unknown>, name: string): void {
    const watched: Watched = {
      value: parameters[name],
      lastRead: parameters[name],
      isUnread: false,
      isReadAtStart: false,
      isReadAgain: false,
      isReadAfterPause: false,
      reads: new Map(),
    };
    this.#watched.set(name, watched);
    Object.defineProperty(parameters, name, {
      get: (): unknown => {
        if (this.#reader !== undefined) noteRead(watched, this.#reader);
        return watched.value;
      },
      set: (value: unknown): void => {
        watched.value = value;
        watched.isUnread = value !== watched.lastRead;
      },
    });
  }
}

function noteRead(watched: Watched, reader: Reader): void {
  watched.lastRead = watched.value;
  watched.isUnread = false;
  if (reader.phase === "start") watched.isReadAtStart = true;
  if (reader.phase === "start" || watched.isReadAfterPause) return;

  // The end of the warm-up undoes a copy in `agent.state`, so reads on both sides of it prove nothing.
  const lastReadNs = watched.reads.get(reader) ?? Infinity;
  watched.isReadAgain ||= reader.nowNs > lastReadNs;
  watched.isReadAfterPause = reader.previousNs > lastReadNs;
  watched.reads.set(reader, reader.phase === "warmUp" ? undefined : reader.nowNs);
}

/** Whether a handler that had read the parameter has since done without it. */
function hasStoppedReading([reader, lastReadNs]: [Reader, Nanos | undefined]): boolean {
  return reader.phase === "trading" && reader.nowNs !== lastReadNs;
}
