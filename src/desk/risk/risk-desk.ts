import type { Lots, Nanos, Ticks, Units } from "../../core/units.ts";
import { leastSaleLots, saleRulesOf } from "../model/dust.ts";
import type { DeskListing } from "../model/listing.ts";
import type { MarketRules } from "../model/market-rules.ts";
import { unknownReference } from "../model/reference.ts";
import type { Reference } from "../model/reference.ts";
import type { Roster } from "../model/roster.ts";
import type { SplitRatio } from "../model/share-split.ts";
import type { TradingState } from "../model/trading-state.ts";
import { VenueHealth } from "../model/venue-health.ts";
import { EquityWatch } from "./equity-watch.ts";
import { Exposure } from "./exposure.ts";
import { Funds } from "./funds.ts";
import { HedgedPairs } from "./hedged-pairs.ts";
import { OrderRates } from "./order-rates.ts";
import { OwnPrices } from "./own-prices.ts";
import { Scopes } from "./scope.ts";
import { Valuation } from "./valuation.ts";
import type { Reservation } from "./reservations.ts";

/** The part of the accounts that a desk or a strategy may use. Its agents' profits add to it, and nothing makes up for their losses. */
export interface Budget {
  /** In the reporting asset. Only `DeskCapital` changes it, for the members of a swarm. */
  units: Units;
  /** Of all its agents, at exit prices and after costs; -Infinity until the accounts are known. Set by whoever values the desk. */
  profit: () => Units;
  /** By venue: its share of `units`. Undefined if the budget may be spent at any venue. */
  readonly shares: readonly number[] | undefined;
  /** The part of `profit` that belongs to one venue. Set like it. */
  profitAt: (venue: number) => Units;
}

/** By venue: the shares of budgets whose money at one venue never pays at another. */
export interface Division {
  readonly ofDesk: readonly number[];
  readonly byStrategy: readonly (readonly number[] | undefined)[];
}

/** What the strategies of a desk have for themselves. */
export interface OwnBudgets {
  /** By strategy. */
  readonly units: readonly (Units | undefined)[];
  /** By agent: how much it may hold for each 1 of the budgets. */
  readonly leverages: readonly number[];
  /** By agent: the same as its scenario states it, which may be below 1. */
  readonly statedLeverages?: readonly number[];
  /** Whether the strategies are the members of a swarm. */
  readonly isSwarm?: boolean;
}

/** The state that the checks read. */
export interface RiskDesk {
  /** When a day ends, in time of the run: midnight. Losses of a day are counted from there, and times of day. */
  readonly dayEndNs: Nanos;
  readonly listing: DeskListing;
  readonly roster: Roster;
  readonly scopes: Scopes;
  readonly exposure: Exposure;
  readonly valuation: Valuation;
  readonly equity: EquityWatch;
  readonly funds: Funds;
  readonly budget: Budget | undefined;
  /** By strategy. */
  readonly strategyBudgets: readonly (Budget | undefined)[];
  /** See `OwnBudgets`. */
  readonly leverages: readonly number[];
  /** The orders that count as working. Kept only where there is a budget. */
  readonly budgetedOrders: Set<Reservation> | undefined;
  readonly rates: OrderRates;
  readonly hedges: HedgedPairs;
  /** By contract: the price at which the exchange says that it would liquidate the position. Otherwise 0. */
  readonly liquidationTicks: Ticks[];
  /** By market. */
  readonly references: readonly Reference[];
  /** By market. */
  readonly ownPrices: readonly OwnPrices[];
  /** By agent: the number of its last intent. */
  readonly lastIntents: number[];
  /** By scope: set by circuit breakers and the kill switch. */
  readonly trading: TradingState[];
  /** By scope: whether its halt also denies the orders by which agents close their positions themselves. */
  readonly holdsCloses: boolean[];
  /** By scope: whether its halt holds back even stops, other exits and hedges. */
  readonly holdsExits: boolean[];
  /** By market; undefined except at a real exchange. */
  readonly rules: (MarketRules | undefined)[];
  /** By market at a real exchange: the price at which a holding counts while it has no quotes. Otherwise 0. */
  readonly lastPrices: Ticks[];
  /** By market: a split that the account and the price both show, until it is booked. */
  readonly splits: Map<number, SplitRatio>;
  /** The markets whose account has just shown that a jump of their price was no split. */
  readonly realJumps: Set<number>;
  /** By spot market: lots that the books have and the exchange does not show, or that the owner has on offer. */
  readonly missingLots: Lots[];
  /** Whether agents may sell coins of a spot account or a wallet that they have not bought. Left out, only in a simulation. */
  readonly sellsHoldings: boolean | undefined;
  /** Whether it answers only for its own orders, coins and budget on a real account. */
  readonly sharesAccount: boolean;
  /** By scope: whether the kill switch is closing its positions. */
  readonly isFlattening: boolean[];
  /** The markets whose positions are being closed for want of margin. */
  readonly marginCalls: Set<number>;
  /** Whether a column that an agent reads is too old for an entry in a market. Set by whoever gives it its columns. */
  readonly staleData: { blocks: (agent: number, market: number, nowNs: Nanos) => boolean };
  /** By venue: whether its account, when it was last compared, had the positions, orders and fills that we have. */
  readonly arePositionsKnown: boolean[];
  /** By venue, as the execution finds it. */
  readonly health: readonly VenueHealth[];
}

