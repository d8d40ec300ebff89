import type { Lots } from "../../core/units.ts";
import { Side, oppositeOf } from "../../model/side.ts";
import type { Execution, Yielding } from "../execution/execution.ts";
import type { Orders } from "../execution/orders.ts";
import { isPartOf } from "../model/contingent-order.ts";
import type { Exits } from "../model/exits.ts";
import type { Intent } from "../model/intent.ts";
import { hasReduceOnly } from "../model/market-rules.ts";
import { type OrderPlan, type OrderRecord, isRestingOfStrategy } from "../model/order-record.ts";
import { RESTING_STOP, closerOf, givesWay, mayRest } from "../model/right-of-way.ts";
import { isTaking } from "../risk/exit-price.ts";
import { lastMidTicks, sellsOwnCoinsOnly } from "../risk/risk-desk.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";
import { hasBothSides, leastPlainLots, netLots } from "./opposite-holders.ts";
import { openLotsOf, yieldedLots, yieldingOrders } from "./yielding-orders.ts";
import { opensHedge } from "../model/order-label.ts";

/**
 * Makes an order reduce-only if closing is all that it can be meant for. It then gets the lots and funds of the orders that
 * yield to it, passes whatever only blocks new risk, and is dropped if the position goes first.
 */
export function asClosing(intent: Intent, execution: Execution, desk: RiskDesk): Intent {
  const { agent, market, side, qtyLots } = intent;
  const isReal = desk.rules[market] !== undefined;
  const isInHedge = desk.hedges.of(agent, market)?.hedge === market && !opensHedge(intent);
  if (isInHedge && desk.exposure.closable(agent, market, side) > 0) return { ...intent, reduceOnly: true };
  if (intent.reduceOnly === true || (!isReal && execution.orders.closers.size === 0)) return intent;
  if (intent.isExit === true) return isReal && !opensHedge(intent) ? { ...intent, reduceOnly: true } : intent;
  if (intent.replaces !== undefined || intent.postOnly === true || !isTaking(intent, desk)) return intent;
  const yielded = yieldedLots(yieldingOrders(intent, execution, desk));
  const roomLots = yielded - desk.exposure.worst(agent, market, side);
  const isCutAnyway = roomLots > 0 && side === Side.sell && sellsOwnCoinsOnly(desk, market);
  return (isReal || yielded > 0) && (qtyLots <= roomLots || isCutAnyway) ? { ...intent, reduceOnly: true } : intent;
}

export type Holder = Pick<Intent, "agent" | "market">;

/**
 * Whether an agent's position in a contract is the account's, and the exchange keeps reduce-only orders within it. Only
 * then can a stop rest beside other orders for the same lots.
 */
export function isSoleHolder(desk: RiskDesk, { agent, market }: Holder): boolean {
  const { rules, exposure, scopes } = desk;
  const holdsNet = exposure.held(agent, market) === exposure.held(scopes.portfolio.row, market);
  return hasReduceOnly(rules[market]) && holdsNet && !hasBothSides(desk, market);
}

/** The lots that the desk can close at a real exchange, for all of its agents together. */
export function accountLots(desk: RiskDesk, market: number, side: Side): Lots {
  const { rules, exposure, scopes, funds, listing, missingLots } = desk;
  if (rules[market]?.kind === "contract") return exposure.closable(scopes.portfolio.row, market, side);
  if (side === Side.buy) return Infinity;
  const {
    venue,
    listed: { baseAsset, lotUnits },
  } = listing.markets[market];
  const units = funds.free(venue, baseAsset) + funds.reserved(venue, baseAsset) - funds.credit(venue, baseAsset);
  return Math.floor(units / lotUnits) - missingLots[market];
}

/** Whether the exchange is to keep an order that has just been reserved for from opening a position. */
export function reducesAccount(intent: Intent, lots: Lots, { orders }: Execution, desk: RiskDesk): boolean {
  const { agent, market, side } = intent;
  if (desk.rules[market] === undefined || lots > accountLots(desk, market, side)) return false;
  if (hasBothSides(desk, market) && mayLoseNet(intent, lots, orders, desk)) return false;
  // A plain order beside a stop serves as its target.
  return (
    intent.reduceOnly === true ||
    (desk.exposure.worst(agent, market, side) <= 0 && orders.stopsOf(agent, market).length > 0)
  );
}

/**
 * Whether the orders and stops of other agents could use up the net position first. The exchange would then cut a reduce-only
 * order, although its agent still holds the lots. One that is too small to be anything else takes that risk.
 */
function mayLoseNet({ agent, market, side }: Intent, lots: Lots, orders: Orders, desk: RiskDesk): boolean {
  const rules = desk.rules[market];
  const unitsOfLot = lastMidTicks(desk, market) * desk.listing.markets[market].listed.tickLotUnits;
  if (rules === undefined || lots < leastPlainLots(rules, unitsOfLot)) return false;
  const rivals = orders.unfinished.filter(
    ({ plan }) => plan.agent !== agent && plan.market === market && plan.side === side,
  );
  return lots + openLotsOf(rivals) > netLots(desk, market, side);
}

/** The lots of a position that its other orders leave to resting stops. */
export function lotsForStops({ orders }: Execution, desk: RiskDesk, holder: Holder, side: Side): Lots {
  const { agent, market } = holder;
  if (!isSoleHolder(desk, holder)) return desk.exposure.reducible(agent, market, side);
  const rivals = orders.working.filter(
    ({ plan }) => plan.agent === agent && plan.market === market && plan.side === side && !sharesLots(plan),
  );
  return Math.max(0, desk.exposure.closable(agent, market, side) - openLotsOf(rivals));
}

