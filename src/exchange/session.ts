import { performance } from "node:perf_hooks";
import { assert } from "../core/assert.ts";
import type { Nanos } from "../core/units.ts";
import { NS_PER_MILLISECOND } from "../core/units.ts";
import type { Services } from "../kernel/outside.ts";
import { Outside } from "../kernel/outside.ts";
import { RECORD_WORDS, RecordKind } from "../model/record.ts";
import { structuredLength, StructuredWord } from "../model/structured.ts";
import type { RunDirectory } from "../runs/run-directory.ts";
import { ApiError } from "../venues/broker/api-error.ts";
import type { Broker } from "../venues/broker/broker.ts";
import type { Exchange, ExchangeInput } from "../venues/broker/exchange.ts";
import type { World } from "../world/world.ts";
import type { SessionJournal } from "../runs/session-journal.ts";

export const TIMEOUT = new ApiError(
  -1007,
  "Timeout waiting for response from backend server. Send status unknown; execution status unknown.",
  504,
);

/** Events between two looks at the sockets, when the market is behind its clock. */
const SLICE_EVENTS = 1_024;
/** How long a request waits for a busy venue, in market time. */
const PATIENCE_NS = 100 * NS_PER_MILLISECOND;

/** Runs an exchange's world by the clock. Unlike `WallDriver` it executes an input within the call, and at any pace. */
export class Session {
  readonly world: World;
  readonly exchange: Exchange;
  readonly journal: SessionJournal;
  readonly directory: RunDirectory;
  readonly #outside: Outside;
  readonly #pace: number;
  readonly #startMs = performance.now();
  readonly #startNs: Nanos;
  /** All events up to this time have happened, and no later one. */
  #reachedNs: Nanos;
  /** An earlier input may still wait for a busy venue. */
  #hasTimedOut = false;
  #isClosed = false;
  /** Room for the largest request, with every character escaped. */
  readonly #words = new Int32Array(1 << 16);
  /** The part of `#words` that the last input took. The next one is usually as long. */
  #records = this.#words;
  readonly #text = Buffer.from(this.#words.buffer, 4 * StructuredWord.text);

  constructor(
    parts: Pick<Session, "world" | "journal" | "directory"> & { readonly services: Services; readonly pace: number },
  ) {
    const { world, journal, pace } = parts;
    const { kernel, exchange, scenario } = world;
    assert(exchange !== undefined, "the scenario has an exchange");
    this.world = world;
    this.exchange = exchange;
    this.journal = journal;
    this.directory = parts.directory;
    this.#pace = pace;
    this.#outside = new Outside(parts.services);
    world.failures.onStop = (stop) => journal.recorder.stop(kernel.nowNs, stop);
    kernel.questions.onAsked = (question) =>
      void this.#outside.answer(question).then((records) => this.#isClosed || this.#inject(question.actor, records));
    this.#reachedNs = kernel.reachedNs;
    this.#startNs = Math.max(this.#reachedNs, scenario.exchange?.warmUp ?? 0);
    kernel.run(this.#reachedNs);
    const epochMs = Math.max(exchange.epochMs, Date.now() - Math.ceil(this.#startNs / NS_PER_MILLISECOND));
    this.#enterNext(exchange.spot, { epochMs, pace });
    this.#runTo(this.#startNs);
  }

  /** Market time, as Unix milliseconds. */
  get now(): number {
    return this.exchange.epochMs + Math.floor(this.#reachedNs / NS_PER_MILLISECOND);
  }

  get isOver(): boolean {
    return this.#reachedNs >= this.world.endNs;
  }

  /** Runs a slice of the events that are due. @returns whether the market has caught up with the clock */
  advance(): boolean {
    const { kernel, endNs } = this.world;
    const dueNs = Math.min(
      endNs,
      this.#startNs + Math.floor((performance.now() - this.#startMs) * this.#pace * NS_PER_MILLISECOND),
    );
    kernel.run(dueNs, kernel.events + SLICE_EVENTS);
    const hasCaughtUp = kernel.nextTimeNs > dueNs;
    this.#runTo(hasCaughtUp ? dueNs : kernel.reachedNs);
    return hasCaughtUp;
  }

  /** Journals and executes an input. Flush the journal before anyone sees the result. @returns a payload or an `ApiError` */
  enter(broker: Broker, input: ExchangeInput): object {
    this.advance();
    return this.#enterNext(broker, input);
  }

  /** Makes a restart replay up to now, even if the latest events have left nothing in the journal. */
  pin(): void {
    this.#enterNext(this.exchange.spot, { epochMs: this.exchange.epochMs, pace: this.#pace });
  }

  /** Marks the journal's end. */
  end(): void {
    this.pin();
    this.journal.end(this.world.kernel, this.isOver ? "time" : "interrupted");
  }

  close(): void {
    this.#isClosed = true;
    this.#outside.close();
    this.journal.close();
  }

  #enterNext(broker: Broker, input: ExchangeInput): object {
    if (this.isOver) return new ApiError(-1016, "This service is no longer available.");
    const { kernel, endNs } = this.world;
    const { exchange } = this;
    const words = this.#words;
    const text = (this.journal.inputText = JSON.stringify(input));
    words[StructuredWord.kind] = RecordKind.structured;
    words[StructuredWord.bytes] = this.#text.write(text);
    const length = structuredLength(words, 0) * RECORD_WORDS;
    if (this.#records.length !== length) this.#records = words.subarray(0, length);
    const records = this.#records;
    const before = exchange.handled;
    if (!this.#hasTimedOut) exchange.expected = input;
    this.#inject(kernel.find(broker.actor.venue.name), records);
    records.fill(0);
    const limitNs = Math.min(endNs, this.#reachedNs + PATIENCE_NS);
    // After a time-out the response may belong to the earlier request.
    while (exchange.handled === before || (this.#hasTimedOut && JSON.stringify(exchange.handled) !== text)) {
      if (kernel.nextTimeNs > limitNs) {
        this.#hasTimedOut = true;
        exchange.expected = undefined;
        return TIMEOUT;
      }
      this.#runTo(kernel.nextTimeNs);
    }
    return exchange.response;
  }

  #inject(to: number, records: Int32Array): void {
    this.world.kernel.inject(to, records, this.#reachedNs + 1);
    this.#runTo(this.#reachedNs + 1);
  }

  #runTo(timeNs: Nanos): void {
    const { kernel } = this.world;
    this.#reachedNs = Math.max(this.#reachedNs, timeNs);
    while (kernel.nextTimeNs <= this.#reachedNs) kernel.run(this.#reachedNs);
  }
}
