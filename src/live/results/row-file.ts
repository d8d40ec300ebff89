import {
  closeSync,
  existsSync,
  fdatasync,
  fdatasyncSync,
  fstatSync,
  ftruncateSync,
  openSync,
  readSync,
  writeFileSync,
  appendFileSync,
  renameSync,
  rmSync,
  statSync,
} from "node:fs";
import { writeFile } from "node:fs/promises";

/** How much of a file's end is read at a restart: some 4,000 fills. */
const TAIL_BYTES = 1024 * 1024;
/** Rows that wait for a failing disk. Later ones are dropped. */
const WAITING_ROWS_MAX = 100_000;

/** A file of JSON lines that successive processes append to. */
export class RowFile<Row> {
  readonly #path: string;
  #waiting: string[] = [];
  #isSynced = true;

  constructor(path: string) {
    this.#path = path;
  }

  /** Creates the file, or cuts off a line that a crash left incomplete. @returns its last lines */
  recover(): readonly string[] {
    return this.#withFile((file, size) => {
      const { lines, end } = tailOf(file, size);
      ftruncateSync(file, end);
      return lines;
    });
  }

  /** Its last whole lines. Another process may be appending to it. */
  lastLines(): readonly string[] {
    return existsSync(this.#path) ? this.#withFile(tailOf).lines : [];
  }

  add(row: Row): void {
    if (this.#waiting.length < WAITING_ROWS_MAX) this.#waiting.push(`${JSON.stringify(row)}\n`);
  }

  /** Writes all waiting rows, or throws and keeps them. */
  flush(): void {
    if (this.#waiting.length === 0) return;
    this.#withFile((file, size) => {
      try {
        writeFileSync(file, this.#waiting.join(""));
      } catch (error) {
        ftruncateSync(file, size);
        throw error;
      }
    });
    this.#waiting = [];
    this.#isSynced = false;
  }

  /** Has the disk take the rows that were written, and does not wait for it. After a failure, the next call tries again. */
  syncSoon(): void {
    if (this.#isSynced) return;
    const file = openSync(this.#path, "a");
    this.#isSynced = true;
    fdatasync(file, (error) => {
      closeSync(file);
      if (error !== null) this.#isSynced = false;
    });
  }

  sync(): void {
    if (existsSync(this.#path)) this.#withFile((file) => fdatasyncSync(file));
  }

  /** Replaces the rows so far by fewer. Rows may be added meanwhile. It gives up if another process has replaced the file. */
  async shorten(keptOf: (path: string, bytes: number) => Promise<Buffer>, mayWrite: () => boolean): Promise<void> {
    const { size: bytes, ino } = statSync(this.#path);
    if (bytes === 0) return;
    const kept = await keptOf(this.#path, bytes);
    if (kept.length === bytes) return;
    const next = `${this.#path}.${process.pid}.new`;
    try {
      await writeFile(next, kept, { flush: true });
      if (!mayWrite() || statSync(this.#path).ino !== ino) return;
      this.#withFile((file, size) => {
        const added = Buffer.alloc(size - bytes);
        readSync(file, added, 0, added.length, bytes);
        appendFileSync(next, added);
      });
      renameSync(next, this.#path);
    } finally {
      rmSync(next, { force: true });
    }
  }

  #withFile<Result>(act: (file: number, size: number) => Result): Result {
    const file = openSync(this.#path, "a+");
    try {
      return act(file, fstatSync(file).size);
    } finally {
      closeSync(file);
    }
  }
}

/** @returns the last whole lines, and the offset at which they end */
function tailOf(file: number, size: number): { readonly lines: readonly string[]; readonly end: number } {
  const start = Math.max(0, size - TAIL_BYTES);
  const tail = Buffer.alloc(size - start);
  readSync(file, tail, 0, tail.length, start);
  const end = tail.lastIndexOf("\n") + 1;
  const lines = tail.toString("utf8", 0, end).split("\n");
  return { lines: lines.slice(start === 0 ? 0 : 1, -1), end: start + end };
}
