import type { HostedAgent } from "../../agents/hosted-agent.ts";
import type { Guard } from "../../agents/made-agent.ts";
import type { StructuredNote } from "../../agents/send-note.ts";
import { noteOf, receiveNote, sendNote } from "../../agents/send-note.ts";
import type { Topics } from "../../agents/topics.ts";
import type { ActorContext } from "../../kernel/actor.ts";
import type { Note } from "../../agents/port.ts";
import type { DeskTimers } from "../desk-timers.ts";

export interface DeskNotesDependencies {
  readonly topics: Topics;
  readonly context: () => ActorContext;
  readonly timers: DeskTimers;
  /** By number in the roster. */
  readonly members: readonly (HostedAgent | undefined)[];
  /** Of users' agents, by the same numbers. */
  readonly guards: ReadonlyMap<number, Guard>;
}

/**
 * Notes of a desk's agents. To the rest of the run the desk is one subscriber and one publisher; its own agents receive
 * a note at once, with the sender's name.
 */
export class DeskNotes {
  /** Takes notes to desks in other processes. */
  outside: ((note: StructuredNote) => void) | undefined = undefined;
  readonly #dependencies: DeskNotesDependencies;
  /** By topic, in the order in which they came. */
  readonly #listeners = new Map<number, Set<number>>();

  constructor(dependencies: DeskNotesDependencies) {
    this.#dependencies = dependencies;
  }

  listen(agent: number, topic: number): void {
    const { topics, context } = this.#dependencies;
    const listeners = this.#listeners.get(topic) ?? new Set();
    listeners.add(agent);
    this.#listeners.set(topic, listeners);
    topics.listen(topic, context().self);
  }

  publish(agent: number, topic: number, content: unknown): void {
    const { topics, context, timers, members, guards } = this.#dependencies;
    // The publisher may mutate the value later.
    const note = { topic, content: structuredClone(content), sentNs: context().nowNs };
    sendNote(context(), topics, note);
    this.outside?.(note);
    const listeners = [...(this.#listeners.get(topic) ?? [])].filter((listener) => listener !== agent);
    if (listeners.length === 0) return;
    timers.after(0, () => this.#deliver(listeners, noteOf(members[agent]?.name ?? "", note), guards.get(agent)));
  }

  onMessage(context: ActorContext, words: Int32Array, at: number): void {
    const note = receiveNote(this.#dependencies.topics.nameOf(context.sender), words, context.doubles, at);
    this.#deliver([...(this.#listeners.get(note.topic) ?? [])], note);
  }

  /** Takes a note of a desk in another process. */
  receive(from: string, note: StructuredNote): void {
    this.#deliver([...(this.#listeners.get(note.topic) ?? [])], noteOf(from, note));
  }

  /** A user's agent gets a copy, which it may change. The time to make it is the publisher's. */
  #deliver(listeners: readonly number[], note: Note, publisher?: Guard): void {
    const { members, guards } = this.#dependencies;
    const copy = (): Note => structuredClone(note);
    for (const listener of listeners) {
      const member = members[listener];
      member?.handlers.onNote?.(member, guards.has(listener) ? (publisher?.onBehalf(copy) ?? copy()) : note);
    }
  }
}
