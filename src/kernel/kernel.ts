import { assert } from "../core/assert.ts";
import { RECORD_WORDS } from "../core/hash.ts";
import type { RollingHash } from "../core/hash.ts";
import type { Nanos } from "../core/units.ts";
import type { Actor, TimerHandle } from "./actor.ts";
import { ActorFact, EventKind, TAKES_TURNS, isDuration } from "./actor-facts.ts";
import { ActorFailure } from "./actor-failure.ts";
import type { Carrier, CarrierHost } from "./carrier.ts";
import { isCarrier } from "./carrier.ts";
import { ComposedMessages } from "./composed-messages.ts";
import { Context } from "./context.ts";
import type { ContextHost } from "./context.ts";
import { DeliverySource } from "./delivery-source.ts";
import { EventQueue } from "./event-queue.ts";
import type { ExternalInput } from "./external-input.ts";
import type { JournalPort } from "./journal-port.ts";
import type { KernelOptions } from "./kernel-options.ts";
import { CHECKPOINT_EVENTS, discardingJournal } from "./journal-port.ts";
import type { Disk } from "./disk.ts";
import { describeReturned } from "./handler-result.ts";
import type { Link } from "./link.ts";
import { ConstantLink } from "./links.ts";
import { Mailboxes } from "./mailboxes.ts";
import { MessagePool } from "./message-pool.ts";
import { Outages } from "./outages.ts";
import { shedMessages } from "./overflow.ts";
import { Questions } from "./questions.ts";
import type { Question } from "./questions.ts";
import { Tapes } from "./tapes.ts";
import { earlierNs } from "../core/instants.ts";

// V8 folds a module's own constants.
const check: typeof assert = assert;
const { start: START, message: MESSAGE, timer: TIMER, ready: READY, step: STEP } = EventKind;
const { freeAtNs: FREE_AT_NS, computeDelayNs: COMPUTE_DELAY_NS, slowness: SLOWNESS } = ActorFact;
const NO_ACTOR = -1;

/**
 * The deterministic runtime: it owns time, chance, scheduling and delivery. Events happen in order of (time, sequence);
 * the same actors with the same seed and inputs live through the same events on every machine.
 */
export class Kernel extends DeliverySource implements ContextHost, CarrierHost {
  readonly seed: number;
  readonly pool = new MessagePool();
  readonly journal: JournalPort;
  /** Sees what enters from outside. */
  onInput: ((input: ExternalInput) => void) | undefined;
  /** What actors have asked services outside of the run. */
  readonly questions = new Questions();
  /** What can happen to actors themselves. */
  readonly outages: Outages;
  /** Time of the event at hand, or of the last one. */
  declare nowNs: Nanos;
  /** Events delivered to actors so far. */
  events = 0;
  /** Messages among them. */
  messages = 0;
  /** The sender of the current message; -1 for external inputs, timers and starts. */
  sender = NO_ACTOR;

  readonly #link: Link;
  readonly #carrier: Carrier | undefined;
  readonly #queue = new EventQueue();
  readonly #mailboxes: Mailboxes;
  readonly #actors: Actor[] = [];
  readonly #contexts: Context[] = [];
  readonly #names = new Map<string, number>();
  readonly #tapes: Tapes;
  readonly #describeKind: (kind: number) => string;
  /** By actor, four facts each: they stand together because every event needs them. */
  #facts = new Float64Array(4 * 64);
  /** Whose event is at hand, and how long it takes. */
  #acting = NO_ACTOR;
  #durationNs = 0;
  readonly #composed = new ComposedMessages();
  /** No event later than this happens in the present `run`. */
  #limitNs: Nanos = 0;

