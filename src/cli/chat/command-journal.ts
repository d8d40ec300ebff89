import { appendFileSync } from "node:fs";
import { errorMessage } from "../../core/errors.ts";
import type { TelegramMessage } from "../../live/alerts/telegram-reader.ts";
import type { DeskFolder } from "../../live/desk/desk-folder.ts";
import { readText } from "../../live/desk/desk-folder.ts";

const FILE = "commands.ndjson";
const VERSION = 1;

/** Records a chat's commands in the desk's folder: one line before a command is carried out, and one with its answer. */
export class CommandJournal {
  readonly #path: string;
  readonly #log: (text: string) => void;

  constructor(folder: DeskFolder, log: (text: string) => void) {
    this.#path = folder.file(FILE);
    this.#log = log;
  }

  heard(message: TelegramMessage, command: string): void {
    this.#append({ ...identityOf(message), command, user: message.user, chat: message.chat });
  }

  hasHeard(message: TelegramMessage): boolean {
    const fields = JSON.stringify(identityOf(message)).slice(1, -1);
    try {
      return readText(this.#path)?.includes(fields) === true;
    } catch {
      return false;
    }
  }

  answered({ update }: TelegramMessage, answer: readonly string[]): void {
    this.#append({ update, answer });
  }

  /** A full disk must not keep a person from getting out. */
  #append(fields: object): void {
    const line = JSON.stringify({ version: VERSION, at: new Date().toISOString(), ...fields });
    try {
      appendFileSync(this.#path, `${line}\n`, { mode: 0o600, flush: true });
    } catch (error) {
      this.#log(`${this.#path} cannot be written (${errorMessage(error)}), so it lacks ${line}`);
    }
  }
}

/** Telegram may use an update's number again after a quiet week. */
function identityOf({ update, sentMs }: TelegramMessage): { readonly update: number; readonly sent: string } {
  return { update, sent: new Date(sentMs).toISOString() };
}
