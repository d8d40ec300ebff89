import type { ChildProcess } from "node:child_process";
import { execFileSync, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { requestDesk } from "../../src/live/control/control-socket.ts";
import { DeskFolder } from "../../src/live/desk/desk-folder.ts";
import type { DeskStatus } from "../../src/live/desk/desk-status.ts";
import { readHeartbeat } from "../../src/live/desk/heartbeat.ts";
import type { ChatServer } from "../../src/testing/chat-server.ts";
import type { TestAccount } from "../../src/testing/test-exchange.ts";

const LAUNCHER = fileURLToPath(new URL("../../bin/tradeswarm.js", import.meta.url));

export interface LiveOptions {
  /** Of the strategy. */
  readonly name: string;
  /** Its working directory. */
  readonly path: string;
  /** What follows `tradeswarm live`. */
  readonly line: string;
  readonly account: TestAccount;
  readonly chats: ChatServer;
  readonly onOutput: (text: string) => void;
}

/** `tradeswarm live` with the processes that it starts, and what can happen to them. */
export class LiveCommand {
  readonly options: LiveOptions;
  readonly #folder: DeskFolder;
  #running: { readonly child: ChildProcess; readonly ended: Promise<unknown> } | undefined;
  #bootEnv: Record<string, string> = {};

  constructor(options: LiveOptions) {
    this.options = options;
    this.#folder = new DeskFolder(join(options.path, "desk"));
    mkdirSync(options.path, { recursive: true });
    this.write("package.json", '{ "type": "module" }');
  }

  get isRunning(): boolean {
    const { exitCode, signalCode } = this.#running?.child ?? {};
    return (exitCode ?? signalCode) === null;
  }

  /** The resident memory of each process, parents first. */
  get megabytes(): number[] {
    return this.#family().map(({ kilobytes }) => Math.round(kilobytes / 1_024));
  }

  start(): void {
    const child = this.#spawn(`live ${this.options.line} --confirm=${this.options.name} --no-dashboard`);
    this.#running = { child, ended: once(child, "close") };
  }

  /** Starts it as after a reboot, when the pids in its folder mean nothing. */
  boot(): void {
    this.rebootMachine();
    this.start();
  }

  /** All later commands run in another boot. */
  rebootMachine(): void {
    this.#bootEnv = { NODE_OPTIONS: `--import=${new URL("./other-boot.ts", import.meta.url).href}?${randomUUID()}` };
  }

  /** As in a power cut: the command dies with its trader and its watcher. */
  async crash(): Promise<void> {
    // Stopped first, it cannot start a process that the list lacks.
    this.#running?.child.kill("SIGSTOP");
    this.signal("SIGKILL", "all");
    await this.#running?.ended;
  }

  /** Ends it in order, as a service manager does. */
  async stop(): Promise<void> {
    this.#running?.child.kill("SIGTERM");
    await this.#running?.ended;
  }

  signal(signal: "SIGKILL" | "SIGSTOP" | "SIGCONT", whom: "all" | "trader"): void {
    const traderPid = readHeartbeat(this.#folder)?.pid;
    for (const { pid } of this.#family()) {
      try {
        if (whom === "all" || pid === traderPid) process.kill(pid, signal);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
      }
    }
  }

  /** Runs another command for this desk. @returns its exit code */
  async run(line: string): Promise<number | null> {
    const child = this.#spawn(line);
    await once(child, "close");
    return child.exitCode;
  }

  /** @returns undefined if the desk does not answer */
  async status(patienceMs: number): Promise<DeskStatus | undefined> {
    const answer = await requestDesk(this.#folder, { ask: "status" }, { patienceMs });
    return typeof answer === "string" || "problem" in answer ? undefined : answer.status;
  }

  /** The desk never reads half a file. */
  write(name: string, text: string): void {
    const { path } = this.options;
    writeFileSync(join(path, "part"), text);
    renameSync(join(path, "part"), join(path, name));
  }

  #spawn(line: string): ChildProcess {
    const { account, chats, path, onOutput } = this.options;
    const keys = { BINANCE_API_KEY: account.apiKey, BINANCE_API_SECRET: account.secret };
    const env = { ...process.env, ...chats.env, ...keys, ...this.#bootEnv, NO_COLOR: "1" };
    const child = spawn(process.execPath, [LAUNCHER, ...line.split(" "), "--desk", "./desk"], { cwd: path, env });
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (data: Buffer) => onOutput(String(data)));
    return child;
  }

  #family(): { readonly pid: number; readonly kilobytes: number }[] {
    if (!this.isRunning) return [];
    const table = execFileSync("ps", ["-A", "-o", "pid=,ppid=,rss="], { encoding: "utf8" });
    const rows = Array.from(table.matchAll(/(\d+) +(\d+) +(\d+)/g), ([, pid, parent, kilobytes]) => ({
      pid: Number(pid),
      parent: Number(parent),
      kilobytes: Number(kilobytes),
    }));
    const family = rows.filter(({ pid }) => pid === this.#running?.child.pid);
    for (const { pid } of family) family.push(...rows.filter(({ parent }) => parent === pid));
    return family;
  }
}
