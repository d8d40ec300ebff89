/** Sums of decimal quantities leave dust in floating point. A real remainder is a far larger share of the entries. */
export const DUST = 1e-12;

/**
 * The record of one trade, from flat to flat. A desk's books, a backtest, the result files, the chat and the page all keep
 * their trades in this form, so each of them tells the same profit. A desk's journal stores it as it is.
 */
export interface TradeRecord {
  readonly isLong: boolean;
  /** Whether only its profit is converted, at the `pointValue` of the exit, as for futures and currencies. */
  readonly isMargined: boolean;
  heldQty: number;
  enteredQty: number;
  /** The sums of price times quantity. */
  entryNotional: number;
  exitNotional: number;
  /** The value of all entries, in money. */
  enteredMoney: number;
  /** What the held quantity has cost, in prices and in money. */
  heldNotional: number;
  heldMoney: number;
  /** What its exits have brought above the cost of their entries. A short trade wins when this is negative. */
  gain: number;
  fees: number;
  funding: number;
  dividends: number;
  /** The sum of its exits' profits. Each exit bears its share of the costs that no earlier exit has borne. */
  realised: number;
}

/** A fill, or the part of one that belongs to a trade. */
export interface TradeFill {
  readonly price: number;
  readonly qty: number;
  readonly fee: number;
  /** What 1 of price times 1 of quantity is in money. 1 if left out. */
  readonly pointValue?: number | undefined;
}

export function newTrade(isLong: boolean, isMargined = false): TradeRecord {
  return {
    isLong,
    isMargined,
    heldQty: 0,
    enteredQty: 0,
    entryNotional: 0,
    exitNotional: 0,
    enteredMoney: 0,
    heldNotional: 0,
    heldMoney: 0,
    gain: 0,
    fees: 0,
    funding: 0,
    dividends: 0,
    realised: 0,
  };
}

export function addEntry(trade: TradeRecord, { price, qty, fee, pointValue = 1 }: TradeFill): void {
  trade.heldQty += qty;
  trade.enteredQty += qty;
  trade.entryNotional += qty * price;
  trade.enteredMoney += Math.abs(price) * qty * pointValue;
  trade.heldNotional += qty * price;
  trade.heldMoney += qty * price * pointValue;
  trade.fees += fee;
}

/** @param isCrumb whether the quantity has gone as a fee or as dust, which leaves its result to the next exit */
export function addExit(trade: TradeRecord, { price, qty, fee, pointValue = 1 }: TradeFill, isCrumb = false): void {
  const share = qty / trade.heldQty;
  const unrealised = netSoFar(trade) - trade.realised;
  trade.gain += qty * price * pointValue - share * costOf(trade, pointValue);
  trade.heldNotional *= 1 - share;
  trade.heldMoney *= 1 - share;
  trade.heldQty -= qty;
  trade.exitNotional += qty * price;
  trade.fees += fee;
  if (!isCrumb) trade.realised = netSoFar(trade) - (1 - share) * unrealised;
}

/** What a trade would have made if its rest were closed at a price: with dividends, and before fees and funding. */
export function gainAt(trade: TradeRecord, price: number, pointValue = 1): number {
  const gain = trade.gain + trade.heldQty * price * pointValue - costOf(trade, pointValue);
  return (trade.isLong ? gain : -gain) + trade.dividends;
}

/** The profit of a closed trade: with dividends, and after fees and funding. */
export function netProfit(trade: TradeRecord): number {
  const net = netSoFar(trade);
  // Rounding must not turn a break-even trade into a win.
  return Math.abs(net) < DUST * trade.enteredMoney ? 0 : net;
}

/** What the held quantity has cost, with its share of fees and funding; negative for a short position. */
export function heldCostOf(trade: TradeRecord): number {
  return (trade.isLong ? trade.heldMoney : -trade.heldMoney) + trade.realised - netSoFar(trade);
}

/** Gives a trade of one entry the past that is known only as two sums: see `heldCostOf` and `TradeRecord.realised`. */
export function resumeTrade(trade: TradeRecord, { heldCost, realised }: { heldCost: number; realised: number }): void {
  trade.realised = realised;
  trade.fees += heldCost - heldCostOf(trade);
}

function netSoFar({ isLong, gain, fees, funding, dividends }: TradeRecord): number {
  return (isLong ? gain : -gain) - fees - funding + dividends;
}

function costOf(trade: TradeRecord, pointValue: number): number {
  return trade.isMargined ? trade.heldNotional * pointValue : trade.heldMoney;
}
