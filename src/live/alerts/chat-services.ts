import { z } from "zod";
import { UserError } from "../../core/errors.ts";
import type { ChatService } from "../../desk/monitor/escalation.ts";

/** How to post to one chat. */
export interface Chat {
  readonly url: string;
  /** The part of the URL that no log may show. */
  readonly secret: string;
  /** The settings to check if the service refuses a message. */
  readonly variables: string;
  /** Of escaped text, in UTF-16 units. */
  readonly charsMax: number;
  /** The least time between two messages. */
  readonly gapMs: number;
  readonly escape: (text: string) => string;
  readonly body: (escaped: string) => object;
  /** Follows a refusal that gives the chat's new address. @returns what to tell its people, if it was such a refusal */
  readonly followMove?: (refusal: string) => string | undefined;
}

const FENCE = "```";
const TOKEN_CHARS_MIN = 8;
const SUPPRESS_EMBEDS = 4;

const moveRefusal = z.object({ parameters: z.object({ migrate_to_chat_id: z.int() }) });
/** By bot and configured id: the ids of groups that have become supergroups. Each process learns them from Telegram. */
const movedGroups = new Map<string, number>();

/** Reads a chat's settings from the environment. @throws {UserError} that names the variable, but never its value */
export function chatOf(service: ChatService): Chat {
  return { telegram, slack, discord }[service]();
}

/** @throws {UserError} if a variable is missing or malformed */
export function checkChats(services: readonly ChatService[]): void {
  for (const service of services) chatOf(service);
}

/** A Telegram bot, and the chat that it writes to. */
export interface TelegramBot {
  readonly urlOf: (method: string) => string;
  /** The part of each URL that no log may show. */
  readonly secret: string;
  /** The configured one, or the id that Telegram has since given to that group. */
  readonly chatId: string;
  /**
   * Takes Telegram's word that a group has become a supergroup.
   * @returns what to tell its people; undefined unless it is the configured group
   */
  readonly followGroup: (move: GroupMove) => string | undefined;
}

/** A group's id before and after it has become a supergroup. */
export interface GroupMove {
  readonly from: number;
  readonly to: number;
}

/** @throws {UserError} if a variable is missing or malformed */
export function telegramBot(): TelegramBot {
  const token = setting("TELEGRAM_BOT_TOKEN", "the token from @BotFather, such as 123456:ABC-DEF", /^\d+:[\w-]+$/);
  const configured = setting("TELEGRAM_CHAT_ID", "the number of a chat, or @name of a channel", /^(-?\d+|@\w+)$/);
  const api = process.env["TELEGRAM_API_URL"]
    ? address("TELEGRAM_API_URL", "the URL of a Bot API server", /^/).href
    : "https://api.telegram.org";
  const urlOf = (method: string): string => `${api.replace(/\/$/, "")}/bot${token}/${method}`;
  const key = urlOf(configured);
  return {
    urlOf,
    secret: token.split(":")[1],
    get chatId() {
      return String(movedGroups.get(key) ?? configured);
    },
    followGroup: ({ from, to }) => {
      // Only a group moves, and only once.
      if (String(from) !== configured || from >= 0 || to >= 0 || to !== (movedGroups.get(key) ?? to)) return undefined;
      movedGroups.set(key, to);
      return `Telegram has made this group a supergroup with a new id, and tradeswarm follows it. Change TELEGRAM_CHAT_ID from ${from} to ${to}.`;
    },
  };
}

/** The Bot API's `sendMessage`: 4,096 characters, one message a second, and 20 a minute in a group. */
function telegram(): Chat {
  const bot = telegramBot();
  const { urlOf, secret, chatId } = bot;
  return {
    url: urlOf("sendMessage"),
    secret,
    variables: "TELEGRAM_BOT_TOKEN and TELEGRAM_CHAT_ID",
    charsMax: 4_096,
    gapMs: /^\d/.test(chatId) ? 1_000 : 3_000,
    escape: (text) => text,
    // Telegram finds mentions, commands and links even in plain text, but not inside code.
    body: (text) => ({
      chat_id: bot.chatId,
      text,
      entities: [{ type: "code", offset: 0, length: text.length }],
      link_preview_options: { is_disabled: true },
    }),
    followMove: (refusal) => {
      const { data } = moveRefusal.safeParse(jsonIn(refusal));
      return data && bot.followGroup({ from: Number(chatId), to: data.parameters.migrate_to_chat_id });
    },
  };
}

/** An incoming webhook: one message a second, which Slack splits beyond 4,000 characters. */
function slack(): Chat {
  const url = address("SLACK_WEBHOOK_URL", "a URL such as https://hooks.slack.com/services/T0/B0/TOKEN", /\/[^/]+$/);
  return {
    url: url.href,
    secret: tokenOf(url),
    variables: "SLACK_WEBHOOK_URL",
    charsMax: 4_000,
    gapMs: 1_000,
    escape: (text) => text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;"),
    body: (text) => ({ text, mrkdwn: false, parse: "none", unfurl_links: false, unfurl_media: false }),
  };
}

/** Execute Webhook: 2,000 characters. Each answer's headers state the rate limit. */
function discord(): Chat {
  const example = "a URL such as https://discord.com/api/webhooks/123/TOKEN";
  const url = address("DISCORD_WEBHOOK_URL", example, /\/webhooks\/\d+\/[^/]+$/);
  // Old versions of the API count `retry_after` in milliseconds.
  url.pathname = url.pathname.replace(/\/api(\/v\d+)?\/webhooks/, "/api/v10/webhooks");
  // Otherwise a message that Discord does not save gives no error.
  url.searchParams.set("wait", "true");
  return {
    url: url.href,
    secret: tokenOf(url),
    variables: "DISCORD_WEBHOOK_URL",
    charsMax: 2_000 - 2 * (FENCE.length + 1),
    gapMs: 1_000,
    // A space without width keeps backticks from closing the code block.
    escape: (text) => text.replaceAll("`", "`\u200B"),
    body: (text) => ({
      content: `${FENCE}\n${text}\n${FENCE}`,
      allowed_mentions: { parse: [] },
      flags: SUPPRESS_EMBEDS,
    }),
  };
}

/** @returns undefined unless a service's answer is JSON */
export function jsonIn(answer: string): unknown {
  try {
    return JSON.parse(answer);
  } catch {
    return undefined;
  }
}

function setting(variable: string, expected: string, form: Pick<RegExp, "test">): string {
  const value = process.env[variable]?.trim() ?? "";
  if (form.test(value)) return value;
  const problem = value === "" ? "is not set" : "is malformed";
  throw new UserError(`${variable} ${problem}: notifications need ${expected}; see docs/live/notifications.md`);
}

function address(variable: string, expected: string, path: RegExp): URL {
  const test = (value: string): boolean => {
    const url = URL.parse(value);
    return (
      url !== null && /^https?:$/.test(url.protocol) && url.username + url.password === "" && path.test(url.pathname)
    );
  };
  return new URL(setting(variable, expected, { test }));
}

function tokenOf({ pathname }: URL): string {
  const segment = pathname.slice(pathname.lastIndexOf("/") + 1);
  // A relay's path may end in a short word, which must not vanish from messages.
  return segment.length < TOKEN_CHARS_MIN ? pathname : segment;
}
