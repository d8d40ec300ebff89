/** How an agent knows an order. It is journaled with the order, so it outlasts a restart. */
export interface OrderLabel {
  readonly orderId: number;
  readonly tag?: string | undefined;
  /** For a strategy's entry: whether its lots join those with the nearest stop, or those with equal exits. */
  readonly joins?: "nearest" | "equal" | undefined;
  /** Set for an order of `agent.quote`, which must not outlast its strategy's life. */
  readonly isQuote?: true | undefined;
}

export function isQuote({ label }: { readonly label?: OrderLabel | undefined }): boolean {
  return label?.isQuote === true;
}

/** Asked after a restart about an order of an earlier epoch. @returns its id and all its fills, if its agent still knows it */
export type Claim = (order: {
  readonly agent: number;
  readonly label?: OrderLabel | undefined;
}) => { readonly orderId: number; readonly filledLots: number } | undefined;

/** Why a position was reduced, or a hedge has traded, without an order of its agent. */
export type ExitReason =
  | "stop"
  | "trailingStop"
  | "breakEven"
  | "takeProfit"
  | `target${number}`
  | "time"
  | "close"
  | "liquidation"
  | "delisting"
  | "expiry"
  | "marginCall"
  | "universe"
  | "roll"
  | "split"
  | "operator"
  | "hedge"
  | "unwind";

/** The label of an order by which the desk closes a position. Chats and reports show the cause as the exit's reason. */
export function closingLabel(cause: string): OrderLabel {
  return { orderId: 0, tag: cause };
}

/** Whether the desk has labeled an order, and not its agent. No order of an agent has the id 0. */
export function isByDesk({ label }: { readonly label?: OrderLabel | undefined }): boolean {
  return label?.orderId === 0;
}

/** Of the orders by which a person closes a position. */
export const BY_OPERATOR: OrderLabel = closingLabel("operator");

export function isByOperator({ label }: { readonly label?: OrderLabel | undefined }): boolean {
  return label?.orderId === BY_OPERATOR.orderId && label.tag === BY_OPERATOR.tag;
}

export function isStopReason(reason: ExitReason | undefined): boolean {
  return reason === "stop" || reason === "trailingStop" || reason === "breakEven";
}

/** Of the orders by which a member of a swarm frees cash for the others. */
export const FOR_REBALANCING: OrderLabel = { orderId: 0, tag: "rebalance" };

export function isForRebalancing({ label }: { readonly label?: OrderLabel | undefined }): boolean {
  return label?.orderId === FOR_REBALANCING.orderId && label.tag === FOR_REBALANCING.tag;
}

/** Of the orders of `agent.hedge`: in the hedge, whose exits cover added lots, and in the lead. */
export const FOR_HEDGE: OrderLabel = { orderId: 0, tag: "hedge", joins: "nearest" };
export const FOR_UNWINDING: OrderLabel = { orderId: 0, tag: "unwind" };

export function isOfHedgeRule({ label }: { readonly label?: OrderLabel | undefined }): boolean {
  return label?.orderId === 0 && (label.tag === FOR_HEDGE.tag || label.tag === FOR_UNWINDING.tag);
}

/** Whether it is the rule's order that adds to a hedge. It counts as an exit, although it closes nothing in its own market. */
export function opensHedge(order: {
  readonly label?: OrderLabel | undefined;
  readonly reduceOnly?: boolean | undefined;
}): boolean {
  return isOfHedgeRule(order) && order.reduceOnly !== true;
}
