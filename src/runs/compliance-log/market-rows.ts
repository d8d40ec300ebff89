// The market data that a desk at an exchange has received, as rows of the compliance log.
import type { Bar } from "../../agents/bar.ts";
import type { LineMessage } from "../../connectors/remote/exchange-adapter.ts";
import { formatOnGrid } from "../../core/decimal.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import type { MarketEvent, PriceLevel } from "../../desk/model/market-event.ts";
import type { Instrument } from "../../model/instrument.ts";
import { RecordKind } from "../../model/record.ts";
import { SIDE_NAMES } from "../../model/side.ts";
import { readStructured } from "../../model/structured.ts";
import { decimalText } from "./decimal-text.ts";
import type { RunEventKind } from "../../results/events/run-event.ts";
import type { Desk } from "../../desk-host/desk.ts";
import { instrumentsOf, marketsOf } from "../../world/markets.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { type Columns, type SessionRow, strategyOf } from "./session-rows.ts";
import { type InputLine, wordsOf } from "../tapes/tape-columns.ts";

export const MARKET_DATA_KINDS: readonly string[] = [
  "quote",
  "bookSnapshot",
  "levelChanged",
  "publicTrade",
  "bar",
  "ticker",
  "markPrice",
  "fundingRate",
  "liquidation",
  "tradingPhase",
] satisfies RunEventKind[];

type Described = Omit<Columns, "by" | "strategy"> & Pick<SessionRow, "kind">;

/** Makes a reader for the inputs on a session's tape, which needs no replay. Most inputs give one row, and the account's none. */
export function marketRowReader(scenario: Scenario): (input: InputLine) => SessionRow[] {
  const markets = marketsOf(scenario, instrumentsOf(scenario), () => 0);
  return (input) => {
    const [, timeNs, to] = input;
    // The first actors of a desk's process stand for its venues.
    if (to >= scenario.venues.length) return [];
    const words = wordsOf(input);
    const message = words[0] === RecordKind.structured ? (readStructured(words, 0) as LineMessage) : undefined;
    if (message?.kind !== "marketData") return [];

    const { event } = message;
    const { venue, symbol, instrument } = markets[event.market];
    const shared = { timeNs, source: "delivery", venue, instrument: symbol } as const;
    return describe(event, instrument).map((row) => ({ ...row, ...shared, eventTimeNs: Math.round(event.eventNs) }));
  };
}

/** Reports each bar that a strategy is given, also those of its warm-up. */
export function watchBars(desk: Desk, onRow: (row: SessionRow) => void): void {
  const rowOf = (agent: number, bar: Bar): SessionRow => {
    const { originMs } = desk.agents.onBars.bars;
    return {
      timeNs: desk.acting.nowNs,
      source: "delivery",
      kind: "bar",
      venue: bar.market.venue,
      instrument: bar.market.symbol,
      by: desk.roster.agents[agent],
      strategy: strategyOf(desk, agent),
      sinceNs: (bar.openMs - originMs) * NS_PER_MILLISECOND,
      untilNs: (bar.closeMs - originMs) * NS_PER_MILLISECOND,
      openPrice: decimalText(bar.open),
      highPrice: decimalText(bar.high),
      lowPrice: decimalText(bar.low),
      lastPrice: decimalText(bar.close),
      volume: decimalText(bar.volume),
    };
  };
  for (const [agent, member] of desk.agents.members.entries())
    if (member !== undefined) member.onSight = ({ bars }) => bars.forEach((bar) => onRow(rowOf(agent, bar)));
}

function describe(event: MarketEvent, { tick, lot }: Instrument): Described[] {
  /** 0 stands for no price. A mark price or an average may lie between ticks. */
  const price = (ticks = 0): string | undefined => {
    if (ticks === 0) return undefined;
    return Number.isInteger(ticks) ? formatOnGrid(ticks, tick) : decimalText(ticks * Number(tick.text));
  };
  const qty = (lots: number): string =>
    Number.isSafeInteger(lots) ? formatOnGrid(lots, lot) : decimalText(lots * Number(lot.text));
  const levels = (side: readonly PriceLevel[]): string =>
    JSON.stringify(side.map(({ priceTicks, lots, orders = null }) => [price(priceTicks), qty(lots), orders]));

  switch (event.kind) {
    case "quote": {
      const bid = { bidPrice: price(event.bidTicks), bidQty: qty(event.bidLots) };
      const ask = { askPrice: price(event.askTicks), askQty: qty(event.askLots) };
      return [{ kind: "quote", ...bid, ...ask, lastPrice: price(event.lastTicks) }];
    }
    case "bookSnapshot":
      return [{ kind: "bookSnapshot", bids: levels(event.bids), asks: levels(event.asks) }];
    case "bookDelta":
      return event.updates.map(({ side, priceTicks, lots }, at) => ({
        kind: "levelChanged",
        side: SIDE_NAMES[side],
        price: price(priceTicks),
        levelQty: qty(lots),
        following: event.updates.length - 1 - at,
      }));
    case "trade": {
      const side = event.aggressor === undefined ? undefined : SIDE_NAMES[event.aggressor];
      return [{ kind: "publicTrade", side, price: price(event.priceTicks), qty: qty(event.qtyLots) }];
    }
    case "liquidation":
      return [
        { kind: "liquidation", side: SIDE_NAMES[event.side], price: price(event.priceTicks), qty: qty(event.qtyLots) },
      ];
    case "ticker":
      return [
        {
          kind: "ticker",
          lastPrice: price(event.lastTicks),
          volume: qty(event.volumeLots),
          price: price(event.vwapTicks),
        },
      ];
    case "markPrice":
      return [{ kind: "markPrice", price: price(event.markTicks) }];
    case "fundingRate":
      return [{ kind: "fundingRate", value: JSON.stringify(event.rate), untilNs: Math.round(event.nextNs) }];
    case "status":
      return [{ kind: "tradingPhase", phase: event.status === "trading" ? "continuous" : event.status }];
    default:
      // No exchange's line passes on single orders, and `watchBars` has the bars.
      return [];
  }
}
