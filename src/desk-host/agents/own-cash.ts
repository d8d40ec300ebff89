import type { Units } from "../../core/units.ts";
import { HOUSE } from "../../desk/model/roster.ts";
import type { DeskEquity } from "../../desk/monitor/desk-equity.ts";
import type { OrderPath } from "../../desk/order-path/order-path.ts";
import { ownBudgetOf } from "../../desk/risk/budget.ts";
import { inProportion } from "../../desk/strategies/swarm-capital.ts";
import type { DeskOptions } from "../desk-options.ts";
import type { Budget } from "../../desk/risk/risk-desk.ts";
import { powerOfTen } from "../../core/decimal.ts";

/** Rests of coins that could not be sold are no reason to warn. */
const COVERED_MIN = 0.99;

export interface Books {
  readonly path: OrderPath;
  readonly equity: DeskEquity;
}

/** What an agent has received less what it has paid, in the reporting asset. @param venue all if left out */
export function cashFlowOf({ path, equity }: Books, agent: number, venue?: number): Units {
  const { markets } = path.portfolio.listing;
  let flow = venue === undefined ? equity.profitOf(agent) : equity.profitAt(agent, venue);
  for (const [market, position] of path.portfolio.subAccounts[agent].positions.entries()) {
    if (position.lots === 0 || (venue !== undefined && markets[market].venue !== venue)) continue;
    const ticks = equity.exitTicksOf(market)[position.lots > 0 ? 0 : 1];
    // The profit counts a position without a price at its cost.
    const units = ticks === 0 ? position.cashUnits - position.realizedUnits("average") : -position.valueUnits(ticks);
    flow += path.risk.desk.valuation.worthOf(position.listed.quoteAsset, Number(units)) ?? 0;
  }
  return flow;
}

/** The cash that the accounts would hold had no agent traded. What the owner got for other coins does not count. */
export function startingCashOf(books: Books): Units {
  const { budget } = books.path.risk.desk;
  // What one account holds beyond its part does not make up for another's.
  return budget?.shares === undefined ? untradedCash(books) : budget.units - lackingOf(books, budget);
}

/** What the accounts lack of a divided budget. At each venue, all who have money there lack the same share of it. */
function lackingOf(books: Books, own: Budget): Units {
  const { units = 0, shares = [] } = books.path.risk.desk.budget ?? {};
  let lacking = 0;
  for (const [venue, share] of shares.entries()) {
    if (share === 0) continue;
    const covered = Math.min(1, Math.max(0, untradedCash(books, venue)) / (units * share));
    lacking += (1 - covered) * own.units * (own.shares?.[venue] ?? 0);
  }
  return Math.round(lacking);
}

function untradedCash(books: Books, venue?: number): Units {
  const { portfolio, risk } = books.path;
  let cash = venue === undefined ? 0 : foreignCash(books, venue);
  for (const balances of venue === undefined ? portfolio.balances : [portfolio.balances[venue]])
    for (const [asset, units] of balances) if (asset === risk.desk.valuation.reportingAsset) cash += Number(units);
  for (const agent of portfolio.subAccounts.keys())
    cash -= Math.max(cashFlowOf(books, agent, venue), agent === HOUSE ? 0 : -Infinity);
  return cash;
}

/** Where no market of a venue is paid in the reporting asset, its quote assets are its cash. */
function foreignCash({ path: { portfolio, risk } }: Books, venue: number): Units {
  const { valuation } = risk.desk;
  const markets = portfolio.listing.markets.filter((market) => market.venue === venue);
  const quotes = new Set(markets.map(({ listed }) => listed.quoteAsset));
  if (quotes.has(valuation.reportingAsset)) return 0;
  let cash = 0;
  for (const [asset, units] of portfolio.balances[venue])
    if (quotes.has(asset)) cash += valuation.worthOf(asset, Number(units)) ?? 0;
  return cash;
}

/** An agent's part of that: its strategy's budget, or else what the budgets of the other strategies leave. */
export function startingCashFor(books: Books, agent: number): Units {
  const { desk } = books.path.risk;
  const ofDesk = Math.min(startingCashOf(books), desk.budget?.units ?? Infinity);
  const own = ownBudgetOf(desk, agent);
  if (own !== undefined) return Math.min(ofDesk, own.units);
  const setAside = desk.strategyBudgets.reduce((sum, budget) => sum + (budget?.units ?? 0), 0);
  return setAside === 0 ? ofDesk : Math.max(0, ofDesk - setAside);
}

/** A member's part, by weight, of what the accounts lack of a swarm's budget. */
export function lackingCashFor(books: Books & { readonly options: DeskOptions }, agent: number): Units {
  const own = ownBudgetOf(books.path.risk.desk, agent);
  if (own?.shares !== undefined) return lackingOf(books, own);
  const { budgetUnits = 0, swarm, roster } = books.options;
  const weights = swarm?.members.map(({ weight }) => weight) ?? [];
  const lackingUnits = Math.max(0, Math.round(budgetUnits - startingCashOf(books)));
  return inProportion(lackingUnits, weights)[roster.strategyOf[agent]];
}

/** Tells an agent of each of its accounts that holds less than the budget counts on. */
export function shortfallTexts(books: Books & { readonly options: DeskOptions }, agent: number): string[] {
  const { budgetUnits, division, listing, reportingAsset } = books.options;
  if (budgetUnits === undefined || books.path.accounts.awaitsDeposit) return [];
  const { code, decimals } = listing.assets.assets[reportingAsset];
  const scale = powerOfTen(decimals);
  if (division === undefined) {
    const has = startingCashOf(books) / scale;
    const budget = budgetUnits / scale;
    const text = `the account has only ${has} ${code} of the budget of ${budget}, so that is its starting equity`;
    return has < COVERED_MIN * budget ? [text] : [];
  }
  const ownShares = ownBudgetOf(books.path.risk.desk, agent)?.shares ?? division.ofDesk;
  return listing.venues.flatMap((name, venue) => {
    const has = Math.round(untradedCash(books, venue)) / scale;
    const part = Math.round(budgetUnits * division.ofDesk[venue]) / scale;
    const text = `the account at ${name} has only ${has} ${code} of its part of ${part}, so the starting equity is lower`;
    return ownShares[venue] > 0 && has < COVERED_MIN * part ? text : [];
  });
}
