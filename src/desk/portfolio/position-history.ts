import { powerOfTen } from "../../core/decimal.ts";
import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import { partiesOf, type Transfer } from "../model/entries/ensemble-entry.ts";
import type { FeeInKind, PastHoldingsEntry, TradesEntry } from "../model/entries/portfolio-entry.ts";
import type { FundingShare } from "../model/funding.ts";
import { HOUSE } from "../model/roster.ts";
import { sumOfFees, type VenueFee, type VenueFill } from "../model/venue-fill.ts";
import { PastHoldings } from "./past-holdings.ts";
import type { Portfolio } from "./portfolio.ts";
import { TradeResults } from "./trade-results.ts";

/** The terms on which lots have changed hands. */
interface Deal {
  readonly market: number;
  readonly atNs: Nanos;
  readonly priceTicks: Ticks;
  /** In the quote asset's smallest unit. */
  readonly feeUnitsPerLot: number;
  readonly tradeId: string;
  readonly isCrumb?: true;
}

/** The `tradeId` of a change that no venue has reported. */
const NO_FILL = "0";

/**
 * How a desk's positions came to be: who held what when, and what each trade has made. It hears of each change right after
 * the portfolio has booked it. No position or balance is computed from it, so a standby need not have the same.
 */
export class PositionHistory {
  /** By market. */
  readonly holdings: readonly PastHoldings[];
  readonly #portfolio: Portfolio;
  /** By market, then by agent. The house has no trades. */
  readonly #results: readonly (TradeResults | undefined)[][];
  /** By market: the last change that came from the venue. */
  readonly #lastDeals: (Deal | undefined)[] = [];

  constructor(portfolio: Portfolio) {
    const { listing, subAccounts } = portfolio;
    this.#portfolio = portfolio;
    this.#results = listing.markets.map(() => []);
    this.holdings = listing.markets.map(
      ({ number }) => new PastHoldings(() => subAccounts.map(({ positions }) => positions[number].lots)),
    );
  }

  resultsOf(agent: number, market: number): TradeResults {
    return (this.#results[market][agent] ??= new TradeResults());
  }

  onFill(fill: VenueFill, agent: number): void {
    const { market, venueTimeNs: atNs, priceTicks, qtyLots } = fill;
    const { baseAsset, lotUnits, tickLotUnits } = this.#portfolio.listing.markets[market].listed;
    const inQuote = ({ feeAsset, feeUnits, feeQuoteUnits = feeUnits }: VenueFee): number =>
      feeAsset === baseAsset ? (feeUnits / lotUnits) * priceTicks * tickLotUnits : feeQuoteUnits;
    const feeUnitsPerLot = sumOfFees(fill, inQuote) / qtyLots;
    const deal = { market, atNs, priceTicks, feeUnitsPerLot, tradeId: String(Number(fill.fillId)) };
    this.#lastDeals[market] = deal;
    this.#add(agent, fill.side === Side.buy ? qtyLots : 0 - qtyLots, deal);
  }

  /** The venue's position has been adopted, by a trade of the house's of so many lots. */
  onPositionTaken(market: number, lots: Lots, atNs: Nanos): void {
    const deal = { market, atNs, priceTicks: 0, feeUnitsPerLot: 0, tradeId: NO_FILL };
    this.#lastDeals[market] = deal;
    this.#add(HOUSE, lots, deal);
  }

  onTransfer(transfer: Transfer, bookedNs: Nanos): void {
    const { buyer, qtyLots } = transfer;
    const deal = this.#dealOf(transfer, bookedNs);
    for (const agent of partiesOf(transfer)) this.#add(agent, agent === buyer ? qtyLots : 0 - qtyLots, deal);
  }

  onFeeInKind({ agent, market, lots, priceTicks }: FeeInKind, bookedNs: Nanos): void {
    this.#add(agent, 0 - lots, this.#dealOf({ market, priceTicks, cause: "dust" }, bookedNs));
  }

  onFunding({ agent, market, atNs, receivedUnits }: FundingShare, quoteWorth = 1): void {
    if (agent !== HOUSE)
      this.resultsOf(agent, market).payFunding(-Number(receivedUnits) / this.#scale(market), quoteWorth, atNs);
  }

  /** @param settledNs by venue: until when the desk has agreed with its account */
  *remembered(settledNs: readonly Nanos[]): IterableIterator<PastHoldingsEntry | TradesEntry> {
    const { listing, subAccounts } = this.#portfolio;
    for (const { number: market, venue } of listing.markets) {
      if (!subAccounts.some(({ positions }) => positions[market].hasTraded)) continue;
      yield { kind: "pastHoldingsKept", market, ...this.holdings[market].saved(settledNs[venue]) };
      for (const [agent, results] of this.#results[market].entries())
        if (results !== undefined && results.trades.length > 0)
          yield { kind: "tradesKept", agent, market, trades: structuredClone(results.trades) };
    }
  }

  restore(entry: PastHoldingsEntry | TradesEntry): void {
    if (entry.kind === "pastHoldingsKept") return this.holdings[entry.market].restore(entry);
    const { agent, market, trades } = entry;
    this.#results[market][agent] = new TradeResults(trades, this.#portfolio.subAccounts[agent].positions[market].lots);
  }

  /** Dust, and a close from outside, belong to the venue's fill before them. That may be days older than its booking. */
  #dealOf({ market, priceTicks, cause }: Pick<Transfer, "market" | "priceTicks" | "cause">, bookedNs: Nanos): Deal {
    const own = { market, atNs: bookedNs, priceTicks, feeUnitsPerLot: 0, tradeId: NO_FILL };
    const last = this.#lastDeals[market];
    if (last === undefined) return own;
    if (cause === "dust") return { ...own, atNs: last.atNs, tradeId: last.tradeId, isCrumb: true };
    if (cause === "split") return { ...own, isCrumb: true };
    if (cause !== "outside") return own;
    return { ...own, atNs: last.atNs, feeUnitsPerLot: last.priceTicks === priceTicks ? last.feeUnitsPerLot : 0 };
  }

  #add(agent: number, lots: Lots, { market, atNs, priceTicks, feeUnitsPerLot, tradeId, isCrumb }: Deal): void {
    if (lots === 0) return;
    this.holdings[market].add(agent, lots, atNs);
    if (agent === HOUSE) return;
    const { lots: heldLots, listed } = this.#portfolio.subAccounts[agent].positions[market];
    const scale = this.#scale(market);
    const [lotPrice, lotFee] = [(priceTicks * listed.tickLotUnits) / scale, feeUnitsPerLot / scale];
    this.resultsOf(agent, market).add({ atNs, lots, heldLots, lotPrice, lotFee, tradeId, isCrumb });
  }

  #scale(market: number): number {
    const { markets, assets } = this.#portfolio.listing;
    return powerOfTen(assets.assets[markets[market].listed.quoteAsset].decimals);
  }
}
