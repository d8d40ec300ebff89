import { excerpt } from "../../../store/import/quarantine.ts";
import { DbnError, type DbnMetadata, parseMetadata } from "./metadata.ts";
import { DbnRecord } from "./record.ts";

const PREFIX_BYTES = 8;
/** Room for about 1.7 million symbols. */
const METADATA_BYTES_MAX = 256 * 1024 * 1024;

/** Decodes DBN of versions 1 to 3, in pieces of any size. */
export class DbnDecoder {
  metadata: DbnMetadata | undefined;
  readonly #record = new DbnRecord();
  #waiting: Buffer[] = [];
  #waitingBytes = 0;
  #neededBytes = PREFIX_BYTES;

  get records(): number {
    return this.#record.number;
  }

  /** Whether the stream may end here. */
  get isWhole(): boolean {
    return this.metadata !== undefined && this.#waitingBytes === 0;
  }

  /** @param onRecord its argument is valid during the call only @throws {DbnError} after the records before the fault */
  push(piece: Buffer, onRecord: (record: DbnRecord) => void): void {
    this.#waiting.push(piece);
    this.#waitingBytes += piece.length;
    if (this.#waitingBytes < this.#neededBytes) return;
    const bytes = Buffer.concat(this.#waiting);
    const record = this.#record;
    record.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    let at = this.metadata === undefined ? this.#readMetadata(bytes) : 0;
    if (this.metadata === undefined) return;
    for (; at + 2 <= bytes.length; at += 4 * bytes[at]) {
      const length = 4 * bytes[at];
      record.at = at;
      record.type = bytes[at + 1];
      if (length < record.bytesMin)
        throw new DbnError(`expected ${record.bytesMin} bytes in a record of type ${record.type}, found ${length}`);
      if (at + length > bytes.length) break;
      record.number++;
      onRecord(record);
    }
    this.#waiting = [bytes.subarray(at)];
    this.#waitingBytes = bytes.length - at;
    this.#neededBytes = 0;
  }

  /** @returns where the records begin */
  #readMetadata(bytes: Buffer): number {
    if (!beginsAsDbn(bytes)) throw new DbnError(`expected DBN, found ${excerpt(bytes.toString("latin1", 0, 80))}`);
    const [version, length] = [bytes[3], bytes.readUInt32LE(4)];
    if (version < 1 || version > 3) throw new DbnError(`expected DBN of version 1 to 3, found ${version}`);
    if (length > METADATA_BYTES_MAX)
      throw new DbnError(`expected at most ${METADATA_BYTES_MAX} bytes of metadata, found ${length}`);
    const end = PREFIX_BYTES + length;
    this.#neededBytes = end;
    this.#record.version = version;
    if (bytes.length >= end) this.metadata = parseMetadata(bytes.subarray(PREFIX_BYTES, end), version);
    return end;
  }
}

/** A text that begins with these letters goes on with a tab at least. */
export function beginsAsDbn(bytes: Buffer): boolean {
  return bytes.toString("latin1", 0, 3) === "DBN" && bytes[3] < 9;
}
