import type { ChildProcess } from "node:child_process";
import { fork } from "node:child_process";
import { extname } from "node:path";
import { UserError } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";
import { telegramBot } from "../../live/alerts/chat-services.ts";
import { smallHeapFlags } from "../../live/desk/small-processes.ts";
import type { DeskSpec } from "../../world/scenario/desk-schema.ts";
import type { ListenerMessage, ListenerOptions } from "./commands-main.ts";

const MAIN = new URL(`commands-main${extname(import.meta.filename)}`, import.meta.url);
const ENDED = "the process that reads Telegram's commands has ended: none is heard until the desk's next start";

/** Takes Telegram's commands in a child process, so that a flood costs the desk nothing, and a flatten works while it hangs. */
export class ChatListener implements Disposable {
  /** Why commands cannot be read at the moment. */
  problems: readonly string[] = [];
  readonly #child: ChildProcess;
  #isClosed = false;

  constructor(options: ListenerOptions, log: (text: string) => void) {
    // A desk that hangs is killed with its process group, perhaps in the middle of a flatten. So the child gets its own.
    this.#child = fork(MAIN, [JSON.stringify(options)], {
      execArgv: smallHeapFlags(),
      stdio: "ignore",
      detached: true,
    });
    this.#child.on("message", (message: ListenerMessage) => {
      if ("log" in message) log(printable(message.log));
      else this.problems = message.problem === null ? [] : [printable(message.problem)];
    });
    const onEnd = (): void => {
      if (this.#isClosed) return;
      this.problems = [ENDED];
      log(`warning: ${ENDED}`);
    };
    this.#child.on("exit", onEnd).on("error", onEnd);
  }

  /** The child ends by itself, since it may still be flattening the desk at its venues. */
  [Symbol.dispose](): void {
    this.#isClosed = true;
    if (this.#child.connected) this.#child.disconnect();
    this.#child.unref();
  }
}

/** The line of a desk's terms that says who may send commands, if anybody may. */
export function listenerTerms({ monitor: { telegramUser } }: DeskSpec): string[] {
  return telegramUser === undefined
    ? []
    : [`Telegram user ${telegramUser} may send /status, /pause, /close and /flatten`];
}

/** @throws {UserError} unless the user that a desk names could be heard in its chat */
export function checkListeners(desks: readonly DeskSpec[]): void {
  const listening = desks.filter(({ monitor }) => monitor.telegramUser !== undefined);
  if (listening.length === 0) return;
  if (listening.length > 1)
    throw new UserError(
      `${listening.map(({ name }) => name).join(" and ")} would take commands from one Telegram bot, which allows one reader: give telegramUser to one desk only`,
    );
  const { notify = [], telegramUser } = listening[0].monitor;
  if (!notify.includes("telegram"))
    throw new UserError("commands from Telegram need its notifications: add --notify telegram");
  const { chatId } = telegramBot();
  if (chatId.startsWith("@"))
    throw new UserError(`TELEGRAM_CHAT_ID: commands need the number of a private chat or a group, found ${chatId}`);
  const isPrivate = !chatId.startsWith("-");
  if (isPrivate && Number(chatId) !== telegramUser)
    throw new UserError(
      `Telegram user ${telegramUser} cannot write in TELEGRAM_CHAT_ID, which is the private chat of user ${chatId}: expected the same number for both`,
    );
}
