import type { ChildProcess } from "node:child_process";
import { fork } from "node:child_process";
import { join } from "node:path";

/** What the program is to do, as a shell would start it. */
export interface CommandLine {
  readonly args: readonly string[];
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  /** Written to stdout and stderr at the end, behind the exit code on stderr. */
  readonly mark: string;
}

export interface Output {
  /** Exit code, or the signal that ended the process. */
  readonly code: number | string | null;
  readonly stdout: string;
  readonly stderr: string;
}

const HOST = join(import.meta.dirname, "command-host.ts");

/**
 * Runs command lines one after another in one process, because loading the program takes longer than most of them. A
 * command that ends the process is answered with how it ended, and the next one gets a new process.
 */
export class WarmProgram {
  #host: ChildProcess | undefined;
  #last: Promise<unknown> = Promise.resolve();
  #commands = 0;

  run(command: Omit<CommandLine, "mark">): Promise<Output> {
    const output = this.#last.then(() => this.#runNow({ ...command, mark: `\0end of ${++this.#commands}\0` }));
    this.#last = output.catch(() => undefined);
    return output;
  }

  #runNow(command: CommandLine): Promise<Output> {
    const host = (this.#host ??= startHost());
    const { promise, resolve, reject } = Promise.withResolvers<Output>();
    let [stdout, stderr] = ["", ""];
    const look = (): void => {
      // A run may end during a handler in Python, whose printing then follows the mark.
      const end = stderr.indexOf(command.mark);
      if (!stdout.endsWith(command.mark) || end < 0) return;
      const [, said, code] = /^([^]*?)(\d+)$/.exec(stderr.slice(0, end)) ?? [];
      resolve({ code: Number(code), stdout: stdout.slice(0, -command.mark.length), stderr: said });
    };
    const onStdout = (text: string): void => {
      stdout += text;
      look();
    };
    const onStderr = (text: string): void => {
      stderr += text;
      look();
    };
    const onClose = (code: number | null, signal: string | null): void => {
      this.#host = undefined;
      resolve({ code: code ?? signal, stdout, stderr });
    };
    host.stdout?.on("data", onStdout);
    host.stderr?.on("data", onStderr);
    host.once("close", onClose).once("error", reject);
    host.send(command);
    return promise.finally(() => {
      host.stdout?.off("data", onStdout);
      host.stderr?.off("data", onStderr);
      host.off("close", onClose).off("error", reject);
    });
  }
}

function startHost(): ChildProcess {
  const host = fork(HOST, { execArgv: [], stdio: ["pipe", "pipe", "pipe", "ipc"] });
  host.stdout?.setEncoding("utf8");
  host.stderr?.setEncoding("utf8");
  return host;
}
