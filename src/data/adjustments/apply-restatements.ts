import { type InstrumentDescription, isFuture } from "../../model/instrument-description.ts";
import { describedByName } from "../../model/known-symbols.ts";
import type { CorporateAction } from "../bar-types.ts";
import type { Reading } from "../formats/readings.ts";
import type { Restatement } from "./restatements.ts";
import { rewritten, RowSlot, type Spool } from "../series/row-spool.ts";

/** A written action explains a restatement that leaves between these ratios: a factor may lack the day's dividend. */
const EXPLAINED = { from: 0.9, to: 1.003 };

/** Futures, currencies, coins and indices have no splits or dividends, whatever their previous close says. */
export function mayBeShare(
  { symbol, columns, contract }: Reading,
  stated: Pick<InstrumentDescription, "kind" | "multiplier">,
): boolean {
  if (isFuture(stated)) return false;
  const kind = stated.kind ?? contract?.kind ?? describedByName(symbol, false).kind;
  if (kind !== undefined) return kind === "share";
  const hasSettlements = columns.further?.names.some((name) => /settle|结算/i.test(name)) === true;
  return columns.hasContracts !== true && !hasSettlements;
}

/** Lowers the prices before each event, as an adjusted close would. Volumes rise in turn, so each bar's turnover stays. */
export function scaledBack(spool: Spool, events: readonly Restatement[]): Spool {
  const divisors = new Float64Array(events.length + 1).fill(1);
  for (let at = events.length - 1; at >= 0; at--) divisors[at] = divisors[at + 1] * events[at].ratio;
  let next = 0;
  return rewritten(spool, (row) => {
    if (next < events.length && events[next].timeMs <= row[RowSlot.time]) next++;
    for (let slot = RowSlot.open; slot <= RowSlot.close; slot++) row[slot] /= divisors[next];
    if (next < events.length) row[RowSlot.volume] = Math.ceil(row[RowSlot.volume] * divisors[next]);
    return true;
  });
}

/** Gives new shares for whatever part of each event the written actions leave unexplained. */
export function completedActions(
  written: readonly CorporateAction[],
  events: readonly Restatement[],
): CorporateAction[] {
  const byTime = new Map(written.map((action) => [action.timeMs, action]));
  for (const { timeMs, lastClose, ratio } of events) {
    const action = byTime.get(timeMs);
    const dividend = action?.dividend ?? 0;
    const split = lastClose / (lastClose / ratio + dividend);
    const isExplained =
      action !== undefined && split > EXPLAINED.from * action.split && split < EXPLAINED.to * action.split;
    if (!isExplained) byTime.set(timeMs, { timeMs, split, dividend });
  }
  return [...byTime.values()].sort((a, b) => a.timeMs - b.timeMs);
}
