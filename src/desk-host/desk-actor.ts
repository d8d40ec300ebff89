import { assert } from "../core/assert.ts";
import type { Nanos } from "../core/units.ts";
import { HOUSE } from "../desk/model/roster.ts";
import type { Actor, ActorContext } from "../kernel/actor.ts";
import { readStructured } from "../model/structured.ts";
import type { BusInput } from "./bus-input.ts";
import { BusInputs } from "./bus-input.ts";
import type { Desk } from "./desk.ts";
import { VALUE_NS } from "./desk.ts";
import { DeskDisk } from "./desk-disk.ts";
import { DeskOperator } from "./desk-operator.ts";
import type { DeskOptions } from "./desk-options.ts";
import { RecordKind } from "../model/record.ts";

/** A desk has something to do each second: when nothing was done for so long, it has hung. */
const HUNG_NS = 2 * VALUE_NS;

/** A desk as an actor: routes each input to its stage, and runs due timers. */
export class DeskActor implements Actor {
  readonly desk: Desk;
  readonly #operator: DeskOperator;
  readonly #disk: DeskDisk;
  readonly #bus: BusInputs;
  /** By venue. */
  readonly #venueActors: readonly number[];
  /** When it has dealt with something last. */
  #awakeNs: Nanos = Infinity;

  constructor(desk: Desk) {
    this.desk = desk;
    this.#venueActors = desk.venues.map(({ actor }) => actor);
    this.#disk = new DeskDisk(desk);
    this.#bus = new BusInputs(desk);
    this.#operator = new DeskOperator(desk);
  }

  onStart(context: ActorContext): void {
    const { desk } = this;
    desk.context = context;
    desk.feed.effort.onEvent();
    // Query an earlier epoch's orders before sending new ones.
    desk.memory.takeOver();
    desk.feed.start();
    desk.feed.followFor(desk.path.risk.desk.scopes);
    desk.signals.start();
    desk.strategies.start();
    this.#reconcile();
    this.#value();
    this.#schedule();
    desk.agents.start();
    desk.settle();
  }

  onMessage(context: ActorContext, words: Int32Array, at: number): void {
    const { desk } = this;
    this.#begin(context);
    const venue = context.sender < 0 ? -1 : this.#venueActors.indexOf(context.sender);
    // A chain announces pending swaps in notes.
    if (venue < 0 || words[at] === RecordKind.note) this.#onOtherMessage(context, words, at);
    else this.#onVenueMessage(context, venue, words, at);
    desk.settle();
  }

  onTimer(context: ActorContext, tag: number): void {
    const { desk } = this;
    this.#begin(context);
    desk.feed.effort.onEvent();
    desk.timers.onTimer(tag);
    desk.settle();
  }

  admits(context: ActorContext, at: number): boolean {
    return this.desk.options.peers.admits(context, at);
  }

  shedLoad(events: number): boolean {
    return this.desk.agents.shedLoad(events);
  }

  #begin(context: ActorContext): void {
    const { desk } = this;
    desk.context = context;
    desk.observers.stopwatch?.began();
    // After a stall, queued input is stale. Take no new risk until the account snapshots behind it arrive.
    if (context.nowNs - this.#awakeNs > HUNG_NS) desk.path.distrust();
    this.#awakeNs = context.nowNs;
  }

  #onOtherMessage(context: ActorContext, words: Int32Array, at: number): void {
    const { desk } = this;
    desk.feed.effort.onEvent();
    if (desk.agents.onMessage(context, words, at) || context.sender >= 0) return;
    if (words[at] === RecordKind.busInput) this.#bus.take(readStructured(words, at) as BusInput, context.nowNs);
    else if (!this.#disk.onMessage(context, words, at)) this.#operator.onMessage(context, words, at);
  }

  #onVenueMessage(context: ActorContext, venue: number, words: Int32Array, at: number): void {
    const { desk } = this;
    const adapter = desk.venues[venue];
    desk.feed.effort.onMarketData();
    if (adapter.feed.receive(words, at, desk.feed)) return;
    desk.feed.effort.onEvent();
    const event = adapter.eventOf(words, at);
    if (event === undefined) return;
    if (event.kind === "sessionKept")
      return desk.sessions.keep({ kind: event.kind, venue, values: event.values }, desk.memory);
    if (event.kind === "namesakesFound") return desk.path.accounts.unknownPast.onFound(venue, event.orders);
    if (event.kind === "lostOrdersFound") return desk.path.accounts.lostOrders.onFound(venue, event.orders);
    if (event.kind === "orderLimits") return desk.path.execution.onOrderLimits(venue, event.limits);
    if (event.kind === "bookJudged") return desk.ingest.onJudged(event.market, event.trust);
    if (event.kind === "keyJudged") {
      desk.path.execution.health[venue].keyRefusal = event.refusal;
      return;
    }
    if (event.kind === "entriesBarred") {
      desk.path.execution.health[venue].objection = event.detail;
      return;
    }
    if (event.kind === "tradeInDoubt") {
      const subject = desk.options.listing.venues[venue];
      // What the house holds has no stop.
      const { listing, exposure } = desk.path.risk.desk;
      const isOver = (): boolean =>
        desk.path.execution.health[venue].fault === undefined &&
        listing.markets.every((market) => market.venue !== venue || exposure.held(HOUSE, market.number) === 0);
      return desk.monitor.alerts.raise({ name: event.kind, subject, detail: event.detail, isOver }, context.nowNs);
    }
    desk.path.onVenueEvent(venue, event);
    if (event.kind === "sessionUp") desk.feed.onSessionUp(venue);
    // An exchange's prices do not come by the account's stream.
    if (event.kind === "sessionDown" && !desk.path.accounts.followers.has(venue)) desk.feed.onSessionDown(venue);
  }

  #reconcile(): void {
    this.desk.reconcile();
    this.desk.timers.after(this.desk.options.reconcileNs, () => this.#reconcile());
  }

  #value(): void {
    this.#disk.tick(this.desk.acting.nowNs);
    this.desk.value();
    this.desk.timers.after(VALUE_NS, () => this.#value());
  }

  /** Schedules the scenario's timed actions. */
  #schedule(): void {
    const { desk } = this;
    const { kills, switches, limitChanges } = desk.options;
    for (const kill of kills) this.#at(kill.atNs, () => this.#onKill(kill));
    for (const { atNs, strategy, to } of switches)
      this.#at(atNs, () => desk.strategies.switch(strategy, to, "scenario"));
    for (const { atNs, setting } of limitChanges) this.#at(atNs, () => desk.changeLimits([setting], "scenario"));
  }

  #at(atNs: Nanos, run: () => void): void {
    const { memory, timers, acting } = this.desk;
    // Skip actions of an earlier epoch, which an operator may have undone since.
    if (atNs >= memory.lastNs) timers.after(atNs - acting.nowNs, run);
  }

  #onKill({ scope, name, grade }: DeskOptions["kills"][number]): void {
    const { kill, path, acting } = this.desk;
    const found = path.risk.desk.scopes.find(scope, name);
    assert(found !== undefined, "the scenario's check has found the scope");
    if (grade === "release") kill.release(found);
    else kill.engage(found, grade, { by: "scenario", nowNs: acting.nowNs });
  }
}
