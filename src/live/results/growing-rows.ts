import { closeSync, existsSync, openSync, readSync } from "node:fs";
import { UserError } from "../../core/errors.ts";

/** A row has some hundred bytes. */
const READ_BYTES = 2 ** 20;
const LINE_FEED = 10;

export interface NewLines {
  readonly lines: readonly string[];
  /** The number of the first one in the file, from 1. */
  readonly firstNumber: number;
}

/**
 * Reads a `RowFile` while a desk writes it, and takes no lock. It gives only whole lines, since a desk that restarts cuts
 * off an unfinished one.
 */
export class GrowingRows {
  readonly #path: string;
  readonly #buffer = Buffer.allocUnsafe(2 * READ_BYTES);
  /** The last line that was given, and where it begins. Each read checks that it is still there. */
  #last = { bytes: Buffer.alloc(0), start: 0, number: 0 };

  constructor(path: string) {
    this.#path = path;
  }

  /**
   * The next lines, or none at the file's end. If those that were given are no longer in the file, as after a power cut or
   * a full disk, it begins again with the first line.
   * @throws {UserError} at a line without an end
   */
  read(): NewLines {
    const { bytes: known, start, number } = this.#last;
    const found = this.#readAt(start, known.length + READ_BYTES);
    if (!found.subarray(0, known.length).equals(known)) {
      this.#last = { bytes: Buffer.alloc(0), start: 0, number: 0 };
      return this.read();
    }

    const end = found.lastIndexOf(LINE_FEED) + 1;
    if (end === known.length) {
      if (found.length === known.length + READ_BYTES)
        throw new UserError(`${this.#path}:${number + 1}: expected a line of at most ${READ_BYTES} bytes`);
      return { lines: [], firstNumber: number + 1 };
    }
    const lines = found.toString("utf8", known.length, end - 1).split("\n");
    const lastStart = found.subarray(0, end - 1).lastIndexOf(LINE_FEED) + 1;
    const bytes = Buffer.from(found.subarray(lastStart, end));
    this.#last = { bytes, start: start + lastStart, number: number + lines.length };
    return { lines, firstNumber: number + 1 };
  }

  #readAt(position: number, length: number): Buffer {
    if (!existsSync(this.#path)) return Buffer.alloc(0);
    const file = openSync(this.#path, "r");
    try {
      return this.#buffer.subarray(0, readSync(file, this.#buffer, 0, length, position));
    } finally {
      closeSync(file);
    }
  }
}
