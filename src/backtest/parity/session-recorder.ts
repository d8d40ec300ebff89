import { mkdirSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { messageOf } from "../../agents/guard/isolation.ts";
import { exactJson } from "../../core/exact-json.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import { TODAYS_TAPE_FIELDS } from "../../core/stored-rules.ts";
import type { JournalPort } from "../../kernel/journal-port.ts";
import { discardingJournal } from "../../kernel/journal-port.ts";
import { withPathsFrom } from "../../runs/inputs/moved-files.ts";
import { currentVersions } from "../../runs/manifest.ts";
import type { Desk } from "../../trading/desk.ts";
import type { Decision } from "./decisions.ts";
import { watchDecisions } from "./decisions.ts";
import type { TapeHeader, TapeLine, WrittenTape } from "./session-tape.ts";
import type { TapeFilesOptions } from "./tape-files.ts";
import { TapeFiles } from "./tape-files.ts";

/** Small batches keep the desk's pauses short. */
const BATCH_CHARS = 32_768;

export type SessionRecorderOptions = TapeFilesOptions & Pick<TapeHeader, "scenario" | "files" | "startNs" | "isPaper">;

/** Records what enters a desk's process, and what the desk decides. A failing disk ends the tape, never the desk. */
export class SessionRecorder {
  /** For the desk's kernel. */
  readonly journal: JournalPort = {
    ...discardingJournal,
    input: (timeNs, to, { buffer, byteOffset, byteLength }) =>
      this.#add(["input", timeNs, to, Buffer.from(buffer, byteOffset, byteLength).toString("base64")]),
  };
  written: WrittenTape | undefined;
  readonly #options: SessionRecorderOptions;
  readonly #files: TapeFiles;
  readonly #decisions: Decision[] = [];
  #batch = "";
  #steps = 0;
  #flushedNs = 0;
  #isOpen = true;

  /** Call it before the desk starts. */
  constructor(desk: Desk, options: SessionRecorderOptions) {
    const { folder, scenario, epoch, startNs } = options;
    const { memory } = desk;
    const { journal } = desk.options;
    this.#options = options;
    this.#files = new TapeFiles(options);
    // Like a standby, the desk reads its journal early. Its memory then stands for all earlier epochs.
    for (const entry of journal.earlier) memory.follow(entry);
    const earlier =
      memory.lastNs === -Infinity ? [] : Array.from(memory.entries(), (entry) => ({ atNs: memory.lastNs, entry }));
    this.#attempt(() => {
      mkdirSync(folder, { recursive: true });
      const files = withPathsFrom(folder, options.files);
      const made = { scenario, isPaper: options.isPaper, files, keepsCode: true, versions: currentVersions() } as const;
      this.#add([
        "header",
        { format: 1, ...TODAYS_TAPE_FIELDS, ...made, desk: desk.name, epoch, startNs, opened: journal.opened, earlier },
      ]);
    });
    this.#flush();
    watchDecisions(desk, (decision) => this.#decisions.push(decision));
    let isFirst = true;
    memory.listeners.add(({ kind }, number) => {
      if (isFirst) this.#add(["firstEntry", number]);
      isFirst = false;
      if (kind === "hashed") this.#add(["checkpoint", number]);
    });
  }

  onHandled(timeNs: Nanos, spentNs: Nanos): void {
    this.#steps++;
    this.#add(["step", timeNs, spentNs, ...this.#decisions.splice(0)]);
    if (this.#batch.length < BATCH_CHARS && timeNs - this.#flushedNs < NS_PER_SECOND) return;
    this.#flushedNs = timeNs;
    this.#flush();
  }

  close(): void {
    this.#add(["end"]);
    this.#flush();
    this.#isOpen = false;
  }

  #add(line: TapeLine): void {
    if (this.#isOpen) this.#batch += `${exactJson(line)}\n`;
  }

  #flush(): void {
    this.#attempt(() => {
      this.#files.append(gzipSync(this.#batch, { level: 1 }));
      const { part, path, bytes } = this.#files;
      if (part === 1) this.written = { path, bytes, event: this.#steps, timeNs: this.#flushedNs };
    });
    this.#batch = "";
  }

  #attempt(write: () => void): void {
    try {
      if (this.#isOpen) write();
    } catch (error) {
      this.#isOpen = false;
      this.#options.log(`the session is no longer recorded for tradeswarm parity: ${messageOf(error)}`);
    }
  }
}
