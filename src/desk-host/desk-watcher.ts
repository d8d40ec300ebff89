import { assert } from "../core/assert.ts";
import type { Nanos } from "../core/units.ts";
import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../core/units.ts";
import type { DeskObserver } from "../desk/model/desk-observer.ts";
import type { Beat } from "../desk/monitor/heartbeat-watch.ts";
import { HeartbeatWatch } from "../desk/monitor/heartbeat-watch.ts";
import type { Actor, ActorContext } from "../kernel/actor.ts";
import type { DeskOptions } from "./desk-options.ts";
import { openVenues } from "./open-path.ts";
import type { VenueAdapter } from "./venue-adapter.ts";

const LOOK_NS = 100 * NS_PER_MILLISECOND;
/** Messages may be lost, so an unanswered halt is resent after this long. */
const ANSWER_NS = NS_PER_SECOND;
/** An order in flight may arrive after an empty snapshot. */
const CLEAR_ANSWERS = 2;

/**
 * Watches a desk of a run from outside, as `tradeswarm watch` does with one in a process of its own. It sees no more than
 * the desk's heartbeat, and has sessions of its own on the desk's account: when the heart stops it has the venues refuse
 * every order of the desk from then on, and cancels until nothing rests there any more.
 */
export class DeskWatcher implements Actor, DeskObserver {
  readonly #watch: HeartbeatWatch;
  readonly #venues: readonly VenueAdapter[];
  #beat: Beat | undefined;
  #context: ActorContext | undefined;
  /** By venue being halted: when the halt was last sent, and the consecutive empty snapshots since. */
  readonly #halts = new Map<number, { readonly sentNs: Nanos; readonly clear: number }>();

  constructor(desk: DeskOptions, hangsAfterNs: Nanos) {
    // A desk of a run hangs, and is never gone.
    this.#watch = new HeartbeatWatch({ hangsAfterMs: hangsAfterNs / NS_PER_MILLISECOND, goneAfterMs: Infinity });
    this.#venues = openVenues(desk, () => this.#acting);
  }

  /** The desk's heart beats whenever it has valued what it holds. */
  onValued(nowNs: Nanos): void {
    this.#beat = { pid: 0, life: 1, atMs: nowNs / NS_PER_MILLISECOND, state: "trading" };
  }

  onStart(context: ActorContext): void {
    context.setTimer(context.nowNs + LOOK_NS, 0);
  }

  onTimer(context: ActorContext): void {
    this.#context = context;
    const reason = this.#watch.look(this.#beat, context.nowNs / NS_PER_MILLISECOND, () => true);
    if (reason !== undefined) for (const venue of this.#venues.keys()) this.#halt(venue, 0);
    for (const [venue, { sentNs }] of this.#halts) if (context.nowNs - sentNs >= ANSWER_NS) this.#halt(venue, 0);
    context.setTimer(context.nowNs + LOOK_NS, 0);
  }

  onMessage(context: ActorContext, words: Int32Array, at: number): void {
    this.#context = context;
    const venue = this.#venues.findIndex(({ actor }) => actor === context.sender);
    const event = this.#venues[venue]?.eventOf(words, at);
    const halt = this.#halts.get(venue);
    if (event?.kind !== "account" || halt === undefined) return;
    // An empty list proves nothing at a venue that cannot list all orders: the timer goes on canceling there.
    if (!this.#venues[venue].port.coverage.orders) return;
    const clear = event.account.orders.length === 0 ? halt.clear + 1 : 0;
    if (clear < CLEAR_ANSWERS) this.#halt(venue, clear);
    else this.#halts.delete(venue);
  }

  #halt(venue: number, clear: number): void {
    this.#halts.set(venue, { sentNs: this.#acting.nowNs, clear });
    const { port } = this.#venues[venue];
    port.halt?.();
    port.cancelAll();
    port.requestAccount(this.#acting.nowNs);
  }

  get #acting(): ActorContext {
    assert(this.#context !== undefined, "a watcher acts only while it handles an event");
    return this.#context;
  }
}
