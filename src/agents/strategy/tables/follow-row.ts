// What a row of signals makes a strategy do. Every mode goes by this one rule.
import type { Market } from "../../market.ts";
import type { PlainExits } from "../../new-order.ts";
import type { RunningAgent } from "../../port.ts";
import type { TradeOptions } from "../strategy-calls.ts";
import type { TableTerms } from "./table-source.ts";

/** The bits of a row of signals. python/src/tradeswarm/tables/signals.py packs them. */
export const Flag = { enterLong: 1, exitLong: 2, enterShort: 4, exitShort: 8 } as const;

export interface SignalRow {
  readonly flags: number;
  readonly stopPrice?: number | undefined;
  readonly profitPrice?: number | undefined;
  readonly enterTag?: string | undefined;
  readonly exitTag?: string | undefined;
}

const EXIT_TAG = "signal";

/** The position that a row opens if there is none: 1 for long, -1 for short, and otherwise 0. */
export function entryOf(flags: number): number {
  const entries = flags & (Flag.enterLong | Flag.enterShort);
  if (entries === Flag.enterLong && (flags & Flag.exitLong) === 0) return 1;
  if (entries === Flag.enterShort && (flags & Flag.exitShort) === 0) return -1;
  return 0;
}

/** A row's exit flags, less those that an entry of the same side contradicts. */
export function exitsOf(flags: number): number {
  const long = (flags & Flag.enterLong) === 0 ? flags & Flag.exitLong : 0;
  const short = (flags & Flag.enterShort) === 0 ? flags & Flag.exitShort : 0;
  return long | short;
}

/** The flags without which a row leaves a position of this size alone. */
export function flagsFor(lots: number): number {
  if (lots === 0) return Flag.enterLong | Flag.enterShort;
  return lots > 0 ? Flag.exitLong : Flag.exitShort;
}

/** The first row from this one on that has one of these flags, or else the last. */
export function nextFlagged(flags: Uint8Array, first: number, soughtFlags: number): number {
  const last = flags.length - 1;
  let row = first;
  while (row < last && (flags[row] & soughtFlags) === 0) row++;
  return row;
}

/** Of the exits of rows that could not be traded, those that this later row does not undo by entering again. */
export function stillMissed(missedExits: number, flags: number): number {
  const entry = entryOf(flags);
  return entry === 0 ? missedExits : missedExits & ~flagsFor(entry);
}

interface Decision {
  readonly market: Market;
  readonly row: SignalRow;
  readonly terms: TableTerms;
  /** The exit flags of earlier rows that could not be traded. */
  readonly missedExits?: number;
}

export function followRow(agent: RunningAgent, { market, row, terms, missedExits = 0 }: Decision): void {
  const lots = agent.position(market);
  const entry = entryOf(row.flags);
  const wantsChange = lots === 0 ? entry !== 0 : ((exitsOf(row.flags) | missedExits) & flagsFor(lots)) !== 0;
  if (!wantsChange || agent.orders.length > 0) return;
  if (lots !== 0) {
    if (terms.exitsOnlyInProfit && !(agent.holding(market).gain > 0)) return;
    agent.close(market, { tag: row.exitTag ?? EXIT_TAG });
  }
  if (entry > 0) agent.buy(market, entryOrderOf(row, terms));
  if (entry < 0) agent.sell(market, entryOrderOf(row, terms));
}

/** A row's own stop and target take the place of the class's. */
export function entryOrderOf({ stopPrice, profitPrice, enterTag }: SignalRow, terms: TableTerms): TradeOptions {
  let { exits } = terms;
  if (stopPrice !== undefined) exits = { ...without(exits, ["stopLoss"]), stopPrice };
  if (profitPrice !== undefined) exits = { ...without(exits, ["takeProfit", "targets"]), profitPrice };
  return { ...terms.size, ...(exits && { exits }), ...(enterTag !== undefined && { tag: enterTag }) };
}

function without(exits: PlainExits | undefined, words: readonly string[]): PlainExits {
  return Object.fromEntries(Object.entries(exits ?? {}).filter(([word]) => !words.includes(word)));
}
