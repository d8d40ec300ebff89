import type { FixMessage } from "../../../fix/message.ts";
import { timestampOf } from "../../../fix/message.ts";
import { MessageFault } from "../../../fix/tags.ts";
import type { NamedFields } from "../../../fix/trading-tags.ts";
import { Tag } from "../../../fix/trading-tags.ts";
import { amountText } from "../../../venues/broker/amount.ts";
import { CLIENT_ID } from "../../../venues/broker/spot/spot-checks.ts";
import { MarketWatch } from "../../market-watch.ts";
import type { FixClient } from "../fix-client.ts";
import { choice, single } from "../read-fields.ts";
import type { Subscriptions } from "../subscriptions.ts";
import { amountsOf, bookEntries, EntryType, entryTypeOf, updateActionOf, wantedBy } from "../subscriptions.ts";
import { marketOf } from "./orders.ts";

const DEPTH_MAX = 5_000;

/** A request is for trades, or for both sides of the book. A depth above 1 limits only the snapshot. */
export function marketData(client: FixClient, message: FixMessage, subscriptions: Subscriptions): void {
  const mdReqId = single(message, Tag.mdReqId, CLIENT_ID);
  if (choice(message, Tag.subscriptionRequestType, { 1: false, 2: true }))
    return void subscriptions.byId.delete(mdReqId);
  const { types, instruments } = wantedBy(message);
  const isBook = types.has(EntryType.bid) && types.has(EntryType.offer);
  if (types.size !== (isBook ? 2 : 1) || isBook === types.has(EntryType.trade))
    throw new MessageFault("wrongValue", Tag.mdEntryType);
  const depth = isBook ? message.count(Tag.marketDepth) : 1;
  if (depth < 1 || depth > DEPTH_MAX) throw new MessageFault("wrongValue", Tag.marketDepth);
  const refusal = subscriptions.refusalOf(mdReqId, instruments.length);
  if (refusal) return client.send("Y", refusal);
  const polls = instruments
    .map((named) => marketOf(client, named))
    .map((market) => {
      const watch = new MarketWatch(market, depth === 1 ? 1 : Infinity);
      watch.snapshot();
      if (isBook)
        client.send("W", [
          { mdReqId, symbol: market.symbol, lastBookUpdateId: market.sequence },
          ...bookEntries(market, new MarketWatch(market, depth).snapshot()),
        ]);
      return () => {
        const entries = isBook ? levelEntries(watch, depth) : tradeEntries(watch);
        if (entries.length > 0) client.send("X", [{ mdReqId, noMdEntries: entries.length }, ...entries]);
      };
    });
  subscriptions.byId.set(mdReqId, polls);
}

export function instrumentList(client: FixClient, message: FixMessage): void {
  const isForAll = choice(message, Tag.securityListRequestType, { 0: false, 4: true });
  const entries = (isForAll ? client.exchange.spot.listedMarkets : [marketOf(client, message)]).map((market) => ({
    symbol: market.symbol,
    currency: market.quote,
    minTradeVol: market.qtyText(market.book.rules.qtyLotsMin),
    maxTradeVol: market.qtyText(market.book.rules.qtyLotsMax),
    minQtyIncrement: amountText(market.grid.lot),
    minPriceIncrement: amountText(market.grid.tick),
  }));
  client.send("y", [{ securityReqId: message.required(Tag.securityReqId), noRelatedSym: entries.length }, ...entries]);
}

/** Later entries inherit the symbol and the update ids of the first. */
function levelEntries(watch: MarketWatch, depth: number): NamedFields[] {
  const { market } = watch;
  const ofFirst = {
    symbol: market.symbol,
    firstBookUpdateId: depth > 1 ? watch.sequence + 1 : undefined,
    lastBookUpdateId: market.sequence,
  };
  return watch.changes().map((level, at) => ({
    mdUpdateAction: updateActionOf(level),
    ...amountsOf(market, level),
    mdEntryType: entryTypeOf(level),
    ...(at === 0 && ofFirst),
  }));
}

function tradeEntries(watch: MarketWatch): NamedFields[] {
  return watch.trades().map((trade, at) => ({
    mdUpdateAction: 0,
    ...amountsOf(watch.market, trade),
    mdEntryType: EntryType.trade,
    symbol: at === 0 ? watch.market.symbol : undefined,
    transactTime: timestampOf(trade.time),
    tradeId: trade.id,
    aggressorSide: trade.isBuyerMaker ? 2 : 1,
  }));
}
