import type { DecimalGrid } from "../../core/decimal.ts";
import { DecimalError, parseOnGrid } from "../../core/decimal.ts";
import type { FeedMessage } from "../../desk/ingest/feed-message.ts";
import type { LevelUpdate } from "../../desk/model/market-event.ts";
import { PRICE_TICKS_MAX } from "../../model/instrument.ts";
import { Side } from "../../model/side.ts";
import type { LiveSource } from "./live-source.ts";
import { FINEST_DECIMALS, nearestUnits } from "../remote/exchange-amounts.ts";

export type TextLevel = readonly [price: string, qty: string];

/** What an exchange tells of a contract. A liquidation's `side` is that of the order that closed the position. */
export type StatisticText = { readonly timeMs: number } & (
  | { readonly kind: "markPrice"; readonly price: string }
  | { readonly kind: "fundingRate"; readonly rate: string; readonly nextMs: number }
  | { readonly kind: "liquidation"; readonly side: "buy" | "sell"; readonly price: string; readonly qty: string }
);

/** What a line passes on, as JSON. Quantities are in the base asset. */
export type FeedText =
  | { readonly kind: "heartbeat" }
  | StatisticText
  | ({ readonly sequence: number; readonly timeMs?: number | undefined } & (
      | {
          readonly kind: "bookSnapshot" | "bookDelta";
          readonly tick?: string;
          readonly bids: readonly TextLevel[];
          readonly asks: readonly TextLevel[];
        }
      | {
          readonly kind: "trade";
          readonly tradeId: string;
          readonly firstSequence: number;
          readonly price: string;
          readonly qty: string;
          readonly taker: "buy" | "sell" | undefined;
        }
    ));

export function readFeedText(
  ...[text, { market, tick, lot }, { receiveNs, epochNs }]: Parameters<LiveSource["read"]>
): readonly FeedMessage[] | "unreadable" {
  const message = JSON.parse(text) as FeedText;
  if (message.kind === "heartbeat") return [];
  const { timeMs } = message;
  const sequence = "sequence" in message ? message.sequence : 0;
  const eventNs = timeMs === undefined ? receiveNs : timeMs * 1e6 - epochNs;
  const head = {
    market,
    eventNs,
    receiveNs,
    sequence,
    firstSequence: sequence,
    previousSequence: 0,
    checksum: undefined,
  };
  if (message.kind === "fundingRate")
    return [{ ...head, kind: "fundingRate", rate: Number(message.rate), nextNs: message.nextMs * 1e6 - epochNs }];
  if (message.kind === "markPrice")
    return [{ ...head, kind: "markPrice", markTicks: Number(message.price) / Number(tick.text) }];
  if (message.kind === "liquidation") {
    // A bankruptcy price may lie between two ticks.
    const priceTicks = Math.round(Number(message.price) / Number(tick.text));
    const qtyLots = lotsOf(message.qty, lot);
    // One that the grids cannot hold is left out, since refused messages count against the book's provider.
    if (qtyLots <= 0 || priceTicks === 0 || priceTicks > PRICE_TICKS_MAX) return [];
    return [{ ...head, kind: "liquidation", side: Side[message.side], priceTicks, qtyLots }];
  }
  if (message.kind === "trade") {
    const { tradeId, firstSequence, price, qty, taker } = message;
    const [priceTicks, qtyLots] = [ticksOf(price, tick), lotsOf(qty, lot)];
    // Trades between two ticks, or of less than a lot, count in the sequence and fill nothing.
    return [
      {
        ...head,
        kind: "trade",
        tradeId,
        firstSequence,
        priceTicks,
        qtyLots,
        aggressor: taker && Side[taker],
        ...(priceTicks * qtyLots === 0 && { isOffBook: true }),
      },
    ];
  }
  const levelsOf = (side: Side, levels: readonly TextLevel[]): LevelUpdate[] =>
    levels
      .map(([price, qty]) => ({ side, priceTicks: ticksOf(price, tick), lots: lotsOf(qty, lot) }))
      .filter(({ priceTicks }) => priceTicks > 0);
  const [bids, asks] = [levelsOf(Side.buy, message.bids), levelsOf(Side.sell, message.asks)];
  if (message.kind === "bookDelta") return [{ ...head, kind: "bookDelta", updates: [...bids, ...asks] }];
  // A few orders from before a change of the tick are normal. More mean that the tick is wrong.
  if (3 * (bids.length + asks.length) < 2 * (message.bids.length + message.asks.length)) return "unreadable";
  return [
    {
      ...head,
      kind: "bookSnapshot",
      bids: bids.filter(({ lots }) => lots > 0),
      asks: asks.filter(({ lots }) => lots > 0),
    },
  ];
}

/** @returns 0 for a price that is off the grid or out of range */
function ticksOf(price: string, tick: DecimalGrid): number {
  try {
    const ticks = parseOnGrid(price, tick);
    return ticks <= PRICE_TICKS_MAX ? ticks : 0;
  } catch (error) {
    if (error instanceof DecimalError) return 0;
    throw error;
  }
}

function lotsOf(qty: string, lot: DecimalGrid): number {
  try {
    return parseOnGrid(qty, lot);
  } catch {
    return Math.min(
      Number.MAX_SAFE_INTEGER,
      Number(nearestUnits(FINEST_DECIMALS, qty) / nearestUnits(FINEST_DECIMALS, lot.text)),
    );
  }
}
