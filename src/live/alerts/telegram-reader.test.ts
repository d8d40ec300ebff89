import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";

import { DAY_MS } from "../../core/bar-interval.ts";
import { CHAT_TOKEN, ChatServer } from "../../testing/chat-server.ts";
import { TELEGRAM_GROUP, TELEGRAM_SUPERGROUP } from "../../testing/telegram-updates.ts";
import { telegramBot } from "./chat-services.ts";
import type { BotIdentity, ReadProblem, TelegramMessage } from "./telegram-reader.ts";
import { TelegramReader } from "./telegram-reader.ts";

const until = (check: () => unknown): Promise<unknown> => vi.waitFor(check, { timeout: 20_000, interval: 5 });

async function openChats(): Promise<ChatServer> {
  const server = await ChatServer.open();
  onTestFinished(() => server.close());
  for (const [name, value] of Object.entries(server.env)) vi.stubEnv(name, value);
  return server;
}

/** Its pauses are noted, and take a millisecond. */
function read() {
  const messages: TelegramMessage[] = [];
  const problems: (ReadProblem | undefined)[] = [];
  const pauses: number[] = [];
  const listening = Promise.withResolvers<BotIdentity>();
  const moves: string[] = [];
  const end = new AbortController();
  const running = new TelegramReader(telegramBot(), {
    onMessage: (message) => Promise.resolve(void messages.push(message)),
    onListening: listening.resolve,
    onMoved: (note) => moves.push(note),
    onProblem: (problem) => problems.push(problem),
    pause: (ms) => sleep(1, void pauses.push(ms)),
    signal: end.signal,
  }).run();
  const stop = (): Promise<void> => {
    end.abort();
    return running;
  };
  onTestFinished(stop);
  const texts = (): string[] => messages.map(({ text }) => text);
  return { messages, moves, texts, problems, pauses, listening: listening.promise, stop };
}

test("tells a backlog of several pages from what comes later, and confirms both", async () => {
  const { telegram } = await openChats();
  for (let number = 0; number < 250; number++) telegram.type(`old ${number}`);
  const { messages, listening } = read();
  await listening;
  telegram.type("/new", { user: 7, chat: -10042 });
  await until(() => expect([messages.length, telegram.waiting]).toEqual([251, 0]));
  expect(messages.filter(({ isBacklog }) => !isBacklog)).toMatchObject([
    { text: "/new", user: 7, chat: -10042, isPrivate: false, bot: "Desk_bot" },
  ]);
});

test("leaves out what is edited, forwarded, no text, or not written by a person", async () => {
  const { telegram } = await openChats();
  telegram.type("edited", { kind: "edited_message" });
  telegram.type("forwarded", { fields: { forward_origin: { type: "user", date: 1 } } });
  telegram.type("inline", { fields: { via_bot: { id: 9 } } });
  telegram.type("photo", { fields: { text: undefined, caption: "/flatten" } });
  telegram.type("typed");
  const { texts, listening } = read();
  await listening;
  expect(texts()).toEqual(["typed"]);
});

test("tells of privacy mode, and takes no message in a chat's name for a user's", async () => {
  const { telegram } = await openChats();
  telegram.hasWrittenLast = false;
  telegram.type("/pause", { chat: TELEGRAM_GROUP });
  telegram.type("/pause@desk_bot", { chat: TELEGRAM_GROUP, isAnonymous: true });
  telegram.type("/close@desk_bot", { chat: TELEGRAM_GROUP, fields: { sender_chat: { id: -7 } } });
  const { messages, listening } = read();
  expect(await listening).toEqual({ name: "Desk_bot", isInPrivacyMode: true });
  expect(messages.map(({ text, user }) => [text, user])).toEqual([
    ["/pause@desk_bot", undefined],
    ["/close@desk_bot", undefined],
  ]);
});

test.each([
  { configured: TELEGRAM_GROUP, followed: TELEGRAM_SUPERGROUP, notes: 1 },
  { configured: -10042, followed: -10042, notes: 0 },
  { configured: 42, followed: 42, notes: 0 },
])("a group's new id leads from chat $configured to $followed", async ({ configured, followed, notes }) => {
  const { telegram } = await openChats();
  vi.stubEnv("TELEGRAM_CHAT_ID", String(configured));
  telegram.upgradeGroup();
  telegram.type("/late", { chat: -5, fields: { migrate_from_chat_id: TELEGRAM_GROUP } });
  const { moves, listening } = read();
  await listening;
  expect([telegramBot().chatId, moves.length]).toEqual([String(followed), notes]);
});

