import { appendFileSync, mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { z } from "zod";
import { UserError } from "../../core/errors.ts";
import type { SentMessage } from "../../fix/sequence-store.ts";
import { MemoryStore } from "../../fix/sequence-store.ts";
import { FIX_VERSIONS } from "../../fix/tags.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { writeAtomically } from "../../store/write-atomically.ts";
import { parseJson } from "../../venues/broker/params.ts";
import type { AcceptorParts } from "./fix-client.ts";

const ownerLine = z.object({ version: z.literal(1), account: z.string(), fixVersion: z.enum(FIX_VERSIONS) });
const sentMessage = z.object({ type: z.string(), header: z.string(), body: z.string(), timeMs: z.int() });
const stepLine = z.object({
  nextIn: z.int().positive(),
  nextOut: z.int().positive(),
  kept: z.array(z.tuple([z.int(), sentMessage])),
});
const storedLines = z.tuple([ownerLine], stepLine);
type Owner = z.output<typeof ownerLine>;

/** After this much has been appended, the file is written anew without what is no longer kept. */
const APPENDED_CHARS_MAX = 32 << 20;

/** Numbers that end with their connection. No message leaves before the exchange's journal has what it reports. */
export class JournaledStore extends MemoryStore {
  protected readonly parts: AcceptorParts;

  constructor(parts: AcceptorParts) {
    super();
    this.parts = parts;
  }

  override flush(): void {
    const { guard, session, outbox } = this.parts;
    guard(() => {
      session.journal.recorder.flush();
      outbox.flush();
    });
  }
}

/** Numbers and reports that outlast a restart of the exchange, in a file that is written right after the journal. */
export class LastingStore extends JournaledStore {
  readonly owner: Owner;
  readonly #path: string;
  #unsaved: [number, SentMessage][] | undefined;
  #appendedChars = Infinity;

  constructor(parts: AcceptorParts, path: string, owner: Owner) {
    super(parts);
    this.owner = owner;
    this.#path = path;
  }

  /** A last line that a crash has cut was never sent. @throws {UserError} */
  static read(parts: AcceptorParts, path: string): LastingStore {
    const lines = boundedFile(path, BytesMax.state).toString().split("\n").slice(0, -1);
    const { data } = storedLines.safeParse(lines.map((line) => parseJson(line)));
    if (data === undefined)
      throw new UserError(`${path} is damaged or of a newer version. Delete it, and log on with ResetSeqNumFlag`);
    const [owner, ...steps] = data;
    const store = new LastingStore(parts, path, owner);
    for (const { nextIn, nextOut, kept } of steps) {
      for (const [number, message] of kept) {
        store.nextOut = number;
        store.append(message);
      }
      [store.nextIn, store.nextOut] = [nextIn, nextOut];
    }
    return store;
  }

  /** Market data would be stale by the time that it is asked for again. */
  override append(message?: SentMessage): void {
    const kept = message?.type === "W" || message?.type === "X" ? undefined : message;
    const unsaved = this.#saveSoon();
    if (kept) unsaved.push([this.nextOut, kept]);
    super.append(kept);
  }

  override expect(nextIn: number): void {
    super.expect(nextIn);
    this.#saveSoon();
  }

  override reset(): void {
    super.reset();
    this.#appendedChars = Infinity;
  }

  #saveSoon(): [number, SentMessage][] {
    if (this.#unsaved === undefined) this.parts.outbox.afterCommit(() => this.#save());
    return (this.#unsaved ??= []);
  }

  #save(): void {
    const isWhole = this.#appendedChars > APPENDED_CHARS_MAX;
    const kept = isWhole ? [...this.sentBetween(1, Infinity)] : this.#unsaved;
    const line = `${JSON.stringify({ nextIn: this.nextIn, nextOut: this.nextOut, kept })}\n`;
    this.#unsaved = undefined;
    this.#appendedChars = isWhole ? 0 : this.#appendedChars + line.length;
    if (!isWhole) return appendFileSync(this.#path, line);
    mkdirSync(dirname(this.#path), { recursive: true });
    writeAtomically(this.#path, `${JSON.stringify(this.owner)}\n${line}`, { isDurable: true });
  }
}
