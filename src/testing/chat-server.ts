import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text as readBody } from "node:stream/consumers";
import { z } from "zod";
import type { ChatService } from "../desk/monitor/escalation.ts";
import { CHAT_SERVICES } from "../desk/monitor/escalation.ts";
import { TELEGRAM_GROUP, TELEGRAM_SUPERGROUP, TelegramUpdates } from "./telegram-updates.ts";

export const CHAT_TOKEN = "s3cret-of_the-chat";
const BOT_PATH = `/bot4711:${CHAT_TOKEN}/`;
const PATHS = {
  telegram: `${BOT_PATH}sendMessage`,
  slack: `/services/T0/B0/${CHAT_TOKEN}`,
  discord: `/api/v10/webhooks/4711/${CHAT_TOKEN}?wait=true`,
};
/** Discord documents no figure, so this one can only be learned from the headers. */
const DISCORD_BUCKET = { limit: 5, ms: 7_500 };
/** Timers may fire a little early. */
const LEEWAY_MS = 20;

const text = (charsMax: number): z.ZodString =>
  z.string().refine((each) => each.trim() !== "" && each.length <= charsMax && each.isWellFormed());

/** What a reader sees. These also refuse a message in which the service would find a mention or markup. */
const SHOWN: Record<ChatService, z.ZodType<string>> = {
  telegram: z
    .strictObject({
      chat_id: z.enum(["42", "-10042", String(TELEGRAM_GROUP), String(TELEGRAM_SUPERGROUP)]),
      text: text(4_096),
      entities: z.tuple([z.strictObject({ type: z.enum(["code", "pre"]), offset: z.literal(0), length: z.int() })]),
      link_preview_options: z.strictObject({ is_disabled: z.literal(true) }),
    })
    .refine((body) => body.entities[0].length === body.text.length)
    .transform((body) => body.text),
  slack: z
    .object({ text: text(4_000).regex(/^([^<>&]|&(amp|lt|gt);)*$/), mrkdwn: z.literal(false) })
    .transform((body) => body.text.replaceAll("&lt;", "<").replaceAll("&gt;", ">").replaceAll("&amp;", "&")),
  discord: z
    .strictObject({
      content: text(2_000).regex(/^```\n((?!```).)*\n```$/s),
      allowed_mentions: z.strictObject({ parse: z.tuple([]) }),
      flags: z.literal(4),
    })
    .transform(({ content }) => content.slice(4, -4).replaceAll("\u200B", "")),
};

type Answer = readonly [status: number, body: object | string, headers?: Record<string, string>];

const UPGRADED: Answer = [
  400,
  {
    ok: false,
    error_code: 400,
    description: "Bad Request: group chat was upgraded to a supergroup chat",
    parameters: { migrate_to_chat_id: TELEGRAM_SUPERGROUP },
  },
];

/** Telegram, Slack and Discord on loopback, with the formats and limits that they document. */
export class ChatServer {
  /** The accepted messages. */
  readonly texts: Record<ChatService, string[]> = { telegram: [], slack: [], discord: [] };
  /** The statuses of all other answers. */
  readonly refused: number[] = [];
  /** What people write to the Telegram bot. */
  readonly telegram = new TelegramUpdates();
  /** The Telegram chat that `env` names. */
  chatId = 42;
  state: "up" | "down" | "silent" = "up";
  /** Until then every message gets a 429. */
  limitedUntilMs = 0;
  nowMs = (): number => performance.now();
  readonly #acceptedMs: Record<ChatService, number[]> = { telegram: [], slack: [], discord: [] };
  readonly #server = createServer((request, response) => {
    if (this.state === "silent") return;
    const gone = new AbortController();
    response.on("close", () => gone.abort());
    readBody(request)
      .then(async (sent) => {
        const [status, body, headers] = (await this.#read(request, sent, gone.signal)) ?? this.#answer(request, sent);
        if (status !== 200) this.refused.push(status);
        response.setHeader("date", new Date(this.telegram.nowMs).toUTCString());
        return response.writeHead(status, headers).end(typeof body === "string" ? body : JSON.stringify(body));
      })
      .catch(() => response.writeHead(400).end("invalid_payload"));
  });

  static async open(): Promise<ChatServer> {
    const chats = new ChatServer();
    await once(chats.#server.listen(0, "127.0.0.1"), "listening");
    return chats;
  }

  /** Points all three services at this server. */
  get env(): Record<string, string> {
    const origin = `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
    return {
      TELEGRAM_API_URL: origin,
      TELEGRAM_BOT_TOKEN: `4711:${CHAT_TOKEN}`,
      TELEGRAM_CHAT_ID: String(this.chatId),
      SLACK_WEBHOOK_URL: origin + PATHS.slack,
      DISCORD_WEBHOOK_URL: `${origin}/api/webhooks/4711/${CHAT_TOKEN}`,
    };
  }

  paragraphs(service: ChatService): string[] {
    return this.texts[service].flatMap((message) => message.split("\n\n"));
  }

  async close(): Promise<void> {
    this.#server.close().closeAllConnections();
    await once(this.#server, "close");
  }

  /** @returns undefined unless the request reads the bot's messages */
  async #read({ url = "" }: IncomingMessage, sent: string, gone: AbortSignal): Promise<Answer | undefined> {
    if (this.state === "down" || !url.startsWith(BOT_PATH)) return undefined;
    return this.telegram.answer(url.slice(BOT_PATH.length), JSON.parse(sent), gone);
  }

  #answer({ url, method, headers }: IncomingMessage, sent: string): Answer {
    if (this.state === "down") return [502, `<h1>Bad gateway</h1>\n${url}`];
    const service = CHAT_SERVICES.find((each) => PATHS[each] === url);
    if (service === undefined || method !== "POST") return [404, `no_service: ${url}`];
    const { data: shown } = SHOWN[service].safeParse(JSON.parse(sent));
    if (shown === undefined || headers["content-type"] !== "application/json") return [400, "invalid_payload"];
    if (this.telegram.isUpgraded && sent.includes(`"chat_id":"${TELEGRAM_GROUP}"`)) return UPGRADED;
    const isGroup = sent.includes('"chat_id":"-');
    const waitMs = Math.max(
      this.limitedUntilMs - this.nowMs(),
      this.#waitMs(service),
      isGroup ? this.#waitMs(service, { limit: 20, ms: 60_000 }) : 0,
    );
    if (waitMs > LEEWAY_MS) return tooMany(service, waitMs / 1_000);
    this.texts[service].push(shown);
    if (isGroup) this.telegram.hasWrittenLast = true;
    this.#acceptedMs[service].push(this.nowMs());
    if (service !== "discord") return [200, service === "slack" ? "ok" : { ok: true, result: { text: shown } }];
    const seconds = this.#waitMs(service) / 1_000;
    return [
      200,
      { id: "1" },
      { "x-ratelimit-remaining": seconds > 0 ? "0" : "1", "x-ratelimit-reset-after": `${seconds}` },
    ];
  }

  #waitMs(
    service: ChatService,
    { limit, ms } = service === "discord" ? DISCORD_BUCKET : { limit: 1, ms: 1_000 },
  ): number {
    return Math.max(0, (this.#acceptedMs[service].at(-limit) ?? -Infinity) + ms - this.nowMs());
  }
}

function tooMany(service: ChatService, seconds: number): Answer {
  if (service === "slack") return [429, "rate_limited", { "retry-after": `${Math.ceil(seconds)}` }];
  if (service === "discord")
    return [429, { message: "You are being rate limited.", retry_after: seconds, global: false }];
  return [
    429,
    { ok: false, error_code: 429, description: "Too Many Requests", parameters: { retry_after: Math.ceil(seconds) } },
  ];
}
