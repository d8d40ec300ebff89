import { formatOnGrid } from "../../core/decimal.ts";
import { unitsText } from "../../core/units-text.ts";
import type { DeskObserver } from "../../desk/model/desk-observer.ts";
import type { DeskEntry } from "../../desk/model/entries/desk-entry.ts";
import type { OrderPlan } from "../../desk/model/order-record.ts";
import type { VenueFee, VenueFill } from "../../desk/model/venue-fill.ts";
import { reversalOf, sumOfFees } from "../../desk/model/venue-fill.ts";
import { SIDE_NAMES } from "../../model/side.ts";
import type { Desk } from "../../desk-host/desk.ts";
import { executionCosts } from "../performance/execution-costs.ts";
import { exitByExchange, exitReasonOf } from "../../desk-host/agents/fill-details.ts";
import type { TrackFill } from "../performance/track-record.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import type { FundingShare } from "../../desk/model/funding.ts";
import type { FundingPaid } from "../performance/trade-funding.ts";

/** A fill in ordinary units of the desk's reporting asset, at the exchange rates of the moment. */
export type ValuedFill = Readonly<Record<"price" | "qty" | "fee" | "spread" | "slippage", number>> &
  Pick<TrackFill, "tag" | "exit" | "pointValue">;

interface FeeText {
  readonly fee: string;
  readonly feeAsset: string;
}

/** A fill with names in place of numbers, and its amounts as decimal text. The time is the venue's. */
export interface FillText extends FeeText {
  readonly timeNs: number;
  readonly agent: string;
  /** Null for the house. */
  readonly strategy: string | null;
  readonly venue: string;
  readonly symbol: string;
  readonly side: "buy" | "sell";
  readonly price: string;
  readonly qty: string;
  /** Only if the venue charged in several assets. */
  readonly otherFees?: readonly FeeText[];
  readonly liquidity: "maker" | "taker";
  readonly clientOrderId: string;
  /** A reversal has the ids of the fill that it undoes, and the other side. */
  readonly fillId: string;
}

/**
 * Reports each fill that enters an agent's books, including reversals, internal fills and fills claimed from quarantine.
 * @returns a function that stops the reports
 */
export function watchFills(desk: Desk, listener: (fill: VenueFill, agent: number, cause?: string) => void): () => void {
  const quarantined = new Map<number, VenueFill>();
  // A desk writes several entries for each order, so they are followed only once there is a fill to claim.
  const keep = (number: number, fill: VenueFill): void => {
    quarantined.set(number, fill);
    desk.memory.listeners.remove(onEntry);
    desk.memory.listeners.add(onEntry);
  };
  const observer: DeskObserver = {
    onFill: (fill, _order, outcome) => {
      if (outcome.kind === "booked") listener(fill, outcome.subAccount);
      else if (outcome.kind === "quarantined") keep(outcome.number, fill);
    },
    onInternalFill: listener,
    onFillReverted: (fill, agent) => listener(reversalOf(fill), agent),
  };
  const onEntry = (entry: DeskEntry): void => {
    if (entry.kind !== "fillClaimed") return;
    const fill = quarantined.get(entry.quarantined);
    quarantined.delete(entry.quarantined);
    if (fill !== undefined) listener(fill, entry.subAccount);
  };
  desk.observers.add(observer);
  for (const { number, fill } of desk.path.portfolio.quarantine.list()) keep(number, fill);
  return () => {
    desk.observers.remove(observer);
    desk.memory.listeners.remove(onEntry);
  };
}

export function fillTextOf({ options: { roster, listing } }: Desk, fill: VenueFill, agent: number): FillText {
  const { venue, listed } = listing.markets[fill.market];
  const { symbol, tick, lot } = listed.instrument;
  const feeOf = ({ feeAsset, feeUnits }: VenueFee): FeeText => {
    const { code, decimals } = listing.assets.assets[feeAsset];
    return { fee: unitsText(BigInt(feeUnits), decimals), feeAsset: code };
  };
  return {
    timeNs: fill.venueTimeNs,
    agent: roster.agents[agent],
    strategy: roster.strategies[roster.strategyOf[agent]] ?? null,
    venue: listing.venues[venue],
    symbol,
    side: SIDE_NAMES[fill.side],
    price: formatOnGrid(fill.priceTicks, tick),
    qty: formatOnGrid(fill.qtyLots, lot),
    ...feeOf(fill),
    ...(fill.otherFees && { otherFees: fill.otherFees.map(feeOf) }),
    liquidity: fill.liquidity,
    clientOrderId: fill.clientOrderId,
    fillId: fill.fillId,
  };
}

