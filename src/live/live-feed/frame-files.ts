import { writeFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { ExitCode, UserError } from "../../core/errors.ts";
import { MADE_UP_EVENT } from "../../connectors/local.ts";

/** How long frames are held back for the snapshot with which the next file begins. */
const HOLD_MS = 10_000;

export interface FrameFilesOptions {
  /** The path of each file, up to its time. */
  readonly stem: string;
  readonly rotateMs: number;
  /** Unix time, with fractions. */
  readonly nowMs: () => number;
  readonly requestSnapshot: () => void;
  /** Each file then says so, in a frame of its own. */
  readonly isMadeUp?: boolean;
}

/** Writes one instrument's raw frames. A later file begins only with a snapshot, so that each can be read alone. */
export class FrameFiles {
  readonly paths: string[] = [];
  frames = 0;
  readonly #options: FrameFilesOptions;
  #batch = "";
  #path: string | undefined;
  #dueMs = Infinity;
  #heldUntilMs: number | undefined;

  constructor(options: FrameFilesOptions) {
    this.#options = options;
  }

  add(text: string): void {
    const nowMs = this.#options.nowMs();
    this.#batch += `${Math.round(nowMs * 1000)}000 ${text.replaceAll(/[\r\n]/g, " ")}\n`;
    this.frames++;
    if (!text.includes('"lastUpdateId"')) return;
    if (this.#heldUntilMs === undefined && this.#dueMs < Infinity) return;
    if (this.#heldUntilMs !== undefined) this.#path = undefined;
    this.#heldUntilMs = undefined;
    this.#dueMs = nowMs + this.#options.rotateMs;
  }

  /** Call it once a second. */
  tick(): void {
    const nowMs = this.#options.nowMs();
    if (nowMs >= (this.#heldUntilMs ?? 0)) {
      this.flush();
      this.#heldUntilMs = nowMs >= this.#dueMs ? nowMs + HOLD_MS : undefined;
    }
    if (this.#heldUntilMs !== undefined) this.#options.requestSnapshot();
  }

  /** Each batch is a whole gzip member, so a crash leaves a readable file. @throws {UserError} if it cannot be written */
  flush(): void {
    if (this.#batch === "") return;
    const { stem, nowMs } = this.#options;
    const isNew = this.#path === undefined;
    if (isNew && this.#options.isMadeUp === true)
      this.#batch += `${Math.round(nowMs() * 1000)}000 ${JSON.stringify({ stream: MADE_UP_EVENT, data: { e: MADE_UP_EVENT } })}\n`;
    this.#path ??= `${stem}-${new Date(nowMs()).toISOString().replaceAll(/[-:.]/g, "")}.raw.gz`;
    try {
      writeFileSync(this.#path, gzipSync(this.#batch), { flag: isNew ? "wx" : "a" });
    } catch (error) {
      throw new UserError(`${this.#path} cannot be written: ${(error as Error).message}`, {
        exitCode: ExitCode.failed,
      });
    }
    if (isNew) this.paths.push(this.#path);
    this.#batch = "";
  }
}
