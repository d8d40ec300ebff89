import { lotsOf, marketSavedAs, ticksOf } from "../agents/strategy/plain-numbers.ts";
import type { Lots, Ticks } from "../core/units.ts";
import { isTriggered, isWaitingLimit } from "../desk/model/contingent-order.ts";
import { isHaltByPerson } from "../desk/monitor/kill-sources.ts";
import type { Kill, KillSwitch } from "../desk/monitor/kill-switch.ts";
import type { Holder } from "../desk/order-path/closing-orders.ts";
import type { OrderPath } from "../desk/order-path/order-path.ts";
import { Side, type SideName } from "../model/side.ts";
import type { DeskAgents } from "./agents/desk-agents.ts";
import type { DeskOptions } from "./desk-options.ts";

/** The parts of a desk that know of waiting orders. */
interface Desk {
  readonly options: DeskOptions;
  readonly path: OrderPath;
  readonly kill: KillSwitch;
  readonly agents: DeskAgents;
}

/** An agent's order that no venue has just now, and that is no exit of an open position. */
export interface OrderAtDesk {
  readonly agent: number;
  readonly market: number;
  readonly side: Side;
  readonly lots: Lots;
  /** Its trigger if it waits for that, or else its limit. */
  readonly priceTicks: Ticks | undefined;
  readonly waitsFor: "trigger" | "price" | "nextSlice" | "close" | "nextAttempt" | "resume";
}

/** The orders that wait at a desk. A halt cancels them like those at a venue. */
export function ordersAtDesk(desk: Desk): OrderAtDesk[] {
  return [...ordersForAPrice(desk), ...largeOrders(desk), ...ordersOfStrategies(desk)].filter(({ lots }) => lots > 0);
}

/** How many of the orders that strategies have saved end with a kill. The strategies cancel those themselves. */
export function savedOrdersEndedBy(kill: Kill, desk: Desk): number {
  const endsCloses = kill.grade === "flatten" || isHaltByPerson(kill);
  const { exposure } = desk.path.risk.desk;
  return [...ordersOfStrategies(desk)].filter(
    (order) =>
      desk.kill.covers(kill, order) && (endsCloses || exposure.closable(order.agent, order.market, order.side) === 0),
  ).length;
}

/** Whether a strategy keeps trying a market order that closes all of its position. */
export function isTryingToClose(desk: Desk, { agent, market }: Holder): boolean {
  return [...ordersOfStrategies(desk)].some((order) => {
    const heldLots = desk.path.risk.desk.exposure.closable(agent, market, order.side);
    const isRetried = order.waitsFor === "nextAttempt" && order.priceTicks === undefined;
    return order.agent === agent && order.market === market && isRetried && heldLots > 0 && order.lots >= heldLots;
  });
}

function* ordersForAPrice({ agents: { contingent }, path }: Desk): Iterable<OrderAtDesk> {
  for (const order of contingent.all) {
    const { number, agent, market, legs, isExit } = order;
    const lots = order.lots - contingent.sentLots(number);
    for (const { side, triggerTicks, limitTicks } of legs) {
      const protects = isExit && path.risk.desk.exposure.closable(agent, market, side) > 0;
      if (isWaitingLimit(order)) yield { agent, market, side, lots, priceTicks: limitTicks, waitsFor: "price" };
      else if (triggerTicks !== undefined && !protects && !isTriggered(order))
        yield { agent, market, side, lots: order.lots, priceTicks: triggerTicks, waitsFor: "trigger" };
    }
  }
}

function* largeOrders({ agents }: Desk): Iterable<OrderAtDesk> {
  for (const { plan, lots } of agents.parents.unsent) {
    const { agent, market, side, limitTicks } = plan;
    yield { agent, market, side, lots, priceTicks: limitTicks, waitsFor: "nextSlice" };
  }
}

/** Those that a strategy has saved, and has not handed to the desk's order path. */
function* ordersOfStrategies({ agents: { onBars }, options: { roster, markets }, path }: Desk): Iterable<OrderAtDesk> {
  const { scopes, trading, holdsCloses } = path.risk.desk;
  for (const [agent, name] of roster.agents.entries())
    for (const saved of onBars.memory.ordersOf(name)) {
      const market = marketSavedAs(saved, markets);
      const { order, leavesQty, heldSinceMs, isUnwanted } = saved.terms as unknown as SavedTerms;
      if (market === undefined || isUnwanted === true || onBars.isWorking(agent, saved.id)) continue;
      const isHalted = scopes
        .of(markets.indexOf(market), agent)
        .some(({ number }) => trading[number] === "halted" && holdsCloses[number]);
      const retry = isHalted ? "resume" : "nextAttempt";
      yield {
        agent,
        market: markets.indexOf(market),
        side: Side[order.side],
        lots: lotsOf(market, leavesQty),
        priceTicks: order.price === undefined ? undefined : ticksOf(market, order.price),
        waitsFor: heldSinceMs === undefined ? retry : "close",
      };
    }
}

/** The fields of a saved order that say what it is. */
interface SavedTerms {
  readonly order: { readonly side: SideName; readonly price?: number };
  readonly leavesQty: number;
  readonly heldSinceMs?: number;
  readonly isUnwanted?: boolean;
}
