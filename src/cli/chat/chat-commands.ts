import { randomInt } from "node:crypto";
import { fullName } from "../../agents/market-name.ts";
import { errorText } from "../../core/errors.ts";
import { joinedPair } from "../../core/symbol-spelling.ts";
import { chatTime } from "../../live/alerts/alert-message.ts";
import type { BotIdentity, TelegramMessage } from "../../live/alerts/telegram-reader.ts";
import type { DeskStatus } from "../../live/desk/desk-status.ts";
import type { HoldingStatus } from "../../live/desk/holdings-status.ts";
import { chatStatus, flattenLines, positionLines, positionsOf } from "./chat-status.ts";
import type { CommandJournal } from "./command-journal.ts";
import type { DeskRemote } from "./desk-remote.ts";
import type { TypedCommand } from "./read-command.ts";
import { readCommand } from "./read-command.ts";

/** A command that took longer to arrive is ignored, since prices and positions have moved on. */
const AGE_MS_MAX = 60_000;
const CONFIRM_MS_MAX = 60_000;
const STRANGER_LOG_MS = 3_600_000;
/** Anybody in a group may be able to write in a channel's name, and must not fill the chat with the answers. */
const ANONYMOUS_ANSWER_MS = 60_000;
const HELD_MAX = 20;
const NAMES: ReadonlySet<string> = new Set(["status", "pause", "close", "flatten", "confirm", "resume"]);
/** One of `NAMES` as a word of a sentence, and not as a part of a path. */
const COMMAND_IN_TEXT = new RegExp(String.raw`(?<!\S)/(?:${[...NAMES].join("|")})(?=[.,:]?(?!\S))`, "g");
const HELP = [
  "/status shows the profit, the positions and what holds orders back.",
  "/pause stops entries. Exits and hedges go on.",
  "/close closes all positions, or those of a symbol or a strategy, as in /close BTCUSDT. Trading goes on.",
  "/flatten cancels all orders, closes all positions and stops trading.",
];

export interface ChatCommandsOptions {
  /** The only person who is heard, and the only chat. A group's id may change. */
  readonly owner: { readonly user: number; readonly chat: () => number };
  readonly desk: DeskRemote;
  readonly journal: CommandJournal;
  /** Resolves when the chat has the answer, or after a few seconds. */
  readonly reply: (paragraphs: readonly string[]) => Promise<void>;
  readonly log: (text: string) => void;
}

/** A close or a flatten that waits for its confirmation. */
interface Proposal {
  readonly code: string;
  /** By Telegram's clock. */
  readonly untilMs: number;
  readonly carryOut: () => Promise<string[]>;
}

/** Decides which messages count as commands, asks for confirmations, and journals each command with its answer. */
export class ChatCommands {
  readonly #options: ChatCommandsOptions;
  #proposal: Proposal | undefined;
  /** The previous command, to recognise a repeat. Telegram dates a message to the second. */
  #last: { readonly text: string; readonly sentMs: number } | undefined;
  #strangerLoggedMs = -Infinity;
  #anonymousAnsweredMs = -Infinity;
  /** Until the greeting: the owner's messages from other chats, of which one may turn out to be this one. */
  #held: TelegramMessage[] | undefined = [];

  constructor(options: ChatCommandsOptions) {
    this.#options = options;
  }

  /** Says that commands are heard. If the group got a new id while no desk ran, Telegram's answer to that tells it. */
  async greet({ name, isInPrivacyMode }: BotIdentity): Promise<void> {
    const privacy = `Privacy mode is on, so a command without @${name} may reach another bot of this group instead.`;
    const notes = this.#isGroup && isInPrivacyMode ? [privacy] : [];
    const greeted = this.#reply(name, ["takes /status, /pause, /close and /flatten", ...notes]);
    if (this.#isGroup) await greeted;
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const message of held) await this.hear(message);
  }

