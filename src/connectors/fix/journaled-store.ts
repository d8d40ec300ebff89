import type { SequenceStore } from "../../fix/sequence-store.ts";
import type { ConnectorMemory } from "../connector-memory.ts";

/**
 * Outgoing numbers are made durable this far ahead. An order then needs no second wait for the disk, and exits still leave
 * while it fails. A successor begins beyond them, and fills the gap.
 */
export const RESERVED_NUMBERS = 10_000;
/** Keeps an entry far below the size of the largest message. */
const CHANGES_MAX = 200;
const KEY = "numbers";

interface Numbers {
  readonly nextIn: number;
  readonly reservedBelow: number;
  readonly wasInStep: boolean;
}

/** A session's numbers in a desk's journal. What a message has changed is written in one entry with its number. */
export class JournaledStore implements SequenceStore {
  nextIn: number;
  nextOut: number;
  /** Whether the broker has had our first message since it last reset its numbers. */
  wasInStep: boolean;
  /** Called when it asks for that message all the same. */
  onForgotten: () => void = () => undefined;
  readonly #memory: ConnectorMemory;
  readonly #changes = new Map<string, object | null>();
  #safeBelow = 0;
  #isDue = false;

  constructor(memory: ConnectorMemory) {
    const kept = memory.read().get(KEY) as Numbers | undefined;
    this.#memory = memory;
    this.nextIn = kept?.nextIn ?? 1;
    this.nextOut = kept?.reservedBelow ?? 1;
    this.wasInStep = kept?.wasInStep ?? false;
  }

  set(key: string, value: object | null): void {
    this.#changes.set(key, value);
  }

  append(): void {
    this.nextOut++;
  }

  /** No order is ever repeated. */
  sentBetween(from: number): [] {
    if (from === 1 && this.wasInStep) this.onForgotten();
    return [];
  }

  expect(nextIn: number): void {
    this.nextIn = nextIn;
    if (this.#changes.size >= CHANGES_MAX) void this.#save();
    if (this.#isDue) return;
    this.#isDue = true;
    queueMicrotask(() => {
      this.#isDue = false;
      void this.#save();
    });
  }

  reset(): void {
    [this.nextIn, this.nextOut, this.wasInStep, this.#safeBelow] = [1, 1, false, 0];
  }

  flush(): void | Promise<void> {
    return this.nextOut <= this.#safeBelow ? undefined : this.#save();
  }

  async #save(): Promise<void> {
    const { nextIn, nextOut, wasInStep } = this;
    const numbers: Numbers = { nextIn, reservedBelow: nextOut + RESERVED_NUMBERS, wasInStep };
    const values = { ...Object.fromEntries(this.#changes), [KEY]: numbers };
    this.#changes.clear();
    await this.#memory.write(values);
    this.#safeBelow = numbers.reservedBelow;
  }
}
