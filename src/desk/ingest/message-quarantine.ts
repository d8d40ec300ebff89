import { assert } from "../../core/assert.ts";
import type { Nanos } from "../../core/units.ts";
import { copyMessage } from "./copy-message.ts";
import type { FeedMessage } from "./feed-message.ts";
import type { RejectReason } from "./reject-reason.ts";

/** Most messages that are kept; then the oldest make room. */
export const MESSAGES_KEPT_MAX = 1_000;
/** Of what could not be read, so many characters are kept. */
export const UNREADABLE_CHARS_MAX = 4_096;

/** A message that was refused. */
export interface RefusedMessage {
  /** Counts all that were ever refused, from 1. */
  readonly number: number;
  readonly provider: number;
  readonly refusedNs: Nanos;
  readonly reason: RejectReason;
  /** The decoded message, or the raw text if decoding failed. */
  readonly message: FeedMessage | string;
}

/** Keeps what was refused, with the reason, for a person to look at and to replay. */
export class MessageQuarantine {
  /** How many were refused for each reason. */
  readonly counts = new Map<RejectReason, number>();
  /** A ring: number n stands at n modulo its size. */
  readonly #kept: (RefusedMessage | undefined)[] = [];
  #refused = 0;

  get refused(): number {
    return this.#refused;
  }

  add(refused: Omit<RefusedMessage, "number">): void {
    const { message, reason } = refused;
    const kept = typeof message === "string" ? message.slice(0, UNREADABLE_CHARS_MAX) : copyMessage(message);
    const number = ++this.#refused;
    this.#kept[number % MESSAGES_KEPT_MAX] = { ...refused, message: kept, number };
    this.counts.set(reason, (this.counts.get(reason) ?? 0) + 1);
  }

  /** The retained messages, oldest first. */
  list(): RefusedMessage[] {
    return this.#kept.filter((refused) => refused !== undefined).sort((a, b) => a.number - b.number);
  }

  /** Takes a message out, to try it again. */
  take(number: number): RefusedMessage | undefined {
    assert(Number.isSafeInteger(number), "refused messages have whole numbers");
    const at = number % MESSAGES_KEPT_MAX;
    const found = this.#kept[at];
    if (found?.number !== number) return undefined;
    this.#kept[at] = undefined;
    return found;
  }
}
