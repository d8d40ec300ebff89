import { closeSync, fstatSync, ftruncateSync, openSync, readSync, writeFileSync } from "node:fs";

/** How much of a file's end is read at a restart: some 4,000 fills. */
const TAIL_BYTES = 1024 * 1024;
/** Rows that wait for a failing disk. Later ones are dropped. */
const WAITING_ROWS_MAX = 100_000;

/** A file of JSON lines that successive processes append to. */
export class RowFile<Row> {
  readonly #path: string;
  #waiting: string[] = [];

  constructor(path: string) {
    this.#path = path;
  }

  /** Creates the file, or cuts off a line that a crash left incomplete. @returns its last lines */
  recover(): readonly string[] {
    return this.#withFile((file, size) => {
      const start = Math.max(0, size - TAIL_BYTES);
      const tail = Buffer.alloc(size - start);
      readSync(file, tail, 0, tail.length, start);
      const end = tail.lastIndexOf("\n") + 1;
      ftruncateSync(file, start + end);
      return tail
        .toString("utf8", 0, end)
        .split("\n")
        .slice(start === 0 ? 0 : 1, -1);
    });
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
