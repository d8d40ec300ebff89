// What a desk did, as rows of the compliance log. Amounts are decimal text, since grids may change between sessions.
import { formatOnGrid } from "../../core/decimal.ts";
import type { Nanos } from "../../core/units.ts";
import { clientOrderIdOf } from "../../desk/execution/client-order-id.ts";
import type { DeskEntry } from "../../desk/model/entries/desk-entry.ts";
import { isNoTrade } from "../../desk/model/entries/ensemble-entry.ts";
import type { DeskMarket } from "../../desk/model/listing.ts";
import type { OrderPlan, OrderRecord } from "../../desk/model/order-record.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import { SIDE_NAMES } from "../../model/side.ts";
import type { EventFields } from "../../results/events/columns.ts";
import { type Decision as DeskDecision, decisionsIn, denialOf } from "../../results/events/desk-decisions.ts";
import { type FillText, fillTextOf, watchFills } from "../../results/events/desk-fills.ts";
import type { RunEventKind } from "../../results/events/run-event.ts";
import type { Desk } from "../../desk-host/desk.ts";
import { type BestPrices, bestPricesOf, FAILS, type TapedDecision } from "../tapes/decisions.ts";
import type { SessionStart } from "../tapes/session-start.ts";

export type Columns = { readonly [Name in keyof EventFields]?: number | string | undefined };

export interface SessionRow extends Columns {
  readonly timeNs: Nanos;
  readonly source: "desk" | "venue" | "delivery";
  readonly kind: RunEventKind;
  readonly venue?: string | undefined;
  readonly instrument?: string | undefined;
  readonly by?: string | undefined;
  readonly strategy?: string | undefined;
}

const ENDS: Readonly<Partial<Record<OrderRecord["status"], RunEventKind>>> = {
  canceled: "orderCanceled",
  rejected: "orderRejected",
  expired: "orderExpired",
};

/** Reports a desk's orders and other decisions, what became of them, and its fills. */
export function watchRows(desk: Desk, onRow: (row: SessionRow) => void, onFill: (fill: FillText) => void): void {
  const { orders } = desk.path.execution;
  const add = (source: SessionRow["source"], kind: RunEventKind, columns: Columns): void =>
    onRow({ ...columns, timeNs: desk.acting.nowNs, source, kind } as SessionRow);
  const bestPrices = (market: number): BestPrices => bestPricesOf(desk, market, desk.path.risk.desk.references[market]);
  const addRequest = (kind: RunEventKind, order: OrderRecord, columns?: Columns): void =>
    add("desk", kind, { ...columnsOf(desk, order), ...bestPrices(order.plan.market), ...columns });
  const addDecision = ({ kind, market, describes }: DeskDecision, columns?: Columns): void => {
    const { price, qty, by } = describes as { price?: number; qty?: number; by?: string };
    const strategy = by === undefined ? undefined : strategyOf(desk, desk.roster.agents.indexOf(by));
    add("desk", kind, { ...describes, ...columns, strategy, ...(market && amountsAt(desk, market, { price, qty })) });
  };
  const addEntry = (entry: DeskEntry): void => {
    if (entry.kind !== "orderPlaced" && !("order" in entry && typeof entry.order === "number")) return;
    const order = orders.find(entry.kind === "orderPlaced" ? entry.plan.number : (entry.order as number));
    if (order === undefined) return;
    if (entry.kind === "orderPlaced") addRequest("submitOrder", order);
    else if (entry.kind === "cancelWanted") addRequest("cancelOrder", order);
    else if (entry.kind === "orderRetried") {
      const clientOrderId = clientOrderIdOf(desk.name, entry.order, entry.attempt);
      addRequest("submitOrder", order, { clientOrderId, reason: "retry" });
    } else if (entry.kind === "replaceWanted") {
      const { revision, limitTicks, qtyLots } = entry.replacement;
      addRequest("replaceOrder", { ...order, plan: { ...order.plan, limitTicks, qtyLots } }, { revision });
    }
  };

  desk.memory.listeners.add((entry) => {
    addEntry(entry);
    for (const decision of decisionsIn(entry, desk)) addDecision(decision);
  });
  desk.observers.add({
    onDecided(intent, outcome) {
      if (outcome.kind === "denied")
        addDecision(denialOf(desk, intent, outcome), { tag: intent.label?.tag, ...bestPrices(intent.market) });
    },
    onAccepted: (order) => add("venue", "orderAccepted", columnsOf(desk, order)),
    onReplaced(order, outcome, reason) {
      if (outcome === "replaced")
        add("venue", "orderReplaced", { ...columnsOf(desk, order), revision: order.revision });
      else add("venue", "requestRejected", { ...columnsOf(desk, order), requestKind: "replaceOrder", reason });
    },
    onFinal(order) {
      const kind = ENDS[order.status];
      const reason = order.reason === "none" ? undefined : order.reason;
      const value = order.words === undefined ? undefined : JSON.stringify(order.words);
      if (kind !== undefined) add("venue", kind, { ...columnsOf(desk, order), reason, value });
    },
  });
  watchFills(desk, (fill, agent, cause) => {
    if (!isNoTrade(cause)) onFill(fillTextOf(desk, fill, agent));
  });
}

