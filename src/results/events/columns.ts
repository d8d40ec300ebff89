/**
 * How a column is written. `int` is a whole number up to 2^53; the other numbers are decimals: `price` on the grid of the
 * instrument's ticks, `qty` on that of its lots, `money` in the smallest unit of its quote asset. `json` is text in JSON.
 */
export type ColumnType = "int" | "text" | "json" | "price" | "qty" | "money";

export interface Column<Name extends string = string, Type extends ColumnType = ColumnType> {
  readonly name: Name;
  readonly type: Type;
  readonly meaning: string;
}

const column = <Name extends string, Type extends ColumnType>(
  name: Name,
  type: Type,
  meaning: string,
): Column<Name, Type> => ({ name, type, meaning });

/** Every column of the compliance log, in order. docs/reference/compliance-log.md is generated from this. */
export const COLUMNS = [
  column("sequence", "int", "Number of the row in the whole log, from 0; a filtered export leaves gaps."),
  column("event", "int", "Number of the kernel's event in which it happened: `replay --until` takes it."),
  column("timeNs", "int", "Nanoseconds since the run's start."),
  column("time", "text", "The same as a time of day."),
  column(
    "source",
    "text",
    "`venue`: it happened at a venue. `delivery`: a message reached its receiver. `desk`: a desk decided it.",
  ),
  column("kind", "text", "What happened: a kind of record, or of decision."),
  column("venue", "text", "Where; of a delivery, the venue that sent or received it."),
  column("sender", "text", "Deliveries: the sender; empty for an external input."),
  column("receiver", "text", "Deliveries: the receiver."),
  column("instrument", "text", "Symbol of the instrument; nothing where it concerns every one, or none."),
  column("agent", "text", "The order's owner; of a delivery, the venue's client; of a trade, the taker."),
  column("account", "int", "The agent's account at the venue."),
  column("orderId", "int", "The agent's own number of the order."),
  column("venueOrderId", "int", "The venue's public number of the order."),
  column("side", "text", "`buy` or `sell`: the order's, of a trade the taker's, of a book change the resting order's."),
  column("orderType", "text", "`limit`, `market`, `stop` or `stopLimit`."),
  column("timeInForce", "text", "`GTC`, `IOC`, `FOK`, `GTD` or `DAY`."),
  column("instructions", "text", "`postOnly`, `slide`, `reduceOnly`, `hidden`, with spaces between them."),
  column("selfTradePrevention", "text", "What was to happen on a trade with oneself, where something was."),
  column("price", "price", "Limit price of an order, price of a trade or of a level."),
  column("qty", "qty", "Quantity: of commands and acceptances the order's, of cancels what was taken out."),
  column("leavesQty", "qty", "What is left of the order."),
  column("filledQty", "qty", "What of the order is filled so far."),
  column("displayQty", "qty", "Shown quantity of an iceberg."),
  column("triggerPrice", "price", "Trigger of a stop order."),
  column("expireTimeNs", "int", "When a good-till-date order expires."),
  column("previousPrice", "price", "Replaced orders: the price before."),
  column("previousLeavesQty", "qty", "Replaced orders: what was left before."),
  column("liquidity", "text", "`maker`, `taker` or `auction`, of a fill."),
  column("fee", "money", "What the agent paid, for a trade or as a charge; negative for a rebate."),
  column("feeAsset", "text", "In what."),
  column("counterAgent", "text", "Trades: the maker, as the columns after it."),
  column("counterAccount", "int", "The maker's account."),
  column("counterOrderId", "int", "The maker's own number of the order."),
  column("counterLeavesQty", "qty", "What is left of the maker's order."),
  column("counterFee", "money", "What the maker paid; negative for a rebate."),
  column("tradeId", "int", "Number of the trade in its instrument, from 0."),
  column(
    "reason",
    "text",
    "Name in the registry of reasons (reasons.md), where there is one; of decisions, the desk's own (desk.md).",
  ),
  column("requestKind", "text", "What was refused by a `requestRejected`."),
  column("revision", "int", "Which replace of the order it is, or was the last to change it, counted by its owner."),
  column("collateral", "money", "Commits: what is set aside or given back, in the instrument's quote asset."),
  column("hash", "text", "Commits: SHA-256 of the order, hexadecimal (commit-reveal.md)."),
  column("salt", "text", "Reveals: what went into the hash beside the order, hexadecimal."),
  column("phase", "text", "`continuous`, `auction`, `halted` or `closed`: what the instrument enters (auctions.md)."),
  column("previousPhase", "text", "The phase before; `price` and `qty` are then those of the call that ended."),
  column("surplusQty", "qty", "What was left at the call's price: bought, or below 0 sold, in excess."),
  column(
    "untilNs",
    "int",
    "When the phase shall end; of a commit, the batch; of a bar, itself; of a funding rate, when it is paid.",
  ),
  column("reopeningNs", "int", "Halts of the market: how long orders gather before trading goes on."),
  column("isPassedOn", "int", "Halts of the market: 1 where one venue has notified another."),
  column("auctions", "int", "Calls that have ended so far."),
  column(
    "scope",
    "text",
    "Kill switch: `all`, `owner` or `group`. Decisions: the scope affected, or the one whose limit was hit.",
  ),
  column("target", "int", "Kill switch: the owner's account, or the number of the group."),
  column("isUp", "int", "To a desk: 1 where the session with the venue has begun, 0 where it was lost."),
  column("action", "int", "To a desk: what its operator wants (1 kill, 2 release, 3 reconcile)."),
  column("deskScope", "int", "The desk's number for the scope affected."),
  column("grade", "int", "How hard the kill is, from 0."),
  column("by", "text", "Decisions: the requester; of a release that ends one party's kill only, that party."),
  column("limit", "text", "Decisions: the limit that was changed, or the check that cut a denied order."),
  column("setting", "text", "Decisions: what holds now: a limit's value, a kill's grade, a strategy's switch."),
  column("previousSetting", "text", "Changed limits: the value before."),
  column("isFailing", "int", "To a desk: 1 while its journal takes nothing."),
  column("entry", "int", "Up to which entry the journal is on disk."),
  column("visibleQty", "qty", "Book changes: what the order shows afterwards."),
  column("changeQty", "qty", "Book changes: by how much."),
  column("levelOrders", "int", "Visible orders at the level afterwards."),
  column("levelQty", "qty", "Visible quantity at the level afterwards."),
  column("bidPrice", "price", "Quotes, and the orders of real desks: the best bid."),
  column("bidQty", "qty", "Quantity there."),
  column("askPrice", "price", "Quotes, and the orders of real desks: the best ask."),
  column("askQty", "qty", "Quantity there."),
  column("lastPrice", "price", "Quotes: price of the last trade."),
  column("volume", "qty", "Quotes: quantity traded since the start. Tickers and bars: within their time."),
  column("openPrice", "price", "Bars: the first price; `lastPrice` is the last one."),
  column("highPrice", "price", "Bars: the highest price."),
  column("lowPrice", "price", "Bars: the lowest price."),
  column(
    "value",
    "json",
    "A mark price or a ticker's average price in ticks, a funding rate, or the content of a structured message.",
  ),
  column("sinceNs", "int", "Bars: when it began."),
  column("bids", "json", "Snapshots: an array of `[price, qty, orders]`, best first."),
  column("asks", "json", "As `bids`."),
  column("following", "int", "Messages of the same moment that are still to come."),
  column("depth", "text", "Subscriptions: `quotes`, `levels`, `orders`, `trades`, `auctions` or `statistics`."),
  column("feedMode", "text", "Subscriptions and what they bring: `everyChange`, `conflated` or `snapshots`."),
  column("isOfOrders", "int", "Snapshots: 1 at the start of a feed of orders."),
  column("eventTimeNs", "int", "Market data: when it left the venue, by the venue's clock."),
  column("levels", "int", "Subscriptions to snapshots: levels a side."),
  column("intervalNs", "int", "Subscriptions: time between two messages."),
  column("firstSequence", "int", "First book change that the record covers (market-data.md)."),
  column("lastSequence", "int", "Last book change that the record covers."),
  column("words", "json", "The record's int32 words, where its fields are not known or its instrument is not listed."),
  column("utc", "text", "Real desks: the date and time, in UTC."),
  column("epoch", "int", "Real desks: the number of the session, which is a desk from one start to the next."),
  column(
    "basis",
    "text",
    "Real desks, and simulations that today's rules do not repeat: where the row comes from: `replay`, `recomputed`, `tape`, `journal` or `fills`.",
  ),
  column("strategy", "text", "Real desks: the strategy, or the swarm's member, of the agent in `by`."),
  column("clientOrderId", "text", "Real desks: the desk's id of the order."),
  column("fillId", "text", "Real desks: the exchange's id of the fill."),
  column("targetPrice", "price", "Real desks: the take-profit that rests together with a stop."),
  column("tag", "text", "Real desks: the order's tag, also on its fills."),
  column("code", "text", "Real desks, in rows of the source `desk`: the version of your files that was running."),
  column("mode", "text", "Real desks: `paper` or `live`."),
  column("key", "text", "Real desks: the name of a fill, which no other has and which stays the same in each export."),
] as const;

/** The columns as the fields of an event. A `json` field holds JSON text. */
export type EventFields = {
  readonly [Field in (typeof COLUMNS)[number] as Field["name"]]?:
    | (Field["type"] extends "text" | "json" ? string : number)
    | undefined;
};

const places = new Map<string, number>(COLUMNS.map(({ name }, place) => [name, place]));

/** Place of a column, or -1. */
export function columnPlace(name: string): number {
  return places.get(name) ?? -1;
}

/** The columns in Markdown, for docs/reference/compliance-log.md. */
export function renderColumns(): string {
  const rows = COLUMNS.map(({ name, type, meaning }) => `| \`${name}\` | ${type} | ${meaning} |`);
  return ["| column | type | what it is |", "| --- | --- | --- |", ...rows].join("\n");
}
