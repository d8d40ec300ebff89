// Lets Python compute the tables of a sweep's next variants while the engine plays the present one.
import { randomUUID } from "node:crypto";
import { rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { RemoteRequest } from "../../agents/strategy/remote/remote-protocol.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import type { AwaitedPython } from "./awaited-python.ts";

/** Begins the names of the files in which a table's columns travel. */
export const SCRATCH_PREFIX = "tradeswarm-table-";

/** How long the functions of tables have taken so far, for this thread. */
export const TABLE_TIME = { ms: 0 };

/** With their files, such requests take a fraction of a pipe. If it were full, each side could wait for the other to read. */
const POSTED_CHARS_MAX = 4_000;

export interface TableReply {
  readonly fields: unknown;
  /** The columns that have come in a file. */
  readonly bytes: Buffer;
}

interface Posted {
  /** The request as JSON. */
  readonly key: string;
  /** Where Python puts the columns that are too long for its reply. */
  readonly file: string;
}

/** The requests to a table's process, of which some are sent before their replies are needed. */
export class PostedRequests {
  /** Whether the process has failed over a request whose reply nobody was waiting for. */
  hasFailedAhead = false;
  readonly #python: AwaitedPython;
  /** In the order in which they are answered. */
  readonly #posted: Posted[] = [];

  constructor(python: AwaitedPython) {
    this.#python = python;
  }

  /** Sends them all, unless they are under way already or too many are. @returns whether they are under way */
  post(requests: readonly RemoteRequest[]): boolean {
    const keys = requests.map((request) => JSON.stringify(request));
    if (this.#posted.some(({ key }) => key === keys[0])) return true;
    const chars = [...keys, ...this.#posted.map(({ key }) => key)].join("").length;
    if (chars > POSTED_CHARS_MAX || !this.#python.takesSeveral) return false;
    this.#send(requests);
    return true;
  }

  /** @throws {UserError} if Python fails, or takes longer than that for one reply */
  ask(request: RemoteRequest, limitMs: number): TableReply {
    const key = JSON.stringify(request);
    while (this.#posted.length > 0 && this.#posted[0].key !== key) {
      this.hasFailedAhead = true;
      this.#take(limitMs);
      this.hasFailedAhead = false;
    }
    if (this.#posted.length === 0) this.#send([request]);
    return this.#take(limitMs);
  }

  /** Ends the process. */
  close(): void {
    this.#python.close();
    for (const { file } of this.#posted.splice(0)) rmSync(file, { force: true });
  }

  #send(requests: readonly RemoteRequest[]): void {
    const posted = requests.map((request) => ({ key: JSON.stringify(request), file: scratchPath() }));
    this.#python.post(requests.map((request, at) => ({ ...request, replyFile: posted[at].file })));
    this.#posted.push(...posted);
  }

  #take(limitMs: number): TableReply {
    const [{ file }] = this.#posted;
    const fields = this.#python.takeReply(limitMs) as { readonly tookMs: number; readonly hasFile?: true };
    TABLE_TIME.ms += fields.tookMs;
    this.#posted.shift();
    if (fields.hasFile !== true) return { fields, bytes: Buffer.alloc(0) };
    try {
      return { fields, bytes: boundedFile(file, BytesMax.table) };
    } finally {
      rmSync(file, { force: true });
    }
  }
}

/** Columns travel in a file, since as text they would take longer than the function. */
export function scratchPath(): string {
  return join(tmpdir(), SCRATCH_PREFIX + randomUUID());
}