function columnsOf(desk: Desk, { plan, clientOrderId, filledLots }: OrderRecord): Columns {
  const market = desk.options.listing.markets[plan.market];
  const { tick, lot } = market.listed.instrument;
  const { stop } = plan;
  const instructions = [plan.postOnly && "postOnly", plan.reduceOnly && "reduceOnly"].filter(Boolean).join(" ");
  return {
    ...amountsAt(desk, market, { price: stop === undefined ? plan.limitTicks : stop.limitTicks, qty: plan.qtyLots }),
    by: desk.roster.agents[plan.agent],
    strategy: strategyOf(desk, plan.agent),
    orderId: plan.number,
    clientOrderId,
    tag: plan.label?.tag,
    side: SIDE_NAMES[plan.side],
    orderType: orderTypeOf(plan),
    timeInForce: Object.entries(TimeInForce).find(([, code]) => code === plan.timeInForce)?.[0],
    instructions: instructions || undefined,
    triggerPrice: stop && formatOnGrid(stop.triggerTicks, tick),
    targetPrice: stop?.targetTicks === undefined ? undefined : formatOnGrid(stop.targetTicks, tick),
    filledQty: formatOnGrid(filledLots, lot),
  };
}

function orderTypeOf({ stop, limitTicks }: OrderPlan): string {
  if (stop !== undefined) return stop.limitTicks === undefined ? "stop" : "stopLimit";
  return limitTicks === undefined ? "market" : "limit";
}

/** @param steps in ticks and lots */
function amountsAt(desk: Desk, market: DeskMarket, steps: Record<"price" | "qty", number | undefined>): Columns {
  const { symbol, tick, lot } = market.listed.instrument;
  return {
    venue: desk.options.listing.venues[market.venue],
    instrument: symbol,
    price: steps.price === undefined ? undefined : formatOnGrid(steps.price, tick),
    qty: steps.qty === undefined ? undefined : formatOnGrid(steps.qty, lot),
  };
}

export function strategyOf({ roster }: Desk, agent: number): string | undefined {
  return roster.strategies[roster.strategyOf[agent]];
}

/** Its `value` has all that a desk's orders follow from: the files, each agent's parameters, and the versions of the programs. */
export function startRowOf({ startNs, files, scenario, versions }: SessionStart, desk: string): SessionRow {
  const groups = [...scenario.agents, ...scenario.population].filter((group) => group.desk === desk);
  const value = JSON.stringify({
    files: files.map(({ path, sha256, kept }) => ({ path, sha256, kept })),
    agents: groups.map(({ name, strategy, parameters }) => ({ name, strategy, parameters })),
    versions,
  });
  return { timeNs: startNs, source: "desk", kind: "deskStarted", value };
}

export function fillRowOf(fill: FillText): SessionRow {
  const { timeNs, agent, strategy, symbol, venue, side, price, qty, fee, feeAsset, liquidity, otherFees } = fill;
  return {
    timeNs: Math.round(timeNs),
    source: "venue",
    kind: "fill",
    venue,
    instrument: symbol,
    by: agent,
    strategy: strategy ?? undefined,
    // A trade between two agents of the desk has no order at an exchange.
    ...(fill.clientOrderId !== "" && { clientOrderId: fill.clientOrderId, fillId: fill.fillId }),
    side,
    price,
    qty,
    liquidity,
    fee,
    feeAsset,
    value: otherFees && JSON.stringify({ otherFees }),
  };
}

const AMOUNT = /^-?\d+(?:\.\d+)?$/;
const INTENT = /^(?<side>buy|sell) (?<qty>.+?) (?<instrument>\S+) at (?<price>.+?) on (?<venue>[^,]+)/;

/**
 * A decision in the words of the tape, which `value` repeats. The tape does not have a new order's number, nor the quantity
 * to which a limit has cut it.
 * @returns undefined for an agent's failure
 */
export function tapedRowOf(decision: TapedDecision): SessionRow | undefined {
  const { timeNs, agent, action, outcome, tag, bidPrice, askPrice } = decision;
  if (action === FAILS) return undefined;
  const row = { timeNs, source: "desk", by: agent, value: JSON.stringify(`${action} (${outcome})`) } as const;
  const [, canceled] = /^cancel order (\d+)$/.exec(action) ?? [];
  if (canceled !== undefined) return { ...row, kind: "cancelOrder", orderId: Number(canceled) };

  const { side, qty = "", instrument, price = "", venue } = INTENT.exec(action)?.groups ?? {};
  const [, replaced] = /, replacing order (\d+)/.exec(action) ?? [];
  const [, denial] = /^denied by (.+)/.exec(outcome) ?? [];
  const [, limit] = /^cut by (.+)/.exec(outcome) ?? [];
  const sent = replaced === undefined ? "submitOrder" : "replaceOrder";
  return {
    ...row,
    kind: denial === undefined ? sent : "intentDenied",
    venue,
    instrument,
    side,
    orderId: replaced === undefined ? undefined : Number(replaced),
    price: AMOUNT.test(price) ? price : undefined,
    qty: AMOUNT.test(qty) && limit === undefined ? qty : undefined,
    reason: denial,
    limit,
    tag,
    bidPrice,
    askPrice,
  };
}
