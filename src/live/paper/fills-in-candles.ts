// Hands a paper account's resting orders to the venue of a backtest, which fills them in candles.
import { requestOf } from "../../agents/order-request.ts";
import { type BarClient, type BarOrder, barOrder, type TickBar } from "../../backtest/bars/bar-order.ts";
import { BarVenue } from "../../backtest/bars/bar-venue.ts";
import { MarginAccount } from "../../backtest/bars/margin-account.ts";
import type { ExchangeCandle } from "../../connectors/connector.ts";
import { nearestSteps } from "../../connectors/remote/exchange-amounts.ts";
import type { Lots, Ticks } from "../../core/units.ts";
import type { Leg } from "../../desk/model/order-leg.ts";
import type { Instrument } from "../../model/instrument.ts";
import { Side } from "../../model/side.ts";
import type { PaperOrder } from "./paper-account.ts";
import type { PaperMatch } from "./paper-book.ts";

export interface TimedCandle extends ExchangeCandle {
  readonly closeMs: number;
}

/** What a candle has done to an order. */
export interface CandleEvent {
  readonly orderId: string;
  readonly timeMs: number;
  readonly change: Pick<Partial<PaperOrder>, "isTriggered" | "status">;
  readonly matches: readonly PaperMatch[];
}

export interface RestingOrders {
  readonly instrument: Instrument;
  readonly heldLots: Lots;
  readonly orders: readonly (PaperOrder & { readonly placedMs: number })[];
}

/** The desk has checked the orders' money, and the paper account charges their fees. */
const AMPLE_UNITS = 2 ** 200;

/** @param candles oldest first @returns the events in their order */
export function fillsInCandles(resting: RestingOrders, candles: readonly TimedCandle[]): CandleEvent[] {
  const { instrument, heldLots } = resting;
  const events: CandleEvent[] = [];
  const ids = new Map<BarOrder | undefined, string>();
  let timeMs = 0;
  const venue = venueOf(instrument, heldLots, (order, change, matches) =>
    events.push({ orderId: ids.get(order) ?? "", timeMs, change, matches }),
  );
  const waiting = resting.orders.toSorted((a, b) => a.placedMs - b.placedMs);
  const play = (atMs: number, bar: TickBar): void => {
    timeMs = atMs;
    while (waiting.length > 0 && waiting[0].placedMs <= atMs) {
      const [order] = waiting.splice(0, 1);
      const working = workingOf(order, instrument);
      ids.set(working, order.orderId);
      venue.orders.submit(working);
    }
    venue.open(bar);
    venue.finish(bar);
  };
  for (const candle of candles) {
    if (candle.volume === 0 && candle.high === candle.low) continue;
    const bar = barOf(candle, instrument);
    play(candle.openMs, bar);
    // Of the candle in which an order was placed, only the close can have come after it.
    if (waiting.length > 0 && waiting[0].placedMs < candle.closeMs)
      play(candle.closeMs - 1, { ...bar, open: bar.close, high: bar.close, low: bar.close });
  }
  return events;
}

function venueOf(
  instrument: Instrument,
  heldLots: Lots,
  tell: (order: BarOrder | undefined, change: CandleEvent["change"], matches: readonly PaperMatch[]) => void,
): BarVenue {
  const client: BarClient = {
    lotsOf: ({ leavesLots }) => leavesLots,
    admit: (_order, _leg, lots) => lots,
    release: () => undefined,
    onOrder: (order, status) => tell(order, status === "triggered" ? { isTriggered: true } : { status: "expired" }, []),
    onFill: ({ order, priceTicks, qtyLots, liquidity }) =>
      tell(order, {}, [{ priceTicks, lots: qtyLots, isMaker: liquidity === "maker" }]),
    onHeldBack: () => undefined,
    onTooSmall: () => undefined,
  };
  const account = new MarginAccount({
    cashUnits: AMPLE_UNITS,
    tickLotUnits: 1,
    leverage: 1,
    initial: undefined,
    maintenance: { rate: 0, lotUnits: 0 },
    hasMarginCalls: false,
    bearsInterest: false,
    converts: undefined,
    ownRateTicks: undefined,
  });
  account.lots = heldLots;
  const costs = { makerMillionths: 0, takerMillionths: 0, slippageMillionths: 0 };
  const fixed = { lotUnits: 0, orderUnits: 0, orderUnitsMin: 0 };
  const rules = { ...costs, fixed, instrument: { ...instrument, notionalUnitsMin: 0 }, intrabar: "worst" } as const;
  return new BarVenue(account, rules, client);
}

function workingOf(order: PaperOrder, { tick, lot }: Instrument): BarOrder {
  const { side, stop, isTriggered, reduceOnly = false } = order;
  const ticksOf = (text: string | undefined): Ticks | undefined =>
    text === undefined ? undefined : nearestSteps(text, tick);
  const legOf = (limit: string | undefined, trigger?: string): Leg => ({
    side: Side[side],
    limitTicks: ticksOf(limit),
    triggerTicks: ticksOf(trigger),
  });
  const legs: Leg[] = [];
  if (stop === undefined) legs.push(legOf(order.price));
  else if (isTriggered) legs.push(legOf(stop.limitPrice));
  else {
    if (stop.targetPrice !== undefined) legs.push(legOf(stop.targetPrice));
    legs.push(legOf(stop.limitPrice, stop.triggerPrice));
  }
  const qtyLots = nearestSteps(order.qty, lot) - nearestSteps(order.filledQty, lot);
  const request = requestOf("paper", { side, qtyLots, priceTicks: 1, reduceOnly }, 1);
  return { ...barOrder({ ...request, legs }, Infinity), state: "working" };
}

function barOf(candle: ExchangeCandle, { tick }: Instrument): TickBar {
  const [open, high, low, close] = [candle.open, candle.high, candle.low, candle.close].map((price) =>
    nearestSteps(price.toFixed(12), tick),
  );
  return { openNs: 0, open, high, low, close, lots: Infinity, isAuction: false };
}
