import type { RestingStops } from "../../desk/contingent/resting-stops.ts";
import type { Intent } from "../../desk/model/intent.ts";
import { HALTED, obstacleAt } from "../../desk/risk/pair-risk.ts";
import { sellsOwnCoinsOnly } from "../../desk/risk/risk-desk.ts";
import { Side } from "../../model/side.ts";
import type { DeskAgentsDependencies } from "../agents/agents-dependencies.ts";

/** Why an agent may have no quote on one side of a market now, as a clause that follows "while". */
export function obstacleToQuotes(
  { strategies, nowNs }: DeskAgentsDependencies,
  stops: RestingStops,
  quote: Pick<Intent, "agent" | "market" | "side">,
): string | undefined {
  const { agent, market, side } = quote;
  const { risk, exits } = strategies.pathOf(agent);
  const { desk } = risk;
  const own = obstacleAt(desk, quote, nowNs());
  if (own !== undefined) return own;
  for (const { number } of desk.scopes.of(market, agent)) {
    if (desk.isFlattening[number]) return "the desk is closing all positions";
    if (desk.trading[number] === "halted") return HALTED;
  }

  const heldLots = desk.exposure.held(agent, market);
  const closingSide = heldLots > 0 ? Side.sell : Side.buy;
  if (heldLots !== 0 && exits.isStopping({ agent, market, side: closingSide })) return "a stop is closing the position";
  // On spot the strategy's layer leaves the stop its coins, as it does in a backtest.
  if (heldLots !== 0 && side === closingSide && !sellsOwnCoinsOnly(desk, market) && stops.needsLots(quote))
    return "the stop-loss needs the position's lots; to have both, add `stopsAtDesk: true` to `books`";

  const pair = desk.hedges.of(agent, market);
  if (pair === undefined) return undefined;
  const isCooling = nowNs() < pair.entriesFromNs && (heldLots === 0 || side !== closingSide);
  if (pair.isLate || pair.isUnwinding || isCooling) return "the pair recovers from a failed hedge";
  const ofHedge = obstacleAt(desk, { agent, market: pair.hedge }, nowNs());
  return ofHedge && `its hedge cannot trade: ${ofHedge}`;
}
