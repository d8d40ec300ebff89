// To start Python takes longer than a short backtest, and checks and sweeps make many. So on Linux the process that we
// start only imports our package, and forks a fresh copy of itself for each run. Elsewhere a fork is unsafe or missing.
import { PipeChannel } from "./pipe-channel.ts";
import { ThreadChannel } from "./python-channel.ts";
import type { PythonChannel } from "./python-channel.ts";
import { pythonCommand } from "./python-process.ts";

const SERVE_RUNS = `from tradeswarm.strategy.forks import serve_runs
serve_runs(sys.argv.pop(1))`;
/** A process waits this long for the next run. An older one could miss a package that was installed meanwhile. */
const SPARE_MS = 2_000;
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
  readonly timer: NodeJS.Timeout;
}

let spare: Spare | undefined;

process.once("exit", () => takeSpare()?.channel.close(ENDING_MS));

export function processFor(path: string): RunProcess {
  const command = pythonCommand(path, process.env, SERVE_RUNS);
  const key = JSON.stringify([command, process.cwd()]);
  const forking = process.platform === "linux" ? (reused(key) ?? PipeChannel.open(command)) : undefined;
  if (forking !== undefined)
    return { channel: forking, end: (isIdle) => (isIdle ? keep(key, forking) : forking.close()) };
  const channel = new ThreadChannel(pythonCommand(path));
  return { channel, end: () => channel.close() };
}

function keep(key: string, channel: PipeChannel): void {
  takeSpare()?.channel.close();
  channel.send(JSON.stringify({ kind: "close" }));
  const timer = setTimeout(() => takeSpare()?.channel.close(), SPARE_MS).unref();
  spare = { key, channel, timer };
}

function reused(key: string): PipeChannel | undefined {
  const found = takeSpare();
  if (found?.key === key && isReady(found.channel)) return found.channel;
  found?.channel.close();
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

function takeSpare(): Spare | undefined {
  const taken = spare;
  spare = undefined;
  clearTimeout(taken?.timer);
  return taken;
}