  async hear(message: TelegramMessage): Promise<void> {
    const { owner, journal, log } = this.#options;
    const reply = (paragraphs: readonly string[]): void => void this.#reply(message.bot, paragraphs);
    const command = readCommand(message);
    if (command === undefined) return;
    if (message.chat !== owner.chat()) return this.#hearFromOtherChat(message);
    if (message.user === undefined) return this.#refuseAnonymous(command, message);
    if (message.user !== owner.user) return this.#logStranger(message);
    const isOld = message.isBacklog || message.readMs - message.sentMs > AGE_MS_MAX;
    if (!NAMES.has(command.name)) {
      // In a group, an unknown command may be for another bot.
      if (!isOld && (message.isPrivate || command.name === "help")) reply([introTo(command), ...HELP]);
      return;
    }
    // An earlier start of the desk has handled this command, but ended before it could confirm that to Telegram.
    if (message.isBacklog && journal.hasHeard(message)) return;

    const text = [`/${command.name}`, ...command.words].join(" ");
    journal.heard(message, text);
    // A double tap or a flood gets one answer. A confirmation works only once anyway.
    const isRepeat = command.name !== "confirm" && this.#last?.text === text && this.#last.sentMs === message.sentMs;
    this.#last = { text, sentMs: message.sentMs };
    if (isRepeat)
      return journal.answered(message, [
        "Nothing was done: this is the same command as the one just before, which was already handled.",
      ]);
    const answer = isOld
      ? [oldText(command, message)]
      : await this.#obey(command, message.readMs).catch((error: unknown) => [`${text} FAILED: ${errorText(error)}`]);
    journal.answered(message, answer);
    log(`Telegram user ${owner.user} sent ${text}: ${answer[0]}`);
    reply(answer);
  }

