// Sorts, searches and pages a run's trades. Only those of a page are read.
import { UserError } from "../../../core/errors.ts";
import { indexOfTrades, ownerKey, type TradeLabel } from "../../charts/trade-index.ts";
import type { RoundTrip } from "../../../results/performance/track-record.ts";
import { legsOf } from "../../../results/performance/whole-trades.ts";
import { exitReasonText } from "./exit-reason-text.ts";
import type { ShownTrade, TradeChoice, TradeList, TradeQuery, Trades, TradeSource, TradeView } from "./trade-views.ts";

export const PAGE_TRADES = 500;
const PART_OF_DATE = /^(?=.*\d\d)[\d:-]{4,}$/;

/** @param trades the closed ones in order of exit, then the open ones */
export function tradesInMemory(trades: readonly RoundTrip[]): Pick<Trades, "index" | "members" | "at"> {
  const members = [...new Set(trades.map(({ member, agent }) => member ?? agent))].sort();
  return { index: indexOfTrades(trades), members, at: (place) => trades[place] };
}

export function tradeList(trades: Trades, query: TradeQuery = {}): TradeList {
  const { originMs, members, curve, problems } = trades;
  const { first = 0 } = query;
  const places = placesOf(trades, query);
  const page = Array.from(places.subarray(first, first + PAGE_TRADES), (place) => withoutPaths(viewAt(trades, place)));
  return { originMs, count: places.length, first, trades: page, members, ...(curve && { curve }), problems };
}

/** @throws {UserError} if the run has no such trade */
export async function shownTrade(
  source: TradeSource,
  desk: string | null,
  query: TradeQuery & TradeChoice,
): Promise<ShownTrade> {
  const trades = await source.trades(desk);
  const place = query.fill === undefined ? placeOfKey(trades, query.key ?? "") : placeOfFill(trades, query.fill);
  if (place === undefined)
    throw new UserError(
      query.fill === undefined ? `this run has no trade ${query.key}` : "this run has no trade with that fill",
    );
  const trade = viewAt(trades, place);
  const legs = legsOf(trade);
  const ofFill = legs.findIndex((each) => query.fill !== undefined && isIn(each, query.fill));
  const leg = query.leg ?? Math.max(0, ofFill);
  if (leg >= legs.length) throw new UserError(`leg: expected less than ${legs.length}, found ${leg}`);
  const chart = await source.chart(legs[leg], desk);
  return { ...chart, trade: withoutPaths(trade), leg, place: placesOf(trades, query).indexOf(place) };
}

/** The trades that a query asks for, in its order. */
function placesOf(trades: Trades, { order = "latest", search = "", member }: TradeQuery): Int32Array {
  const { profit, label, labels } = trades.index;
  let places = new Int32Array(profit.length);
  for (let at = 0; at < places.length; at++) places[at] = places.length - 1 - at;
  if (member !== undefined) {
    const fits = labels().map((each) => (each.member ?? each.agent) === member);
    places = places.filter((place) => fits[label[place]]);
  }
  for (const word of search.toLowerCase().split(/\s+/)) if (word !== "") places = places.filter(finderOf(trades, word));
  if (order === "latest") return places;
  const sign = order === "best" ? -1 : 1;
  return places.sort((a, b) => sign * (profit[a] - profit[b]) || b - a);
}

/** A word is found among a trade's words, or in the date and time of its entry or exit. */
function finderOf({ index, originMs }: Trades, word: string): (place: number) => boolean {
  const fits = index.labels().map((label) => wordsOf(label).includes(word));
  if (originMs === null || !PART_OF_DATE.test(word)) return (place) => fits[index.label[place]];
  const isAt = (timeMs: number): boolean => new Date(originMs + timeMs).toISOString().slice(0, 16).includes(word);
  return (place) => fits[index.label[place]] || isAt(index.entryMs[place]) || isAt(index.exitMs[place]);
}

function wordsOf({ agent, member = agent, side, tag, exitReason, markets }: TradeLabel): string {
  const exit = exitReason === undefined ? ["open"] : [exitReason, exitReasonText(exitReason)];
  const where = markets.flatMap(({ instrument, venue }) => [instrument, venue]);
  return [member, side === "hedged" ? "hedged pair" : side, tag, ...exit, ...where].join(" ").toLowerCase();
}

function viewAt({ index, at }: Trades, place: number): TradeView {
  const trade = at(place);
  const twins = index.twins[place];
  return { ...trade, key: `${ownerKey(trade)} ${trade.entryMs}${twins === 0 ? "" : ` ${twins}`}` };
}

/** The path of a stop can be long, and only a chart needs it. */
function withoutPaths<Trade extends RoundTrip>(trade: Trade): Trade {
  return { ...trade, exits: undefined, legs: trade.legs?.map((leg) => withoutPaths(leg)) };
}

/** A key ends with the time of entry, or with that and a count. */
function placeOfKey(trades: Trades, key: string): number | undefined {
  const { entryMs } = trades.index;
  for (const timeMs of key.split(" ").slice(-2).map(Number))
    for (let place = entryMs.indexOf(timeMs); place >= 0; place = entryMs.indexOf(timeMs, place + 1))
      if (viewAt(trades, place).key === key) return place;
  return undefined;
}

/** The trade of that agent and market which is nearest in time: a desk hears of a fill later than the venue dates it. */
function placeOfFill({ index }: Trades, fill: NonNullable<TradeChoice["fill"]>): number | undefined {
  const fits = index
    .labels()
    .map(
      ({ agent, member, markets }) =>
        [undefined, agent, member].includes(fill.agent) && markets.some((each) => isIn(each, fill)),
    );
  let nearest: number | undefined;
  let nearestMs = Infinity;
  for (let place = 0; place < index.label.length; place++) {
    const offMs = Math.max(0, index.entryMs[place] - fill.timeMs, fill.timeMs - index.exitMs[place]);
    if (fits[index.label[place]] && offMs <= nearestMs) [nearest, nearestMs] = [place, offMs];
  }
  return nearest;
}

/** A desk's trades name their venue. A backtest's have it after the symbol, and only where that is ambiguous. */
function isIn({ instrument, venue }: TradeLabel["markets"][number], market: TradeLabel["markets"][number]): boolean {
  if (venue !== undefined) return instrument === market.instrument && venue === market.venue;
  return instrument === market.instrument || instrument === `${market.instrument}@${market.venue}`;
}
