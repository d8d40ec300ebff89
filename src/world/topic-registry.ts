import type { Topics } from "../agents/topics.ts";
import type { Kernel } from "../kernel/kernel.ts";

const NO_LISTENERS: readonly number[] = [];

/**
 * The topics of a run and their subscribers. A note travels like any other message, so no subscriber
 * receives it before the network delivers it.
 */
export class TopicRegistry implements Topics {
  readonly #kernel: Pick<Kernel, "nameOf">;
  /** By topic, the actors in ascending order. */
  readonly #listeners = new Map<number, readonly number[]>();

  constructor(kernel: Pick<Kernel, "nameOf">) {
    this.#kernel = kernel;
  }

  listen(topic: number, actor: number): void {
    const listeners = this.listenersOf(topic);
    if (listeners.includes(actor)) return;
    this.#listeners.set(
      topic,
      [...listeners, actor].toSorted((a, b) => a - b),
    );
  }

  listenersOf(topic: number): readonly number[] {
    return this.#listeners.get(topic) ?? NO_LISTENERS;
  }

  nameOf(actor: number): string {
    return this.#kernel.nameOf(actor);
  }
}
