/**
 * Every rule that has changed since the first release. Replays, `--rules` and the page on upgrades all read this table;
 * CONTRIBUTING.md says how to add a row. Stored runs hold the names, so a name never changes.
 */

/** The releases that have changed rules, by the number of the edition that each has brought. The last may be still to come. */
export const RELEASES = ["ccf46b9", "2c63eb4", "0.2.0", "0.3.0", "0.4.0"] as const;

export const CURRENT_EDITION: number = RELEASES.length - 1;

/** A rule whose earlier behaviour no replay can follow. A replay that differs names it, if it has met it. */
interface Explained {
  readonly kind: "explained";
  readonly edition: number;
  /** The rule as it is today. */
  readonly now: string;
  /** The setting of a scenario or a command that brings the earlier behaviour back in a new run. */
  readonly earlier?: string;
}

/** A rule whose earlier behaviour is still in the code, so that stored runs repeat. */
interface Kept extends Omit<Explained, "kind"> {
  readonly kind: "kept";
  /** Whether `--rules no-NAME` turns it off in a backtest. */
  readonly isOptional?: true;
  /** An earlier row that it builds on. Without that rule, this one is off too. */
  readonly needs?: string;
  /** Whether it is also on whenever that rule is. */
  readonly isPart?: true;
}

export type ChangedRule = Explained | Kept;

