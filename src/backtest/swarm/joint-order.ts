// The orders that several members of a swarm have traded at one moment, priced as one order of their net size.
import type { Lots, Ticks } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import type { OwnImpact } from "../bars/own-impact.ts";

/** One member's part. Lots are those of the shared impact, and negative for a sale. */
export interface OrderPart {
  readonly lots: Lots;
  /** Those that it asked a price for. Its cash may have allowed fewer. */
  readonly askedLots: Lots;
  /** What its order had filled before. */
  readonly earlierLots: Lots;
  /** The recorded price. */
  readonly touchTicks: Ticks;
  /** The most impact that its limit lets it pay. */
  readonly roomTicks: Ticks;
  /** On ticks: how far earlier orders had moved the quotes. No taker gets a better price than those. */
  readonly shiftTicks: Ticks | undefined;
}

/** Books the parts as one order. @returns how far each one's price lies above the recorded one */
export function takeJointly(impact: OwnImpact, parts: readonly OrderPart[]): Ticks[] {
  const netLots = sumOf(parts, ({ lots }) => lots);
  const lawTicks = moveOf(impact, parts, netLots);
  const lawMoves = withinLimits(parts, lawTicks);
  impact.add(
    netLots,
    sumOf(parts, ({ lots }, at) => lots * lawMoves[at]),
  );
  const sign = Math.sign(netLots);
  if (sign === 0) return lawMoves;
  const worstTicks = Math.max(...parts.map(({ shiftTicks = lawTicks }) => sign * shiftTicks), sign * lawTicks);
  return withinLimits(parts, sign * worstTicks);
}

function moveOf(impact: OwnImpact, parts: readonly OrderPart[], netLots: Lots): Ticks {
  const touchTicks = Math.min(...parts.map((part) => part.touchTicks));
  if (netLots === 0) return impact.shiftTicks(touchTicks);
  const leg = { side: netLots > 0 ? Side.buy : Side.sell, limitTicks: undefined, triggerTicks: undefined };
  const earlierLots = Math.max(0, Math.sign(netLots) * sumOf(parts, (part) => part.earlierLots));
  // An order that meets no other keeps the price at which its cash was counted.
  const lots = parts.length === 1 ? parts[0].askedLots : netLots;
  return impact.priceTicks(leg, touchTicks, earlierLots, Math.abs(lots)) - touchTicks;
}

/** What limits spare the paying side comes off the gain of the other side, or the two together could print money. */
function withinLimits(parts: readonly OrderPart[], moveTicks: Ticks): Ticks[] {
  const wantedTicks = Math.abs(moveTicks);
  const paying = parts.filter(({ lots }) => lots * moveTicks >= 0);
  const spared = sumOf(paying, ({ lots, roomTicks }) => Math.abs(lots) * Math.max(0, wantedTicks - roomTicks));
  const gainingLots = sumOf(parts, ({ lots }) => (lots * moveTicks < 0 ? Math.abs(lots) : 0));
  return parts.map(({ lots, roomTicks }) => {
    const isPaying = lots * moveTicks >= 0;
    const paidTicks = isPaying ? wantedTicks : Math.min(0, Math.ceil(spared / gainingLots) - wantedTicks);
    return Math.sign(lots) * Math.min(paidTicks, roomTicks);
  });
}

function sumOf(parts: readonly OrderPart[], valueOf: (part: OrderPart, at: number) => number): number {
  return parts.reduce((sum, part, at) => sum + valueOf(part, at), 0);
}
