import type { Nanos } from "../../core/units.ts";
import type { LogQuery, LogSource } from "../../model/log-query.ts";
import type { EventHeader, RunEvent } from "../../results/events/run-event.ts";

/** A query in a form that is asked for every event. */
export class LogFilter {
  readonly #agents: ReadonlySet<string> | undefined;
  readonly #fromNs: Nanos;
  readonly #toNs: Nanos;
  readonly #source: LogSource | undefined;
  readonly #kinds: ReadonlySet<string> | undefined;
  readonly #instruments: ReadonlySet<string> | undefined;
  readonly #venues: ReadonlySet<string> | undefined;

  constructor(query: LogQuery) {
    this.#fromNs = query.fromNs ?? 0;
    this.#toNs = query.toNs ?? Infinity;
    this.#source = query.source;
    this.#agents = setOf(query.agents);
    this.#instruments = setOf(query.instruments);
    this.#venues = setOf(query.venues);
    this.#kinds = setOf(query.kinds);
  }

  /** The checks that need no decoding. An event about all instruments matches any instrument. */
  passesHeader(header: EventHeader): boolean {
    const { timeNs, source } = header;
    return (
      timeNs >= this.#fromNs &&
      timeNs < this.#toNs &&
      (this.#source ?? source) === source &&
      allows(this.#kinds, header.kind) &&
      allows(this.#venues, header.venue) &&
      (header.allInstruments === true || allows(this.#instruments, header.instrument)) &&
      (source !== "delivery" || allows(this.#agents, header.sender) || allows(this.#agents, header.receiver))
    );
  }

  /** The remaining check, for an event whose header has passed. */
  passesEvent({ source, agent, counterAgent }: RunEvent): boolean {
    return source === "delivery" || allows(this.#agents, agent) || allows(this.#agents, counterAgent);
  }
}

function allows(wanted: ReadonlySet<string> | undefined, name: string | undefined): boolean {
  return wanted === undefined || (name !== undefined && wanted.has(name));
}

function setOf<T>(members: readonly T[] | undefined): ReadonlySet<T> | undefined {
  return members === undefined || members.length === 0 ? undefined : new Set(members);
}