  get #isGroup(): boolean {
    return this.#options.owner.chat() < 0;
  }

  /** In a group, only a command with the bot's name is sure to reach this desk, and no other. */
  #reply(bot: string, paragraphs: readonly string[]): Promise<void> {
    const addressed = (text: string): string => text.replaceAll(COMMAND_IN_TEXT, (command) => `${command}@${bot}`);
    return this.#options.reply(this.#isGroup ? paragraphs.map(addressed) : paragraphs);
  }

  #hearFromOtherChat(message: TelegramMessage): void {
    const mayBeMovedGroup = this.#isGroup && message.isBacklog && message.user === this.#options.owner.user;
    if (mayBeMovedGroup && this.#held !== undefined && this.#held.length < HELD_MAX) this.#held.push(message);
    else this.#logStranger(message);
  }

  #refuseAnonymous({ name }: TypedCommand, { bot, sentMs }: TelegramMessage): void {
    if (!NAMES.has(name) || sentMs - this.#anonymousAnsweredMs < ANONYMOUS_ANSWER_MS) return;
    this.#anonymousAnsweredMs = sentMs;
    const text = `Nothing was done: /${name} was sent in the name of a group or a channel, which hides who wrote it. Send it under your own name, not as an anonymous administrator.`;
    this.#options.log(`Telegram: ${text}`);
    void this.#reply(bot, [text]);
  }

  async #obey({ name, words }: TypedCommand, nowMs: number): Promise<string[]> {
    const { desk } = this.#options;
    if (name === "confirm") return this.#confirm(words.join(" "), nowMs);
    if (name === "resume") return [`A chat cannot lift a pause or a halt. ${desk.howToResume}`];
    // The owner has changed their mind, so the last code must not work any more.
    if (name === "close" || name === "flatten") this.#proposal = undefined;
    if (name !== "close" && words.length > 0)
      return [`Nothing was done: /${name} is for the whole desk, so send it without further words.`];
    if (name === "pause") return desk.pause();

    const status = await desk.status();
    if (name === "flatten") return this.#proposeFlatten(status, nowMs);
    if (status === undefined) return [`${desk.silence} /pause and /flatten work even so.`];
    return name === "close" ? this.#proposeClose(status, words, nowMs) : chatStatus(status, desk.folder.path);
  }

  #proposeClose(status: DeskStatus, words: readonly string[], nowMs: number): string[] {
    const all = positionsOf(status);
    if (all.length === 0) return ["There is no position to close."];
    const chosen = all.filter((position) => words.every((word) => isNamed(position, word, status)));
    if (chosen.length === 0)
      return [
        `Nothing was done: no position fits "${words.join(" ")}". These are open:`,
        ...positionLines(all, status),
      ];
    const what = chosen.length === 1 ? "this position" : `these ${chosen.length} positions`;
    const hedges = status.hedges === undefined ? [] : ["If one leg of a hedged pair is closed, the other follows."];
    return [
      `To close ${what} at the market, ${this.#propose(() => this.#options.desk.close(chosen), nowMs)}`,
      ...positionLines(chosen, status),
      ...hedges,
    ];
  }

  #proposeFlatten(status: DeskStatus | undefined, nowMs: number): string[] {
    const confirmation = this.#propose(() => this.#options.desk.flatten(), nowMs);
    const question = `To cancel all orders, close all positions at the market and stop trading, ${confirmation}`;
    if (status === undefined)
      return [question, `${this.#options.desk.silence} The flatten would go straight to its venues.`];
    return [question, ...flattenLines(status)];
  }

  /** @returns how to confirm it */
  #propose(carryOut: Proposal["carryOut"], nowMs: number): string {
    const code = String(randomInt(1_000, 10_000));
    this.#proposal = { code, untilMs: nowMs + CONFIRM_MS_MAX, carryOut };
    return `send /confirm ${code} within ${CONFIRM_MS_MAX / 1_000} s.`;
  }

  async #confirm(code: string, nowMs: number): Promise<string[]> {
    const proposal = this.#proposal;
    if (proposal === undefined) return ["Nothing was done: no /close or /flatten waits for a confirmation."];
    if (nowMs > proposal.untilMs) {
      this.#proposal = undefined;
      return ["Nothing was done: the confirmation has expired. Send /close or /flatten again."];
    }
    if (code !== proposal.code) return ["Nothing was done: that is not the code of the last /close or /flatten."];
    this.#proposal = undefined;
    return proposal.carryOut();
  }

  /** Anybody can write to a bot. They get no answer, and cannot fill the log. */
  #logStranger({ user, chat }: TelegramMessage): void {
    if (performance.now() - this.#strangerLoggedMs < STRANGER_LOG_MS) return;
    this.#strangerLoggedMs = performance.now();
    const { owner, log } = this.#options;
    const who = user === undefined ? "An anonymous Telegram user" : `Telegram user ${user}`;
    log(`${who} in chat ${chat} is ignored: only user ${owner.user} in chat ${owner.chat()} is heard`);
  }
}

/** Whether a word of `/close`, in small letters, is a position's symbol or strategy. A pair may be written as btc/usdt. */
function isNamed(position: HoldingStatus, word: string, { agents }: DeskStatus): boolean {
  const strategy = agents.find(({ name }) => name === position.agent)?.strategy ?? position.agent;
  const names = [position.symbol, fullName(position), position.agent, strategy].map((name) => name.toLowerCase());
  return names.includes(word) || joinedPair(word) === position.symbol;
}

function introTo({ name }: TypedCommand): string {
  const isAsked = name === "help" || name === "start";
  return isAsked ? "The desk takes these commands." : "Nothing was done: the desk takes only these commands.";
}

function oldText({ name }: TypedCommand, { sentMs, isBacklog }: TelegramMessage): string {
  const why = isBacklog ? "before this start of the desk was listening" : "too long ago";
  return `/${name} of ${chatTime(sentMs)} is ignored, because it was sent ${why}. Send it again if you still want it.`;
}
