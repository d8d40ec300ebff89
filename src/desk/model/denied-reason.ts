/** Why the desk did not let an intent become an order. Codes are stable: journals, metrics and alerts keep them. */
export interface DeniedReasonEntry {
  readonly code: number;
  readonly name: DeniedReason;
  readonly meaning: string;
}

const table = {
  invalidIntent: [1, "Market, side, quantity or price are none that the instrument allows."],
  duplicateIntent: [2, "The agent has sent an intent with this number, or a later one, before."],
  intentExpired: [3, "The time until which the intent may be sent is over."],
  tradingHalted: [4, "The kill switch or a circuit breaker has halted trading at one of the order's scopes."],
  reducingOnly: [5, "One of the order's scopes may only reduce positions, and this order would not."],
  reconciling: [6, "The venue is being reconciled: no new risk until orders, positions and balances are known."],
  restricted: [7, "The instrument is on the restricted list."],
  outsideWindow: [
    8,
    "The trading window is closed, or the instrument is halted, outside its days or in a margin call.",
  ],
  feedDegraded: [9, "The instrument's market data is degraded: gaps, rejects or lag beyond their limits."],
  staleReference: [10, "The last price that is known of the instrument is older than allowed."],
  marketMoved: [11, "The market has moved further since the decision was made than allowed."],
  tooVolatile: [12, "The instrument's volatility is beyond its limit."],
  priceCollar: [13, "The order's price is further from the reference price than allowed."],
  slippage: [14, "The order's estimated cost beyond the mid, in the current book, exceeds the limit."],
  stopRequired: [15, "The scope demands a stop, and the intent has none on the losing side."],
  orderSize: [16, "The order is larger than allowed."],
  orderNotional: [17, "The order's notional is larger than allowed."],
  riskPerTrade: [18, "The loss between price and stop would exceed the limit."],
  position: [19, "Position and working orders together could pass the limit."],
  grossExposure: [20, "The sum of all positions' values, long and short, could pass the limit."],
  netExposure: [21, "Long positions less short ones could pass the limit."],
  concentration: [22, "One instrument's share of the equity could pass the limit."],
  positionCount: [23, "There are as many open positions as allowed."],
  dailyLoss: [24, "The day's loss has reached the limit: positions may only be reduced."],
  drawdown: [25, "The fall from the highest equity has reached the limit: positions may only be reduced."],
  orderRate: [26, "More orders in a short time than allowed."],
  freeBalance: [27, "The account at the venue cannot pay for it besides what is set aside for other orders."],
  selfCross: [28, "It could trade with an order of our own."],
  tooManyWorking: [29, "There are as many working orders as the desk can follow."],
  strategyDisabled: [30, "The agent's strategy is switched off."],
  venueOut: [31, "The venue has left the route: no session, no answers, or too many refusals in a row."],
  minNotional: [32, "The order is below the venue's minimum notional; `clampedBy` names a limit that cut it."],
  flattening: [33, "The desk is closing the position, for a stop, a kill or a window's end."],
  inReserve: [34, "The agent stands by for another, or its reserve has replaced it."],
  lotStep: [35, "The exchange now has a coarser lot, or a smaller largest order, than the quantity needs."],
  budget: [
    36,
    "Positions and working orders together could take more than the `budget` of the strategy or the desk, with its profit.",
  ],
  hedgeOnly: [37, "The market is the hedge of another one, and only `agent.hedge` may add to its position."],
  hedgeWaits: [38, "The other leg of a hedged pair could not follow now."],
  hedgeRoom: [39, "Its hedge would not fit into the budget, the funds or the limits of the hedge's market."],
  hedgeDepth: [
    40,
    "It closes more of a pair than the hedge's book takes now within `slippage`. The rest follows in steps.",
  ],
  unknownFate: [41, "A broker may still carry out an entry on this side that it has never confirmed."],
  heldByHand: [
    42,
    "The account holds the opposite position in this contract, opened by hand, and the entry would close it.",
  ],
  staleData: [43, "A column of your own data that the agent reads has had no new row for too long."],
} as const satisfies Record<string, readonly [code: number, meaning: string]>;

export type DeniedReason = keyof typeof table;

/** All reasons, by code, from which their table in the docs is made. */
export const DENIED_REASONS: readonly DeniedReasonEntry[] = Object.entries(table).map(([name, [code, meaning]]) => ({
  code,
  name: name as DeniedReason,
  meaning,
}));
