import { sum } from "../../core/statistics/descriptive.ts";
import type { Desk } from "../../desk-host/desk.ts";

/** A desk's profit over all its starts, in the asset in which it reports. `realized` and `unrealized` add up to `total`. */
export interface DeskProfit<Amount = string> {
  readonly total: Amount;
  /** After fees, funding and the cost of models, also those of open positions. */
  readonly realized: Amount;
  /** At the prices at which the positions could close. */
  readonly unrealized: Amount;
  /** Paid, less rebates. */
  readonly fees: Amount;
  /** Received, less what was paid. */
  readonly funding: Amount;
}

/** The one source of the profit that `status` and the dashboard show. */
export function deskProfitOf<Amount>({ roster, equity }: Desk, text: (units: number) => Amount): DeskProfit<Amount> {
  const parts = roster.agents.map((_, agent) => equity.partsOf(agent));
  const total = Math.round(sum(roster.agents.map((_, agent) => equity.profitOf(agent))));
  const unrealized = Math.round(sum(parts.map(({ unrealizedUnits }) => unrealizedUnits)));
  return {
    total: text(total),
    realized: text(total - unrealized),
    unrealized: text(unrealized),
    fees: text(sum(parts.map(({ feeUnits }) => feeUnits))),
    funding: text(sum(parts.map(({ fundingUnits }) => fundingUnits))),
  };
}

/** The parts for people. The open part takes the rounding, so that the figures shown add up and the realized one stands still. */
export function roundedProfit(profit: DeskProfit<string | null>, decimals: number): DeskProfit {
  const rounded = (amount: string | null): number => Number(Number(amount ?? NaN).toFixed(decimals));
  const text = (amount: number): string => amount.toFixed(decimals);
  const total = rounded(profit.total);
  const realized = rounded(profit.realized);
  return {
    total: text(total),
    realized: text(realized),
    unrealized: text(total - realized),
    fees: text(rounded(profit.fees)),
    funding: text(rounded(profit.funding)),
  };
}
