import { z } from "zod";

export const TELEGRAM_OWNER = 42;
/** A group that holds the bot, and its id once it has become a supergroup. */
export const TELEGRAM_GROUP = -4001;
export const TELEGRAM_SUPERGROUP = -1_000_000_004_001;
/** Who an anonymous administrator's messages seem to come from. */
const ANONYMOUS_BOT = { id: 1_087_968_824, is_bot: true, first_name: "Group" };
const BOT = { id: 4711, is_bot: true, first_name: "Desk", username: "Desk_bot" };
const KEPT_MS = 24 * 3_600_000;
const QUIET_WEEK_MS = 7 * KEPT_MS;

const getUpdates = z.strictObject({
  offset: z.int().optional(),
  limit: z.int().min(1).max(100).default(100),
  timeout: z.int().min(0).default(0),
  allowed_updates: z.array(z.string()).optional(),
});

export type TelegramAnswer = readonly [status: number, body: object];

interface Update {
  readonly id: number;
  readonly kind: string;
  readonly message: { readonly date: number };
}

export interface Typing {
  readonly user?: number;
  /** Negative for a group. The user's private chat if left out. */
  readonly chat?: number;
  readonly kind?: "message" | "edited_message";
  /** Whether an administrator writes in the group's name. */
  readonly isAnonymous?: boolean;
  /** Further fields of the message, such as `forward_origin`. */
  readonly fields?: object;
}

/**
 * What people write to a bot, as `getUpdates` hands it out: https://core.telegram.org/bots/api#getupdates. An update stays for
 * a day, until a higher offset confirms it. A new poll ends the one that waits with a 409.
 */
export class TelegramUpdates {
  /** How far Telegram's clock is ahead of this machine's. */
  aheadMs = 0;
  hasWebhook = false;
  /** Whether offsets confirm nothing, so that every update comes again. */
  repeats = false;
  /** It is on for a new bot: https://core.telegram.org/bots/features#privacy-mode */
  isInPrivacyMode = true;
  /** Whether no other bot has written in the group since this one. */
  hasWrittenLast = true;
  isUpgraded = false;
  polls = 0;
  #updates: Update[] = [];
  #allowed: readonly string[] = [];
  #nextId = 700_000;
  #lastMs = Date.now();
  #messages = 0;
  #endPoll: ((conflict?: TelegramAnswer) => void) | undefined;

  get nowMs(): number {
    return Date.now() + this.aheadMs;
  }

  /** The updates that no reader has confirmed. */
  get waiting(): number {
    return this.#updates.length;
  }

  get isPolled(): boolean {
    return this.#endPoll !== undefined;
  }

  type(text: string, typing: Typing = {}): void {
    const { user = TELEGRAM_OWNER, chat = user, isAnonymous = false, fields } = typing;
    if (chat < 0 && this.isInPrivacyMode && !this.#isMeantForBot(text)) return;
    const sender = isAnonymous && { from: ANONYMOUS_BOT, sender_chat: { id: chat } };
    this.#add({ ...typing, fields: { text, ...sender, ...fields } });
  }

  /** Makes the group a supergroup. Telegram says so in both, and from then on refuses messages to the old id. */
  upgradeGroup(): void {
    this.isUpgraded = true;
    this.#add({ chat: TELEGRAM_GROUP, fields: { migrate_to_chat_id: TELEGRAM_SUPERGROUP } });
    this.#add({ chat: TELEGRAM_SUPERGROUP, fields: { migrate_from_chat_id: TELEGRAM_GROUP } });
  }

  #isMeantForBot(text: string): boolean {
    const [command, addressee] = /^\/\w+(?:@(\w+))?/.exec(text) ?? [];
    if (command === undefined) return false;
    return addressee === undefined ? this.hasWrittenLast : addressee.toLowerCase() === BOT.username.toLowerCase();
  }

  #add({ user = TELEGRAM_OWNER, chat = user, kind = "message", fields }: Typing): void {
    if (this.#allowed.length > 0 && !this.#allowed.includes(kind)) return;
    // After a week without updates the next id is random, so it may be a lower one.
    if (this.nowMs - this.#lastMs > QUIET_WEEK_MS) this.#nextId -= 100_000;
    this.#lastMs = this.nowMs;
    const message = {
      message_id: ++this.#messages,
      from: { id: user, is_bot: false, first_name: "Somebody" },
      chat: { id: chat, type: chat > 0 ? "private" : chat === TELEGRAM_GROUP ? "group" : "supergroup" },
      date: Math.floor(this.nowMs / 1_000),
      ...fields,
    };
    this.#updates.push({ id: this.#nextId++, kind, message });
    // What is typed in one turn comes in one answer.
    queueMicrotask(() => this.#endPoll?.());
  }

  /** Ends the poll that waits, as its timeout would. */
  timeOut(): void {
    this.#endPoll?.();
  }

  /** @param gone comes when the client hangs up @returns undefined for another method */
  async answer(method: string, body: unknown, gone: AbortSignal): Promise<TelegramAnswer | undefined> {
    if (method === "getMe")
      return [200, { ok: true, result: { ...BOT, can_read_all_group_messages: !this.isInPrivacyMode } }];
    if (method !== "getUpdates") return undefined;
    this.polls++;
    const { data: request } = getUpdates.safeParse(body);
    if (request === undefined) return refusal(400, "Bad Request: wrong parameters");
    if (this.hasWebhook) return refusal(409, "Conflict: can't use getUpdates method while webhook is active");
    this.#endPoll?.(
      refusal(409, "Conflict: terminated by other getUpdates request; make sure that only one bot instance is running"),
    );
    this.#allowed = request.allowed_updates ?? this.#allowed;
    const offset = this.repeats ? 0 : (request.offset ?? 0);
    const due = (): Update[] =>
      this.#updates.filter(({ id, message }) => id >= offset && this.nowMs - message.date * 1_000 < KEPT_MS);
    this.#updates = due();
    const conflict = this.#updates.length === 0 && request.timeout > 0 && (await this.#wait(request.timeout, gone));
    if (conflict) return conflict;
    const result = due()
      .slice(0, request.limit)
      .map(({ id, kind, message }) => ({ update_id: id, [kind]: message }));
    return [200, { ok: true, result }];
  }

  #wait(seconds: number, gone: AbortSignal): Promise<TelegramAnswer | undefined> {
    return new Promise((resolve) => {
      const end = (conflict?: TelegramAnswer): void => {
        clearTimeout(timer);
        if (this.#endPoll === end) this.#endPoll = undefined;
        resolve(conflict);
      };
      const timer = setTimeout(end, seconds * 1_000);
      gone.addEventListener("abort", () => end());
      this.#endPoll = end;
    });
  }
}

function refusal(status: number, description: string): TelegramAnswer {
  return [status, { ok: false, error_code: status, description }];
}