test("hands on an update once, however often it comes", async () => {
  const { telegram } = await openChats();
  const { texts, listening } = read();
  await listening;
  telegram.repeats = true;
  telegram.type("/pause");
  const { polls } = telegram;
  await until(() => expect(telegram.polls).toBeGreaterThan(polls + 3));
  expect(texts()).toEqual(["/pause"]);
});

test("still hears after a quiet week, when the updates get lower numbers", async () => {
  const { telegram } = await openChats();
  const { messages, texts } = read();
  telegram.type("before");
  await until(() => expect([texts(), telegram.isPolled]).toEqual([["before"], true]));
  telegram.timeOut();
  await until(() => expect(telegram.isPolled).toBe(true));
  telegram.aheadMs = 8 * DAY_MS;
  telegram.type("after");
  await until(() => expect(texts()).toEqual(["before", "after"]));
  expect(messages[1].update).toBeLessThan(messages[0].update);
});

test("outlasts an outage with growing pauses, and gives a message's age by Telegram's clock", async () => {
  const server = await openChats();
  server.telegram.aheadMs = -DAY_MS;
  const { messages, problems, pauses, listening } = read();
  await listening;
  server.state = "down";
  server.telegram.timeOut();
  await until(() => expect(pauses).toContain(60_000));
  server.telegram.type("late");
  server.telegram.aheadMs += 3_600_000;
  server.state = "up";
  await until(() => expect(problems).toMatchObject([{ isConflict: false }, undefined]));
  expect(problems[0]?.text).toContain("502");
  expect(pauses.filter((ms) => ms >= 1_000).slice(0, 3)).toEqual([1_000, 2_000, 4_000]);
  expect(Math.round((messages[0].readMs - messages[0].sentMs) / 60_000)).toBe(60);
});

test("asks again for an answer that came while the machine slept", async () => {
  const { telegram } = await openChats();
  const { messages } = read();
  await until(() => expect(telegram.isPolled).toBe(true));
  // Telegram answers at once, and this machine wakes an hour later. By then Telegram's clock has moved on too.
  telegram.type("/pause");
  const realNow = Date.now;
  vi.spyOn(Date, "now").mockImplementation(() => realNow() + 3_600_000);
  telegram.aheadMs = -3_600_000;
  const answer = telegram.answer.bind(telegram);
  vi.spyOn(telegram, "answer").mockImplementation((...args) => {
    telegram.aheadMs = 0;
    return answer(...args);
  });
  onTestFinished(() => void vi.restoreAllMocks());
  await until(() => expect(messages).toHaveLength(1));
  expect(Math.round((messages[0].readMs - messages[0].sentMs) / 60_000)).toBe(60);
});

test("two readers of one bot each say so once, and the one that is left hears again", async () => {
  const server = await openChats();
  const first = read();
  const second = read();
  await until(() => expect(server.refused.filter((status) => status === 409).length).toBeGreaterThan(10));
  expect([first.problems, second.problems]).toMatchObject([[{ isConflict: true }], [{ isConflict: true }]]);
  expect(first.problems[0]?.text).toMatch(/bot of its own .*terminated by other getUpdates/);
  await second.stop();
  server.telegram.type("/status");
  await until(() => expect(first.texts()).toEqual(["/status"]));
  // The other reader may only be pausing, so the warning stays for a while.
  await until(() => expect(server.telegram.waiting).toBe(0));
  expect(first.problems).toHaveLength(1);
});

test("names a webhook that takes the messages, and a wrong token without showing it", async () => {
  const { telegram } = await openChats();
  telegram.hasWebhook = true;
  const hooked = read();
  vi.stubEnv("TELEGRAM_BOT_TOKEN", `4711:${CHAT_TOKEN}x`);
  const mistyped = read();
  await until(() => expect([...hooked.problems, ...mistyped.problems]).toHaveLength(2));
  expect(hooked.problems[0]?.text).toContain("webhook is active");
  expect(mistyped.problems[0]?.text).toMatch(/404.*check TELEGRAM_BOT_TOKEN/);
  expect(mistyped.problems[0]?.text).not.toContain(CHAT_TOKEN);
});
