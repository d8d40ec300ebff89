import { z } from "zod";
import { readRunJson } from "../../results/kinds/run-files.ts";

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
const STORED_TRADE = TRADE.extend({ agent: z.string().optional() });

/** An open one has the time and price of the run's end as its exit. */
export type ComparedTrade = z.infer<typeof STORED_TRADE> & { readonly isOpen: boolean };

export interface TradeDifference {
  /** From 1, in the order of the entries. */
  readonly number: number;
  /** Whose trade it is, if both runs are of swarms. */
  readonly member?: string;
  /** Null in a run that has no further trade. */
  readonly a: ComparedTrade | null;
  readonly b: ComparedTrade | null;
}

/** Each leg by itself, in the order of their entries. @param closed how many are closed, if that is known @throws {UserError} */
export function tradesIn(folder: string, closed = Infinity): ComparedTrade[] {
  const trades = readRunJson(
    folder,
    "trades.json",
    z.array(STORED_TRADE.extend({ legs: z.array(STORED_TRADE).optional() })),
  );
  return trades
    .flatMap(({ legs, ...trade }, at) => (legs ?? [trade]).map((leg) => Object.assign(leg, { isOpen: at >= closed })))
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

/** For each member whose trades differ, the first that does; the earliest comes first. `number` counts the trades of all members. */
export function firstDifferenceByMember(
  trades: Readonly<Record<"a" | "b", readonly ComparedTrade[]>>,
  members: readonly string[],
): TradeDifference[] {
  const differences = members.flatMap((member) => {
    // A member's agents are named after it, as in fade.BTCUSDT-1.
    const isOwn = ({ agent = "" }: ComparedTrade): boolean =>
      [agent.split(".")[0], agent.replace(/-1$/, "")].includes(member);
    const found = firstDifference({ a: trades.a.filter(isOwn), b: trades.b.filter(isOwn) });
    if (found === null) return [];
    const { a, b } = found;
    const at = a === null ? trades.b.findIndex((trade) => trade === b) : trades.a.indexOf(a);
    return { number: at + 1, member, a, b };
  });
  const entryMsOf = ({ a, b }: TradeDifference): number => Math.min(a?.entryMs ?? Infinity, b?.entryMs ?? Infinity);
  return differences.sort((one, other) => entryMsOf(one) - entryMsOf(other));
}
