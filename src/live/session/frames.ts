import { MESSAGE_RECORDS_MAX } from "../../kernel/message-pool.ts";
import { RECORD_WORDS } from "../../model/record.ts";

/** Each message is prefixed with its record count, as int32. A count of 0 is a heartbeat. */
const HEAD_BYTES = 4;
const RECORD_BYTES = 4 * RECORD_WORDS;

/** Frames gather up to here, and then go in one piece. */
const BATCH_BYTES = 64 * 1024;

/** Gathers messages into pieces for a socket. All numbers are little endian, as the processor has them. */
export class FrameWriter {
  readonly #flushTo: (bytes: Buffer) => void;
  readonly #batch = Buffer.allocUnsafe(BATCH_BYTES);
  #length = 0;

  constructor(flushTo: (bytes: Buffer) => void) {
    this.#flushTo = flushTo;
  }

  get isEmpty(): boolean {
    return this.#length === 0;
  }

  add(words: Int32Array, records: number): void {
    const bytes = new Uint8Array(words.buffer, words.byteOffset, records * RECORD_BYTES);
    if (this.#length + HEAD_BYTES + bytes.length > BATCH_BYTES) this.flush();
    if (HEAD_BYTES + bytes.length > BATCH_BYTES) {
      const head = Buffer.alloc(HEAD_BYTES);
      head.writeInt32LE(records);
      this.#flushTo(Buffer.concat([head, bytes]));
      return;
    }
    this.#length = this.#batch.writeInt32LE(records, this.#length);
    this.#batch.set(bytes, this.#length);
    this.#length += bytes.length;
  }

  flush(): void {
    if (this.isEmpty) return;
    // The socket keeps what it is given until it is sent.
    const bytes = Buffer.from(this.#batch.subarray(0, this.#length));
    this.#length = 0;
    this.#flushTo(bytes);
  }
}

/** Puts messages together again, wherever the line has cut them. */
export class FrameReader {
  readonly #take: (records: Int32Array) => void;
  /** Pieces of an incomplete message. They are joined once, when the missing bytes have arrived. */
  #pieces: Buffer[] = [];
  #missingBytes = 0;

  constructor(take: (records: Int32Array) => void) {
    this.#take = take;
  }

  /** @returns what is wrong with the bytes; nothing that follows can be read then */
  read(chunk: Buffer): string | undefined {
    this.#pieces.push(chunk);
    this.#missingBytes -= chunk.length;
    if (this.#missingBytes > 0) return undefined;
    const bytes = this.#pieces.length === 1 ? chunk : Buffer.concat(this.#pieces);
    let at = 0;
    while (bytes.length - at >= HEAD_BYTES) {
      const count = bytes.readInt32LE(at);
      if (count < 0 || count > MESSAGE_RECORDS_MAX)
        return `expected a message of 0 to ${MESSAGE_RECORDS_MAX} records, found ${count}`;
      const end = at + HEAD_BYTES + count * RECORD_BYTES;
      this.#missingBytes = end - bytes.length;
      if (this.#missingBytes > 0) break;
      if (count > 0) {
        const records = new Int32Array(count * RECORD_WORDS);
        new Uint8Array(records.buffer).set(bytes.subarray(at + HEAD_BYTES, end));
        this.#take(records);
      }
      at = end;
    }
    // A copy, so that a few bytes do not keep the whole chunk.
    this.#pieces = at === bytes.length ? [] : [Buffer.from(bytes.subarray(at))];
    return undefined;
  }
}