export const CHANGED_RULES = {
  // Brought by ccf46b9.
  "guarded-agents": kept(0, "agents' calls are checked, and a failing agent is set aside instead of ending the run"),
  "lone-quotes": kept(0, "the simulated population ignores a price that nothing confirms"),
  "fill-or-kill": explained(0, "a fill-or-kill order trades in full or not at all"),
  stops: explained(0, "every trade can trigger a stop, and a desk follows the trades for its stops"),
  "day-orders": explained(0, "a DAY order expires at midnight"),
  "desk-expiry": explained(0, "a desk's stops, large orders and shadow orders expire"),
  "post-only": explained(0, "a post-only order with a route or an algorithm is denied"),
  "ioc-algorithm": explained(0, "no part of an IOC order with an algorithm rests"),
  "reduce-only": explained(0, "a desk's reduce-only orders never open a position"),
  "loss-limits": explained(0, "loss limits are checked at each order, fill and price"),
  "min-notional": explained(0, "a desk applies the minimum notional to limit orders, and spares market orders"),
  "market-orders": explained(
    0,
    "the worst price of a desk's market order is exact, stays in the price band, and lets it close in any spread",
  ),
  "wide-spreads": explained(0, "a desk's market order opens a position in any spread"),
  "market-remainders": explained(0, "a desk sends the remainder of a market order deeper into the book"),
  "closing-orders": explained(
    0,
    "a desk's closing market order follows a jump of the price, and the desk's own orders give way to it",
  ),
  "closing-limit-orders": explained(
    0,
    "a desk's own orders give way to a reduce-only limit order, and to a stop that only closes",
  ),
  "displaced-orders": explained(0, "a desk cuts a displaced reduce-only order instead of canceling it"),
  "fruitless-parts": explained(0, "a large order pauses after a displaced part, or repeated ones that trade nothing"),
  "invalid-prices": explained(0, "a large or waiting order with a price that no market can have is denied at once"),
  turns: explained(0, "a desk's agents take turns while an order has waited for more than a second"),
  floods: explained(0, "a desk sets aside an agent whose orders leave no room for those of the others"),
  "repeated-follow": explained(
    0,
    "an agent that follows the same signals again, as after a restart, receives each once",
  ),
  "signal-floods": explained(0, "an agent that holds most of a desk's signals displaces only its own"),
  "kept-stops": explained(0, "the position of an agent that fails keeps its reduce-only stops"),
  "kept-stops-of-entries": explained(
    0,
    "an agent that fails keeps the reduce-only stops of an entry that may still fill",
  ),
  "overtaken-orders": explained(
    0,
    "an order that a closing one has overtaken at the desk is canceled instead of trading with it",
  ),
  "withheld-orders": explained(0, "an order that waits at the desk does not leave at the moment of a kill"),
  dust: explained(0, "a stop ends when its remainder is below the venue's minimum"),
  exits: explained(0, "neither a wide spread nor the desk's own orders hold up a stop or a flatten"),
  "competing-stops": explained(0, "neither a resting stop-limit nor a renewed order holds up a stop or a flatten"),
  "overtaken-replace": explained(
    0,
    "a fill that overtakes the answer to a replace is reported against the new quantity",
  ),
  "exact-amounts": explained(0, "sizes and limits lose no lot to binary fractions"),
  "retransmission-timeout": explained(
    0,
    "a stream's timeout is at least 200 ms above its round trip, and stays doubled until a new measurement",
  ),
  "stream-timestamps": explained(0, "a stream measures the round trip of retransmitted messages too"),
  "recorded-book": explained(
    0,
    "a recorded book follows the recorded quotes, empties at a gap, and plays a trade before the update that shows it",
  ),
  "call-price": explained(
    0,
    "a call's price follows market pressure, and its fees do not depend on who is paired with whom",
  ),
  "owner-limits": explained(0, "all accounts of an owner count together in a venue's limits"),
  "free-volume": explained(
    0,
    "volume counts by owner, and earns no fee tier if it cost nothing; wash trades earn no free messages",
  ),
  "revealed-orders": explained(0, "a revealed order stays until its batch ends"),
  "moving-band": explained(0, "the limit-up-limit-down band follows the mean of its window, with or without trades"),
  "usdm-stops": explained(
    0,
    "the exchange refuses a USD-M stop that is priced over 5% through its trigger, or closes without reducing",
  ),
  "bumped-stops": explained(0, "a stop that would trade on arrival waits at a speed bump for takers"),
  "busy-desks": explained(0, "a desk that remembers 10,000 finished orders forgets them sooner"),

  // Brought by 2c63eb4.
  "strategy-layer": kept(
    1,
    "an agent on bars has a desk, and its bars have real dates and are an exchange's finished candles",
    { isOptional: true, earlier: "`legacyBars: true` in the agent's group" },
  ),
  "warm-up": partOf(1, "strategy-layer", "indicators count bars, and warm up on the rows before the start"),
  "sales-first": partOf(1, "strategy-layer", "sales go before purchases, whatever the order of the files"),
  delistings: partOf(1, "strategy-layer", "a position is closed when its instrument's data ends"),
  "equal-weights": partOf(
    1,
    "strategy-layer",
    "the benchmark of several instruments holds them all equally, instead of the first one",
  ),
  "instrument-kinds": kept(
    1,
    "an instrument is a coin, a share, a future or a currency pair, where all were coins in dollars",
    { isOptional: true, needs: "strategy-layer" },
  ),
  "share-files": partOf(
    1,
    "instrument-kinds",
    "workbooks, tables of many symbols, and columns of splits and dividends are read",
  ),
  "separate-symbols": partOf(1, "instrument-kinds", "different symbols are never joined into one instrument"),
  "corporate-actions": partOf(
    1,
    "instrument-kinds",
    "splits, dividends and rolls act on positions, orders and history",
  ),
  "whole-lots": partOf(1, "instrument-kinds", "shares trade in whole lots, and no grid depends on the cash"),
  "large-quantities": partOf(1, "instrument-kinds", "a quantity may exceed 2^31 lots"),
  "five-decimals": partOf(1, "instrument-kinds", "money has at least five decimals, and fees are rounded to those"),
  "opening-fills": partOf(1, "instrument-kinds", "a resting limit that a session gaps over fills at the opening"),
  "prices-below-zero": partOf(1, "instrument-kinds", "bars at or below zero are kept"),
  currencies: partOf(1, "instrument-kinds", "profits are converted to the account's currency"),
  multipliers: partOf(1, "instrument-kinds", "a future has its multiplier"),
  "market-days": partOf(1, "instrument-kinds", "days and weeks are the market's, and Sunday evening belongs to Monday"),
  "own-clocks": partOf(1, "instrument-kinds", "the markets of a portfolio open and close at their own times"),
  "market-hours": kept(1, "a scenario's described instruments close, and their days end, when their markets do"),
  "ways-out": explained(
    1,
    "neither a take-profit nor an automatic halt keeps a position from being closed, nearer take-profits come first, and a stop ends its large entry",
  ),
  "ai-trader": explained(1, "an AI trader sees bars and its own trades, and tradeRiskMax binds its whole position"),
  "peer-screen": explained(
    1,
    "the screen judges peers by their own scatter, forgives, and never hands the median to a minority",
  ),

  // Brought by 0.2.0.
  series: kept(
    2,
    "indicators are series: more bars are preloaded, `previous` is a number, all use their `source`, and funding rates can be read",
    { isOptional: true, needs: "strategy-layer", earlier: "`legacySeries: true` in the agent's group" },
  ),
  "files-as-meant": kept(
    2,
    "times, prices, symbols and adjustment columns in files are read as their source means them",
    { isOptional: true, needs: "instrument-kinds" },
  ),
  "session-bars": kept(2, "bars count from their market's opening, and an evening session belongs to the next day", {
    isOptional: true,
    needs: "instrument-kinds",
  }),
  "fair-start": kept(2, "results count from the end of the warm-up, and a sweep starts all variants with the slowest", {
    isOptional: true,
    needs: "instrument-kinds",
  }),
  "sweep-clock": partOf(
    2,
    "fair-start",
    "in a sweep, `agent.nowNs` starts after the warm-up, instead of at the first row of the data",
  ),
  "shared-accounts": kept(
    2,
    "a desk with a budget shares its account, and a halt for a stall or a missing standby ends by itself",
    { earlier: "the desk's `sharesAccount: false` and `recoveriesMax: 0`" },
  ),
  "fitting-answers": kept(2, "a model's answer is the JSON object in its reply that fits, whatever stands around it", {
    earlier: "the trader's parameter `answerReader: 1`",
  }),
  // Policies and twins choose these two by the versions of their own files.
  "closing-costs": kept(2, "a learning environment charges for what is left unfilled or open at an episode's end", {
    earlier: "`--set rewards=1`",
  }),
  "twin-model": kept(2, "`calibrate` writes a twin's model of version 2", { earlier: "the model's `version: 1`" }),
  "position-exits": explained(
    2,
    "exits belong to the position, a strategy's close and targets are repeated until they are done, and dust is no position",
  ),
  "passing-halts": explained(2, "a desk's halt for a failing disk ends by itself", {
    earlier: "the desk's `recoveriesMax: 0`",
  }),
  "returned-order-ids": explained(2, "a bar's handler that returns its order's id does not fail"),
  "reduce-only-self-trades": explained(2, "a resting reduce-only order trades with its own owner in one piece"),

  // Brought by 0.3.0.
  "one-budget": kept(3, "the copies of a strategy have one equity and one cash, and can read each other's positions", {
    isOptional: true,
    needs: "instrument-kinds",
    earlier: "no `budget` in the desk's `strategies`",
  }),
  "turns-for-cash": partOf(
    3,
    "one-budget",
    "orders get slots and cash in turn, and only targets share what is left; resting orders tie up cash",
  ),
  "lasting-fills": explained(
    3,
    "an order keeps its total and its fills through restarts and stops, and is accepted once",
  ),
  "checked-replaces": explained(
    3,
    "a desk checks a replace before it cancels the order, and says why a cancel or a replace cannot apply",
  ),
  "resting-orders": explained(
    3,
    "a strategy's limit order that meets a passing refusal is placed when that is possible",
  ),
  "merged-stops": explained(3, "stops are merged into as many as the exchange takes"),
  "own-fees": explained(3, "an entry's fee in the coin never leaves another entry's lots too few for their stop"),
  "stops-once": explained(
    3,
    "a stop that fills at the exchange does not also sell the lots that entries have just added",
  ),
  "exits-once": explained(
    3,
    "a contract's take-profit waits at the desk if it and its stop could both fill, and so close another entry's lots",
  ),
  "net-stops": explained(
    3,
    "with agents on both sides of a contract, stops rest for the net position, and a stop's fill closes all lots that it stood for",
  ),
  "opposite-orders": explained(
    3,
    "a strategy's order waits for an opposite order of another agent or a stop that trades at once, and comes back if an exit has met it",
  ),
  "entries-once": explained(3, "a holding's `entries` counts an order once, even if others fill between its parts"),
  "oco-limits": explained(
    3,
    "an OCO order's limit that trades at once is no stop, and spares the position's other sales",
  ),
  "killed-entries": explained(3, "a kill also cancels a strategy's stop entries, which wait at the desk"),
  "past-signals": explained(3, "what a strategy publishes on a bar of its warm-up or a catch-up is no signal"),
  "feed-recovery": explained(3, "a feed that was late is trusted again a few seconds after its prices are current"),
  "least-gain": explained(3, "a take-profit or stop-loss in per cent lies at least one tick from the entry"),
  "budget-facts": explained(3, "an AI trader on a desk with a budget sees that as its equity and its free money"),
  "idle-models": kept(3, "an AI trader asks no model while its desk would deny every order", {
    earlier: "the trader's parameter `wake.onlyIfAble: false`",
  }),
  "paced-by-closes": kept(3, "on paper and live, an AI trader whose intervals are whole bars decides at their closes", {
    earlier: "the trader's parameter `wake.atCloses: false`",
  }),
  "effective-leases": kept(
    3,
    "a lease is denied if the strategy would not notice it, and its end does not undo a fork's change",
  ),
  "exchange-feeds": kept(
    3,
    "on paper and live, agents get Binance's every quote and levels at intervals, and fail if a feed cannot be served",
  ),
  "book-gaps": kept(
    3,
    "in a backtest, a gap in a recorded book ends the orders that rest in it, and a folder's books are read",
  ),
  "pool-orders": kept(
    3,
    "at a pool, a desk prices exits and values positions for their size, keeps take-profits and limit orders until their price is there, and makes bars of the pool's price",
  ),
  "widened-candles": kept(3, "a candle whose open or close is a rounding outside its range is widened, not left out", {
    isOptional: true,
    needs: "files-as-meant",
  }),
  "able-strategies": kept(3, "a strategy that could never get a bar or place an order is refused at the start"),

  // Brought by 0.4.0.
  "checked-rates": kept(
    4,
    "a table of funding rates is read by its unit, its symbol and its funding times, and each payment is made once",
    { isOptional: true, needs: "files-as-meant" },
  ),
  "header-zones": kept(4, "times of candles and rates are in the zone that their header names, as in `Time(UTC+8)`", {
    isOptional: true,
    needs: "files-as-meant",
  }),
  "settled-contracts": kept(4, "a market whose candles end flat and without volume is delisted where that begins", {
    isOptional: true,
    needs: "files-as-meant",
  }),
  "dates-among-times": kept(4, "a bare date among exact times in further data counts from the end of its day", {
    isOptional: true,
    needs: "files-as-meant",
  }),
  "funding-paid": kept(4, "a bar of a backtest with funding rates has the sum of those that were paid within it"),
  "book-updates": kept(4, "a table of an order book's updates is refused, however it spells its sides", {
    isOptional: true,
    needs: "files-as-meant",
  }),
  "funding-holders": kept(
    4,
    "a desk books each funding payment to those who held the position then and to their trades, and opposite members pay each other",
  ),
  "moved-money": kept(
    4,
    "a strategy's equity follows deposits and withdrawals, and money that is taken out leaves losses the same in per cent",
  ),
  "late-exchanges": kept(
    4,
    "a desk that starts again trades at the exchanges that answer, and takes the others in later",
  ),
  "net-trades": kept(
    4,
    "`agent.trades` has each trade's `net`, lists one that a split ends, and dates an exit after a weekend by its own bar",
    { isOptional: true, needs: "instrument-kinds" },
  ),
  "contract-sizes": kept(
    4,
    "a hedge counts a contract of 1,000 coins as that many, and refuses legs whose prices do not fit",
    {
      isOptional: true,
      needs: "instrument-kinds",
    },
  ),
  "bounded-entries": kept(
    4,
    "a repeated entry and a hedge keep within the exchange's price band, and a neighbour's quotes stay away until the entry is done",
  ),
  "late-hedges": kept(4, "on order books, a late pair whose first leg finds no taker is hedged after all", {
    earlier: "`--rules 0.3.0`",
  }),
  "stepped-closes": kept(4, "a pair's close goes in steps that the hedge's book can take within `slippage`", {
    earlier: "`--rules 0.3.0` in a backtest",
  }),
  "final-cancels": explained(4, "an order that a kill, a limit or a stop has canceled stays canceled through a crash"),
  "own-orders": kept(
    4,
    "a strategy's fill rate, error rate and `afterOrders` count its own orders, not the stops, targets, hedges and flattens that the desk places",
  ),
  "moved-quotes": kept(4, "at Binance, a quote is moved in one request, instead of being canceled and placed anew", {
    isOptional: true,
    needs: "instrument-kinds",
    earlier: "`movesQuotes: false` in the strategy's `books`",
  }),
  "desk-fields": kept(
    4,
    "a backtest keeps the limits of a strategy's `export const desk`, and checks its other fields",
  ),
  "recorded-limits": kept(
    4,
    "in a reactive market on ticks, a limit order takes only what the recorded prices offer too",
    {
      earlier: "`--rules 0.3.0`",
    },
  ),
  "foreign-cash": kept(
    4,
    "on a divided desk, a venue's part is covered by its own quote asset, such as USDT beside USD",
  ),
  "refused-start": kept(4, "no strategy runs while a desk's start may still be refused for a removed agent's position"),
  "small-closes": explained(
    4,
    "a close below the exchange's minimum leaves dust once the purchase beside it has ended, and keeps no quotes away while it waits",
  ),
} as const satisfies Record<string, ChangedRule>;

