import { randomUUID } from "node:crypto";
import type { Writable } from "node:stream";
import type { Update } from "../runs/dashboard/protocol.ts";
import { ROWS_MAX } from "../runs/dashboard/reduce.ts";
import type { RunStatus } from "../runs/dashboard/state.ts";
import type { DashboardSource } from "./source.ts";

export type Detail = "brief" | "full";

/** Sends updates as server-sent events. A client is only a sequence number, so a slow one costs nothing. */
export class UpdateStream {
  readonly #source: Pick<DashboardSource, "update">;
  /** Tells this server's sequence numbers from those of an earlier one at the same port. */
  readonly #epoch = randomUUID();
  readonly #clients = new Map<Writable, number | undefined>();

  constructor(source: Pick<DashboardSource, "update">) {
    this.#source = source;
  }

  add(client: Writable, lastEventId: string): void {
    const [, epoch, sequence] = /^(.+):(\d+)$/.exec(lastEventId) ?? [];
    this.#clients.set(client, epoch === this.#epoch ? Number(sequence) : undefined);
    client.on("close", () => this.#clients.delete(client));
  }

  /** Skips clients that are still reading. Their next update covers the gap, and is never larger than a snapshot. */
  publish(status: RunStatus, detail: Detail = "full"): void {
    const messages = new Map<number | undefined, { sequence: number; text: string }>();
    for (const [client, after] of this.#clients) {
      if (client.writableNeedDrain) continue;
      const message = messages.get(after) ?? this.#message(status, after, detail);
      messages.set(after, message);
      this.#clients.set(client, message.sequence);
      client.write(message.text);
    }
  }

  end(): void {
    for (const client of this.#clients.keys()) client.end();
    this.#clients.clear();
  }

  #message(status: RunStatus, after: number | undefined, detail: Detail): { sequence: number; text: string } {
    const full = this.#source.update(status, after);
    const update = detail === "brief" ? abridged(full) : full;
    const { sequence } = update;
    return { sequence, text: `retry: 500\nid: ${this.#epoch}:${sequence}\ndata: ${JSON.stringify(update)}\n\n` };
  }
}

/** Holds back intents and fills if they come faster than their table can keep them. The sequence stays, so they remain due. */
function abridged(update: Update): Update {
  if (update.kind === "snapshot" || update.history.intents.length < ROWS_MAX.intents) return update;
  return { ...update, sequence: update.after, history: { ...update.history, fills: [], intents: [] } };
}
