import { spawn } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";

import { afterAll } from "vitest";

import type { Output } from "./warm-program.ts";
import { WarmProgram } from "./warm-program.ts";

export const ROOT = join(import.meta.dirname, "..", "..");
const LAUNCHER = join(ROOT, "bin", "tradeswarm.js");
/** A line of progress comes when two seconds are over: on a machine that stands still, behind anything. */
const PROGRESS = /^ {2}.* \(\d+ s\)\n/gm;

/** For all files that a worker runs. */
const program = new WarmProgram();

/** A command that is under way. */
export interface Started {
  readonly child: ChildProcess;
  /** Without progress on stderr. */
  readonly ended: Promise<Output>;
  /** Waits until the command has printed this on stderr. @throws {Error} when it ends before */
  waitForLog(text: string): Promise<void>;
  /** Waits until something on stderr looks like this. @returns the match @throws {Error} when it ends before */
  finds(pattern: RegExp): Promise<RegExpExecArray>;
  /** Types a line. */
  type(line: string): void;
}

interface WorkplaceOptions {
  /** The program that `start` runs, by default the checkout's. */
  readonly launcher?: string;
  /** For a test that runs beside others: the file's workplace, which holds the new one and clears it with itself. */
  readonly within?: Workplace;
}

/** A folder of its own in which commands run, removed after the tests of the file. */
export class Workplace {
  readonly path: string;
  /** Variables that only the commands of this place get. */
  readonly env: NodeJS.ProcessEnv = {};
  readonly #children: ChildProcess[];
  readonly #launcher: string;

  constructor({ launcher = LAUNCHER, within }: WorkplaceOptions = {}) {
    this.path = mkdtempSync(within?.file("test-") ?? join(tmpdir(), "tradeswarm-e2e-"));
    this.#children = within === undefined ? [] : within.#children;
    this.#launcher = launcher;
    if (within !== undefined) return;
    afterAll(async () => {
      // A test that fails in the middle leaves behind what would run on for ever.
      for (const child of this.#children) child.kill("SIGKILL");
      // A supervised command outlives its launcher for a moment, and may still be writing.
      await rm(this.path, { recursive: true, force: true, maxRetries: 10 });
    });
  }

  file(name: string): string {
    return join(this.path, name);
  }

  write(name: string, text: string | Uint8Array): string {
    mkdirSync(dirname(this.file(name)), { recursive: true });
    writeFileSync(this.file(name), text);
    return name;
  }

  /** Starts the command in a process of its own and leaves it running. */
  start(...args: readonly string[]): Started {
    const child = spawn(process.execPath, [this.#launcher, ...args], {
      cwd: this.path,
      env: { ...plainEnvironment(), ...this.env },
      stdio: ["pipe", "pipe", "pipe"],
    });
    this.#children.push(child);
    let [stdout, stderr] = ["", ""];
    child.stdout.setEncoding("utf8").on("data", (text: string) => (stdout += text));
    child.stderr.setEncoding("utf8").on("data", (text: string) => (stderr += text));
    const ended = new Promise<Output>((resolve, reject) => {
      child.on("error", reject);
      child.on("close", (code, signal) => resolve(withoutProgress({ code: code ?? signal, stdout, stderr })));
    });
    const waitFor = async <Found>(what: string, look: () => Found | null): Promise<Found> => {
      for (;;) {
        const found = look();
        if (found !== null) return found;
        if (child.stderr.readableEnded) throw new Error(`${args.join(" ")} never printed ${what}, but: ${stderr}`);
        const listeners = new AbortController();
        const { signal } = listeners;
        await Promise.race([once(child.stderr, "data", { signal }), once(child.stderr, "end", { signal })]);
        listeners.abort();
      }
    };
    const waitForLog = (text: string): Promise<void> => waitFor(text, () => (stderr.includes(text) ? undefined : null));
    const finds = (pattern: RegExp): Promise<RegExpExecArray> => waitFor(pattern.source, () => pattern.exec(stderr));
    const type = (line: string): void => void child.stdin.write(`${line}\n`);
    return { child, ended, waitForLog, finds, type };
  }

  /** Runs the command to its end, in a process that has run others. */
  async run(...args: readonly string[]): Promise<Output> {
    return withoutProgress(await program.run({ args, cwd: this.path, env: { ...plainEnvironment(), ...this.env } }));
  }

  /** Runs the command with `--json`; it must end well, with one JSON value on stdout. */
  async json(...args: readonly string[]): Promise<Record<string, unknown>> {
    const { code, stdout, stderr } = await this.run(...args, "--json");
    if (code !== 0) throw new Error(`${args.join(" ")} ended with ${code}: ${stderr}`);
    return JSON.parse(stdout) as Record<string, unknown>;
  }
}

/** Colours and settings of the terminal that runs the tests must not matter. */
function plainEnvironment(): NodeJS.ProcessEnv {
  const { FORCE_COLOR: _force, NO_COLOR: _none, ...env } = process.env;
  return env;
}

function withoutProgress(output: Output): Output {
  return { ...output, stderr: output.stderr.replaceAll(PROGRESS, "") };
}
