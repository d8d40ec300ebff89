import { timestampOf } from "../../../fix/message.ts";
import type { NamedFields } from "../../../fix/trading-tags.ts";
import { Tag } from "../../../fix/trading-tags.ts";
import { ApiError, attempt } from "../../../venues/broker/api-error.ts";
import type { LevelChange } from "../../market-watch.ts";
import { MarketWatch } from "../../market-watch.ts";
import { choice, optionalChoice } from "../read-fields.ts";
import { amountsOf, bookEntries, EntryType, entryTypeOf, updateActionOf, wantedBy } from "../subscriptions.ts";
import { instrumentOf, marketOf } from "./instruments.ts";
import type { Call } from "./reports.ts";

interface Wanted {
  readonly mdReqId: string;
  readonly types: ReadonlySet<string>;
  readonly isIncremental: boolean;
}

/** MarketDataRequest */
export function marketData(call: Call): void {
  const { client, message, subscriptions } = call;
  const mdReqId = message.required(Tag.mdReqId);
  const kind = choice(message, Tag.subscriptionRequestType, { 0: "snapshot", 1: "subscribe", 2: "unsubscribe" });
  if (kind === "unsubscribe") return void subscriptions.byId.delete(mdReqId);
  const { types, instruments } = wantedBy(message);
  const depth = message.count(Tag.marketDepth) || Infinity;
  const isIncremental = optionalChoice(message, Tag.mdUpdateType, { 0: false, 1: true }) ?? true;
  const refusal = subscriptions.refusalOf(mdReqId, instruments.length);
  if (refusal) return client.send("Y", refusal);
  if (![...types].every((type) => Object.values<string>(EntryType).includes(type)))
    return client.send("Y", { mdReqId, mdReqRejReason: 8, text: "Only bids, offers and trades are served." });
  const markets = attempt(() => instruments.map((named) => marketOf(call.exchange, named)));
  if (markets instanceof ApiError) return client.send("Y", { mdReqId, mdReqRejReason: 0, text: markets.message });
  const polls = markets.map((market) =>
    follow(call, new MarketWatch(market, depth), { mdReqId, types, isIncremental }),
  );
  if (kind === "subscribe") subscriptions.byId.set(mdReqId, polls);
}

/** Sends a snapshot. @returns a function that sends what has happened since */
function follow(
  { client, exchange, fixVersion }: Call,
  watch: MarketWatch,
  { mdReqId, types, isIncremental }: Wanted,
): () => void {
  const { market } = watch;
  const instrument = instrumentOf(exchange, market);
  const isWanted = (level: LevelChange): boolean => types.has(entryTypeOf(level));
  const sendSnapshot = (): void => {
    const lastUpdateTime = fixVersion === "FIXT.1.1" ? timestampOf(exchange.now) : undefined;
    client.send("W", [
      { mdReqId, ...instrument, lastUpdateTime },
      ...bookEntries(market, watch.snapshot().filter(isWanted)),
    ]);
  };
  sendSnapshot();
  return () => {
    const entries = (types.has(EntryType.trade) ? watch.trades() : []).map((trade): NamedFields => {
      const [mdEntryDate, mdEntryTime] = timestampOf(trade.time).split("-");
      return {
        mdUpdateAction: 0,
        mdEntryType: EntryType.trade,
        mdEntryId: trade.id,
        ...instrument,
        ...amountsOf(market, trade),
        mdEntryDate,
        mdEntryTime,
        mdEntryOriginator: trade.isBuyerMaker ? "SELL" : "BUY",
      };
    });
    const levels = watch.changes().filter(isWanted);
    for (const level of isIncremental ? levels : [])
      entries.push({
        mdUpdateAction: updateActionOf(level),
        mdEntryType: entryTypeOf(level),
        ...instrument,
        ...amountsOf(market, level),
      });
    if (entries.length > 0) client.send("X", [{ mdReqId, noMdEntries: entries.length }, ...entries]);
    if (!isIncremental && levels.length > 0) sendSnapshot();
  };
}
