// When its heap is full, V8 writes a page of internals to descriptor 2 and aborts. So the child that runs a backtest has a
// pipe to its supervisor there, and writes all that is meant for the user to the real stderr, under another number.
import { fstatSync, writeFileSync } from "node:fs";
import { Socket } from "node:net";
import { type Readable, Writable } from "node:stream";
import { isatty, WriteStream } from "node:tty";

const REAL_STDERR_FD = 5;
const DUMP_START = /\n?<--- Last few GCs --->|FATAL ERROR: /;
const HEAP_IS_FULL = /heap out of memory/;

/** In the child, before anything is written. The streams are of the kinds that Node would choose. */
export function useRealStderr(): void {
  const stream = Object.assign(openStream(REAL_STDERR_FD), { fd: REAL_STDERR_FD });
  Object.defineProperty(process, "stderr", { value: stream, configurable: true, enumerable: true });
}

function openStream(fd: number): Writable {
  if (isatty(fd)) return new WriteStream(fd);
  const stats = fstatSync(fd);
  if (stats.isFIFO() || stats.isSocket()) return new Socket({ fd, readable: false });
  return new Writable({
    write: (chunk: Buffer, _encoding, done): void => {
      try {
        writeFileSync(fd, chunk);
      } catch (error) {
        return done(error as Error);
      }
      done();
    },
  });
}

/** In the supervisor. Passes on what the child writes to descriptor 2, but for the dump of a full heap. */
export class DumpFilter {
  #held = "";

  constructor(pipe: Readable) {
    pipe.setEncoding("utf8").on("data", (text: string) => {
      const start = this.#held === "" ? text.search(DUMP_START) : 0;
      const passed = start < 0 ? text : text.slice(0, start);
      if (passed !== "") process.stderr.write(passed);
      this.#held += text.slice(passed.length);
    });
  }

  /** Call it once the child has ended. @returns whether its heap was full */
  finish(): boolean {
    const isHeapFull = HEAP_IS_FULL.test(this.#held);
    if (!isHeapFull && this.#held !== "") process.stderr.write(this.#held);
    return isHeapFull;
  }
}
