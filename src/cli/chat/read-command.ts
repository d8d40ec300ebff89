import type { TelegramMessage } from "../../live/alerts/telegram-reader.ts";

/** What the owner has typed, such as `/close BTCUSDT`. */
export interface TypedCommand {
  /** In small letters. */
  readonly name: string;
  readonly words: readonly string[];
}

/**
 * In a group, only a word with a slash is a command, and one such as `/pause@other_bot` is for another desk.
 * @returns undefined if the message is not meant for this bot
 */
export function readCommand({
  text,
  isPrivate,
  bot,
}: Pick<TelegramMessage, "text" | "isPrivate" | "bot">): TypedCommand | undefined {
  const [first, ...words] = text.trim().toLowerCase().split(/\s+/);
  if (!first.startsWith("/")) return isPrivate ? { name: first, words } : undefined;
  const [name, addressee = bot.toLowerCase()] = first.slice(1).split("@");
  return addressee === bot.toLowerCase() ? { name, words } : undefined;
}
