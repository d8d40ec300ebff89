import type { Intent } from "../../desk/model/intent.ts";
import { type ExitReason, isByDesk } from "../../desk/model/order-label.ts";
import { TimeInForce } from "../../model/order-flags.ts";

export const STRATEGY = "strategy";

const TEXTS = new Map<string, string>(
  Object.entries({
    [STRATEGY]: "the strategy",
    close: "the strategy",
    operator: "the operator, with Close",
    stop: "the stop-loss",
    trailingStop: "the trailing stop",
    breakEven: "the break-even stop",
    takeProfit: "the take-profit",
    time: "the time limit",
    liquidation: "the desk, at the maintenance margin",
    marginCall: "the desk, in a margin call",
    delisting: "the desk, before a delisting",
    expiry: "the desk, before the expiry",
    split: "the desk, before a split",
    universe: "the desk, as the market leaves the universe",
    roll: "the roll to the next contract",
    hedge: "the hedge rule",
    unwind: "the hedge rule, to unwind",
    rebalance: "the swarm's rebalancing",
  } satisfies Partial<Record<ExitReason | typeof STRATEGY | "rebalance", string>>),
);

/** Who has asked for an order: `strategy`, the reason of an exit, or the cause for which the desk closes a position. */
export function askerOf(order: Pick<Intent, "label" | "part" | "timeInForce">): string {
  const { label, part, timeInForce } = order;
  if (isByDesk(order)) return label?.tag ?? STRATEGY;
  if (label !== undefined || part === undefined) return STRATEGY;
  return (timeInForce === TimeInForce.GTC ? part.targetReason : part.stopReason) ?? STRATEGY;
}

/** What follows "asked for by". */
export function askerText(askedBy: string): string {
  if (/^target\d+$/.test(askedBy)) return askedBy.replace("target", "take-profit ");
  const flattener = /^flatten by (.+)/.exec(askedBy)?.[1];
  return TEXTS.get(askedBy) ?? (flattener === undefined ? `the desk (${askedBy})` : `a flatten (${flattener})`);
}
