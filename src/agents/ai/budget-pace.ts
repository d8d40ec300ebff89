import { NS_PER_DAY } from "../../core/units.ts";
import type { Expense } from "../../desk/model/entries/expense-entry.ts";
import type { Rung } from "../decision-event.ts";
import type { TradingSession } from "./trading-session.ts";
import { dailyShareOf } from "./model-budget.ts";

/** Shares of the budget: one is released evenly over the day, and one is only for open positions. The rest is free at once. */
const SPREAD_SHARE = 0.6;
const POSITIONS_SHARE = 0.2;

/** Delays decisions so that the budget lasts until the day ends, however often the market wakes the agent. */
export class BudgetPace {
  readonly #session: TradingSession;
  /** The largest reservation of a request, and the dearest decision, as shares of the budget. */
  #reserved = 0;
  #dearest = 0;
  #latest = { decision: "", share: 0 };

  constructor(session: TradingSession) {
    this.#session = session;
  }

  onPaid(decision: string, { reserved, paid }: Readonly<Record<"reserved" | "paid", Expense>>): void {
    if (decision !== this.#latest.decision) {
      this.#latest = { decision, share: 0 };
      // One dear decision must not hold the budget back for good.
      this.#dearest *= 0.9;
      this.#reserved *= 0.9;
    }
    this.#latest.share += this.#shareOf(paid);
    this.#dearest = Math.max(this.#dearest, this.#latest.share);
    this.#reserved = Math.max(this.#reserved, this.#shareOf(reserved));
    const { account } = this.#session;
    account.reportModel?.({ budgetShare: this.#shareOf(account.spentToday()) });
  }

  /** Whether a decision may begin now. */
  allows(rung: Rung): boolean {
    const { account, agent, markets, orders, settings, endNs } = this.#session;
    if (!settings.budget.pace || account.dayEndsNs === undefined) return true;
    const spent = this.#shareOf(account.spentToday());
    const isExposed = markets.some((market) => account.holding(market).lots !== 0) || [...orders.open].length > 0;
    const daysLeft = Math.min(1, (Math.min(account.dayEndsNs, endNs) - agent.nowNs) / NS_PER_DAY);
    const released = 1 - SPREAD_SHARE * daysLeft - (isExposed ? 0 : POSITIONS_SHARE);
    // A decision that begins must be able to end.
    const isAhead = spent > Math.max(0, released * (1 - this.#reserved - this.#dearest));
    // Waiting would hide an empty budget from the ladder, or let it close positions without another try.
    const isRetry = rung === "abstain" || (rung === "noEntries" && isExposed);
    const isPaced = isAhead && spent + this.#reserved <= 1 && !isRetry;
    account.reportModel?.({ budgetShare: spent, ...(isPaced && { pacedNs: agent.nowNs }) });
    return !isPaced;
  }

  #shareOf(expense: Expense): number {
    return dailyShareOf(expense, this.#session.settings.budget);
  }
}
