import type { Lots } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import { HOUSE } from "../model/roster.ts";
import type { Difference } from "../portfolio/account-differences.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";

/** Lots of the agents' positions that the account no longer has. `side` is the one that closes them. */
export interface LostLots {
  readonly market: number;
  readonly side: Side;
  readonly qtyLots: Lots;
}

export interface AgentLoss extends LostLots {
  readonly agent: number;
}

/** The agents' coins that a balance does not cover. Other people's coins go first. */
export function coinsBeyond(
  { listing, rules, exposure, scopes }: RiskDesk,
  balance: { readonly venue: number; readonly asset: number; readonly units: bigint },
): LostLots[] {
  const lost: LostLots[] = [];
  let leftUnits = balance.units > 0n ? balance.units : 0n;
  for (const { number: market, venue, listed } of listing.markets) {
    if (venue !== balance.venue || listed.baseAsset !== balance.asset || rules[market]?.kind !== "spot") continue;
    const heldLots = exposure.closable(scopes.portfolio.row, market, Side.sell);
    const coveredLots = Math.min(heldLots, Number(leftUnits / BigInt(listed.lotUnits)));
    leftUnits -= BigInt(coveredLots) * BigInt(listed.lotUnits);
    if (coveredLots < heldLots) lost.push({ market, side: Side.sell, qtyLots: heldLots - coveredLots });
  }
  return lost;
}

/** What the agents lose if a difference is booked. */
export function lostThrough(desk: RiskDesk, venue: number, difference: Difference): LostLots[] {
  if (difference.kind === "balanceDiffers")
    return coinsBeyond(desk, { venue, asset: difference.asset, units: difference.venues });
  const { market, ours, venues } = difference;
  // Without a position in the account, not even agents on opposite sides keep theirs.
  if (venues === 0) return [Side.sell, Side.buy].map((side) => ({ market, side, qtyLots: Infinity }));
  const side = venues < ours ? Side.sell : Side.buy;
  const changedLots = Math.abs(venues - ours);
  const beyondHouseLots = changedLots - desk.exposure.closable(HOUSE, market, side);
  const qtyLots = Math.min(beyondHouseLots, side === Side.sell ? ours : 0 - ours);
  return qtyLots > 0 ? [{ market, side, qtyLots }] : [];
}

/** Takes lost lots from the agents' positions, the largest first. */
export function lossesByAgent({ roster, exposure }: RiskDesk, { market, side, qtyLots }: LostLots): AgentLoss[] {
  const heldBy = (agent: number): Lots => exposure.closable(agent, market, side);
  const agents = [...roster.agents.keys()].filter((agent) => agent !== HOUSE);
  const losses: AgentLoss[] = [];
  let leftLots = qtyLots;
  for (const agent of agents.toSorted((a, b) => heldBy(b) - heldBy(a))) {
    const lots = Math.min(leftLots, heldBy(agent));
    if (lots <= 0) break;
    losses.push({ agent, market, side, qtyLots: lots });
    leftLots -= lots;
  }
  return losses;
}
