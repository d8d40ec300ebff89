import type { JournaledStore } from "../journaled-store.ts";

/** The values of one kind in a session's store. Changes become durable with the next incoming number. */
export class KeptMap<Value extends object> extends Map<string, Value> {
  readonly #prefix: string;
  readonly #store: JournaledStore;

  constructor(kind: string, kept: ReadonlyMap<string, object>, store: JournaledStore) {
    super();
    this.#prefix = `${kind} `;
    this.#store = store;
    for (const [key, value] of kept)
      if (key.startsWith(this.#prefix)) super.set(key.slice(this.#prefix.length), value as Value);
  }

  override set(key: string, value: Value): this {
    this.#store.set(this.#prefix + key, value);
    return super.set(key, value);
  }

  override delete(key: string): boolean {
    this.#store.set(this.#prefix + key, null);
    return super.delete(key);
  }
}