export type RuleName = keyof typeof CHANGED_RULES;
export type KeptRule = { [Name in RuleName]: (typeof CHANGED_RULES)[Name] extends Kept ? Name : never }[RuleName];
export type ExplainedRule = Exclude<RuleName, KeptRule>;

/** In the order of the table. */
export const RULE_NAMES = Object.keys(CHANGED_RULES) as readonly RuleName[];
export const KEPT_RULES = RULE_NAMES.filter((name) => CHANGED_RULES[name].kind === "kept") as readonly KeptRule[];
export const EXPLAINED_RULES = RULE_NAMES.filter(
  (name) => CHANGED_RULES[name].kind === "explained",
) as readonly ExplainedRule[];

/** A rule as a replay reports it. */
export interface NamedRule {
  readonly name: RuleName;
  readonly rule: string;
}

export function namedRule(name: RuleName): NamedRule {
  return { name, rule: CHANGED_RULES[name].now };
}

/** One indented line for each rule. */
export function ruleLines(rules: readonly NamedRule[]): string[] {
  return rules.map(({ name, rule }) => `  ${name}: ${rule}`);
}

function explained(edition: number, now: string, more: Pick<Explained, "earlier"> = {}): Explained {
  return { kind: "explained", edition, now, ...more };
}

function kept(edition: number, now: string, more: Pick<Kept, "isOptional" | "earlier" | "needs"> = {}): Kept {
  return { kind: "kept", edition, now, ...more };
}

function partOf(edition: number, whole: string, now: string): Kept {
  return { kind: "kept", edition, now, needs: whole, isPart: true };
}
