import { randomUUID } from "node:crypto";
import type { Writable } from "node:stream";
import type { RunStatus } from "../../runs/dashboard/state.ts";
import type { DashboardSource } from "./source.ts";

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
  publish(status: RunStatus): void {
    const messages = new Map<number | undefined, { sequence: number; text: string }>();
    for (const [client, after] of this.#clients) {
      if (client.writableNeedDrain) continue;
      const message = messages.get(after) ?? this.#message(status, after);
      messages.set(after, message);
      this.#clients.set(client, message.sequence);
      client.write(message.text);
    }
  }

  end(): void {
    for (const client of this.#clients.keys()) client.end();
    this.#clients.clear();
  }

  #message(status: RunStatus, after: number | undefined): { sequence: number; text: string } {
    const update = this.#source.update(status, after);
    const { sequence } = update;
    return { sequence, text: `retry: 500\nid: ${this.#epoch}:${sequence}\ndata: ${JSON.stringify(update)}\n\n` };
  }
}
