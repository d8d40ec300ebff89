import { namesText } from "../../core/names-text.ts";
import { assert } from "../../core/assert.ts";
import { plural } from "../../core/figure-text.ts";
import type { Finding } from "../../model/finding.ts";
import { timeText } from "../../data/time/bar-time.ts";

interface Kind {
  readonly check: string;
  readonly severity: Finding["severity"];
  readonly noun: string;
  /** What happened to them, and how to change it. */
  readonly what: string;
  readonly advice: string;
}

export const DELISTING_ADVICE =
  "a bankrupt company's shares would bring less; if the symbol was renamed, say so with --instrument NEW:formerly=OLD";

const KINDS = {
  volume: {
    check: "volume",
    severity: "warning",
    noun: "order",
    what: "limited to a share of a bar's volume",
    advice:
      "--volume-share sets the share that may fill; use 0 where volumes count ticks or lots, as in files of currencies",
  },
  postponed: {
    check: "postponed",
    severity: "note",
    noun: "purchase",
    what: "delayed by one bar, to wait for the cash from a sale in a market with other trading hours",
    advice: "with --leverage above 1, the cash is borrowed instead",
  },
  unhedged: {
    check: "hedges",
    severity: "warning",
    noun: "position",
    what: "unwound wholly or in part, because the hedge lacked cash or would have slipped too far",
    advice: "give the hedge's venue a larger part of --cash, or set agent.hedge's slippage higher than --slippage",
  },
  hedgeLate: {
    check: "hedges",
    severity: "warning",
    noun: "position",
    what: "not hedged in time and so unwound, because the hedge lacked a book or cash, or would have slipped too far",
    advice: "give agent.hedge a larger slippage or a longer within",
  },
  closeWaited: {
    check: "hedges",
    severity: "note",
    noun: "close",
    what: "held up, because the hedge's book offered nothing within its slippage",
    advice: "a larger slippage in agent.hedge closes sooner, at worse prices",
  },
  hedgeWaits: {
    check: "hedges",
    severity: "warning",
    noun: "candle",
    what: "skipped by a hedged pair and its stops, because the pair's other market had no candle then",
    advice: "fill the gaps in that market's data",
  },
  noSlot: {
    check: "slots",
    severity: "note",
    noun: "order",
    what: "skipped, because the most positions allowed were already open",
    advice: "--limit positionsMax allows more",
  },
  unheededSplit: {
    check: "own prices",
    severity: "warning",
    noun: "split",
    what: "applied while the strategy used no indicators and no warm-up, so it may keep past prices itself",
    advice: "in such prices a split looks like a crash, unless the strategy applies bar.adjustment to them",
  },
  rounded: {
    check: "lots",
    severity: "warning",
    noun: "order",
    what: "made more than 5% smaller by rounding to the lot size",
    advice: "use a smaller --lot, or more --cash",
  },
  dust: {
    check: "dust",
    severity: "note",
    noun: "rest",
    what: "too small to sell, and kept in the books without counting as a position",
    advice: "exits.targets and close with a share leave no such rest",
  },
  tooSmall: {
    check: "minimum",
    severity: "warning",
    noun: "position",
    what: "worth less than the smallest order, so that the sale had to wait for a higher price",
    advice: "trade larger amounts",
  },
  remainder: {
    check: "remainder",
    severity: "warning",
    noun: "tiny position",
    what: "left by a partial exit and still held at the end, which stops a strategy that enters only when it is flat",
    advice: "use exits.targets, whose last one takes all that is left, or give a spot exchange's --min-notional",
  },
  delisting: {
    check: "universe",
    severity: "warning",
    noun: "position",
    what: "closed at the last price, without a fee, because the data ends early",
    advice: DELISTING_ADVICE,
  },
  settlement: {
    check: "delistings",
    severity: "warning",
    noun: "position",
    what: "closed at the settlement price, without a fee, because the market was delisted",
    advice: "exchanges announce that some days before, so a trader could have left earlier",
  },
  hedgeMisfit: {
    check: "hedges",
    severity: "critical",
    noun: "period",
    what: "found in which one leg of a hedged pair cost over twice the other, so the pair was no hedge and took no entries",
    advice: "check whether a contract has changed its size there, or its symbol has become another coin",
  },
  hedgeDelisted: {
    check: "hedges",
    severity: "warning",
    noun: "hedged pair",
    what: "ended by the delisting of one leg",
    advice: "any position in the other leg was closed with it, and the pair's later orders do not fill",
  },
  expiry: {
    check: "expiry",
    severity: "warning",
    noun: "position",
    what: "settled at the contract's last price",
    advice: "to roll instead, name the contracts' root, as in --instrument ES:rollDays=5",
  },
  ended: {
    check: "ended",
    severity: "warning",
    noun: "order",
    what: "canceled because the instrument has no more bars",
    advice: "send no orders for the symbols that agent.late lists",
  },
  stale: {
    check: "stale prices",
    severity: "warning",
    noun: "position",
    what: "valued at one price through a gap of more than ten days",
    advice: "complete the data, or end the instrument with --instrument SYMBOL:lastDay=DATE",
  },
  universe: {
    check: "membership",
    severity: "note",
    noun: "position",
    what: "closed at the opening after the symbol left the universe",
    advice: "inUniverse in --instruments sets the days",
  },
  windowLate: {
    check: "trading window",
    severity: "warning",
    noun: "position",
    what: "closed after the trading window's end, at the next price that the data has",
    advice: "use shorter candles, or let windowCloses (in UTC) fall on a candle's close",
  },
  marginCall: {
    check: "margin calls",
    severity: "critical",
    noun: "position",
    what: "closed by a margin call",
    advice: "trade less, raise --cash, or check margin in --instruments",
  },
  split: {
    check: "splits",
    severity: "note",
    noun: "split",
    what: "applied to positions, orders, history and indicators",
    advice: "if the prices are adjusted already, add --instrument prices=adjusted",
  },
  dividend: {
    check: "dividends",
    severity: "note",
    noun: "dividend",
    what: "paid on the ex-date, without tax",
    advice: "if the prices include them already, add --instrument prices=adjusted",
  },
  roll: {
    check: "rolls",
    severity: "note",
    noun: "position",
    what: "rolled into the next contract, as two trades with costs",
    advice: "rollDays in --instruments sets the day",
  },
  voided: {
    check: "adjusted orders",
    severity: "warning",
    noun: "order",
    what: "canceled at a split or a roll, because less than a lot was left or an execution algorithm was running",
    advice: "send it again when a bar has an adjustment",
  },
} as const satisfies Record<string, Kind>;

