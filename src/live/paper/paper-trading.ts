import { randomBytes } from "node:crypto";
import { join, relative } from "node:path";
import { ExitCode } from "../../core/errors.ts";
import { linkDeskReports } from "../../results/report/desk-links.ts";
import type { Silence } from "../control/control-socket.ts";
import { requestDesk } from "../control/control-socket.ts";
import type { DeskFolder } from "../desk/desk-folder.ts";
import type { DeskStatus } from "../desk/desk-status.ts";
import { readHeartbeat } from "../desk/heartbeat.ts";
import { keyOf } from "../session/handshake.ts";
import type { Address } from "../session/open-session.ts";
import { type SupervisedOptions, SupervisedProcess } from "./supervised-process.ts";

/** Where desks have their accounts. */
export type DeskAccounts =
  /** In a market that is started for them, and is recorded below `runs`. */
  | { readonly kind: "simulated"; readonly runs: string }
  /** On paper at exchanges, with the folder of their run. */
  | { readonly kind: "paper"; readonly run: string }
  /** Those of one desk at exchanges, with more options of `live`. */
  | {
      readonly kind: "live";
      readonly args: readonly string[];
      readonly takesOver?: boolean | undefined;
      /** Whether it has a watcher already. */
      readonly isWatched?: boolean | undefined;
    };

export interface PaperTradingOptions {
  /** The scenario's file, and the desks that it has. */
  readonly scenario: string;
  /** The value of `--terms`, for the market and the desks. */
  readonly terms: string;
  readonly desks: readonly {
    readonly name: string;
    readonly folder: DeskFolder;
    readonly isNew: boolean;
    readonly onGivenUp: (text: string) => Promise<void>;
  }[];
  readonly accounts: DeskAccounts;
  /** Where the first desk serves its metrics; each further one does at the next port. */
  readonly metrics: Address | undefined;
  /** The same for their dashboards; any free ports by default. */
  readonly dashboard?: Address | undefined;
  /** The time of day when the market begins, for all of them; the scenario's if left out. */
  readonly startsAt: string | undefined;
  /** Arguments that name the recording, for the market and the desks. */
  readonly dataArgs: readonly string[];
  /** More options of `live`. */
  readonly deskArgs: readonly string[];
  /** Whether each desk has a second process. Whichever of the two comes first trades, and the other follows it. */
  readonly hasStandby?: boolean | undefined;
  readonly keepsAll?: boolean | undefined;
  readonly log: (text: string) => void;
  /** Gets the lines of the desks in place of `log`. */
  readonly passOn?: SupervisedOptions["passOn"];
}

/** What the market process reports to its parent: where it listens, and the folder of its run. */
export interface OpenedMarket extends Address {
  readonly run: string;
}

/** Why a desk's status is unavailable. */
export type Quiet = "starts" | "ends" | Silence;

export interface PaperDesk {
  readonly name: string;
  readonly status: DeskStatus | Quiet;
}

/** How often a desk that does not answer is waited for. */
const PATIENCE_MS = 400;

/** A market, its desks and a watcher for each, all in processes of their own, on this machine. */
export class PaperTrading {
  readonly #options: PaperTradingOptions;
  readonly #market: SupervisedProcess;
  readonly #secret = randomBytes(16).toString("hex");
  #desks: readonly SupervisedProcess[] = [];
  #watchers: readonly SupervisedProcess[] = [];
  #open: (market: OpenedMarket) => void = () => undefined;
  /** Desks that have reported their status, and whether they have been asked to end. */
  readonly #received = new Set<string>();
  #isEnding = false;
  #reports: readonly string[] = [];
  /** Options of both the market and the desks. */
  readonly #common: readonly string[];

  constructor(options: PaperTradingOptions) {
    this.#options = options;
    const { scenario, terms, accounts, startsAt, dataArgs, log } = options;
    const runs = accounts.kind === "simulated" ? accounts.runs : "";
    this.#common = ["--terms", terms, ...(startsAt === undefined ? [] : ["--start", startsAt]), ...dataArgs];
    const codeArgs = ["--code-of", options.desks[0].folder.path];
    this.#market = new SupervisedProcess({
      name: "market",
      args: ["serve", scenario, "--listen", "127.0.0.1:0", "--runs", runs, "--quiet", ...codeArgs, ...this.#common],
      env: { TRADESWARM_SECRET: this.#secret },
      // Another market would know nothing of what the desks have in this one.
      restarts: false,
      log,
      onMessage: (message) => this.#open(message as OpenedMarket),
    });
  }

  /** Final reports of the market and the desks. */
  get outputs(): readonly string[] {
    return [
      // The last lines name each desk's report.
      ...this.#desks.map(({ output }) => (this.#reports.length > 0 ? output.replace(/^report {8}.*\n/m, "") : output)),
      this.#market.output,
      ...this.#reports.map((path) => `results       ${relative(".", path)}`),
    ];
  }

