import { setTimeout as pause } from "node:timers/promises";
import pRetry from "p-retry";
import { UserError } from "../../core/errors.ts";
import type { AlertChannel, ChatService, Notification } from "../../desk/monitor/escalation.ts";
import { isChat } from "../../desk/monitor/escalation.ts";
import { alertLine, alertMessage, chatTime } from "./alert-message.ts";
import type { ChatItem } from "./chat-queue.ts";
import { ChatQueue } from "./chat-queue.ts";
import type { AlertOutcome, Delivery } from "./post-webhook.ts";
import { ATTEMPT_MS_MAX, MESSAGES_WAITING_MAX, postWebhook } from "./post-webhook.ts";
import { runProgram } from "./run-program.ts";

export const ATTEMPTS_MAX = 5;
/** Each further attempt waits twice as long as the one before. */
const FIRST_PAUSE_MS = 1_000;
/** An alert cannot wait longer, whatever a server asks for. */
const RETRY_AFTER_MS_MAX = 300_000;
const CLOSING_MS = 5_000;

export interface AlertSenderOptions {
  /** Shows a line to people. */
  readonly log: (line: string, fields?: object) => void;
  readonly onOutcome: (channel: AlertChannel["kind"], outcome: AlertOutcome) => void;
  /** The folder of the desk whose alerts it sends, for the commands in them. */
  readonly folder?: string | undefined;
  readonly firstPauseMs?: number;
  /** How long messages that wait at the end still have. */
  readonly closingMs?: number;
}

type RemoteChannel = Exclude<AlertChannel, { kind: "log" | ChatService }>;

interface Queue {
  readonly to: RemoteChannel;
  readonly waiting: string[];
  /** Resolves when nothing waits any more; undefined where nothing does. */
  working: Promise<void> | undefined;
}

/**
 * Sends alerts from outside the desk, which never waits for it. Each channel gets its messages one by one and in
 * order, so that the end of an alert never comes before its beginning.
 */
export class AlertSender {
  readonly #options: AlertSenderOptions;
  readonly #queues = new Map<string, Queue>();
  readonly #chats = new Map<ChatService, ChatQueue | undefined>();
  readonly #closing = new AbortController();

  constructor(options: AlertSenderOptions) {
    this.#options = options;
  }

  get chatProblems(): string[] {
    return [...this.#chats.values()].flatMap((queue) => queue?.problem ?? []);
  }

  /** @param onDelivered is called for chats only */
  send(desk: string, notification: Notification, onDelivered?: () => void): void {
    const message = alertMessage(desk, notification, new Date(), this.#options.folder);
    const { to } = notification;
    if (to.kind === "log") {
      this.#options.log(alertLine(message), message);
      this.#options.onOutcome("log", "delivered");
      return;
    }
    if (isChat(to)) {
      this.tell(to.kind, { kind: "alert", text: `${alertLine(message)} (${chatTime(Date.now())})`, onDelivered });
      return;
    }
    const queue = this.#queueOf(to);
    // The oldest messages say how it began.
    if (queue.waiting.length >= MESSAGES_WAITING_MAX) {
      this.#options.onOutcome(to.kind, "dropped");
      return;
    }
    queue.waiting.push(JSON.stringify(message));
    queue.working ??= this.#work(queue);
  }

  tell(service: ChatService, item: ChatItem): void {
    this.prepare(service);
    this.#chats.get(service)?.add(item);
  }

  /** Reads a chat's settings. Missing ones are only logged: a watcher that cannot notify must still halt. */
  prepare(service: ChatService): void {
    if (this.#chats.has(service)) return;
    const { log, onOutcome } = this.#options;
    const { signal } = this.#closing;
    try {
      const queue = new ChatQueue(service, {
        log,
        signal,
        onOutcome: (outcome) => onOutcome(service, outcome),
        pause: (ms) => pause(ms, undefined, { signal }).catch(() => {}),
      });
      this.#chats.set(service, queue);
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      this.#chats.set(service, undefined);
      log(`warning: nothing is sent to ${service}, because ${error.message}`);
    }
  }

  /** Waits for what is under way, but not for long. */
  async close(): Promise<void> {
    const queues = [...this.#queues.values(), ...this.#chats.values()];
    const working = Promise.all(queues.map((queue) => queue?.working ?? Promise.resolve()));
    const { signal } = this.#closing;
    const { closingMs = CLOSING_MS } = this.#options;
    await Promise.race([working, pause(closingMs, undefined, { signal }).catch(() => {})]);
    this.#closing.abort();
    await working;
  }

  #queueOf(to: RemoteChannel): Queue {
    const key = JSON.stringify(to);
    let queue = this.#queues.get(key);
    if (queue === undefined) this.#queues.set(key, (queue = { to, waiting: [], working: undefined }));
    return queue;
  }

  async #work(queue: Queue): Promise<void> {
    for (let message = queue.waiting.at(0); message !== undefined; message = queue.waiting.at(0)) {
      const outcome = await this.#deliver(queue.to, message);
      queue.waiting.shift();
      this.#options.onOutcome(queue.to.kind, outcome);
      if (outcome === "failed") this.#options.log(`an alert could not be sent to ${nameOf(queue.to)}: ${message}`);
    }
    queue.working = undefined;
  }

  async #deliver(to: RemoteChannel, message: string): Promise<AlertOutcome> {
    const { firstPauseMs = FIRST_PAUSE_MS } = this.#options;
    const { signal } = this.#closing;
    let askedMs = 0;
    const attempt = async (): Promise<AlertOutcome> => {
      const delivery = await deliverOnce(to, message, AbortSignal.any([signal, AbortSignal.timeout(ATTEMPT_MS_MAX)]));
      if (delivery.isDelivered) return "delivered";
      if (!delivery.mayTryAgain) return "failed";
      askedMs = Math.min(delivery.retryAfterMs ?? 0, RETRY_AFTER_MS_MAX);
      throw new Error("the alert was not delivered");
    };
    return await pRetry(attempt, {
      retries: ATTEMPTS_MAX - 1,
      minTimeout: firstPauseMs,
      signal,
      // A server may ask for a longer pause than the one that follows anyway.
      onFailedAttempt: async ({ retriesLeft, retryDelay }) => {
        if (retriesLeft > 0 && askedMs > retryDelay) await pause(askedMs - retryDelay, undefined, { signal });
      },
    }).catch(() => "failed" as const);
  }
}

function deliverOnce(to: RemoteChannel, message: string, signal: AbortSignal): Promise<Delivery> {
  return to.kind === "webhook" ? postWebhook(to.url, message, signal) : runProgram(to.command, message, signal);
}

/** Without what a URL may hold of secrets. */
function nameOf(to: RemoteChannel): string {
  return to.kind === "webhook" ? new URL(to.url).host : to.command[0];
}