export type IncidentKind = keyof typeof KINDS | "refusal" | "trim";

/** Counts what the engine has done without being asked, and remembers where. */
export class Incidents {
  readonly #found = new Map<IncidentKind, { count: number; readonly firstMs: number; readonly symbols: Set<string> }>();

  add(kind: IncidentKind, symbol: string, timeMs: number): void {
    const found = this.#found.get(kind) ?? { count: 0, firstMs: timeMs, symbols: new Set() };
    this.#found.set(kind, found);
    found.count++;
    found.symbols.add(symbol);
  }

  has(kind: IncidentKind): boolean {
    return this.#found.has(kind);
  }

  countOf(kind: IncidentKind): number {
    return this.#found.get(kind)?.count ?? 0;
  }

  /** Such as "first in AAA at 2024-01-02 00:00, also in BBB". */
  placeOf(kind: IncidentKind): string {
    const found = this.#found.get(kind);
    assert(found !== undefined, "only what has happened has a place");
    const [first, ...others] = found.symbols;
    return `${found.count > 1 ? "first " : ""}in ${first} at ${timeText(found.firstMs)}${others.length > 0 ? `, also in ${namesText(others)}` : ""}`;
  }

  /** Without refusals and trims, which have sentences of their own. */
  findings(): Finding[] {
    return [...this.#found].flatMap(([kind, { count }]) => {
      if (kind === "refusal" || kind === "trim") return [];
      const { check, severity, noun, what, advice } = KINDS[kind];
      return {
        check,
        severity,
        sentence: `${plural(count, noun)} ${count > 1 ? "were" : "was"} ${what} (${this.placeOf(kind)}): ${advice}.`,
      };
    });
  }
}
