import { fork, type ChildProcess } from "node:child_process";
import { extname, join } from "node:path";
import { UserError } from "../../core/errors.ts";
import { shellQuoted } from "../../core/shell-quote.ts";
import type { ListedRun, Update } from "../../runs/dashboard/protocol.ts";
import type { RunStatus } from "../../runs/dashboard/state.ts";
import { readText } from "../../live/desk/desk-folder.ts";
import { Access, secretIn } from "../access.ts";
import { emptySnapshot } from "../recorded-source.ts";
import type { DashboardSource, ProjectRuns } from "../source.ts";
import { deskOf, isRunning } from "./describe-run.ts";
import { findRuns } from "./find-runs.ts";
import { KnownRuns } from "./known-runs.ts";
import type { RunAnswer, RunRequest } from "./run-main.ts";

const MAIN = new URL(`run-main${extname(import.meta.filename)}`, import.meta.url);
/** Opening one more closes the one that was opened longest ago. */
const OPEN_MAX = 6;

/** The list of a project's runs. Each is opened in a process of its own, because that executes its agents. */
export class ProjectSource implements DashboardSource, ProjectRuns, Disposable {
  readonly events = 0;
  readonly project: ProjectRuns = this;
  readonly status: DashboardSource["status"];
  readonly #roots: readonly string[];
  readonly #options: Omit<RunRequest, "folder">;
  readonly #known = new KnownRuns();
  readonly #open = new Map<string, { readonly child: ChildProcess; readonly url: Promise<string> }>();

  constructor(roots: readonly string[], options: Omit<RunRequest, "folder">) {
    this.#roots = roots;
    this.#options = options;
    this.status = { phase: "ended", folder: "", pace: null, can: ["list"], problems: [] };
  }

  update(status: RunStatus): Update {
    return emptySnapshot(this.#options.runs, status);
  }

  list(): Promise<ListedRun[]> {
    return this.#known.describe(findRuns(this.#roots));
  }

  listed(folder: string | null): string {
    if (folder !== null && findRuns(this.#roots).includes(folder)) return folder;
    throw new UserError(
      `run: expected a run below ${this.#roots.join(" or ")}, found ${folder}. If it was moved or deleted, reload the list.`,
    );
  }

  async open(asked: string | null): Promise<string> {
    const folder = this.listed(asked);
    if (isRunning(folder)) return deskAddress(deskOf(folder));
    const opened = this.#open.get(folder) ?? this.#start(folder);
    this.#open.delete(folder);
    this.#open.set(folder, opened);
    for (const { child } of [...this.#open.values()].slice(0, -OPEN_MAX)) child.kill();
    return opened.url;
  }

  [Symbol.dispose](): void {
    for (const { child } of this.#open.values()) child.kill();
  }

  #start(folder: string): { child: ChildProcess; url: Promise<string> } {
    const child = fork(MAIN, [JSON.stringify({ ...this.#options, folder })], { execArgv: [], stdio: "ignore" });
    const url = new Promise<string>((resolve, reject) => {
      const fail = (problem: string): void => {
        if (this.#open.get(folder)?.child === child) this.#open.delete(folder);
        child.kill();
        reject(new UserError(problem));
      };
      child.on("message", (answer: RunAnswer) => ("url" in answer ? resolve(answer.url) : fail(answer.error)));
      for (const event of ["error", "exit"])
        child.on(event, () =>
          fail(`${folder} could not be opened: see why with tradeswarm dashboard ${shellQuoted(folder)}`),
        );
    });
    return { child, url };
  }
}

/** A running desk serves its own dashboard. */
function deskAddress(folder: string): string {
  const port = Number(readText(join(folder, "dashboard-port")));
  if (!(port > 0)) throw new UserError(`${folder} runs without a dashboard`);
  return new Access({ address: "127.0.0.1", family: "IPv4", port }, secretIn(folder)).url;
}
