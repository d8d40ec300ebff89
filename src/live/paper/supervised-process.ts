import { spawn } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { ExitCode } from "../../core/errors.ts";
import { RestartBudget } from "./restart-budget.ts";
import type { DeskFolder } from "../desk/desk-folder.ts";
import { hasLostFolder, OWNER } from "../desk/folder-owner.ts";
import { smallHeapEnvironment, smallHeapFlags } from "../desk/small-processes.ts";

/** How long a process that was asked to end may take: a desk waits for its venues. */
const ENDED_MS = 10_000;
/** Far more than a final report. The rest is what agents have logged. */
const OUTPUT_CHARS_MAX = 1 << 20;

export interface SupervisedOptions {
  /** For people. */
  readonly name: string;
  /** Of `tradeswarm`. */
  readonly args: readonly string[];
  /** More of them, for its first start alone. */
  readonly firstArgs?: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Whether it is started again when it fails. */
  readonly restarts: boolean | (() => boolean);
  readonly log: (text: string) => void;
  /** Takes each line of its stderr in place of `log`, and returns the line's message. Its stdout is then this process's. */
  readonly passOn?: ((line: string) => string) | undefined;
  /** The folder that it works for. It is not started again once another command has that. */
  readonly folder?: DeskFolder;
  /** Receives why it is not started again. */
  readonly onGivenUp?: (text: string) => Promise<void>;
  /** Receives its IPC messages. */
  readonly onMessage?: (message: unknown) => void;
}

/**
 * Another process of this program, which is kept running. It has a process group of its own, so that Ctrl-C on the
 * terminal reaches only the supervisor; when the supervisor is gone, it ends by itself.
 */
export class SupervisedProcess {
  /** The latest of what it has written to stdout since its last start. */
  output = "";
  readonly #options: SupervisedOptions;
  readonly #budget = new RestartBudget();
  readonly #stop = new AbortController();
  #lastError = "";
  #child: ChildProcess | undefined;

  constructor(options: SupervisedOptions) {
    this.#options = options;
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  /** Runs until it is stopped, ends well, or is given up. @returns the last exit code */
  async run(): Promise<number> {
    const { name, restarts, folder, log, onGivenUp } = this.#options;
    for (let { firstArgs = [] } = this.#options; ; firstArgs = []) {
      this.#budget.onStart(performance.now());
      const [code, signal] = await this.#start(firstArgs);
      // It was stopped before it could listen to signals.
      if (this.#stop.signal.aborted && signal === "SIGINT") return ExitCode.interrupted;
      if (this.#stop.signal.aborted || code === ExitCode.ok || code === ExitCode.inconclusive)
        return code ?? ExitCode.failed;
      if (folder !== undefined && hasLostFolder(folder)) {
        log(`${name} ends here, because another command has taken ${folder.path}`);
        return ExitCode.failed;
      }
      const what = signal === null ? `ended with code ${code}` : `was ended by ${signal}`;
      // What is wrong with the command line will be wrong the next time.
      const mayRestart = typeof restarts === "boolean" ? restarts : restarts();
      const pauseMs = mayRestart && code !== ExitCode.usage ? this.#budget.onFailure(performance.now()) : undefined;
      if (pauseMs === undefined) {
        const text = `${name} ${what}, and is not started again`;
        log(text);
        await onGivenUp?.(`${text}. ${this.#lastError}`.trim());
        return code ?? ExitCode.failed;
      }
      log(`${name} ${what}; it is started again`);
      await sleep(pauseMs, undefined, { signal: this.#stop.signal }).catch(() => undefined);
      if (this.#stop.signal.aborted) return code ?? ExitCode.failed;
    }
  }

  /** Asks it to end, and sees to it that it does. */
  async stop(): Promise<void> {
    this.#stop.abort();
    const child = this.#child;
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    const ended = once(child, "close");
    // A suspended process must be continued to receive the signal.
    child.kill("SIGCONT");
    child.kill("SIGINT");
    const late = sleep(ENDED_MS, "late", { ref: false });
    if ((await Promise.race([ended, late])) !== "late") return;
    this.#options.log(`${this.#options.name} does not end, and is killed`);
    child.kill("SIGKILL");
    await ended;
  }

  /** Passes the older half on as messages when there is too much. */
  #keep(text: string): void {
    this.output += text;
    if (this.output.length <= OUTPUT_CHARS_MAX) return;
    const { name, log } = this.#options;
    const half = this.output.length - OUTPUT_CHARS_MAX / 2;
    const end = this.output.lastIndexOf("\n", half) + 1 || half;
    for (const line of this.output.slice(0, end).replace(/\n$/, "").split("\n")) log(`${name}: ${line}`);
    this.output = this.output.slice(end);
  }

  async #start(firstArgs: readonly string[]): Promise<[code: number | null, signal: NodeJS.Signals | null]> {
    const { name, args, env, log, passOn, onMessage } = this.#options;
    // A market is busy all the time.
    const isSmall = args[0] !== "serve";
    const child = spawn(
      process.execPath,
      [...(isSmall ? smallHeapFlags() : []), process.argv[1], ...args, ...firstArgs],
      {
        detached: true,
        // Its lines become records of this process.
        env: {
          ...(isSmall ? smallHeapEnvironment() : process.env),
          ...env,
          ...(passOn === undefined && { TRADESWARM_LOG: "text" }),
          TRADESWARM_OWNER: OWNER,
        },
        stdio: ["ignore", passOn === undefined ? "pipe" : "inherit", "pipe", "ipc"],
      },
    );
    this.#child = child;
    this.output = "";
    this.#lastError = "";
    if (onMessage !== undefined) child.on("message", onMessage);
    child.stdout?.setEncoding("utf8").on("data", (text: string) => this.#keep(text));
    if (child.stderr !== null)
      createInterface(child.stderr).on("line", (line) => {
        if (passOn === undefined) log(`${name}: ${line}`);
        const message = passOn?.(line) ?? line;
        if (message.startsWith("error: ")) this.#lastError = message;
      });
    return (await once(child, "close")) as [number | null, NodeJS.Signals | null];
  }
}