  /** Runs until the signal or the end of the market, or without one of the desks. @returns its exit code */
  async run(signal: AbortSignal): Promise<number> {
    const opened = new Promise<OpenedMarket>((resolve) => (this.#open = resolve));
    const { accounts } = this.#options;
    const market = accounts.kind === "simulated" ? this.#market.run() : undefined;
    const run = accounts.kind === "paper" ? accounts.run : "";
    const address = await (market === undefined ? { run } : Promise.race([opened, market]));
    if (typeof address === "number") return address;
    this.#prepareDesks(address);
    const desks = Promise.all(this.#desks.map((desk) => desk.run()));
    const running = Promise.all([desks, ...this.#watchers.map((watcher) => watcher.run())]);
    const ended = market ?? desks.then((codes) => Math.max(...codes));
    const interrupted = new Promise<void>((resolve) => {
      if (signal.aborted) resolve();
      signal.addEventListener("abort", () => resolve(), { once: true });
    });
    await Promise.race([ended, interrupted]);
    this.#isEnding = true;
    // Desks first: they need the market to cancel what rests there, and must not be mistaken for hung.
    await Promise.all(this.#watchers.map((watcher) => watcher.stop()));
    await Promise.all(this.#desks.map((desk) => desk.stop()));
    await this.#market.stop();
    await running;
    if (accounts.kind !== "live")
      this.#reports = linkDeskReports(
        address.run,
        this.#options.desks.map(({ name }) => name),
      );
    return (await desks).includes(ExitCode.inconclusive) ? ExitCode.inconclusive : ended;
  }

  /** How each desk stands. */
  statuses(): Promise<readonly PaperDesk[]> {
    return Promise.all(
      (this.#desks.length === 0 ? [] : this.#options.desks).map(async ({ name, folder }) => {
        const answer = await requestDesk(folder, { ask: "status" }, { patienceMs: PATIENCE_MS });
        if (typeof answer === "string") return { name, status: this.#whyQuiet(name, answer) };
        if ("problem" in answer) return { name, status: this.#whyQuiet(name, "hangs") };
        this.#received.add(name);
        return { name, status: answer.status };
      }),
    );
  }

  /** A desk that starts or ends is busy with that, and no reason to worry. */
  #whyQuiet(name: string, silence: Silence): Quiet {
    if (this.#isEnding) return "ends";
    return this.#received.has(name) ? silence : "starts";
  }

  #prepareDesks({ host, port, run }: Partial<Address> & Pick<OpenedMarket, "run">): void {
    const { scenario, desks, accounts, deskArgs, hasStandby = false, metrics, dashboard, log, passOn } = this.#options;
    this.#desks = desks.flatMap(({ name, folder, isNew, onGivenUp }, desk) => {
      const args = ["live", scenario, `--confirm=${name}`, "--desk", folder.path, ...this.#common, ...deskArgs];
      if (accounts.kind === "live") args.push("--watched", ...accounts.args);
      else args.push("--paper", "--results", join(run, "desks", name));
      if (host !== undefined) args.push("--venue", `${host}:${port}`);
      if (this.#options.keepsAll === true) args.push("--keep-all");
      // Port 0 is any that is free, for each of them.
      if (metrics !== undefined) args.push("--metrics", `${metrics.host}:${metrics.port && metrics.port + desk}`);
      if (dashboard !== undefined) args.push("--port", `${dashboard.host}:${dashboard.port && dashboard.port + desk}`);
      const env = { TRADESWARM_KEY: keyOf(this.#secret, name) };
      if (hasStandby) args.push("--standby");
      const names = hasStandby ? [`${name} A`, `${name} B`] : [name];
      const takesOver = accounts.kind === "live" && accounts.takesOver === true;
      // A first start that fails has a wrong address or the like. A take-over is done only once, and only if it is asked for.
      const isTrial = accounts.kind === "live" && !hasStandby && (isNew || takesOver);
      const lastBeatMs = readHeartbeat(folder)?.atMs;
      const restarts = (): boolean => !isTrial || readHeartbeat(folder)?.atMs !== lastBeatMs;
      const firstArgs = takesOver ? ["--take-over"] : [];
      return names.map(
        (each) => new SupervisedProcess({ name: each, args, firstArgs, env, restarts, folder, log, passOn, onGivenUp }),
      );
    });
    if (accounts.kind === "live" && accounts.isWatched === true) return;
    this.#watchers = desks.map(
      ({ name, folder, onGivenUp }) =>
        new SupervisedProcess({
          name: `watcher of ${name}`,
          args: ["watch", "--desk", folder.path, "--ends-process"],
          env: {},
          restarts: true,
          folder,
          onGivenUp,
          log,
        }),
    );
  }
}
