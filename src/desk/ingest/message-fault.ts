import { INT32_MAX } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import type { LevelUpdate, PriceLevel } from "../model/market-event.ts";
import { INSTRUMENT_STATUSES } from "../model/market-event.ts";
import type { FeedMessage } from "./feed-message.ts";
import type { RejectReason } from "./reject-reason.ts";

/** Most levels, or orders, that a message may have: more than any venue publishes of one market. */
export const MESSAGE_LEVELS_MAX = 131_072;

/** Validates a message in isolation; undefined if it is valid. */
export function faultOf(message: FeedMessage, markets: number): RejectReason | undefined {
  const { market, eventNs, receiveNs } = message;
  if (!(market >= 0 && market < markets)) return "unknownInstrument";
  if (!isFinite(eventNs) || !isFinite(receiveNs)) return "badTime";
  if (!isCount(message.sequence) || !isWhole(message.firstSequence) || !isWhole(message.previousSequence))
    return "badSequence";
  return faultOfContent(message);
}

function faultOfContent(message: FeedMessage): RejectReason | undefined {
  switch (message.kind) {
    case "bookDelta":
      return faultOfUpdates(message.updates);
    case "quote":
      return faultOfQuote(message);
    case "trade":
    case "liquidation":
      if (message.kind === "trade" && message.isOffBook === true) return undefined;
      if (!isPrice(message.priceTicks)) return "badPrice";
      if (!isQuantity(message.qtyLots)) return "badQuantity";
      return message.kind === "trade" || isSide(message.side) ? undefined : "badField";
    case "bookSnapshot":
      return faultOfLevels(message.bids) ?? faultOfLevels(message.asks);
    case "orderDelta":
      return faultOfUpdates(message.updates);
    case "ticker":
      if (!isPrice(message.lastTicks) || !(isFinite(message.vwapTicks) && message.vwapTicks >= 0)) return "badPrice";
      return isVolume(message.volumeLots) ? undefined : "badQuantity";
    case "bar":
      return faultOfBar(message);
    case "markPrice":
      return isFinite(message.markTicks) && message.markTicks > 0 ? undefined : "badPrice";
    case "fundingRate":
      return isFinite(message.rate) && isFinite(message.nextNs) ? undefined : "badField";
    case "status":
      return INSTRUMENT_STATUSES.includes(message.status) ? undefined : "badField";
  }
}

function faultOfUpdates(updates: readonly LevelUpdate[]): RejectReason | undefined {
  if (updates.length > MESSAGE_LEVELS_MAX) return "tooLarge";
  for (let i = 0; i < updates.length; i++) {
    const { side, priceTicks, lots } = updates[i];
    if (!isSide(side)) return "badField";
    if (!isPrice(priceTicks)) return "badPrice";
    if (!isCount(lots)) return "badQuantity";
  }
  return undefined;
}

function faultOfLevels(levels: readonly PriceLevel[]): RejectReason | undefined {
  if (levels.length > MESSAGE_LEVELS_MAX) return "tooLarge";
  for (let i = 0; i < levels.length; i++) {
    if (!isPrice(levels[i].priceTicks)) return "badPrice";
    if (!isQuantity(levels[i].lots)) return "badQuantity";
  }
  return undefined;
}

/** A side may be empty: price and lots are 0 then. */
function faultOfQuote(quote: FeedMessage & { readonly kind: "quote" }): RejectReason | undefined {
  const { bidTicks, askTicks, bidLots, askLots } = quote;
  if ((bidTicks !== 0 && !isPrice(bidTicks)) || (askTicks !== 0 && !isPrice(askTicks))) return "badPrice";
  if (bidTicks === 0 ? bidLots !== 0 : !isQuantity(bidLots)) return "badQuantity";
  return (askTicks === 0 ? askLots !== 0 : !isQuantity(askLots)) ? "badQuantity" : undefined;
}

function faultOfBar(bar: FeedMessage & { readonly kind: "bar" }): RejectReason | undefined {
  const { openTicks, highTicks, lowTicks, closeTicks } = bar;
  if (!isPrice(lowTicks) || !isPrice(highTicks)) return "badPrice";
  const isInside = (ticks: number): boolean => isPrice(ticks) && ticks >= lowTicks && ticks <= highTicks;
  if (!isInside(openTicks) || !isInside(closeTicks)) return "badPrice";
  if (!isVolume(bar.volumeLots)) return "badQuantity";
  return isFinite(bar.openNs) && isFinite(bar.closeNs) && bar.openNs <= bar.closeNs ? undefined : "badTime";
}

/** Infinity and NaN are no numbers that differ from themselves by 0. */
function isFinite(value: number): boolean {
  return value - value === 0;
}

function isWhole(value: number): boolean {
  return Number.isSafeInteger(value);
}

function isCount(value: number): boolean {
  return value >= 0 && Number.isSafeInteger(value);
}

/** A day's volume of a cheap coin can exceed 2^53 lots. */
function isVolume(value: number): boolean {
  return value >= 0 && Number.isInteger(value);
}

function isQuantity(value: number): boolean {
  return value > 0 && Number.isSafeInteger(value);
}

function isPrice(value: number): boolean {
  return value > 0 && value < INT32_MAX && (value | 0) === value;
}

function isSide(side: number): boolean {
  return side === Side.buy || side === Side.sell;
}
