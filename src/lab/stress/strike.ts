import { NS_PER_MILLISECOND, type Nanos } from "../../core/units.ts";
import { heldAfterEach, type PositionChange } from "../../results/performance/held-quantity.ts";
import type { Condition } from "./conditions.ts";

/** Fills are stamped to the millisecond, so a strike keeps this far from them. */
const MARGIN_NS = NS_PER_MILLISECOND;
/** A position that is about to be closed would escape most of the stress. */
const LATEST_SHARE_OF_HOLDING = 0.5;

/** A position between two fills. `qty` is negative for a short. */
export interface Holding {
  readonly fromNs: Nanos;
  readonly toNs: Nanos;
  readonly qty: number;
}

/** When a stress began, and the position that it met. */
export interface Strike {
  readonly atNs: Nanos;
  readonly heldQty: number;
}

/** What a run held of one symbol, from the text of its `fills.csv`. */
export function holdingsOf(fillsCsv: string, day: { symbol: string; lot: number; originMs: number }): Holding[] {
  const fills: (PositionChange & { atNs: Nanos })[] = [];
  for (const [, time, symbol, side, qty] of fillsCsv.matchAll(/^([^,\n]+Z),[^,]*,([^,]*),(buy|sell),([^,]+),/gm)) {
    if (symbol !== day.symbol) continue;
    const atNs = (Date.parse(time) - day.originMs) * NS_PER_MILLISECOND;
    // Whole lots add up exactly, so equal positions compare as equal.
    const lots = Math.round(Number(qty) / day.lot);
    fills.push({ atNs, side: side as PositionChange["side"], qty: lots });
  }
  const holdings = heldAfterEach(fills).map((lots, at) => ({
    fromNs: fills[at].atNs,
    toNs: fills.at(at + 1)?.atNs ?? Infinity,
    qty: Number((lots * day.lot).toPrecision(15)),
  }));
  return holdings.filter(({ qty }) => qty !== 0);
}

/**
 * Aims a stress at the largest position of the calm day that it can hurt, or else at the largest of the other side. The two days
 * are equal until then. A condition keeps its time if the user has set it, or if there is no position to aim at.
 */
export function strikeOf(condition: Condition, holdings: readonly Holding[]): Strike {
  const target = condition.isTimed ? undefined : targetOf(condition, holdings);
  if (target === undefined) {
    const { atNs } = condition;
    return { atNs, heldQty: holdings.find(({ fromNs, toNs }) => fromNs < atNs && atNs <= toNs)?.qty ?? 0 };
  }
  const earliestNs = target.fromNs + MARGIN_NS;
  const latestNs = target.fromNs + LATEST_SHARE_OF_HOLDING * (target.toNs - target.fromNs);
  const isSeededTimeGood = earliestNs <= condition.atNs && condition.atNs <= latestNs;
  return { atNs: isSeededTimeGood ? condition.atNs : earliestNs, heldQty: target.qty };
}

/** Of equal positions, the one that is held longest. */
function targetOf({ latestNs, hurtSide }: Condition, holdings: readonly Holding[]): Holding | undefined {
  const reachable = holdings.filter(({ fromNs, toNs }) => fromNs + MARGIN_NS < Math.min(toNs, latestNs));
  const exposed = reachable.filter(({ qty }) => qty * hurtSide >= 0);
  const lengthOf = ({ fromNs, toNs }: Holding): Nanos => toNs - fromNs;
  return (exposed.length > 0 ? exposed : reachable)
    .toSorted((a, b) => Math.abs(b.qty) - Math.abs(a.qty) || lengthOf(b) - lengthOf(a))
    .at(0);
}