  constructor(options: KernelOptions) {
    super();
    this.seed = options.seed;
    this.nowNs = options.startNs ?? 0;
    this.journal = options.journal ?? discardingJournal;
    this.#mailboxes = new Mailboxes(options);
    this.#tapes = new Tapes(this.pool, options.tapes ?? "of the run");
    this.#describeKind = options.describeKind ?? String;
    this.#carrier = isCarrier(options.link) ? options.link : undefined;
    // The link is unused under a carrier.
    this.#link = isCarrier(options.link) ? new ConstantLink(0) : options.link;
    const start = (actor: number, timeNs: Nanos): void => {
      this.nowNs = timeNs;
      this.#arrive(actor, START, 0);
    };
    const host = { queue: this.#queue, mailboxes: this.#mailboxes, pool: this.pool, contexts: this.#contexts, start };
    this.outages = new Outages(host, this.#facts);
    this.#carrier?.attach(this);
  }

  /** The hash of everything delivered so far. */
  get tape(): RollingHash {
    return this.#tapes.run;
  }

  /** Time of what happened last, steps of the carrier included, which no actor sees. */
  get reachedNs(): Nanos {
    return Math.max(this.nowNs, this.#queue.timeNs);
  }

  get actorCount(): number {
    return this.#actors.length;
  }

  /** Time of the next event; Infinity when nothing will happen any more. */
  get nextTimeNs(): Nanos {
    return this.#queue.nextTimeNs;
  }

  /**
   * Adds an actor; names are unique. It starts at the present time.
   * @param options.disk what it writes to, where that may fail
   * @returns its number
   */
  add(name: string, actor: Actor, options: { readonly computeDelayNs?: Nanos; readonly disk?: Disk } = {}): number {
    const computeDelayNs = options.computeDelayNs ?? 0;
    check(!this.#names.has(name), () => `two actors are called ${name}`);
    check(isDuration(computeDelayNs), () => `${name} computes for ${computeDelayNs} ns, which is no duration`);
    const id = this.#actors.length;
    this.#actors.push(actor);
    this.#contexts.push(new Context(this, id, name));
    this.#names.set(name, id);
    this.#tapes.join(name);
    if (4 * id === this.#facts.length) this.#grow();
    this.#facts[4 * id + COMPUTE_DELAY_NS] = computeDelayNs;
    if (options.disk !== undefined) this.outages.giveDisk(id, options.disk);
    this.#mailboxes.join(id);
    (this.#carrier ?? this.#link).join(id, name);
    this.#queue.add(this.nowNs, START, id, 0);
    return id;
  }

  nameOf(actor: number): string {
    return this.#contexts[actor].name;
  }

  /** An actor's number, or -1. */
  find(name: string): number {
    return this.#names.get(name) ?? -1;
  }

  /** With `tapes: "of each actor"`: the hash of what was delivered to it. */
  tapeOf(actor: number): string {
    return this.#tapes.digestOf(actor);
  }

  /**
   * Delivers events until the next one would be later than `untilNs`, `eventsMax` have been delivered, or none is left.
   * Time stands at the last event afterwards. One step of a carrier may deliver several. It stops earlier where the answer
   * to a question may arrive that is not here yet.
   */
  run(untilNs: Nanos, eventsMax = Infinity): void {
    const queue = this.#queue;
    this.#limitNs = Math.min(untilNs, earlierNs(this.questions.heldNs));
    while (this.events < eventsMax && queue.nextTimeNs <= this.#limitNs && queue.pop()) {
      if (queue.kind === STEP) {
        // Time is what actors see, so a step that delivers nothing leaves it as it was.
        this.#carrier?.onStep(queue.payload, queue.timeNs);
        continue;
      }
      this.nowNs = queue.timeNs;
      if (queue.kind === READY) this.#handleWaiting(queue.target, eventsMax);
      else this.#arrive(queue.target, queue.kind, queue.payload);
    }
  }

  /** Makes `run` return after the event at hand, so that its driver can look at signals. */
  pause(): void {
    this.#limitNs = -1;
  }

  /** Hands a message of 16-word records to an actor from outside, at `timeNs`, which is not in the past. */
  inject(to: number, records: Int32Array, timeNs: Nanos): void {
    check(timeNs >= this.nowNs, "an input cannot arrive in the past");
    check(to >= 0 && to < this.#actors.length, "an input needs a receiver");
    check(records.length % RECORD_WORDS === 0, "an input consists of whole records");
    const message = this.pool.allocate(records.length / RECORD_WORDS, NO_ACTOR, this.events);
    this.pool.words.set(records, message << 4);
    this.pool.hold(message);
    this.#queue.add(timeNs, MESSAGE, to, message);
    this.questions.onInput(records);
    this.journal.input(timeNs, to, records);
    this.onInput?.({ timeNs, to, records });
  }

  /** Hands something to the carrier from outside. Everything before `timeNs` has happened, and nothing later. */
  direct(directive: unknown, timeNs: Nanos): void {
    check(this.#carrier?.onDirective !== undefined, "a directive needs a carrier that takes it");
    this.journal.directive(timeNs, directive);
    this.onInput?.({ timeNs, directive });
    this.#carrier.onDirective(directive, timeNs);
  }

  /** For contexts: makes room for a message. */
  compose(actor: number, records: number): number {
    check(actor === this.#acting, "an actor composes only while it handles an event");
    return this.#composed.note(this.pool.allocate(records, actor, this.events));
  }

  /** For contexts: makes room for a message of one record whose words are stale. */
  composeStale(actor: number): number {
    check(actor === this.#acting, "an actor composes only while it handles an event");
    return this.#composed.note(this.pool.allocateStale(actor, this.events));
  }

  /** For contexts: sends a composed message on its way. */
  dispatch(from: number, to: number, message: number): void {
    check(from === this.#acting, "an actor sends only while it handles an event");
    check(to >= 0 && to < this.#actors.length, "a message needs a receiver");
    check(this.pool.isComposedBy(message, from, this.events), "an actor sends only what it composed in this event");
    const departureNs = this.nowNs + this.#durationNs;
    if (this.#carrier !== undefined) {
      this.pool.hold(message);
      this.#carrier.carry(from, to, message, departureNs);
      return;
    }
    const delayNs = this.#link.delayNs(from, to, departureNs);
    check(delayNs >= 0 && delayNs === Math.floor(delayNs), "a link's delay is 0 or more whole nanoseconds");
    this.pool.hold(message);
    this.#queue.add(departureNs + delayNs, MESSAGE, to, message);
  }

  /** For contexts. */
  setTimer(actor: number, atNs: Nanos, tag: number): TimerHandle {
    check(actor === this.#acting, "an actor sets a timer only while it handles an event");
    check(Number.isInteger(atNs) && tag === (tag | 0), "a timer needs whole nanoseconds and an int32 as tag");
    return this.#queue.push(atNs > this.nowNs ? atNs : this.nowNs, TIMER, actor, tag);
  }

  /** For contexts. Handles are numbered across the run, so a stray one may name somebody else's event. */
  cancelTimer(timer: TimerHandle, actor?: number): boolean {
    return (actor === undefined || this.#queue.holds(timer, TIMER, actor)) && this.#queue.cancel(timer);
  }

  /** For contexts. */
  spend(actor: number, durationNs: Nanos): void {
    check(actor === this.#acting, "an actor spends time only while it handles an event");
    check(isDuration(durationNs), "computing takes 0 or more whole nanoseconds");
    const slowness = this.#facts[4 * actor + SLOWNESS];
    this.#durationNs += slowness === 0 ? durationNs : Math.round(durationNs * slowness);
  }

  /** For contexts. */
  ask(actor: number, question: Pick<Question, "service" | "request" | "latencyNs">): number {
    check(actor === this.#acting, "an actor asks only while it handles an event");
    const number = this.questions.ask({ ...question, actor, askedNs: this.nowNs + this.#durationNs });
    this.#limitNs = Math.min(this.#limitNs, earlierNs(this.questions.heldNs));
    return number;
  }

  /** For contexts. */
  waitingFor(actor: number): number {
    return this.#mailboxes.count(actor);
  }

  /** For carriers. */
  schedule(atNs: Nanos, step: number): void {
    check(Number.isInteger(atNs), "a step happens at a whole nanosecond");
    this.#queue.add(atNs, STEP, NO_ACTOR, step);
  }

  /** For carriers. */
  deliver(to: number, message: number, timeNs: Nanos): void {
    check(this.#acting === NO_ACTOR, "a carrier delivers during its own steps only");
    this.nowNs = timeNs;
    this.#arrive(to, MESSAGE, message);
  }

  #arrive(actor: number, kind: number, payload: number): void {
    const freeAtNs = this.#facts[4 * actor + FREE_AT_NS];
    if (freeAtNs <= this.nowNs) return this.#handle(actor, kind, payload);
    const gate = kind === MESSAGE ? this.#actors[actor] : undefined;
    if (this.outages.isCrashed(actor) || gate?.admits?.(this.#contexts[actor], payload << 4) === false) {
      if (kind === MESSAGE) this.pool.release(payload);
      return;
    }
    const mailboxes = this.#mailboxes;
    if (mailboxes.isFull(actor)) shedMessages(actor, mailboxes, this.pool, this.#actors);
    if (!mailboxes.put(actor, kind, payload)) throw this.#failure(actor, kind, payload, mailboxes.fullText);
    if (freeAtNs !== TAKES_TURNS) this.#giveTurn(actor);
  }

  /** Works through a mailbox. The next turn skips the queue if it would be the first to come out of it. */
  #handleWaiting(actor: number, eventsMax: number): void {
    for (const mailboxes = this.#mailboxes; ;) {
      const pausedUntilNs = this.outages.takePause(actor);
      if (pausedUntilNs > this.nowNs) return void this.#queue.add(pausedUntilNs, READY, actor, 0);
      mailboxes.take(actor);
      this.#handle(actor, mailboxes.kind, mailboxes.payload);
      if (mailboxes.count(actor) === 0) return;
      const freeAtNs = this.#facts[4 * actor + FREE_AT_NS];
      if (freeAtNs >= this.#queue.nextTimeNs || freeAtNs > this.#limitNs || this.events >= eventsMax) break;
      this.nowNs = freeAtNs;
      this.#facts[4 * actor + FREE_AT_NS] = TAKES_TURNS;
    }
    this.#giveTurn(actor);
  }

  /** Has the actor take the oldest event of its mailbox when it is free. Until then everything else waits behind it. */
  #giveTurn(actor: number): void {
    this.#queue.add(this.#facts[4 * actor + FREE_AT_NS], READY, actor, 0);
    this.#facts[4 * actor + FREE_AT_NS] = TAKES_TURNS;
  }

  #handle(actor: number, kind: number, payload: number): void {
    this.events++;
    this.#acting = actor;
    this.#durationNs = this.#facts[4 * actor + COMPUTE_DELAY_NS];
    this.sender = kind === MESSAGE ? this.pool.senderOf(payload) : NO_ACTOR;
    this.#tapes.record(this.nowNs, this.sender, actor, kind, payload);
    if (kind === MESSAGE) this.notifyDelivery(this.sender, actor, payload);
    let returned: unknown;
    try {
      const target = this.#actors[actor];
      const context = this.#contexts[actor];
      if (kind === MESSAGE) {
        this.messages++;
        returned = target.onMessage(context, this.pool.words, payload << 4);
      } else if (kind === TIMER) {
        returned = target.onTimer?.(context, payload);
      } else {
        returned = target.onStart?.(context);
      }
    } catch (cause) {
      throw cause instanceof ActorFailure ? cause : this.#failure(actor, kind, payload, cause);
    }
    if (returned !== undefined) throw this.#failure(actor, kind, payload, describeReturned(returned));
    this.#acting = NO_ACTOR;
    this.#composed.freeUnsent(this.pool);
    if (kind === MESSAGE) this.pool.release(payload);
    this.#facts[4 * actor + FREE_AT_NS] = this.nowNs + this.#durationNs;
    if (this.events % CHECKPOINT_EVENTS === 0) this.journal.checkpoint(this.nowNs, this.events, this.tape);
  }

  #failure(actor: number, kind: number, payload: number, cause: unknown): ActorFailure {
    const other = kind === TIMER ? `timer ${payload}` : "start";
    const event = kind === MESSAGE ? `message ${this.#describeKind(this.pool.words[payload << 4])}` : other;
    return new ActorFailure({ actor: this.nameOf(actor), event, timeNs: this.nowNs, sequence: this.events, cause });
  }

  #grow(): void {
    const facts = new Float64Array(this.#facts.length * 2);
    facts.set(this.#facts);
    this.#facts = this.outages.facts = facts;
  }
}
