import { z } from "zod";
import { readRunJson } from "../kinds/run-files.ts";

const TRADE = z.object({
  instrument: z.string(),
  side: z.string(),
  entryMs: z.number(),
  entryPrice: z.number(),
  qty: z.number(),
  exitMs: z.number(),
  exitPrice: z.number(),
  exitReason: z.string().optional(),
  profit: z.number(),
});
const FIELDS = TRADE.keyof().options;

/** An open one has the time and price of the run's end as its exit. */
export type ComparedTrade = z.infer<typeof TRADE> & { readonly isOpen: boolean };

export interface TradeDifference {
  /** From 1, in the order of the entries. */
  readonly number: number;
  /** Null in a run that has no further trade. */
  readonly a: ComparedTrade | null;
  readonly b: ComparedTrade | null;
}

/** In the order of their entries. @param closed how many are closed, if that is known @throws {UserError} */
export function tradesIn(folder: string, closed = Infinity): ComparedTrade[] {
  const trades = readRunJson(folder, "trades.json", z.array(TRADE));
  return trades
    .map((trade, at) => ({ ...trade, isOpen: at >= closed }))
    .sort((a, b) => a.entryMs - b.entryMs || Number(a.instrument > b.instrument) - Number(a.instrument < b.instrument));
}

/** @returns null if all are the same */
export function firstDifference(trades: Readonly<Record<"a" | "b", readonly ComparedTrade[]>>): TradeDifference | null {
  for (let at = 0; at < Math.max(trades.a.length, trades.b.length); at++) {
    const a = trades.a.at(at) ?? null;
    const b = trades.b.at(at) ?? null;
    if (FIELDS.some((field) => a?.[field] !== b?.[field])) return { number: at + 1, a, b };
  }
  return null;
}
