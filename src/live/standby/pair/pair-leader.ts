import { setTimeout as sleep } from "node:timers/promises";
import { errorText } from "../../../core/errors.ts";
import type { JournalReplica } from "../../../store/desk-journal/journal-replica.ts";
import type { KillLatch } from "../../desk/kill-latch.ts";
import type { PairLeaseOptions } from "./pair-lease.ts";
import { PairLease } from "./pair-lease.ts";
import type { PairLink } from "./pair-link.ts";
import type { Update } from "./pair-messages.ts";
import { BEATS, receiptSchema } from "./pair-messages.ts";

/** A standby may need this long to store a whole journal. The desk does not wait for it. */
const COPY_MS_MAX = 30_000;

export interface PairLeaderOptions extends PairLeaseOptions {
  readonly replica: JournalReplica;
  readonly latch: KillLatch;
}

/** One epoch of a host as leader: it holds the lease and sends its journal to the standby. */
export class PairLeader {
  readonly lease: PairLease;
  readonly #options: PairLeaderOptions;
  #link: PairLink | undefined;
  #durable = 0;
  #wake: () => void = () => undefined;

  constructor(options: PairLeaderOptions) {
    this.#options = options;
    this.lease = new PairLease(options);
  }

  onDurable(entry: number): void {
    this.#durable = entry;
    this.lease.onDurable(entry);
    this.#wake();
  }

  /** Feeds a standby until its link fails. With one update in flight at most, nothing piles up for a slow one. */
  async feed(link: PairLink, host: string, code?: Update["code"]): Promise<void> {
    const { replica, latch } = this.#options;
    this.#link?.close();
    this.#link = link;
    link.silenceMs = Math.max(COPY_MS_MAX, this.#options.leaseMs);
    let sent: { readonly atMs: number; readonly latch: string } | undefined;
    try {
      for (;;) {
        const receipt = await link.receive(receiptSchema);
        if ("problem" in receipt) throw new Error(receipt.problem);
        // Before the first update, the standby's entries may not be this journal's.
        if (sent !== undefined && this.#link === link) {
          this.lease.onReceipt({ host, entries: receipt.number, sentMs: sent.atMs, keeper: receipt.keeper });
          if (receipt.number >= this.#durable) await this.#idle();
        }
        if (this.#link !== link) return;
        const changes = replica.changesSince(receipt);
        const next = { atMs: performance.now(), latch: latch.text };
        const latchText = next.latch === sent?.latch ? undefined : next.latch;
        link.send({ changes, latch: latchText, code: sent === undefined ? code : undefined } satisfies Update);
        sent = next;
      }
    } catch (error) {
      if (this.#link === link) this.lease.onStandbyLost(errorText(error));
    }
  }

  /** Hands the lead over. Call it when the journal is closed. */
  async resign(): Promise<void> {
    while (this.lease.isCopying) await sleep(1);
    await this.lease.resign();
    this.#link?.send({ resigns: true } satisfies Update);
    this.#link?.end();
    this.#link = undefined;
  }

  /** Waits for new entries, or until a heartbeat is due. */
  async #idle(): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = setTimeout(resolve, this.#options.leaseMs / BEATS);
    this.#wake = resolve;
    await promise;
    clearTimeout(timer);
  }
}
