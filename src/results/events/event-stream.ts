import { assert } from "../../core/assert.ts";
import { UserError } from "../../core/errors.ts";
import { Listeners } from "../../core/listeners.ts";
import type { World } from "../../world/world.ts";
import { EventTaps } from "./event-taps.ts";
import type { EventHeader, RunEventSource, RunEvent } from "./run-event.ts";
import { DEFAULT_SOURCES, EVENT_SOURCES } from "./run-event.ts";
import type { RunState } from "./run-state.ts";
import { captureState } from "./run-state.ts";

/** Called synchronously, while the event occurs. It must change neither the run nor the event. */
export type RunListener = (event: RunEvent) => void;

export interface SubscribeOptions {
  /** All but `behaviour` by default. A source without a subscriber costs nothing. */
  readonly sources?: readonly RunEventSource[];
  /** Called once for each event of those sources, before it is decoded. The header is valid during the call only. */
  readonly filter?: (header: EventHeader) => boolean;
  /** If given, a listener that throws is unsubscribed and the run goes on. Otherwise its error fails the run. */
  readonly onError?: (error: unknown) => void;
}

interface Subscriber extends SubscribeOptions {
  readonly listener: RunListener;
  isActive: boolean;
}

const streams = new WeakMap<World, EventStream>();

/** The one event stream of a world. */
export function eventsOf(world: World): EventStream {
  const stream = streams.get(world) ?? new EventStream(world);
  streams.set(world, stream);
  return stream;
}

/** The events of a run in order, for any number of listeners. Each is decoded once, and only if a listener wants it. */
export class EventStream {
  readonly #world: World;
  readonly #taps: EventTaps;
  readonly #subscribers: Readonly<Record<RunEventSource, Listeners<Subscriber>>> = {
    venue: new Listeners(),
    delivery: new Listeners(),
    desk: new Listeners(),
    sample: new Listeners(),
    portfolio: new Listeners(),
    behaviour: new Listeners(),
  };
  #isPublishing = false;

  constructor(world: World) {
    this.#world = world;
    this.#taps = new EventTaps(world, (header) => this.#publish(header));
  }

  /** Passes all later events to a listener. @returns a function that unsubscribes it */
  subscribe(listener: RunListener, options: SubscribeOptions = {}): () => void {
    const { sources = DEFAULT_SOURCES } = options;
    const unknown = sources.find((source) => !EVENT_SOURCES.includes(source));
    if (unknown !== undefined) throw new UserError(`sources: expected ${EVENT_SOURCES.join(", ")}; found "${unknown}"`);
    const subscriber = { ...options, listener, isActive: true };
    for (const source of new Set(sources)) {
      this.#subscribers[source].add(subscriber);
      this.#taps.open(source);
    }
    return () => this.#unsubscribe(subscriber);
  }

  /** A copy of the present state, which `applyEvent` keeps current. Call it between two events of the kernel. */
  state(): RunState {
    // A venue executes a whole command before it publishes the first report, so the state would run ahead of the events.
    assert(!this.#isPublishing, "state() cannot be called from a listener: keep a state current with applyEvent");
    return captureState(this.#world);
  }

  #unsubscribe(subscriber: Subscriber): void {
    subscriber.isActive = false;
    for (const source of EVENT_SOURCES) {
      this.#subscribers[source].remove(subscriber);
      if (this.#subscribers[source].all.length === 0) this.#taps.close(source);
    }
  }

  #publish(header: EventHeader): void {
    let event: RunEvent | undefined;
    for (const subscriber of this.#subscribers[header.source].all) {
      this.#isPublishing = true;
      try {
        if (subscriber.isActive && (subscriber.filter?.(header) ?? true))
          subscriber.listener((event ??= this.#taps.decode()));
      } catch (error) {
        if (subscriber.onError === undefined) throw error;
        this.#unsubscribe(subscriber);
        subscriber.onError(error);
      } finally {
        this.#isPublishing = false;
      }
    }
  }
}
