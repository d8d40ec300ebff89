/** Why a venue refused, changed or ended something. Codes are stable, because journals and clients store them. */
export interface Reason {
  readonly code: number;
  readonly name: string;
  readonly meaning: string;
}

const table = {
  none: [0, "Nothing out of the ordinary."],
  keptPriority: [1, "The replaced order kept its place in the queue: same price, smaller quantity."],
  lostPriority: [2, "The replaced order went to the end of its queue."],
  postOnlySlid: [
    3,
    "A post-only order with slide would have traded; its price was moved to one tick before the other side.",
  ],

  marketPriced: [4, "A market order in an auction: its limit is the worst price at which a market order may trade."],

  unknownInstrument: [10, "The venue does not list this instrument."],
  unknownOwner: [11, "The venue has no account of this owner."],
  duplicateOrderId: [12, "The owner already has a live order under this id."],
  unknownOrder: [13, "The owner has no live order under this id."],
  invalidFlags: [14, "The flags word is an invalid combination."],
  invalidPrice: [15, "The price is outside the instrument's limits."],
  invalidQty: [16, "The quantity is not between the instrument's minimum and maximum."],
  invalidDisplayQty: [
    17,
    "The displayed quantity is negative, above the order's or less than a ten-thousandth of it, or the order is hidden.",
  ],
  invalidTrigger: [18, "The trigger price is outside the instrument's limits."],
  invalidExpiry: [19, "The expiry is missing or already past."],
  minNotional: [20, "Price times quantity is below the instrument's minimum notional."],
  notionalTooLarge: [21, "Price times quantity exceeds the range of exact money (2^53 units)."],
  priceBand: [22, "The price is further from the reference price than the instrument's band allows."],
  tooManyOrders: [23, "The book has reached its limit of orders."],
  halted: [24, "Trading is halted: only cancels are accepted."],
  marketClosed: [25, "Trading is over: only cancels are accepted."],

  postOnlyWouldTrade: [30, "A post-only order would have traded at once."],
  reduceOnlyWouldIncrease: [31, "A reduce-only order would have opened or increased the position."],
  fokNotFillable: [32, "A fill-or-kill order could not be filled completely."],
  iocRemainder: [33, "The remainder of an immediate-or-cancel order that could not trade at once."],
  marketRemainder: [34, "The remainder of a market order: the other side was exhausted, or the band was reached."],
  noLiquidity: [35, "A market order found no order to trade with."],
  notInAuction: [
    36,
    "A fill-or-kill or reduce-only order in an auction: its tradable quantity depends on the clearing price.",
  ],
  auctionRemainder: [37, "The remainder of a market or immediate-or-cancel order at the end of its auction."],

  selfTradeTaker: [40, "Self-trade prevention canceled the incoming order."],
  selfTradeMaker: [41, "Self-trade prevention canceled the resting order."],
  selfTradeDecrement: [42, "Self-trade prevention removed the overlap from both orders."],

  canceledByOwner: [50, "The owner canceled it."],
  canceledByVenue: [51, "The venue's operator canceled it (mass cancel)."],
  canceledOnDisconnect: [52, "The owner's session ended, and its account has cancel on disconnect."],
  replacedAway: [53, "A replace set the total quantity to no more than what was already filled."],

  insufficientFunds: [60, "The account's free balance does not cover the order and its fee."],

  invalidSubscription: [70, "No feed has this combination of depth, mode, levels and interval."],
  unknownSubscription: [71, "The sender has no such subscription."],
  tooManySubscriptions: [72, "The feed has reached its limit of subscribers, or the instrument its limit of feeds."],

  // Why an instrument enters a phase (docs/reference/auctions.md).
  scheduled: [80, "The phase was planned for this time."],
  reopening: [81, "After a halt, a reopening auction comes before continuous trading."],
  circuitBreaker: [82, "The price moved too far in too short a time."],
  limitState: [83, "The market stayed at a limit of its price band for too long."],
  marketHalt: [84, "The market as a whole has fallen too far."],

  // Refusals by a venue's rules (docs/reference/venue-rules.md).
  orderTooLarge: [100, "The quantity is above the venue's limit for one order."],
  notionalLimit: [101, "Price times quantity is above the venue's limit for one order."],
  rateLimited: [102, "The owner sends more orders than its rate limit allows."],
  throttled: [103, "The owner exceeded its rate limit repeatedly, and has a lower one for a while."],
  suspended: [104, "The owner exceeded its rate limit repeatedly while throttled, and may only cancel for a while."],
  orderToTradeRatio: [105, "The owner sends far too many messages for its number of trades: a refusal, or a fee."],
  fatFinger: [106, "The quantity is many times that of recent orders."],
  priceCollar: [107, "The price is far worse for its owner than the current market."],
  positionLimit: [108, "If all of its orders traded, the owner's position would exceed the venue's limit."],
  killSwitch: [109, "The venue's operator has stopped the owner: its orders are canceled and new ones refused."],
  notPermitted: [110, "Only the venue's operator may do this, or the venue does not offer it."],
  tooManyWaiting: [111, "The venue's speed bumps have reached their limit of delayed commands."],
  colocation: [112, "The owner's fee for colocation."],
  funding: [113, "Funding paid for a position; negative if received."],
  orderIdUsed: [
    120,
    "The owner has already sent an order under this id: the id was reused, or the command duplicated.",
  ],
  orderIdTooOld: [121, "The id is too far below the owner's highest one to know whether it was used."],

  // Commits and reveals (docs/reference/commit-reveal.md).
  commitRequired: [130, "Orders of this instrument must be committed to and revealed; a replace would be neither."],
  noBatch: [131, "There is no auction in progress to commit to."],
  wrongBatch: [132, "The commit is for another batch: it is a copy, or was delayed for too long."],
  commitTooLate: [133, "The batch accepts no more commits: its orders are being revealed."],
  tooManyCommits: [134, "The owner or the instrument has reached its limit of commits in this batch."],
  noCommit: [135, "The owner has no commit under this id in this batch."],
  revealTooEarly: [136, "Commits are still accepted, so other owners could react to an order revealed now."],
  revealTooLate: [137, "The batch is over."],
  commitMismatch: [138, "The revealed order does not match the commit."],
  notRevealed: [139, "The batch is over, and the committed order was not revealed."],
  batchVoid: [140, "The auction ended early, before orders could be revealed: the commit is void."],

  // Pools on a chain (docs/ethereum/pools.md).
  swapWouldRevert: [160, "Behind the pending swaps ahead of it, the swap would miss its limit. It was not sent."],
  swapReverted: [161, "The swap was mined, but the price had moved beyond its limit."],
  gas: [162, "The gas of a transaction that did not trade: a revert, a cancel, or a change of liquidity."],
  poolFees: [163, "What a range order earned in its pool, if it ended without a fill."],
  gasTooDear: [164, "The base fee is beyond the wallet's `feeGweiMax`. The swap was not sent."],
  awaitsFinality: [165, "A reorganisation could still revive a failed exit, and this swap could then trade as well."],
} as const satisfies Record<string, readonly [number, string]>;

export type ReasonName = keyof typeof table;

/** Code by name. */
export const Reason = Object.fromEntries(Object.entries(table).map(([name, [code]]) => [name, code])) as {
  readonly [Name in ReasonName]: (typeof table)[Name][0];
};

/** All reasons, by code; docs/reference/reasons.md is generated from this. */
export const REASONS: readonly Reason[] = Object.entries(table).map(([name, [code, meaning]]) => ({
  code,
  name,
  meaning,
}));

const nameByCode: (string | undefined)[] = [];
for (const { code, name } of REASONS) nameByCode[code] = name;

/** The name of a code, for people and logs. */
export function reasonName(code: number): string {
  return nameByCode[code] ?? `unknownReason(${code})`;
}
