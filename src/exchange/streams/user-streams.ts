import { refuse } from "../../venues/broker/api-error.ts";
import type { UserListener } from "../../venues/broker/broker.ts";
import { newToken } from "../api-keys.ts";
import type { Faults } from "../faults.ts";

const LISTEN_KEY_MS = 3_600_000;

interface Source {
  listener: UserListener | undefined;
}
type Receiver = (json: string, type: string) => void;

/** Passes accounts' events to their subscribers, and keeps the listen keys. */
export class UserStreams {
  /** Events so far. */
  count = 0;
  readonly #faults: Faults;
  readonly #receivers = new Map<Source, Set<Receiver>>();
  readonly #listenKeys = new Map<
    Source,
    { readonly listenKey: string; expiresMs: number; readonly followers: Map<Receiver, () => void> }
  >();

  constructor(faults: Faults) {
    this.#faults = faults;
  }

  /** @returns a function that unsubscribes */
  subscribe(source: Source, receiver: Receiver): () => void {
    const receivers = this.#receivers.get(source) ?? new Set();
    this.#receivers.set(source, receivers.add(receiver));
    source.listener = (event) => {
      const [json, type] = [JSON.stringify(event), (event as { e: string }).e];
      this.count++;
      if (this.#faults.take("skip-ids", `user@${type}`)) return;
      for (const each of receivers) each(json, type);
      if (this.#faults.take("duplicates", `user@${type}`)) for (const each of receivers) each(json, type);
    };
    return () => {
      if (receivers.delete(receiver) && receivers.size === 0) source.listener = undefined;
    };
  }

  /** Subscribes until the key ends. @returns undefined if there is no such key */
  follow(listenKey: string, receiver: Receiver): (() => void) | undefined {
    const found = [...this.#listenKeys].find(([, held]) => held.listenKey === listenKey);
    if (found === undefined) return undefined;
    const [source, { followers }] = found;
    const unsubscribe = this.subscribe(source, receiver);
    followers.set(receiver, unsubscribe);
    return () => {
      followers.delete(receiver);
      unsubscribe();
    };
  }

  start(source: Source): object {
    if (!this.#listenKeys.has(source))
      this.#listenKeys.set(source, { listenKey: newToken(), expiresMs: 0, followers: new Map() });
    return this.keepAlive(source);
  }

  keepAlive(source: Source): object {
    const held = this.#listenKeys.get(source) ?? refuse(-1125, "This listenKey does not exist.");
    held.expiresMs = Date.now() + LISTEN_KEY_MS;
    return { listenKey: held.listenKey };
  }

  stop(source: Source): object {
    this.#listenKeys.get(source)?.followers.forEach((unsubscribe) => unsubscribe());
    this.#listenKeys.delete(source);
    return {};
  }

  expire(untilMs: number): void {
    for (const [source, { listenKey, expiresMs, followers }] of this.#listenKeys) {
      if (expiresMs > untilMs) continue;
      for (const receiver of followers.keys()) sendExpiry(listenKey, receiver);
      this.stop(source);
    }
  }
}

export function sendExpiry(listenKey: string, receiver: Receiver): void {
  receiver(JSON.stringify({ e: "listenKeyExpired", E: Date.now(), listenKey }), "listenKeyExpired");
}
