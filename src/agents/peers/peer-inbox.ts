import type { PeerMessage } from "./peer-port.ts";

export interface InboxLimits {
  readonly inboxMax: number;
  readonly inboxPerSenderMax: number;
}

/** Counts the peer messages in a busy actor's mailbox. Each sender has a quota, so that one cannot crowd out the rest. */
export class PeerInbox {
  readonly #limits: InboxLimits;
  /** By sender and address, since a desk has one mailbox for many agents. */
  readonly #waiting = new Map<string, number>();
  #total = 0;

  constructor(limits: InboxLimits) {
    this.#limits = limits;
  }

  /** @returns false if there is no room */
  put({ from, to }: PeerMessage): boolean {
    const key = `${from} ${to}`;
    const own = this.#waiting.get(key) ?? 0;
    if (own >= this.#limits.inboxPerSenderMax || this.#total >= this.#limits.inboxMax) return false;
    this.#waiting.set(key, own + 1);
    this.#total++;
    return true;
  }

  take({ from, to }: PeerMessage): void {
    if (this.#total === 0) return;
    const key = `${from} ${to}`;
    const own = this.#waiting.get(key);
    if (own === undefined) return;
    if (own === 1) this.#waiting.delete(key);
    else this.#waiting.set(key, own - 1);
    this.#total--;
  }
}
