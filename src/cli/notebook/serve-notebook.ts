// The engine's side of python/src/tradeswarm/kept_engine.py: one process runs a notebook's commands, one after another.
import { on } from "node:events";
import { extname, parse } from "node:path";
import { PassThrough, Writable } from "node:stream";
import { Worker } from "node:worker_threads";
import { saveCompiledCode, sharedCompileCache } from "../../loading/compile-cache.ts";
import { betweenCommands, keepSparesForLater } from "../../loading/python/spare-python.ts";
import { JOB_COUNTS } from "../../loading/watchdog/job-size.ts";
import { setWatchdog } from "../../loading/watchdog/watched-call.ts";
import { runCommandLine } from "../main.ts";
import { prepareProcess } from "../shell/prepare-process.ts";
import { Leftovers } from "./leftovers.ts";
import type { Command } from "./requests-thread.ts";

/** Begins a line of stderr that is meant for Python, and not for its user. */
const MARK = "\0tradeswarm\0";

/** Returns once Python has gone, or a command has left something that the next one could notice. */
export async function serveNotebook(): Promise<void> {
  prepareProcess();
  keepSparesForLater();
  const requests = new Worker(new URL(`./requests-thread${extname(import.meta.url)}`, import.meta.url), {
    execArgv: [],
    env: { NODE_COMPILE_CACHE: sharedCompileCache() },
  });
  const leftovers = new Leftovers();
  for await (const [request] of on(requests, "message") as AsyncIterable<[Command | null]>) {
    if (request === null) return;
    await tell({ hasBegun: true });
    const ending = await run(request);
    const isLast = await leftovers.exist();
    await tell({ ...ending, isLast });
    if (isLast) return;
    // An interrupted cell allows no exit.
    saveCompiledCode();
  }
}

async function run({ args, folder }: Command): Promise<{ code: number; output: string }> {
  const chunks: Buffer[] = [];
  const output = new Writable({
    write: (chunk: Buffer, _encoding, done): void => {
      chunks.push(chunk);
      done();
    },
  });
  // The real stdin carries Python's requests, which no command may read.
  Object.defineProperty(process, "stdin", { value: new PassThrough(), configurable: true });
  Object.defineProperty(process, "stdout", { value: output, configurable: true });
  process.chdir(folder);
  JOB_COUNTS.fill(0);
  setWatchdog("watching");
  const code = await runCommandLine(args);
  setWatchdog("resting");
  betweenCommands();
  // Windows cannot remove a folder while a process is in it.
  process.chdir(parse(folder).root);
  return { code, output: Buffer.concat(chunks).toString() };
}

function tell(news: object): Promise<unknown> {
  return new Promise((resolve) => process.stderr.write(`${MARK}${JSON.stringify(news)}\n`, resolve));
}
