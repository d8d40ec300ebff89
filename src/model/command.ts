import type { Lots, Nanos, Ticks } from "../core/units.ts";
import { RecordKind } from "./record.ts";

/** Word offsets of a command's fields; `expireTimeNs` is a float64 over words 10 and 11. */
export const CommandWord = {
  kind: 0,
  instrument: 1,
  owner: 2,
  orderId: 3,
  flags: 4,
  priceTicks: 5,
  qtyLots: 6,
  displayLots: 7,
  triggerTicks: 8,
  priorityFeeMwei: 9,
  expireTimeNs: 10,
  /** Of a replace. */
  revision: 12,
} as const;

// V8 reads an exported constant anew at each use, even in its own module.
const Command = CommandWord;

/** `instrument` of a command for every instrument of the venue. */
export const EVERY_INSTRUMENT = -1;

/**
 * A new order. `(owner, orderId)` identifies it: the owner chooses `orderId` (its client order id) and may use it
 * again once the order is done.
 */
export interface SubmitOrder {
  readonly instrument: number;
  readonly owner: number;
  readonly orderId: number;
  /** See `packFlags`. */
  readonly flags: number;
  /** Limit price; ignored by market and stop orders. */
  readonly priceTicks: Ticks;
  readonly qtyLots: Lots;
  /** Display quantity of an iceberg; 0 for a fully displayed order. */
  readonly displayLots?: Lots;
  /** Trigger price of stop and stop-limit orders. */
  readonly triggerTicks?: Ticks;
  /** Good-till-date: the order expires at this time. */
  readonly expireTimeNs?: Nanos;
  /** At a chain's venue, whose default applies if it is left out. */
  readonly priorityFeeGwei?: number | undefined;
}

/** Records hold fees per gas in whole Mwei, so the smallest priority fee is also the step between two. */
export const MWEI_PER_GWEI = 1_000;
export const PRIORITY_FEE_GWEI_MIN = 1 / MWEI_PER_GWEI;
export const PRIORITY_FEE_GWEI_MAX = 1_000_000;

export function toMwei(gwei: number): number {
  return Math.round(gwei * MWEI_PER_GWEI);
}

/** Writes a submit command into 16 zeroed or stale words; every word is set. */
export function writeSubmit(words: Int32Array, doubles: Float64Array, at: number, order: SubmitOrder): void {
  clearRecord(words, at);
  words[at + Command.kind] = RecordKind.submitOrder;
  words[at + Command.instrument] = order.instrument;
  words[at + Command.owner] = order.owner;
  words[at + Command.orderId] = order.orderId;
  words[at + Command.flags] = order.flags;
  words[at + Command.priceTicks] = order.priceTicks;
  words[at + Command.qtyLots] = order.qtyLots;
  words[at + Command.displayLots] = order.displayLots ?? 0;
  words[at + Command.triggerTicks] = order.triggerTicks ?? 0;
  if (order.priorityFeeGwei !== undefined) words[at + Command.priorityFeeMwei] = toMwei(order.priorityFeeGwei);
  doubles[(at + Command.expireTimeNs) >> 1] = order.expireTimeNs ?? 0;
}

/**
 * `overheardOrder`: a copy of a submit command in transit to a venue, received by an agent that should not have it.
 * The layout is the command's, with the venue's actor in place of the owner.
 */
export const OverheardWord = { ...CommandWord, venueActor: CommandWord.owner } as const;

/** Cancels one order. */
export interface CancelOrder {
  readonly instrument: number;
  readonly owner: number;
  readonly orderId: number;
}

export function writeCancel(words: Int32Array, at: number, cancel: CancelOrder): void {
  clearRecord(words, at);
  words[at + Command.kind] = RecordKind.cancelOrder;
  words[at + Command.instrument] = cancel.instrument;
  words[at + Command.owner] = cancel.owner;
  words[at + Command.orderId] = cancel.orderId;
}

/**
 * Changes price and total quantity of a resting order. `qtyLots` is the order's new total, fills included, so that a
 * fill that races with the replace cannot make the order larger than its owner intended.
 */
export interface ReplaceOrder extends CancelOrder {
  readonly priceTicks: Ticks;
  readonly qtyLots: Lots;
  /**
   * For venues that remember orders: counts the replaces of an order, from 1. A replace that arrives twice or after a
   * later one changes nothing, and the venue's answer has this number.
   */
  readonly revision?: number;
}

export function writeReplace(words: Int32Array, at: number, replace: ReplaceOrder): void {
  writeCancel(words, at, replace);
  words[at + Command.kind] = RecordKind.replaceOrder;
  words[at + Command.priceTicks] = replace.priceTicks;
  words[at + Command.qtyLots] = replace.qtyLots;
  words[at + Command.revision] = replace.revision ?? 0;
}

/**
 * Commands about all orders of an owner: `cancelAllOrders` in one instrument or in every one, `massCancel` (the
 * venue's operator cancels them in every instrument), `disconnect` (the owner's session has ended: cancels if the
 * account requested it).
 */
export interface OwnerCommand {
  readonly kind: typeof RecordKind.cancelAllOrders | typeof RecordKind.massCancel | typeof RecordKind.disconnect;
  readonly instrument: number;
  readonly owner: number;
}

export function writeOwnerCommand(words: Int32Array, at: number, command: OwnerCommand): void {
  clearRecord(words, at);
  words[at + Command.kind] = command.kind;
  words[at + Command.instrument] = command.instrument;
  words[at + Command.owner] = command.owner;
}

/** Which owners a kill switch stops. */
export const KillScope = { all: 0, owner: 1, group: 2 } as const;
export type KillScope = (typeof KillScope)[keyof typeof KillScope];

/** Word offsets of `engageKillSwitch` and `releaseKillSwitch`. */
export const KillSwitchWord = {
  kind: 0,
  instrument: 1,
  /**
   * The sender, written by the venue's actor: 0, the external account, stands for the venue's operator, the only one
   * allowed.
   */
  owner: 2,
  /** An account, or the number of a group of owners, by the scope; 0 for all. */
  target: 3,
  scope: 4,
} as const;

/**
 * Commands of the venue's operator: cancels all orders of an owner, a group of owners, or all owners, in every
 * instrument, and refuses new ones until released.
 */
export interface KillSwitchCommand {
  readonly kind: typeof RecordKind.engageKillSwitch | typeof RecordKind.releaseKillSwitch;
  readonly scope: KillScope;
  readonly target?: number;
}

export function writeKillSwitch(words: Int32Array, at: number, command: KillSwitchCommand): void {
  clearRecord(words, at);
  words[at + KillSwitchWord.kind] = command.kind;
  words[at + KillSwitchWord.instrument] = EVERY_INSTRUMENT;
  words[at + KillSwitchWord.target] = command.target ?? 0;
  words[at + KillSwitchWord.scope] = command.scope;
}

/** `fill` is a call into the runtime, which costs several times as much for so few words. */
function clearRecord(words: Int32Array, at: number): void {
  for (let word = at; word < at + 16; word += 4) words[word] = words[word + 1] = words[word + 2] = words[word + 3] = 0;
}
