import { stepsPerUnit } from "../../core/decimal.ts";
import { roundDown } from "../../core/nearly-whole.ts";
import type { Ticks } from "../../core/units.ts";
import { PRICE_TICKS_MAX } from "../../model/instrument.ts";
import type { SideName } from "../../model/side.ts";
import { HostedAgent } from "../hosted-agent.ts";
import type { Market } from "../market.ts";
import type { Agent } from "../port.ts";
import type { BookCalls, PlainLevel, QuoteLadder } from "../strategy/books/book-calls.ts";
import { type Ladder, NO_LADDER, type Rung, bounded, sortInnerFirst } from "../strategy/books/ladder.ts";
import { RENEWAL_NS } from "../strategy/books/quoted-market.ts";
import type { BooksLayer } from "../strategy/books/books-layer.ts";
import { lotsOf, priceOf } from "../strategy/plain-numbers.ts";
import { CONVERTED } from "./argument-shapes.ts";
import { isWarmingUp } from "./checked-strategy.ts";
import type { Gate } from "./gate.ts";
import { marketNamed, readableBeside } from "./market-of.ts";
import { check, fields, mismatch, numberThat, optional, valueThat } from "./shape.ts";

/** Binance takes 200 open orders in a market. */
const LEVELS_MAX = 100;
/** A price that has missed a tick by this much has done so by floating-point error, also after many additions. */
const NOISE_TICKS = 1e-5;

const LEVEL = fields<PlainLevel>({
  price: numberThat("a price above 0", (price) => price > 0 && price < Infinity),
  qty: numberThat("a quantity of 0 or more", (qty) => qty >= 0 && qty < Infinity),
});
const LEVELS = optional(
  valueThat(`a list of at most ${LEVELS_MAX} levels`, (list) => Array.isArray(list) && list.length <= LEVELS_MAX),
);
const LADDER = fields<QuoteLadder>({ bids: LEVELS, asks: LEVELS, tolerance: CONVERTED });

export function checkedBookCalls(agent: Agent, markets: readonly Market[], gate: Gate): BookCalls {
  return {
    book: (market) =>
      gate.query(() => booksOf("book", agent).book(marketNamed("book", market, readableBeside(markets)))),
    quote: (name, given) =>
      gate.action(() => {
        const books = booksOf("quote", agent);
        const market = marketNamed("quote", name, markets);
        if (!books.trades(market)) throw new TypeError(`quote: ${market.symbol} is not this agent's own market`);
        if ((books.everyNs ?? 0) >= RENEWAL_NS)
          throw new TypeError("quote: a ladder holds for ten seconds, so books.every must be shorter than that");
        // Prices from a lost book, or from indicators that are not ready, are NaN.
        if (isWarmingUp(agent) || books.lostBook !== undefined) return false;
        books.quotes.state(
          market,
          checkedLadder(given, market, () => books.quotes.onTooSmall(market)),
        );
        return true;
      }),
  };
}

/** A ladder in ticks and lots. @param onTooSmall hears of a quantity below one lot @throws {TypeError} */
function checkedLadder(given: QuoteLadder, market: Market, onTooSmall: () => void): Ladder {
  check("quote: ladder", LADDER, given);
  const tolerance = toleranceOf(given.tolerance);
  const buy = rungsOf("buy", given.bids ?? [], market, onTooSmall);
  const sell = rungsOf("sell", given.asks ?? [], market, onTooSmall);
  const innermost = buy.at(0) ?? sell.at(0);
  if (innermost === undefined) return NO_LADDER;
  if (buy.length > 0 && sell.length > 0 && buy[0].priceTicks >= sell[0].priceTicks)
    throw new TypeError(
      `quote: the ladder of ${market.symbol} is crossed: its bid of ${priceOf(market, buy[0].priceTicks)} is not below its ask of ${priceOf(market, sell[0].priceTicks)}`,
    );
  return { buy, sell, toleranceTicks: roundDown(tolerance * innermost.priceTicks) };
}

function rungsOf(
  side: SideName,
  levels: readonly PlainLevel[],
  market: Market,
  onTooSmall: () => void,
): readonly Rung[] {
  const rungs: Rung[] = [];
  for (let at = 0; at < levels.length; at++) {
    const level = levels[at];
    const problem = LEVEL(level) ?? priceProblem(side, level.price, market);
    if (problem !== undefined)
      throw new TypeError(`quote: ladder.${side === "buy" ? "bids" : "asks"}[${at}]${problem}`);
    const lots = lotsOf(market, level.qty);
    if (lots === 0 && level.qty > 0) onTooSmall();
    rungs.push({ priceTicks: passiveTicks(side, level.price, market), lots });
  }
  sortInnerFirst(side, rungs);
  return bounded(side, rungs, side === "buy" ? Infinity : 0, Infinity);
}

function priceProblem(side: SideName, price: number, market: Market): string | undefined {
  const { priceTicksMax = PRICE_TICKS_MAX } = market.instrument;
  const ticks = passiveTicks(side, price, market);
  if (ticks >= 1 && ticks <= priceTicksMax) return undefined;
  return `.price${mismatch(`${priceOf(market, 1)} to ${priceOf(market, priceTicksMax)}`, price)}`;
}

/** Bids round down, and asks up. */
function passiveTicks(side: SideName, price: number, { instrument }: Market): Ticks {
  const ticks = price * stepsPerUnit(instrument.tick);
  return side === "buy" ? Math.floor(ticks + NOISE_TICKS) : Math.ceil(ticks - NOISE_TICKS);
}

/** Most strategies state the same one at each book. */
let lastTolerance: { readonly text: unknown; readonly fraction: number } = { text: undefined, fraction: 0 };

function toleranceOf(text: unknown): number {
  if (text !== lastTolerance.text) lastTolerance = { text, fraction: parseTolerance(text) };
  return lastTolerance.fraction;
}

/** @returns a fraction of the price */
function parseTolerance(text: unknown): number {
  if (text === undefined) return 0;
  const found = typeof text === "string" ? /^([\d.e-]{1,30}) ?(bps?|%)$/.exec(text) : null;
  const fraction = found === null ? NaN : Number(found[1]) / (found[2] === "%" ? 100 : 10_000);
  if (fraction >= 0 && fraction < 1) return fraction;
  throw new TypeError(`quote: ladder.tolerance${mismatch('a share of the price, such as "0.5bp" or "0.01%"', text)}`);
}

function booksOf(call: string, agent: Agent): BooksLayer {
  const books = agent instanceof HostedAgent ? agent.strategy?.books : undefined;
  if (books !== undefined) return books;
  throw new TypeError(
    `${call} is for strategies on order books: add \`export const books = { every: "100ms" }\` to the file. Without \`every\`, that export needs a handler onBook, which may be empty`,
  );
}
