import { type Side, oppositeOf } from "../../../model/side.ts";
import { HOUSE } from "../../model/roster.ts";
import { allowReducing } from "../reducible.ts";
import type { RiskCheck } from "../request.ts";
import type { RiskDesk } from "../risk-desk.ts";

/**
 * An account has one position in a contract. An entry against one that its owner has opened by hand would close that, and
 * the entry's exit would open it again without a stop.
 */
export const heldByHand: RiskCheck = {
  reason: "heldByHand",
  sparesExits: true,
  lotsAllowed(request, desk) {
    const { agent, market, side } = request.intent;
    const pair = desk.hedges.of(agent, market);
    const isOpposed =
      wouldCloseByHand(desk, market, side) ||
      (pair?.lead === market && wouldCloseByHand(desk, pair.hedge, oppositeOf(side)));
    return isOpposed ? allowReducing(request, desk) : request.lots;
  },
};

/** Whether an entry on this side would reduce a position that the account's owner holds in a contract. */
export function wouldCloseByHand({ rules, exposure }: RiskDesk, market: number, side: Side): boolean {
  return rules[market]?.kind === "contract" && exposure.closable(HOUSE, market, side) > 0;
}