export interface RiskDeskOptions {
  readonly dayEndNs: Nanos;
  readonly listing: DeskListing;
  readonly roster: Roster;
  /** The asset in which limits and equity are counted. */
  readonly reportingAsset: number;
  readonly budgetUnits?: Units | undefined;
  readonly ownBudgets?: OwnBudgets | undefined;
  readonly division?: Division | undefined;
  readonly sellsHoldings?: boolean | undefined;
  readonly sharesAccount?: boolean | undefined;
}

/** A desk that has done nothing yet. Venues count as being reconciled until they are marked as ready. */
export function openRiskDesk({
  dayEndNs,
  listing,
  roster,
  reportingAsset,
  sellsHoldings,
  sharesAccount = false,
  budgetUnits,
  ownBudgets,
  division,
}: RiskDeskOptions): RiskDesk {
  const scopes = new Scopes(listing, roster, ownBudgets?.isSwarm);
  const assets = listing.assets.assets.length;
  return {
    dayEndNs,
    listing,
    roster,
    scopes,
    exposure: new Exposure(roster, listing.markets.length),
    valuation: new Valuation(reportingAsset, assets),
    equity: new EquityWatch(scopes.all.length),
    funds: new Funds(listing.venues.length, assets),
    budget: openBudget(budgetUnits, division?.ofDesk),
    strategyBudgets: roster.strategies.map((_, strategy) =>
      openBudget(ownBudgets?.units[strategy], division?.byStrategy[strategy]),
    ),
    leverages: ownBudgets?.leverages ?? roster.agents.map(() => 1),
    budgetedOrders: (budgetUnits ?? ownBudgets) === undefined ? undefined : new Set(),
    rates: new OrderRates(scopes.all.length),
    hedges: new HedgedPairs(listing.markets.length),
    liquidationTicks: listing.markets.map(() => 0),
    references: listing.markets.map(() => unknownReference()),
    ownPrices: listing.markets.map(() => new OwnPrices()),
    lastIntents: roster.agents.map(() => 0),
    trading: scopes.all.map(() => "active"),
    holdsCloses: scopes.all.map(() => true),
    holdsExits: scopes.all.map(() => false),
    rules: listing.markets.map(() => undefined),
    lastPrices: listing.markets.map(() => 0),
    splits: new Map(),
    realJumps: new Set(),
    missingLots: listing.markets.map(() => 0),
    sellsHoldings,
    sharesAccount,
    isFlattening: scopes.all.map(() => false),
    marginCalls: new Set(),
    staleData: { blocks: () => false },
    arePositionsKnown: listing.venues.map(() => false),
    health: listing.venues.map(() => new VenueHealth()),
  };
}

function openBudget(units: Units | undefined, shares: Budget["shares"]): Budget | undefined {
  return units === undefined ? undefined : { units, shares, profit: () => -Infinity, profitAt: () => -Infinity };
}

/** Whether an agent can sell no more in a market than it holds. */
export function sellsOwnCoinsOnly({ rules, sellsHoldings, funds, listing }: RiskDesk, market: number): boolean {
  const { venue, listed, swaps } = listing.markets[market];
  const hasCoins = swaps !== undefined || rules[market]?.kind === "spot";
  const isSimulatedPool = swaps?.hasWallet === false;
  const maySellOthers = sellsHoldings ?? isSimulatedPool;
  return hasCoins && !maySellOthers && funds.credit(venue, listed.baseAsset) === 0;
}

/** Whether others may hold a market's coins beside the desk. A contract has one position for all, so it cannot be shared. */
export function sharesCoins({ sharesAccount, rules }: RiskDesk, market: number): boolean {
  return sharesAccount && rules[market]?.kind === "spot";
}

/** The fewest lots by which a position can be reduced at this price. */
export function leastLotsAt({ rules, listing }: RiskDesk, market: number, priceTicks: number): number {
  const { instrument, tickLotUnits, notionalUnitsMin } = listing.markets[market].listed;
  return leastSaleLots(rules[market] ?? { ...saleRulesOf(instrument), notionalUnitsMin }, priceTicks * tickLotUnits);
}

/** At a real exchange: the last mid, by which exits are priced while the feed is lost. Otherwise 0. */
export function lastMidTicks({ rules, references }: RiskDesk, market: number): Ticks {
  const { lastMidHalfTicks = 0 } = references[market];
  return rules[market] === undefined ? 0 : Math.round(lastMidHalfTicks / 2);
}
