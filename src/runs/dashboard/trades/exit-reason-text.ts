const TEXTS = new Map(
  Object.entries({
    stop: "Stop-loss",
    trailingStop: "Trailing stop",
    breakEven: "Break-even stop",
    takeProfit: "Take-profit",
    time: "Time limit",
    close: "Closed by the strategy",
    order: "An order without a tag",
    liquidation: "Liquidation",
    delisting: "Delisting",
    expiry: "Delivery at expiry",
    marginCall: "Margin call",
    universe: "Left the universe",
    roll: "Rolled to the next contract",
    split: "Paid out at a split",
    hedge: "Followed the other leg",
    unwind: "Unwound, as it had no hedge",
    operator: "Closed by the operator",
    outside: "Closed outside the desk",
  }),
);

/** Why a trade has ended, in words. A reason that is an order's tag stays as it is. */
export function exitReasonText(reason: string): string {
  return TEXTS.get(reason) ?? reason.replace(/^target(\d+)$/, "Target $1");
}