/** The resting stops that must be gone before an order leaves that has just been reserved for. */
export function yieldingStops(plan: OrderPlan, { orders }: Execution, desk: RiskDesk): readonly Yielding[] {
  const { agent, market, side } = plan;
  const stops = orders.stopsOf(agent, market);
  // A stop of the last position must not meet the next one.
  const yielding = desk.exposure.held(agent, market) === 0 ? [...stops] : [];
  if (
    yielding.length === 0 &&
    !(isSoleHolder(desk, plan) && sharesLots(plan)) &&
    givesWay(RESTING_STOP, closerOf(plan))
  ) {
    const isFirst = (stop: OrderRecord): number =>
      Number(
        stop.isUnwanted ||
          stop.plan.part?.number === plan.part?.number ||
          (plan.part !== undefined && isPartOf(stop.plan.part, plan.part)),
      );
    const kept = stops.filter((stop) => stop.plan.side === side).toSorted((a, b) => isFirst(a) - isFirst(b));
    while (openLotsOf(kept) > desk.exposure.reducible(agent, market, side)) yielding.push(...kept.splice(-1));
  }
  if (yielding.length === 0) yielding.push(...stops.filter((stop) => mayHaveFilledFirst(stop.plan, plan, desk)));
  return yielding.map((order) => ({ order, keptLots: 0 }));
}

/** Whether a stop is the other leg of an OCO order's limit that is about to trade, and reduce-only would let both fill. */
function mayHaveFilledFirst(stop: OrderPlan, limit: OrderPlan, desk: RiskDesk): boolean {
  const { agent, market, side, part, qtyLots } = limit;
  const isOtherLeg = part !== undefined && limit.label !== undefined && isPartOf(stop.part, part);
  if (!isOtherLeg || !isSoleHolder(desk, limit) || !mayRest(limit) || !isTaking(limit, desk)) return false;
  const { exposure } = desk;
  return qtyLots < exposure.closable(agent, market, side) + exposure.working(agent, market, oppositeOf(side));
}

/** Whether an order has lost its room while it waited: the orders that yielded to it were filled instead. */
export function wouldOpen(plan: OrderPlan, { orders }: Execution, desk: RiskDesk): boolean {
  const { agent, market, side } = plan;
  if (!plan.reduceOnly && plan.reducesAccount !== true) return false;
  const stops = isSoleHolder(desk, plan) ? [] : orders.stopsOf(agent, market).filter((stop) => stop.plan.side === side);
  // A ladder's later rungs may turn the position around. They would not have ended an order that had left at once, either.
  const isRung = desk.rules[market] !== undefined && mayRest(plan);
  const laterRungs = isRung ? orders.working.filter((other) => opensAfter(other.plan, plan)) : [];
  return desk.exposure.worst(agent, market, side) - openLotsOf(laterRungs) + openLotsOf(stops) > 0;
}

/**
 * Whether a strategy's limit order that has lost its room is to be placed again. Stops that have come or stayed meanwhile
 * take only its room, and an order that can only close shrinks. Any other would open a position that was not meant.
 */
export function stillCloses(order: OrderRecord, desk: RiskDesk): boolean {
  const { agent, market, side, reduceOnly } = order.plan;
  const closableLots = desk.exposure.closable(agent, market, side);
  const shrinks = reduceOnly || sellsOwnCoinsOnly(desk, market);
  return isRestingOfStrategy(order.plan) && (shrinks ? closableLots > 0 : openLotsOf([order]) <= closableLots);
}

/** Whether a limit order was placed after another one of the same side, and is free to open a position. */
function opensAfter(plan: OrderPlan, earlier: OrderPlan): boolean {
  const isSameSide = plan.agent === earlier.agent && plan.market === earlier.market && plan.side === earlier.side;
  const mayOpen = !plan.reduceOnly && plan.reducesAccount !== true;
  return isSameSide && plan.number > earlier.number && mayRest(plan) && mayOpen;
}

function sharesLots(plan: OrderPlan): boolean {
  return plan.reducesAccount === true || mayRest(plan);
}

/** Cancels closing orders that could open a position now that something else has reduced it. */
export function takeBackClosers(
  execution: Execution,
  { exposure }: RiskDesk,
  { agent, market }: Holder,
  filled?: OrderRecord,
): void {
  for (const order of execution.orders.closers) {
    const { plan } = order;
    if (order === filled || !plan.reduceOnly || plan.agent !== agent || plan.market !== market) continue;
    if (openLotsOf([order]) > exposure.closable(agent, market, plan.side)) execution.cancel(plan.number);
  }
}

/**
 * Cancels an order whose lots a more urgent way out needs. An entry comes back afterwards.
 * @param laterExits those that were set for it after it had left
 */
export function displace(order: OrderRecord, execution: Execution, { exposure }: RiskDesk, laterExits?: Exits): void {
  const { number, agent, market, side, label, reduceOnly, exits = laterExits } = order.plan;
  const opens = exits !== undefined || openLotsOf([order]) > exposure.closable(agent, market, side);
  order.isDisplaced ||= label?.joins !== undefined && opens && !reduceOnly && !order.isUnwanted;
  execution.cancel(number);
}
