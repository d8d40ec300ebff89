import type { OrderRequest, OrderTerms } from "../../agents/hosted-agent.ts";
import type { HostedOrderEvent } from "../../agents/strategy/working-orders.ts";
import type { Lots, Nanos } from "../../core/units.ts";
import type { OrderRecord } from "../../desk/model/order-record.ts";
import type { AgentOrder } from "./agent-orders.ts";
import type { ReportedOrder } from "./agent-reports.ts";

/** An agent's order as it knows it: over all orders of the desk that it has been, where it was replaced. */
export interface DirectOrder extends AgentOrder {
  readonly terms: OrderRequest & { readonly isRemainder?: boolean | undefined };
  /** How often a remainder of it has been sent. */
  readonly resends?: number;
  readonly isNetted: boolean;
  /** Lots filled by the earlier orders under its id. */
  readonly filledBeforeLots: Lots | undefined;
  /** A change deferred until the order's state is known. */
  change: OrderTerms | undefined;
  /** When it was asked for. */
  changeNs?: Nanos;
  /** The change that this order carries out, until it is accepted. */
  carriedChange?: OrderTerms | undefined;
  /** Until then: its last accepted terms. They go back into the book if the change is refused. A strategy sees to that itself. */
  former?: OrderTerms | undefined;
  /** Whether it has gone back so, and its agent knows it as accepted already. */
  isPutBack?: boolean;
  /** What a block that passes has cut off a strategy's reversal. It is handed back once the closing part has filled. */
  owed?: { readonly lots: Lots; readonly reason: string } | undefined;
  /** Whether it is being canceled to make room for that. */
  isMakingRoom: boolean;
  /** Whether it is being canceled to wait at the desk. */
  isYieldingToStop?: boolean;
}

/** A strategy's layer must know which replace is still open, to carry it out if the order has to wait. */
export function pendingOf({ terms, change, carriedChange }: DirectOrder): Pick<HostedOrderEvent, "pendingChange"> {
  const pendingChange = change ?? carriedChange;
  return terms.label?.joins === undefined || pendingChange === undefined ? {} : { pendingChange };
}

/** An order with the price that the venue has it rest at. */
export function asItRests({ plan, restsAtTicks = plan.limitTicks }: OrderRecord): ReportedOrder {
  return plan.limitTicks === undefined ? plan : { ...plan, limitTicks: restsAtTicks };
}

/** Why an order has ended. One at the market leaves with a worst price, so the venue takes it for another kind of order. */
export function reasonOfEnd({ plan, reason }: OrderRecord, filledLots: Lots): string {
  if (plan.limitTicks !== undefined || reason !== "iocRemainder") return reason;
  return shortfallReason(filledLots);
}

/** Why an order at the market has ended, if the book had too little within its bound. */
export function shortfallReason(filledLots: Lots): string {
  return filledLots === 0 ? "noLiquidity" : "marketRemainder";
}
