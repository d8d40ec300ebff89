import { assert } from "../../core/assert.ts";
import type { Nanos } from "../../core/units.ts";
import type { SequenceRule } from "../../model/feed-rules.ts";
import { goesOnFrom, stepOf } from "../../model/feed-rules.ts";
import { copyMessage } from "./copy-message.ts";
import type { FeedMessage } from "./feed-message.ts";
import type { SequenceRange, TradeMemory } from "../model/entries/ingest-entry.ts";
import type { IngestPolicy } from "./ingest-policy.ts";

/** Most gaps that are remembered, so that what still comes is passed on; then the oldest is given up. */
export const MISSING_RANGES_MAX = 64;
/** How often missing trades are asked for before the venue is taken to have none, with twice as many ticks between. */
export const ASKS_MAX = 6;
/**
 * This many consecutive trades with old numbers but new timestamps indicate a sequence reset. It exceeds the size of a
 * venue's response to a backfill request.
 */
export const RENUMBERED_IN_A_ROW = 2_000;
/** Ids of the last trades, where a venue does not number them. */
export const TRADE_IDS_MAX = 4_096;

export type TradeMessage = FeedMessage & { readonly kind: "trade" };

export interface TradeSequenceHost {
  onTrade(trade: TradeMessage): void;
  onDuplicate(): void;
  /** These have not come in time; they may still. */
  onMissed(range: SequenceRange): void;
  request(range: SequenceRange): void;
  after(delayNs: Nanos, run: () => void): number;
  cancelTimer(timer: number): void;
}

/**
 * Passes each of a market's trades on once, in order where they come within the window, whichever provider brings them.
 * One that comes later is passed on late, and never twice.
 */
export class TradeSequence {
  readonly #rule: SequenceRule;
  readonly #policy: Pick<IngestPolicy, "reorderNs" | "reorderMax">;
  readonly #host: TradeSequenceHost;
  /** The last number that was passed on or given up; undefined before the first trade. */
  #sequence: number | undefined;
  /** Gaps below it, oldest first. */
  #missing: SequenceRange[] = [];
  /** Copies of trades that wait for one before them, in order. */
  readonly #waiting: TradeMessage[] = [];
  #timer: number | undefined;
  /** In order of arrival: a set gives its members back so. */
  readonly #ids = new Set<string>();
  /** The ids not yet journaled. */
  #newIds: string[] = [];
  #asks = 0;
  #ticks = 0;
  #newestNs: Nanos = -Infinity;
  #renumbered = 0;

  constructor(rule: SequenceRule, policy: Pick<IngestPolicy, "reorderNs" | "reorderMax">, host: TradeSequenceHost) {
    this.#rule = rule;
    this.#policy = policy;
    this.#host = host;
  }

