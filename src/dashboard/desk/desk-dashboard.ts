import { fork } from "node:child_process";
import { extname, resolve } from "node:path";
import { errorText } from "../../core/errors.ts";
import type { SessionRecorder } from "../../runs/tapes/session-recorder.ts";
import { smallHeapFlags } from "../../live/desk/small-processes.ts";
import type { DashboardFeed } from "../../runs/dashboard/feed.ts";
import type { RunStatus } from "../../runs/dashboard/state.ts";
import type { ChartAnswer } from "./desk-charts.ts";
import type { DeskMessage } from "./desk-source.ts";
import type { DeskDashboardOptions, ServerMessage } from "./server-main.ts";

const MAIN = new URL(`server-main${extname(import.meta.filename)}`, import.meta.url);
const CLOSE_MS_MAX = 2_000;

/**
 * Serves a paper or live desk's dashboard from a child process, so that the kill switch works while the desk hangs.
 * @returns a function that closes it
 */
export function serveDesk(
  { feed, recorder }: { readonly feed: DashboardFeed; readonly recorder: SessionRecorder | undefined },
  options: DeskDashboardOptions,
  log: (text: string) => void,
): () => Promise<void> {
  const child = fork(MAIN, [JSON.stringify(options)], { execArgv: smallHeapFlags(), stdio: "ignore" });
  const ended = new Promise((end) => child.on("exit", end).on("error", end));
  child.on("exit", (code) => code && log("the dashboard has failed; the desk trades without"));
  child.on("message", (message: ServerMessage) => {
    if ("log" in message) return log(message.log);
    try {
      if ("query" in message) {
        child.send({ id: message.id, chart: feed.charts.chart(message.query) } satisfies ChartAnswer);
        return;
      }
      const tape = recorder?.written;
      const status: RunStatus = {
        phase: "running",
        // The page prints commands with it, which may be run anywhere.
        folder: resolve(options.folder),
        pace: 1,
        can: tape === undefined ? ["kill"] : ["kill", "seek"],
        problems: [],
        sentMs: Date.now(),
        eventsPerSecond: 0,
        memoryBytes: process.memoryUsage.rss(),
        commands: [],
      };
      child.send({ update: feed.update(status, message.after), tape } satisfies DeskMessage);
    } catch (error) {
      log(`the dashboard cannot be updated: ${errorText(error)}`);
    }
  });
  return async () => {
    if (child.connected) child.disconnect();
    // It may still be halting the desk at its venues, which must not be cut short.
    child.unref();
    let timer: NodeJS.Timeout | undefined;
    await Promise.race([ended, new Promise((end) => (timer = setTimeout(end, CLOSE_MS_MAX)))]);
    clearTimeout(timer);
  };
}