/** @param plan of its order, if the desk may have forgotten that */
export function valueFill(
  desk: Desk,
  fill: VenueFill,
  plan: OrderPlan | undefined = desk.path.execution.orders.of(fill.clientOrderId)?.plan,
): ValuedFill {
  const { listing, references } = desk.path.risk.desk;
  const { market } = fill;
  const [price, bid, ask] = [fill.priceTicks, references[market].bidTicks, references[market].askTicks].map((ticks) =>
    reportedPrice(desk, { market, ticks }),
  );
  const { baseAsset, lotUnits, instrument } = listing.markets[market].listed;
  const qty = fill.qtyLots * Number(instrument.lot.text);
  const { multiplier } = instrument;
  const costs = executionCosts(
    { side: SIDE_NAMES[fill.side], price, qty: qty * (multiplier ?? 1) },
    { bid, ask, isMaker: fill.liquidity === "maker" },
  );
  // Coins that go as a fee leave the position at the fill's price, whatever the quotes are by now.
  const fee = sumOfFees(fill, ({ feeAsset, feeUnits }) =>
    feeAsset === baseAsset
      ? (feeUnits / lotUnits) * Number(instrument.lot.text) * price
      : reported(desk, { asset: feeAsset, units: feeUnits }),
  );
  const tag = plan?.label?.tag;
  const exit = plan === undefined ? exitByExchange(fill) : exitReasonOf(fill, plan);
  return {
    price,
    qty,
    fee,
    ...costs,
    ...(multiplier !== undefined && { pointValue: multiplier }),
    ...(tag !== undefined && { tag }),
    ...(exit && { exit }),
  };
}

/** In the desk's reporting asset, at the exchange rate of the moment. The time is by the desk's clock. */
export function valueFunding(desk: Desk, { agent, market, atNs, receivedUnits }: FundingShare): FundingPaid {
  const { listing, roster } = desk.options;
  const { venue, listed } = listing.markets[market];
  return {
    agent: roster.agents[agent],
    book: roster.strategies[roster.strategyOf[agent]] ?? roster.agents[agent],
    instrument: listed.instrument.symbol,
    venue: listing.venues[venue],
    timeMs: atNs / NS_PER_MILLISECOND,
    amount: reported(desk, { asset: listed.quoteAsset, units: -Number(receivedUnits) }),
  };
}

/** By symbol: the bid and ask at which the desk values positions, in its reporting asset. A side never quoted is 0. See `quotedExit`. */
export function exitPrices(
  desk: Desk,
  impactTicksOf: (market: number, priceTicks: number) => number = () => 0,
): Record<string, readonly number[]> {
  const quotes = desk.options.listing.markets.map(({ listed }, market) => {
    const prices = desk.equity
      .exitTicksOf(market)
      .map((ticks) => reportedPrice(desk, { market, ticks: ticks - impactTicksOf(market, ticks) }));
    return [listed.instrument.symbol, prices] as const;
  });
  const { division, markets } = desk.options;
  const byVenue =
    division === undefined
      ? []
      : quotes.map(([symbol, prices], at) => [`${symbol}@${markets[at].venue}`, prices] as const);
  // The first venue that quotes a symbol wins.
  return Object.fromEntries([...quotes, ...byVenue].filter(([, [bid, ask]]) => bid + ask > 0).toReversed());
}

/** What closing a trade would get. A desk with a divided budget has each venue's own prices too. */
export function quotedExit(
  quotes: Readonly<Record<string, readonly number[]>> | undefined,
  { instrument, venue, side }: TrackFill,
): number | undefined {
  const prices = quotes?.[`${instrument}@${venue}`] ?? quotes?.[instrument];
  return prices?.[side === "buy" ? 0 : 1];
}

function reportedPrice(desk: Desk, { market, ticks }: { market: number; ticks: number }): number {
  const { quoteAsset, tickLotUnits, instrument } = desk.options.listing.markets[market].listed;
  return (
    reported(desk, { asset: quoteAsset, units: ticks * tickLotUnits }) /
    Number(instrument.lot.text) /
    (instrument.multiplier ?? 1)
  );
}

/** Without an exchange rate an amount counts as 0, as in the desk's own profit. */
function reported(desk: Desk, { asset, units }: { asset: number; units: number }): number {
  const { listing, valuation } = desk.path.risk.desk;
  const value = valuation.unitsOf(asset, units) / 10 ** listing.assets.assets[valuation.reportingAsset].decimals;
  return Number.isFinite(value) ? value : 0;
}
