import { UserError } from "../core/errors.ts";
import { HOUSE } from "../desk/model/roster.ts";
import type { Holder } from "../desk/order-path/closing-orders.ts";
import { DeskAction, deskOperation } from "../model/desk-control.ts";
import type { Desk } from "./desk.ts";

type ClosingDesk = Pick<Desk, "path" | "agents" | "strategies" | "record">;

/** The message that has a desk close one agent's position. @throws {UserError} if it cannot */
export function closeOperation(desk: ClosingDesk, { agent, market }: { agent: string; market: number }): Int32Array {
  const { scopes, roster, listing } = desk.path.risk.desk;
  const scope = scopes.find("agent", agent);
  if (scope === undefined) throw new UserError(`agent: expected ${roster.agents.join(", ")}; found ${agent}`);
  if (!(market in listing.markets))
    throw new UserError(`market: expected 0 to ${listing.markets.length - 1}, found ${market}`);
  const obstacle = obstacleToClosing(desk, { agent: scope.row, market });
  if (obstacle !== undefined) throw new UserError(obstacle);
  const { keyRefusal } = desk.path.execution.health[listing.markets[market].venue];
  if (keyRefusal?.of === "account")
    throw new UserError(`the exchange refuses the key (${keyRefusal.words}): mend it, or close the position there`);
  return deskOperation(DeskAction.closePosition, { scope: scope.number, item: market });
}

/** Fires all of the position's plan, so the close is journaled, passes the risk stage and is repeated like any other exit. */
export function closePosition(desk: ClosingDesk, holder: Holder): void {
  if (obstacleToClosing(desk, holder) !== undefined) return;
  desk.agents.contingent.plans.close(holder, "operator");
  desk.record.closes++;
}

export function isBeingClosed({ agents }: ClosingDesk, { agent, market }: Holder): boolean {
  const slices = agents.contingent.plans.of({ agent, market })?.slices ?? [];
  return slices.length > 0 && slices.every(({ fired }) => fired !== undefined);
}

function obstacleToClosing(desk: ClosingDesk, { agent, market }: Holder): string | undefined {
  const { exposure, scopes, trading, holdsExits, references, roster, listing } = desk.path.risk.desk;
  const lots = exposure.held(agent, market);
  const { symbol } = listing.markets[market].listed.instrument;
  if (lots === 0) return `${roster.names[agent].shown} holds no ${symbol}`;
  if (agent === HOUSE) return "the house's holdings belong to no strategy: close them at the exchange";
  if (desk.strategies.pathOf(agent) !== desk.path)
    return "its strategy is in shadow: flatten the agent with the kill switch";
  if (isBeingClosed(desk, { agent, market })) return "the position is being closed already";
  if (scopes.of(market, agent).some(({ number }) => trading[number] === "halted" && holdsExits[number]))
    return "kill --all-orders holds back all orders: release it, or flatten with the kill switch";
  return references[market][lots > 0 ? "bidTicks" : "askTicks"] === 0
    ? `${symbol} has no price to close at`
    : undefined;
}
