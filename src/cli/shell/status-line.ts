import { recordText } from "./json-log.ts";
import { styled } from "./terminal.ts";

/** With the start of Node, which no command can see, this makes two seconds. */
const SILENCE_MS = 1_800;
/** Without a terminal, the lines of a long command come more and more rarely, down to one in this time. */
const LINE_MS_MAX = 5_000;
const BAR_CHARS = 28;
const TEXT_BYTES_MAX = 400;
const CLEAR_LINE = "\r\u001B[2K";

/** The places of the numbers in the shared memory. */
const Figure = { startMs: 0, lastOutputMs: 1, share: 2, textBytes: 3, isDrawn: 4, isMidLine: 5 } as const;
const LOCK_AT = 8 * Object.keys(Figure).length;
const TEXT_AT = LOCK_AT + 4;

/** `bar` is for a terminal, and `records` for the structured log. */
export type StatusStyle = "bar" | "lines" | "records";

export interface StatusLineOptions {
  readonly style: StatusStyle;
  readonly write: (text: string) => void;
  /** The memory of the same line in another thread. */
  readonly memory?: SharedArrayBuffer;
}

/**
 * The one line that says what a command is doing. All its state is in shared memory, so that a second thread can show it
 * while the command's own is busy.
 */
export class StatusLine {
  readonly memory: SharedArrayBuffer;
  readonly #style: StatusStyle;
  readonly #write: (text: string) => void;
  readonly #figures: Float64Array;
  readonly #lock: Int32Array;
  readonly #text: Buffer;

  constructor({ style, write, memory }: StatusLineOptions) {
    this.memory = memory ?? new SharedArrayBuffer(TEXT_AT + TEXT_BYTES_MAX);
    this.#style = style;
    this.#write = write;
    this.#figures = new Float64Array(this.memory, 0, LOCK_AT / 8);
    this.#lock = new Int32Array(this.memory, LOCK_AT, 1);
    this.#text = Buffer.from(this.memory, TEXT_AT);
    if (memory === undefined) this.#figures[Figure.startMs] = this.#figures[Figure.lastOutputMs] = nowMs();
  }

  get ageMs(): number {
    return nowMs() - this.#figures[Figure.startMs];
  }

  /**
   * @param text is empty where nothing is to be shown
   * @param share what is done, 0 to 1. A terminal shows it at once.
   */
  set(text: string, share = NaN): void {
    this.#alone(() => {
      this.#figures[Figure.textBytes] = this.#text.write(text);
      this.#figures[Figure.share] = share;
      if (this.#style === "bar" && !Number.isNaN(share)) return this.#show("");
      this.#erase();
      this.#showIfDue();
    });
  }

  /** Shows the line if the user has seen nothing for too long. */
  showIfDue(): void {
    // A write to a full pipe may hold the lock for long, in the middle of a line.
    if (Atomics.load(this.#lock, 0) === 0) this.#alone(() => this.#showIfDue());
  }

  /** Lets other output through, in place of the line. After a prompt, or any other unfinished line, it stays away. */
  makeWayFor(output: () => void, { endsLine }: { readonly endsLine: boolean }): void {
    this.#alone(() => {
      this.#erase();
      output();
      this.#figures[Figure.isMidLine] = Number(!endsLine);
      this.#figures[Figure.lastOutputMs] = nowMs();
    });
  }

  #showIfDue(): void {
    const { ageMs } = this;
    const dueMs = this.#style === "bar" ? SILENCE_MS : Math.min(Math.max(SILENCE_MS, ageMs / 5), LINE_MS_MAX);
    const isDue = nowMs() - this.#figures[Figure.lastOutputMs] >= dueMs;
    if (isDue && this.#figures[Figure.textBytes] > 0) this.#show(` (${Math.round(ageMs / 1000)} s)`);
  }

  #show(age: string): void {
    const figures = this.#figures;
    if (figures[Figure.isMidLine] === 1) return;
    const share = Math.min(1, Math.max(0, figures[Figure.share]));
    const percent = Number.isNaN(share) ? "" : `${String(Math.floor(share * 100)).padStart(3)} %  `;
    const text = percent + this.#text.toString("utf8", 0, figures[Figure.textBytes]) + age;
    if (this.#style === "bar") this.#write(`${CLEAR_LINE}  ${Number.isNaN(share) ? "" : `${barOf(share)} `}${text}`);
    else this.#write(this.#style === "lines" ? `  ${text}\n` : recordText(text));
    figures[Figure.isDrawn] = Number(this.#style === "bar");
    // On a terminal the seconds go on counting, until something else is shown.
    if (this.#style !== "bar" || age === "") figures[Figure.lastOutputMs] = nowMs();
  }

  #erase(): void {
    if (this.#figures[Figure.isDrawn] === 1) this.#write(CLEAR_LINE);
    this.#figures[Figure.isDrawn] = 0;
  }

  /**
   * The watchdog may unwind an agent that is printing, and the lock then stays taken. So a thread that has waited
   * for a second goes ahead.
   */
  #alone(act: () => void): void {
    while (Atomics.exchange(this.#lock, 0, 1) === 1) if (Atomics.wait(this.#lock, 0, 1, 1_000) === "timed-out") break;
    try {
      act();
    } finally {
      Atomics.store(this.#lock, 0, 0);
      Atomics.notify(this.#lock, 0);
    }
  }
}

function barOf(share: number): string {
  const full = Math.round(share * BAR_CHARS);
  const terminal = { isTTY: true };
  return styled("cyan", "█".repeat(full), terminal) + styled("dim", "░".repeat(BAR_CHARS - full), terminal);
}

/** A clock that all threads share. */
function nowMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}
