// A reader's terminals: each line of the guide runs in a shell, in a folder where the package is installed.
import { spawn } from "node:child_process";
import { chmodSync, cpSync, mkdirSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { ROOT, Workplace } from "../e2e/command-line.ts";

export interface Command {
  readonly line: string;
  /** What it has written so far, to stdout and stderr. */
  readonly printed: () => string;
  readonly hasEnded: () => boolean;
  /** Its exit code, or the signal that ended it. */
  readonly ended: Promise<number | string | null>;
  /** Signals it with all that it has started, as a terminal does. */
  readonly signal: (signal: NodeJS.Signals) => void;
}

export class Terminal {
  readonly place: Workplace;
  readonly #env: NodeJS.ProcessEnv;
  readonly commands: Command[] = [];

  constructor(home: Workplace, env: NodeJS.ProcessEnv) {
    const place = new Workplace({ within: home });
    for (const folder of ["examples", "scenarios"]) cpSync(join(ROOT, folder), place.file(folder), { recursive: true });
    mkdirSync(place.file("node_modules"));
    symlinkSync(ROOT, place.file("node_modules/tradeswarm"));
    // The real npx would add its own start to each command.
    const npx = `#!/bin/sh\n[ "$1" = tradeswarm ] || exec "$@"\nshift\nexec node "${join(ROOT, "bin/tradeswarm.js")}" "$@"\n`;
    chmodSync(place.file(place.write(".bin/npx", npx)), 0o755);
    const { FORCE_COLOR: _force, ...inherited } = process.env;
    this.place = place;
    this.#env = {
      ...inherited,
      ...env,
      PATH: [place.file(".bin"), dirname(process.execPath), process.env["PATH"]].join(":"),
      TRADESWARM_ENGINE: ROOT,
      TRADESWARM_KEY_FILE: place.file(".keys"),
      MPLBACKEND: "Agg",
    };
  }

  start(line: string): Command {
    const child = spawn("bash", ["-o", "pipefail", "-c", line], {
      cwd: this.place.path,
      env: this.#env,
      stdio: ["ignore", "pipe", "pipe"],
      detached: true,
    });
    let printed = "";
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding("utf8").on("data", (text) => (printed += text));
    let hasEnded = false;
    const ended = new Promise<number | string | null>((resolve, reject) => {
      child.on("error", reject).on("close", (code, signal) => {
        hasEnded = true;
        resolve(code ?? signal);
      });
    });
    const signal = (name: NodeJS.Signals): void => {
      if (!hasEnded && child.pid !== undefined) process.kill(-child.pid, name);
    };
    const command = { line, printed: () => printed, hasEnded: () => hasEnded, ended, signal };
    this.commands.push(command);
    return command;
  }

  /** Ends what a failed test has left running. */
  async close(): Promise<void> {
    for (const command of this.commands) command.signal("SIGTERM");
    await Promise.all(this.commands.map(({ ended }) => ended));
  }
}
