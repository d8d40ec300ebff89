// The process that takes a desk's commands from Telegram. It ends when the desk does, after the command that it is at.
import { setTimeout as sleep } from "node:timers/promises";
import { chatTime } from "../../live/alerts/alert-message.ts";
import { AlertSender } from "../../live/alerts/alert-sender.ts";
import { telegramBot } from "../../live/alerts/chat-services.ts";
import type { ReadProblem } from "../../live/alerts/telegram-reader.ts";
import { TelegramReader } from "../../live/alerts/telegram-reader.ts";
import { DeskFolder } from "../../live/desk/desk-folder.ts";
import { avoidCompilerFault } from "../../loading/compiler-fault.ts";
import { ChatCommands } from "./chat-commands.ts";
import { CommandJournal } from "./command-journal.ts";
import { DeskRemote } from "./desk-remote.ts";
import { allowSlowHandshakes } from "../../store/handshake-time.ts";

avoidCompilerFault();
allowSlowHandshakes();

const DELIVERY_MS_MAX = 5_000;

export interface ListenerOptions {
  readonly folder: string;
  /** What the desk is called in the chat, such as `LIVE dip`. */
  readonly label: string;
  readonly user: number;
}

/** A line for the desk's log, or why commands cannot be read at the moment. */
export type ListenerMessage = { readonly log: string } | { readonly problem: string | null };

const { label, user, ...options } = JSON.parse(process.argv[2]) as ListenerOptions;
const folder = new DeskFolder(options.folder);
const bot = telegramBot();
const send = (message: ListenerMessage): void => void process.send?.(message, () => undefined);
const log = (text: string): void => send({ log: text });
// The answers have a queue of their own, so that they wait neither for a desk that hangs nor behind its notifications.
const sender = new AlertSender({ log, onOutcome: () => undefined });
const ended = new AbortController();
const { signal } = ended;

// A service manager signals all of a desk's processes, but a flatten must not be cut short.
process.on("SIGTERM", () => undefined);
process.on("disconnect", () => ended.abort());
if (!process.connected) ended.abort();

const commands = new ChatCommands({
  owner: { user, chat: () => Number(bot.chatId) },
  desk: new DeskRemote(folder, `Telegram user ${user}`),
  journal: new CommandJournal(folder, log),
  reply,
  log,
});
const reader = new TelegramReader(bot, {
  onMessage: (message) => commands.hear(message),
  onListening: (identity) => commands.greet(identity),
  onMoved: (note) => {
    log(`warning: ${note}`);
    void reply([note]);
  },
  onProblem,
  pause,
  signal,
});
await reader.run();
await sender.close();
process.exit();

async function reply([first, ...rest]: readonly string[]): Promise<void> {
  const delivered = Promise.withResolvers<void>();
  for (const text of [`${label}: ${first} (${chatTime(Date.now())})`, ...rest])
    sender.tell("telegram", { kind: "report", text, onDelivered: delivered.resolve });
  await Promise.race([delivered.promise, pause(DELIVERY_MS_MAX)]);
}

function pause(ms: number): Promise<void> {
  return sleep(ms, undefined, { signal }).catch(() => undefined);
}

function onProblem(problem: ReadProblem | undefined): void {
  send({ problem: problem?.text ?? null });
  log(problem === undefined ? "Telegram's commands are read again" : `warning: ${problem.text}`);
  if (problem?.isConflict === true) void reply([`warning: ${problem.text}`]);
}
