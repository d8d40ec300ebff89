// What `paper` and `live` do once their checks are over. It runs for months, so it imports as little as it can.
import { spawnSync } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { ExitCode } from "../../core/errors.ts";
import type { ChatService } from "../../desk/monitor/escalation.ts";
import { DeskFolder } from "../../live/desk/desk-folder.ts";
import { hasLostFolder } from "../../live/desk/folder-owner.ts";
import { mayBeAlive, readHeartbeat } from "../../live/desk/heartbeat.ts";
import { PaperTrading, type PaperTradingOptions } from "../../live/paper/paper-trading.ts";
import { onInterrupt } from "../shell/interrupt.ts";
import { passOnLine } from "../shell/json-log.ts";
import { createTerminal } from "../shell/terminal.ts";
import { withDeskTitle } from "./desk-name.ts";
import { LiveScreen } from "./live-screen.ts";

/** All that is needed to keep a scenario's desks running. JSON can hold it. */
export interface Keeping {
  readonly trading: Omit<PaperTradingOptions, "desks" | "log" | "passOn">;
  readonly desks: readonly {
    readonly name: string;
    readonly folder: string;
    readonly isNew: boolean;
    readonly chats: readonly ChatService[];
  }[];
  /** The head of the screen. */
  readonly title: string;
  /** By which people know the only desk. */
  readonly deskTitle: string | undefined;
  readonly quiet: boolean;
  /** Whether the desk's output is this command's, as it comes, in place of a screen. */
  readonly passesOutput: boolean;
  /** Left out for a rehearsal. */
  readonly ending: Ending | undefined;
}

export interface Ending {
  /** Whether the first desk is halted at its exchanges, if it has died for good. */
  readonly haltsIfDead: boolean;
  /** The command to suggest, for a strategy's file. */
  readonly next: readonly string[] | undefined;
}

const LOOK_MS = 500;

/** Runs the desks, their watchers and their market, and shows them until the end. @returns the exit code */
export async function keepDesks(keeping: Keeping): Promise<number> {
  const code = await runAndShow(keeping);
  const { ending, desks } = keeping;
  if (ending === undefined) return code;
  const folders = desks.map(({ folder }) => new DeskFolder(folder));
  if (folders.some((folder) => hasLostFolder(folder))) return ExitCode.failed;
  const beat = readHeartbeat(folders[0]);
  // The watcher ends with this command, and so cannot see to a desk that has died for good.
  if (ending.haltsIfDead && beat?.state === "trading" && !mayBeAlive(beat)) await halt(folders[0]);
  if (ending.next !== undefined && (code === ExitCode.ok || code === ExitCode.interrupted))
    (await import("./after-trading.ts")).suggestNext(ending.next, folders[0], createTerminal(keeping));
  return code;
}

/** If the program was replaced or rebuilt since the start, its files no longer fit this process, but they do fit a new one. */
async function halt(folder: DeskFolder): Promise<void> {
  const loaded = await import("./dead-desk.ts").catch(() => undefined);
  if (loaded !== undefined) return loaded.haltDeadDesk(folder);
  spawnSync(process.execPath, [process.argv[1], "kill", "--desk", folder.path], { stdio: ["ignore", 2, 2] });
}

async function runAndShow(keeping: Keeping): Promise<number> {
  const { desks, title, deskTitle, quiet, passesOutput } = keeping;
  const screen = new LiveScreen({ title, deskTitle, isQuiet: quiet });
  const titled = (text: string): string => withDeskTitle(text, { name: desks[0].name, title: deskTitle });
  const trading = new PaperTrading({
    ...keeping.trading,
    desks: desks.map(({ name, folder, isNew, chats }) => ({
      name,
      folder: new DeskFolder(folder),
      isNew,
      onGivenUp: async (text: string): Promise<void> => {
        if (chats.length === 0) return;
        const loaded = await import("../../live/alerts/chat-notices.ts").catch(() => undefined);
        if (loaded === undefined) return screen.log("no chat is told, since the program's files have changed");
        await using notices = new loaded.ChatNotices(chats, (line) => screen.log(line));
        notices.tell(`critical: ${titled(text)}`);
      },
    })),
    log: (text) => screen.log(titled(text)),
    passOn: passesOutput ? passOnLine : undefined,
  });
  const interrupt = onInterrupt();
  const over = new AbortController();
  const shown = passesOutput ? undefined : show(trading, screen, over.signal);
  const isSimulated = keeping.trading.accounts.kind === "simulated";
  interrupt.signal.addEventListener(
    "abort",
    () =>
      screen.log(
        isSimulated ? "ending: everything is canceled" : "ending: positions and stops are kept for the next start",
      ),
    { once: true },
  );
  try {
    return await trading.run(interrupt.signal);
  } finally {
    over.abort();
    await shown;
    screen.close();
    interrupt.release();
    for (const output of trading.outputs) if (output !== "") createTerminal(keeping).out(output.trimEnd());
  }
}

async function show(trading: PaperTrading, screen: LiveScreen, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    if (screen.isDue) screen.show(await trading.statuses());
    // The end interrupts the pause, which is no error.
    await sleep(LOOK_MS, undefined, { signal }).catch(() => undefined);
  }
}
