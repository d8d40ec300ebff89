// To start Python takes longer than a short backtest, and checks and sweeps make many. So on Linux the process that we
// start only imports our package and the large libraries, and forks a fresh copy of itself for each run. Elsewhere a fork
// is unsafe or missing. The other side is python/src/tradeswarm/strategy/forks.py.
import { viewOf } from "../code/kept-code.ts";
import { PipeChannel } from "./pipe-channel.ts";
import { ThreadChannel } from "./python-channel.ts";
import type { PythonChannel } from "./python-channel.ts";
import { sureImportsOf } from "./python-modules.ts";
import { pythonCommand } from "./python-process.ts";
import type { PythonCommand } from "./python-process.ts";

/** `import_ahead` turns the collector on again. */
const SERVE_RUNS = `import gc; gc.disable()
from tradeswarm.strategy.forks import serve_runs
serve_runs()`;
const SERVE_ONE_RUN = `from tradeswarm.strategy.forks import serve_one_run
serve_one_run()`;
/** A process waits this long for the next run. An older one could miss a package that was installed meanwhile. */
const SPARE_MS = 2_000;
/** Each member of a swarm needs one. */
const SPARES_MAX = 8;
/** A copy has a second to finish its files. */
const ENDING_MS = 1_500;

/** A process for one run. */
export interface RunProcess {
  readonly channel: PythonChannel;
  /** @param isIdle whether it is sound, and waits for a request */
  end(isIdle: boolean): void;
}

interface Spare {
  /** All that the process was started with. */
  readonly key: string;
  readonly channel: PipeChannel;
  readonly timer: NodeJS.Timeout | undefined;
}

/** What a process that runs one command after another has to remember. */
interface Later {
  /** Those that the running command has not ended yet. */
  readonly open: Set<RunProcess>;
  /** Without forks: how the last process was started, and one like it that waits for the next command. */
  last?: { readonly command: PythonCommand; readonly libraries: readonly string[] };
  ahead?: { readonly key: string; readonly channel: ThreadChannel } | undefined;
}

/** The oldest first. */
const spares = new Set<Spare>();
let later: Later | undefined;
/** A process that has begun to import its libraries, and has had no run yet. */
let early: Omit<Spare, "timer"> | undefined;

process.once("exit", () => {
  for (const spare of spares) take(spare).close(ENDING_MS);
});

/** Lets Python import a strategy's libraries while this process loads the engine. Whatever is wrong shows at the run. */
export function startPythonEarly(path: string): void {
  if (process.platform !== "linux") return;
  try {
    const libraries = sureImportsOf(path);
    const command = pythonCommand(path, process.env, SERVE_RUNS);
    const channel = PipeChannel.open(command);
    channel?.send(JSON.stringify({ libraries }));
    early = channel && { key: keyOf(command), channel };
  } catch {
    // The file cannot be read, or a variable is wrong.
  }
}

export function processFor(path: string): RunProcess {
  const libraries = librariesOf(path);
  const forking =
    process.platform === "linux" ? forkingProcess(pythonCommand(path, process.env, SERVE_RUNS)) : undefined;
  const started = forking ?? singleProcess(pythonCommand(path, process.env, SERVE_ONE_RUN), libraries);
  started.channel.send(JSON.stringify({ path: viewOf(path).original, folder: process.cwd(), libraries }));
  let hasEnded = false;
  const run: RunProcess = {
    channel: started.channel,
    end: (isIdle) => {
      later?.open.delete(run);
      if (!hasEnded) started.end(isIdle);
      hasEnded = true;
    },
  };
  later?.open.add(run);
  return run;
}

/** Spare processes then wait without a time limit. The caller must end this process once packages have changed. */
export function keepSparesForLater(): void {
  later = { open: new Set() };
}

/** Ends the runs that a failed command has left. Without forks, the next command's process starts now. */
export function betweenCommands(): void {
  if (later === undefined) return;
  for (const run of later.open) run.end(true);
  if (later.last === undefined || later.ahead !== undefined) return;
  const { command, libraries } = later.last;
  const channel = new ThreadChannel({ ...command, folder: process.cwd() });
  channel.send(JSON.stringify({ libraries }));
  later.ahead = { key: keyOf(command), channel };
}

/** A file that cannot be read is reported when Python loads it. */
function librariesOf(path: string): string[] {
  try {
    return sureImportsOf(path);
  } catch {
    return [];
  }
}

function forkingProcess(command: PythonCommand): RunProcess | undefined {
  const key = keyOf(command);
  const channel = takeEarly(key) ?? reused(key) ?? PipeChannel.open(command);
  return channel && { channel, end: (isIdle) => (isIdle ? keep(key, channel) : channel.close()) };
}

function singleProcess(command: PythonCommand, libraries: readonly string[]): RunProcess {
  const ahead = later?.ahead;
  if (later !== undefined) Object.assign(later, { last: { command, libraries }, ahead: undefined });
  const channel = ahead?.key === keyOf(command) ? ahead.channel : new ThreadChannel(command);
  if (channel !== ahead?.channel) ahead?.channel.close();
  return { channel, end: () => channel.close() };
}

/** The order names the strategy, so one process serves any file. Relative folders in PYTHONPATH are fixed at its start. */
function keyOf({ program, env }: PythonCommand): string {
  return JSON.stringify([program, env, process.cwd()]);
}

function keep(key: string, channel: PipeChannel): void {
  const [oldest] = spares;
  if (spares.size === SPARES_MAX) take(oldest).close();
  channel.send(JSON.stringify({ kind: "close" }));
  const timer = later === undefined ? setTimeout(() => take(spare).close(), SPARE_MS).unref() : undefined;
  const spare = { key, channel, timer };
  spares.add(spare);
}

function takeEarly(key: string): PipeChannel | undefined {
  if (early?.key !== key) return undefined;
  const { channel } = early;
  early = undefined;
  return channel;
}

function reused(key: string): PipeChannel | undefined {
  for (const spare of [...spares].toReversed()) {
    const channel = take(spare);
    if (spare.key === key && isReady(channel) && isAlive(channel)) return channel;
    channel.close();
  }
  return undefined;
}

/** Waits for the last run's copy to end. What it prints meanwhile belongs to no run. */
function isReady(channel: PipeChannel): boolean {
  const untilMs = performance.now() + ENDING_MS;
  while (performance.now() < untilMs) {
    const message = channel.receive();
    if (typeof message === "string") return (JSON.parse(message) as { isReady?: boolean }).isReady === true;
  }
  return false;
}

/** It may have been killed since it said that it was ready. */
function isAlive(channel: PipeChannel): boolean {
  channel.send("{}");
  return isReady(channel);
}

function take(spare: Spare): PipeChannel {
  spares.delete(spare);
  clearTimeout(spare.timer);
  return spare.channel;
}
