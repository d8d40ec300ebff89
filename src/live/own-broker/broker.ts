// What a user's file implements to be an exchange. Users' files depend on it, so it only ever gains optional parts.
import type { InstrumentDescription } from "../../model/instrument-description.ts";

/** A number, or decimal text such as "100.25", which stays exact. */
export type Amount = number | string;

type Answer<Value> = Value | Promise<Value>;

/**
 * One cash account at a broker. A method that throws, or takes over ten seconds, stops entries there until the account
 * can be read again. Its `signal` aborts at that time. Times are Unix milliseconds.
 */
export interface Broker {
  /** @returns undefined if the broker does not list the symbol */
  instrument(symbol: string, signal: AbortSignal): Answer<BrokerInstrument | undefined>;
  /** @returns undefined while the market is closed or halted */
  quote(symbol: string, signal: AbortSignal): Answer<BrokerQuote | undefined>;
  account(signal: AbortSignal): Answer<BrokerAccount>;
  /**
   * Sends a limit order once, and never repeats it. The broker must keep its `clientOrderId`.
   * @returns `{ refused: "the broker's words" }` only if it is certain that no order exists. In any doubt, throw.
   */
  submit(order: NewBrokerOrder, signal: AbortSignal): Answer<BrokerRefusal | void>;
  /** It may throw for an order that has ended. */
  cancel(order: Pick<BrokerOrder, "clientOrderId"> & { symbol: string; orderId: string }, signal: AbortSignal): unknown;
  /** @returns undefined only if the broker says that it has no such order, open or ended */
  order(order: { symbol: string; clientOrderId: string }, signal: AbortSignal): Answer<BrokerOrder | undefined>;
  /** All of the account's open orders in a symbol, also those placed by hand. */
  openOrders(symbol: string, signal: AbortSignal): Answer<readonly BrokerOrder[]>;
  /** All of the account's fills in a symbol since a time. Earlier ones do no harm. */
  fills(span: { symbol: string; sinceMs: number }, signal: AbortSignal): Answer<readonly BrokerFill[]>;

  /**
   * The candles that open from `fromMs` until before `toMs`, including an unfinished one. Without this method, bars are
   * made of quotes, and have no past and no volume.
   * @returns undefined if the broker has no candles of that length
   */
  candles?(span: BrokerCandleSpan, signal: AbortSignal): Answer<readonly BrokerCandle[] | undefined>;
  /** The broker's clock. Without this method, the machine's must agree with it. */
  time?(signal: AbortSignal): Answer<number>;
  /** What `submit` takes besides `GTC`. The desk imitates `IOC` and `postOnly` unless they are listed. */
  readonly timeInForce?: readonly BrokerTimeInForce[];
  /** The pause between two reads of a quote, and of the account while an order is open. 1000 if left out. */
  readonly pollMs?: number;
  /** How long the desk keeps asking for an order that `order` does not find, before it gives that up. 15000 if left out. */
  readonly arrivalMs?: number;
}

export interface BrokerSettings {
  /** From `--address`, or the venue's `address`. A file that does not read it while it opens is refused one. */
  readonly address: string | undefined;
  /**
   * For `broker.ts`, `secret("API_KEY")` reads `BROKER_API_KEY` from the environment or the key store. Messages hide it.
   * @throws if it is not set
   */
  readonly secret: (name: string) => string;
}

/** Each process calls it once. It must keep nothing that a restart would need. */
export type OpenBroker = (settings: BrokerSettings) => Answer<Broker>;

/** Gives the default export of a broker's file its types. */
export function defineBroker(open: OpenBroker): OpenBroker {
  return open;
}

/** Hours, fees and splits have the fields of a backtest's instruments file. */
export interface BrokerInstrument extends Pick<
  InstrumentDescription,
  "calendar" | "timeZone" | "opens" | "breakFrom" | "dayEnds" | "holidays" | "fees" | "splits"
> {
  /** Of its prices, such as USD. */
  readonly currency: string;
  /** The name of its balance, such as BTC for BTCUSD. The symbol if left out. */
  readonly base?: string;
  /** The steps of prices and of quantities. */
  readonly tick: Amount;
  readonly lot: Amount;
  readonly minQty?: Amount;
  /** The least value of an order. */
  readonly minNotional?: Amount;
}

export interface BrokerQuote {
  /** 0 if nobody bids. */
  readonly bid: Amount;
  readonly ask: Amount;
  /** Without sizes, paper trading fills any quantity at these prices. */
  readonly bidQty?: Amount | undefined;
  readonly askQty?: Amount | undefined;
}

export interface BrokerAccount {
  /** With it, a desk notices when its keys lead to another account. */
  readonly id?: string | number | undefined;
  /** Cash by currency and shares by symbol, including what open orders hold and what has not settled. */
  readonly balances: Readonly<Record<string, Amount>>;
}

export type BrokerTimeInForce = "GTC" | "IOC" | "FOK" | "postOnly";

export interface NewBrokerOrder {
  readonly symbol: string;
  /** Up to 18 small letters and digits. */
  readonly clientOrderId: string;
  readonly side: "buy" | "sell";
  readonly qty: string;
  /** Its limit. An order at the market has one beyond the best price. */
  readonly price: string;
  /** `GTC`, or one that the broker has listed. */
  readonly timeInForce: BrokerTimeInForce;
}

export interface BrokerRefusal {
  readonly refused: string;
}

export interface BrokerOrder {
  /** The broker's own id. */
  readonly orderId: string | number;
  /** Empty if it has none. */
  readonly clientOrderId: string;
  readonly side: "buy" | "sell";
  readonly qty: Amount;
  /** Its limit, if it has one. */
  readonly price?: Amount | undefined;
  readonly filledQty: Amount;
  /** `open` for as long as more of it can fill, also while it is new or a cancel is pending. */
  readonly status: "open" | "filled" | "canceled" | "expired" | "rejected";
}

/** One trade, which never changes. An order that fills in parts has several. */
export interface BrokerFill {
  /** The same at every read. */
  readonly fillId: string | number;
  readonly orderId: string | number;
  /** That of its order; empty if that has none. */
  readonly clientOrderId: string;
  readonly side: "buy" | "sell";
  readonly qty: Amount;
  readonly price: Amount;
  /** Positive if charged. */
  readonly fee: Amount;
  /** The instrument's currency if left out. */
  readonly feeAsset?: string | undefined;
  readonly isMaker?: boolean | undefined;
  readonly timeMs: number;
}

export interface BrokerCandleSpan {
  readonly symbol: string;
  readonly intervalMs: number;
  readonly fromMs: number;
  readonly toMs: number;
}

export interface BrokerCandle {
  readonly openMs: number;
  readonly open: Amount;
  readonly high: Amount;
  readonly low: Amount;
  readonly close: Amount;
  readonly volume: Amount;
}