  /**
   * State for the next epoch. Trades held behind a gap have not been passed on, so it will find them missing.
   * @param undelivered trades passed on but still queued; the next epoch treats them as missing too
   */
  takeMemory(undelivered: readonly Pick<TradeMessage, "sequence" | "tradeId">[]): TradeMemory {
    const undeliveredIds = new Set(undelivered.map(({ tradeId }) => tradeId));
    const tradeIds = this.#newIds.filter((id) => !undeliveredIds.has(id));
    this.#newIds = this.#newIds.filter((id) => undeliveredIds.has(id));
    const numbers = undelivered.map(({ sequence }) => sequence).filter((sequence) => sequence > 0);
    return { sequence: this.#sequence ?? 0, missing: [...this.#missing, ...rangesOf(numbers)], tradeIds };
  }

  /** Applies the entries of earlier epochs, oldest first. */
  restore({ sequence, missing, tradeIds }: TradeMemory): void {
    assert(this.#waiting.length === 0, "trades are restored before the first one comes");
    if (sequence > 0) this.#sequence = sequence;
    this.#missing = [...missing];
    for (const id of tradeIds) this.#remember(id);
  }

  /** The venue's clock may be another one from now on. */
  forgetTime(): void {
    this.#newestNs = -Infinity;
  }

  /** To be called about once a second. */
  tick(): void {
    if (this.#missing.length === 0 || this.#asks >= ASKS_MAX || ++this.#ticks < 1 << this.#asks) return;
    this.#ticks = 0;
    this.#asks++;
    for (const range of this.#missing) this.#host.request(range);
  }

  take(trade: TradeMessage): void {
    if (this.#rule.goesOn === "unnumbered") {
      this.#takeUnnumbered(trade);
      return;
    }
    if (this.#sequence === undefined) {
      this.#pass(trade);
      return;
    }
    switch (stepOf(this.#rule, goesOnFrom(this.#rule, trade), trade.sequence, this.#sequence)) {
      case "follows":
        this.#pass(trade);
        if (this.#waiting.length > 0) this.#release();
        return;
      case "seen":
        if (this.#fills(trade.sequence)) this.#host.onTrade(trade);
        else this.#onSeen(trade);
        return;
      case "ahead":
        this.#keep(trade);
    }
  }

  #takeUnnumbered(trade: TradeMessage): void {
    const { tradeId } = trade;
    if (tradeId !== "") {
      if (this.#ids.has(tradeId)) {
        this.#host.onDuplicate();
        return;
      }
      this.#remember(tradeId);
      this.#newIds.push(tradeId);
      if (this.#newIds.length > TRADE_IDS_MAX) this.#newIds.shift();
    }
    this.#host.onTrade(trade);
  }

  #remember(id: string): void {
    this.#ids.add(id);
    for (const oldest of this.#ids) {
      if (this.#ids.size <= TRADE_IDS_MAX) return;
      this.#ids.delete(oldest);
    }
  }

  #onSeen(trade: TradeMessage): void {
    if (trade.eventNs > this.#newestNs) {
      this.#newestNs = trade.eventNs;
      if (++this.#renumbered > RENUMBERED_IN_A_ROW) {
        this.#missing = [];
        this.#pass(trade);
        return;
      }
    }
    this.#host.onDuplicate();
  }

  #pass(trade: TradeMessage): void {
    this.#sequence = trade.sequence;
    this.#newestNs = Math.max(this.#newestNs, trade.eventNs);
    this.#renumbered = 0;
    this.#host.onTrade(trade);
  }

  #keep(trade: TradeMessage): void {
    const waiting = this.#waiting;
    let at = waiting.length;
    while (at > 0 && waiting[at - 1].sequence > trade.sequence) at--;
    if (at > 0 && waiting[at - 1].sequence === trade.sequence) {
      this.#host.onDuplicate();
      return;
    }
    waiting.splice(at, 0, copyMessage(trade));
    if (waiting.length > this.#policy.reorderMax) this.#giveUp();
    else this.#awaitMissing();
  }

  #awaitMissing(): void {
    this.#timer ??= this.#host.after(this.#policy.reorderNs, () => {
      this.#timer = undefined;
      if (this.#waiting.length > 0) this.#giveUp();
    });
  }

  /** Skips the first gap and records it. */
  #giveUp(): void {
    const last = goesOnFrom(this.#rule, this.#waiting[0]);
    const range = { first: (this.#sequence ?? 0) + 1, last };
    this.#sequence = last;
    this.#missing.push(range);
    if (this.#missing.length > MISSING_RANGES_MAX) this.#missing.shift();
    this.#asks = 0;
    this.#host.onMissed(range);
    this.#host.request(range);
    this.#release();
  }

  #release(): void {
    while (this.#waiting.length > 0) {
      const [next] = this.#waiting;
      const last = this.#sequence ?? 0;
      const step = stepOf(this.#rule, goesOnFrom(this.#rule, next), next.sequence, last);
      if (step === "ahead") {
        this.#awaitMissing();
        return;
      }
      this.#waiting.shift();
      if (step === "follows") this.#pass(next);
      else this.#host.onDuplicate();
    }
    if (this.#timer !== undefined) this.#host.cancelTimer(this.#timer);
    this.#timer = undefined;
  }

  /** Whether a number was missing; it is not any more. */
  #fills(sequence: number): boolean {
    const at = this.#missing.findIndex(({ first, last }) => first <= sequence && sequence <= last);
    if (at < 0) return false;
    const { first, last } = this.#missing[at];
    const left = [
      { first, last: sequence - 1 },
      { first: sequence + 1, last },
    ].filter((range) => range.first <= range.last);
    this.#missing.splice(at, 1, ...left);
    if (this.#missing.length > MISSING_RANGES_MAX) this.#missing.shift();
    return true;
  }
}

/** Numbers as ranges without gaps; each number is there once. */
function rangesOf(numbers: readonly number[]): SequenceRange[] {
  const ranges: { first: number; last: number }[] = [];
  for (const number of [...numbers].sort((a, b) => a - b)) {
    const range = ranges.at(-1);
    if (range !== undefined && range.last === number - 1) range.last = number;
    else ranges.push({ first: number, last: number });
  }
  return ranges;
}
