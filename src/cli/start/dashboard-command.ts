import { once } from "node:events";
import { ExitCode } from "../../core/errors.ts";
import type { DashboardAddress } from "../../dashboard/dashboard-server.ts";
import { DashboardServer } from "../../dashboard/dashboard-server.ts";
import { openRun } from "../../dashboard/open-run.ts";
import type { ArchiveOptions } from "../../dashboard/run-archive.ts";
import { onInterrupt } from "../shell/interrupt.ts";
import { createTerminal } from "../shell/terminal.ts";
import { shellWord } from "../shell/shell-word.ts";

export interface DashboardCommandOptions extends Omit<ArchiveOptions, "folder"> {
  readonly port?: DashboardAddress | undefined;
  /** Whether stdout is taken. */
  readonly json?: boolean | undefined;
}

/** `tradeswarm dashboard` @returns the exit code */
export async function listCommand(options: DashboardCommandOptions): Promise<number> {
  const terminal = createTerminal({});
  const { ProjectSource } = await import("../../dashboard/project/project-source.ts");
  const { DESKS } = await import("../operate/find-desk.ts");
  const { signal, release } = onInterrupt();
  try {
    using source = new ProjectSource([options.runs, DESKS, "results"], {
      ...options,
      host: options.port?.host ?? "127.0.0.1",
    });
    const server = await DashboardServer.open(source, options.port, options.runs);
    terminal.log("all runs and desks of this project, until Ctrl-C:");
    terminal.out(server.url);
    if (!signal.aborted) await once(signal, "abort");
    await server.close();
    return ExitCode.ok;
  } finally {
    release();
  }
}

/** For `backtest --dashboard`. A script must not hang, so off a terminal it takes `--port`. */
export async function showBacktest(
  run: string,
  { runs, port, json }: Pick<DashboardCommandOptions, "runs" | "port" | "json">,
): Promise<number> {
  if (port !== undefined || (process.stdout.isTTY && process.stdin.isTTY))
    return dashboardCommand(run, { runs, port, json });
  createTerminal({}).log(
    `note: this is no terminal, so the dashboard is not kept open: add --port 0, or run tradeswarm dashboard ${shellWord(run)}`,
  );
  return ExitCode.ok;
}

/** `tradeswarm dashboard <run>` @returns the exit code */
export async function dashboardCommand(run: string, options: DashboardCommandOptions): Promise<number> {
  const terminal = createTerminal({});
  const { signal, release } = onInterrupt();
  const over = new AbortController();
  try {
    const { source, loaded } = await openRun({ ...options, folder: run }, AbortSignal.any([signal, over.signal]));
    const server = await DashboardServer.open(source, options.port, options.runs);
    terminal.log(`the dashboard of ${source.status.folder}, until Ctrl-C:`);
    if (options.json === true) terminal.log(server.url);
    else terminal.out(server.url);
    await loaded;
    for (const problem of source.status.problems) terminal.log(`note: ${problem}`);
    if (!signal.aborted) await once(signal, "abort");
    await server.close();
    return ExitCode.ok;
  } finally {
    over.abort();
    release();
  }
}
