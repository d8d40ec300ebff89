import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, extname, join, resolve, sep } from "node:path";
import { sharedCompileCache } from "../../loading/compile-cache.ts";
import { assert } from "../../core/assert.ts";
import type { JobReply, JobRequest } from "./job-main.ts";
import type { Outcome, Task, Work } from "./work.ts";

const JOB_MAIN = join(import.meta.dirname, `job-main${extname(import.meta.url)}`);

type ReadBlob = (id: string) => Promise<Buffer>;

/** Runs the jobs of one parcel in a child process, so that no strategy can block or crash the worker. */
export class JobProcess {
  readonly parcel: string;
  /** When it last finished a job, or was seen to have a submitter. */
  wantedMs = performance.now();
  readonly #readBlob: ReadBlob;
  readonly #folder = realpathSync(mkdtempSync(join(tmpdir(), "tradeswarm-job-")));
  readonly #ended = new AbortController();
  #child: ChildProcess | undefined;

  constructor(parcel: string, readBlob: ReadBlob) {
    this.parcel = parcel;
    this.#readBlob = readBlob;
  }

  /** @throws {Error} if this machine cannot run the job; close the process then */
  async run(task: Task): Promise<Outcome> {
    const { signal } = this.#ended;
    const work = this.#child === undefined ? await this.#unpack() : undefined;
    signal.throwIfAborted();
    const child = (this.#child ??= this.#start());
    child.send({ task, work } satisfies JobRequest);
    const [reply] = (await once(child, "message", { signal }).finally(() => signal.throwIfAborted())) as [JobReply];
    if ("fault" in reply) throw new Error(reply.fault);
    this.wantedMs = performance.now();
    return reply;
  }

  close(): void {
    this.#ended.abort(new Error("nobody is waiting for the job"));
    this.#child?.kill("SIGKILL");
    rmSync(this.#folder, { recursive: true, force: true });
  }

  async #unpack(): Promise<Work> {
    const work = JSON.parse((await this.#readBlob(this.parcel)).toString()) as Work;
    for (const [name, chunks] of Object.entries(work.files)) {
      const path = join(this.#folder, name);
      assert(path.startsWith(this.#folder + sep), "a parcel's files stay in its folder");
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, "");
      for (const chunk of chunks) appendFileSync(path, await this.#readBlob(chunk));
      // The submitter has decided whether the last candle was finished.
      utimesSync(path, 0, 0);
    }
    // Node tells each file's module system from its syntax, and finds packages where the worker was started.
    writeFileSync(join(this.#folder, "package.json"), "{}");
    if (existsSync("node_modules"))
      symlinkSync(resolve("node_modules"), join(this.#folder, "node_modules"), "junction");
    return work;
  }

  #start(): ChildProcess {
    return fork(JOB_MAIN, [this.#folder], {
      serialization: "advanced",
      execArgv: ["--disable-warning=MODULE_TYPELESS_PACKAGE_JSON"],
      env: { ...process.env, NODE_COMPILE_CACHE: sharedCompileCache(), TRADESWARM_QUEUE_PASSWORD: undefined },
      stdio: ["ignore", "ignore", "inherit", "ipc"],
    })
      .on("error", (error) => this.#ended.abort(error))
      .on("exit", (code, signal) => this.#ended.abort(new Error(`its process ended with ${signal ?? `code ${code}`}`)));
  }
}
