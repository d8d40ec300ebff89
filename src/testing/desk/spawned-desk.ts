import type { ChildProcess } from "node:child_process";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import type { Address } from "../../live/session/open-session.ts";
import { connect, isBusy, withPatience } from "../../store/desk-journal/journal-database.ts";

export const LAUNCHER: string = join(import.meta.dirname, "../../../bin/tradeswarm.js");
const LOOK_MS = 5;

export interface DeskRigOptions {
  /** Holds the scenario as `market.yaml`, and is the desk's folder too. */
  readonly folder: string;
  readonly desk: string;
  readonly key: string;
  readonly address: Address;
  readonly role: "leader" | "standby";
  /** What runs in place of `tradeswarm`. */
  readonly command?: readonly string[];
  readonly flags?: readonly string[];
}

/** A desk in a process of its own, which a test can kill, stop and wake up. */
export class SpawnedDesk {
  /** Its output on stderr. */
  output = "";
  /** Its exit code, or the signal that ended it, when all is here that it had to say. */
  ended: number | NodeJS.Signals | undefined;
  readonly #child: ChildProcess;
  readonly #closed: Promise<unknown>;
  readonly #journal: string;

  constructor({
    folder,
    desk,
    key,
    address: { host, port },
    role,
    command = [process.execPath, LAUNCHER],
    flags = [],
  }: DeskRigOptions) {
    const args = ["live", "market.yaml", "--venue", `${host}:${port}`, `--confirm=${desk}`, "--desk", ".", ...flags];
    const child = spawn(command[0], [...command.slice(1), ...args, ...(role === "standby" ? ["--standby"] : [])], {
      cwd: folder,
      env: { ...process.env, TRADESWARM_KEY: key },
      stdio: ["ignore", "ignore", "pipe"],
    });
    child.stderr.setEncoding("utf8").on("data", (text: string) => (this.output += text));
    child.on("close", (code, signal) => (this.ended = code ?? signal ?? undefined));
    this.#child = child;
    this.#closed = once(child, "close");
    this.#journal = join(folder, "journal.db");
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  /** Whether it has printed that. @throws {Error} where it has ended and never will */
  hasPrinted(text: string): boolean {
    if (this.output.includes(text)) return true;
    if (this.ended !== undefined) throw new Error(`a desk ended with ${this.ended}: ${this.output}`);
    return false;
  }

  kill(signal: NodeJS.Signals = "SIGKILL"): void {
    this.#child.kill(signal);
  }

  /** Stops it in the middle of a commit, while it keeps its journal locked, or at a moment when it does not. */
  async stop(moment: "commit" | "idle"): Promise<void> {
    for (;;) {
      this.#child.kill("SIGSTOP");
      // The signal takes effect when its threads get a processor, and the commit may begin or end until then.
      do await sleep(LOOK_MS);
      while (this.#isRunning());
      if (isLocked(this.#journal) === (moment === "commit")) return;
      this.#child.kill("SIGCONT");
      await sleep(LOOK_MS);
    }
  }

  /** Only Linux tells. @throws {Error} if it has ended */
  #isRunning(): boolean {
    if (this.ended !== undefined) throw new Error(`a desk ended with ${this.ended}: ${this.output}`);
    try {
      return globSync(`/proc/${this.pid}/task/*/stat`).some((path) => !readFileSync(path, "latin1").includes(") T "));
    } catch {
      // A thread has just ended.
      return true;
    }
  }

  /** Lets it go on. */
  wake(): void {
    this.#child.kill("SIGCONT");
  }

  /** @returns the exit code, or the signal that ended it */
  async end(): Promise<number | NodeJS.Signals | undefined> {
    await this.#closed;
    return this.ended;
  }
}

/** Whether a process is writing the journal. */
function isLocked(path: string): boolean {
  const database = connect(path);
  try {
    withPatience(database, 0, () => database.exec("BEGIN IMMEDIATE; ROLLBACK"));
    return false;
  } catch (error) {
    if (!isBusy(error)) throw error;
    return true;
  } finally {
    database.close();
  }
}
