import type { Nanos } from "../../core/units.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import type { PriceLevel } from "../../desk/model/market-event.ts";
import type { Facts } from "../decision-event.ts";
import type { Market } from "../market.ts";
import { indicatorOf } from "./indicators.ts";
import { bps, rounded } from "./notation.ts";
import type { IndicatorName } from "./settings.ts";
import type { TradingSession } from "./trading-session.ts";
import { FUNDING_FEATURE, MARK_FEATURE } from "./trading-session.ts";

const SIGNALS_SHOWN = 20;
/** Signals of AI traders are named by this and their model, so that agents on one model count as one voice. */
export const AI_SIGNAL = "ai:";

export function priceFacts(session: TradingSession, market: Market): Facts {
  const { account, desk, notation } = session;
  const { bidTicks, askTicks, lastTicks, takerFeeMillionths } = account.market(market);
  const spread = (askTicks - bidTicks) / session.midTicks(market);
  return {
    symbol: notation.symbol(market),
    bid: notation.price(market, bidTicks),
    ask: notation.price(market, askTicks),
    last: notation.price(market, lastTicks),
    mark: notation.price(market, desk.feature(market, MARK_FEATURE)),
    spread_bps: bps(spread),
    round_trip_cost_bps: bps(spread + (2 * takerFeeMillionths) / 1e6),
  };
}

export function bookFacts({ account, notation }: TradingSession, market: Market, levels: number): Facts {
  const book = account.book(market);
  if (book === undefined) return { bids: null, asks: null, imbalance: null };
  const sideOf = (all: readonly PriceLevel[]): { rows: unknown[]; total: number } => {
    let total = 0;
    const rows = all.slice(0, levels).map(({ priceTicks, lots }) => {
      total += lots;
      return [notation.price(market, priceTicks), notation.quantity(market, lots), notation.quantity(market, total)];
    });
    return { rows, total };
  };
  const bids = sideOf(book.bids);
  const asks = sideOf(book.asks);
  const imbalance = rounded((bids.total - asks.total) / (bids.total + asks.total));
  return { columns: ["price", "base_quantity", "cumulative"], bids: bids.rows, asks: asks.rows, imbalance };
}

export function tradeFacts(session: TradingSession, market: Market, seconds: number): Facts {
  const { agent, notation } = session;
  const { tape } = session.memoryOf(market);
  const fromNs = agent.nowNs - seconds * NS_PER_SECOND;
  const { count, lots, boughtLots, soldLots, tickLots } = tape.since(fromNs);
  return {
    count,
    base_bought: notation.quantity(market, boughtLots),
    base_sold: notation.quantity(market, soldLots),
    trade_flow: rounded((boughtLots - soldLots) / lots),
    vwap: notation.price(market, tickLots / lots),
    latest: tape.latest
      .filter(({ atNs }) => atNs >= fromNs)
      .map(({ atNs, side, priceTicks, qtyLots }) => [
        notation.time(atNs),
        side,
        notation.price(market, priceTicks),
        notation.quantity(market, qtyLots),
      ]),
  };
}

export function indicatorFacts(
  session: TradingSession,
  market: Market,
  names: readonly IndicatorName[],
  everyNs: Nanos,
): Facts {
  const { agent, desk, notation, marks } = session;
  const facts: Record<string, unknown> = {};
  let waitNs = 0;
  for (const name of names) {
    const { feature, label, warmUpNs } = indicatorOf(name, everyNs);
    const value = desk.feature(market, feature.name);
    if (value === undefined) waitNs = Math.max(waitNs, everyNs, marks.run.atNs + warmUpNs - agent.nowNs);
    facts[label] = value === undefined || name === "rsi" ? rounded(value) : notation.distance(market, value);
  }
  return waitNs === 0 ? facts : { ...facts, ready_in_s: Math.ceil(waitNs / NS_PER_SECOND) };
}

export function sentimentFacts(session: TradingSession, market: Market): Facts {
  const signals = session.desk.signals({ market }).filter(({ from }) => from !== session.agent.name);
  const voices = (wanted: string): Facts => {
    const agreeing = signals.filter(({ side }) => side === wanted);
    const sources = agreeing.map(({ name, from }) => (name.startsWith(AI_SIGNAL) ? name : from));
    return { agents: new Set(agreeing.map(({ from }) => from)).size, independent_sources: new Set(sources).size };
  };
  return {
    trade_flow_5m: tradeFacts(session, market, 300)["trade_flow"],
    book_imbalance: bookFacts(session, market, 10)["imbalance"],
    funding_rate_bps: bps(session.desk.feature(market, FUNDING_FEATURE) ?? Number.NaN),
    buy_signals: voices("buy"),
    sell_signals: voices("sell"),
  };
}

/** Another agent chooses its signal's name, so a model sees only the names that the scenario lists. */
export function signalFacts({ agent, desk, markets, notation, settings }: TradingSession): readonly Facts[] {
  return desk
    .signals()
    .filter(({ from, market }) => from !== agent.name && markets.includes(market))
    .slice(-SIGNALS_SHOWN)
    .map(({ name, market, side, confidence, expiresNs }) => ({
      name: settings.signals.includes(name) ? name : "unlisted",
      symbol: notation.symbol(market),
      side,
      confidence: rounded(confidence),
      expires_in_s: rounded((expiresNs - agent.nowNs) / NS_PER_SECOND),
    }));
}
