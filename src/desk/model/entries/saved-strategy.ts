import type { ExitReason } from "../order-label.ts";
import type { TradeResult } from "../trade-result.ts";

/** Terms by the names that a strategy uses: `price`, `qty`, `stopPrice`. No ticks or lots, so the grid may change. */
export type PlainTerms = Readonly<Record<string, unknown>>;

interface MarketName {
  readonly venue: string;
  readonly symbol: string;
}

/** An order that a strategy has decided on, and has not seen end. */
export interface SavedOrder extends MarketName {
  readonly id: number;
  readonly terms: PlainTerms;
  /** Set by the desk once a kill has stopped its trading. If it is a purchase, it is not tried again. */
  readonly isKilled?: true;
  /** Set by the desk once it has canceled this limit order for good. A restart does not place it again. */
  readonly isCanceled?: true;
}

export interface SavedFill extends MarketName {
  /** 0 for an exit. */
  readonly orderId: number;
  readonly tradeId: string;
  readonly side: "buy" | "sell";
  readonly price: number;
  readonly qty: number;
  readonly fee: number;
  readonly liquidity: "maker" | "taker" | "auction";
  readonly exit: ExitReason | undefined;
  /** For a strategy that has saved its trades: the time on the desk's clock, and the position after fees and dust. */
  readonly atNs?: number;
  readonly heldQty?: number;
}

/** The closed trades that are kept of each market. */
export const TRADES_MAX = 100;

/** A position from flat to flat. Its times are the starts of the bars in which it was opened and closed. */
export interface ClosedTrade {
  readonly side: "long" | "short";
  readonly entryMs: number;
  readonly exitMs: number;
  /**
   * What it has made in all, in the account's currency: its profit in `trades.csv`. That counts funding, dividends, the
   * fees of rolls, cash paid at a split, and moves of the exchange rate.
   */
  readonly net: number;
  /** The funding and interest that it has paid; negative if received. On a desk the last payment may come after the exit. */
  readonly funding: number;
  /** The dividends that it has received; negative if a short position has paid them. */
  readonly dividends: number;
  /** The `exit` of its last fill, or else the closing order's tag, or `order`. */
  readonly exitReason: string;
  /** Of its first entry. */
  readonly tag: string | undefined;
}

/** A closed trade as a strategy's log keeps it. Earlier releases kept neither `net` nor its parts. */
export interface LoggedTrade extends Omit<ClosedTrade, "net" | "funding" | "dividends"> {
  /** The change of the price less fees, in the account's currency. It stands for `net` where the host has no record. */
  readonly profit: number;
  /** The host's record of it, as it was at the exit. */
  readonly result?: TradeResult;
  /** For a desk's trade in a foreign currency: that currency's worth at the exit, and what its moves had brought. */
  readonly foreign?: { readonly rate: number; readonly gain: number };
}

export interface OpenTrade {
  qty: number;
  entryPrice: number;
  bestPrice: number;
  entryMs: number;
  /** The last close that `barsHeld` and `bestPrice` count. */
  seenMs: number;
  barsHeld: number;
  /** How many orders have added to it, and the last of them. */
  entries: number;
  orderId: number;
  /** Realized so far, and why it was last reduced. */
  profit: number;
  exitReason: string;
  readonly tag: string | undefined;
  /** For a desk's trade in a foreign currency: what it has brought in so far, in that currency and at each fill's rate. */
  foreign?: { readonly received: number; readonly worth: number };
}

export interface SavedTrades {
  readonly open: readonly (MarketName & { readonly trade: OpenTrade })[];
  /** Oldest first. A change has only the new ones. */
  readonly closed: readonly (MarketName & { readonly trade: LoggedTrade })[];
}

/** A strategy's questions to its advisers. A change has the new ones, and the sum has all that await their answers. */
export interface SavedQuestions {
  readonly lastNumber: number;
  readonly asked: readonly { readonly number: number; readonly adviser: string; readonly tag?: string }[];
  readonly answered: readonly number[];
}

/** All that one call of a strategy has changed. It is written before any of its orders, so it counts whole or not at all. */
export interface StrategyChange {
  /** The last close that it has handled, in Unix milliseconds. */
  readonly closeMs: number | undefined;
  /** Left out if unchanged. */
  readonly state: { readonly version: number; readonly json: string } | undefined;
  /** The weights and scores of its models, as JSON with a version. Left out if unchanged. */
  readonly learned?: string;
  /** Left out if unchanged. */
  readonly trades?: SavedTrades;
  readonly questions?: SavedQuestions;
  readonly lastOrderId: number;
  /** New and changed orders. */
  readonly orders: readonly SavedOrder[];
  readonly endedOrders: readonly number[];
  /** Changes of exits that the desk has yet to make. */
  readonly exits: readonly (MarketName & { readonly terms: PlainTerms })[];
  /** The fill that this call has handled. A strategy at several venues names the venue, since their trade ids can meet. */
  readonly seen?: (Pick<SavedFill, "symbol" | "side" | "tradeId"> & { readonly venue?: string }) | undefined;
}

/** The sum of a strategy's changes, with the fills that were booked and that it has not handled. */
export interface SavedStrategy extends Omit<StrategyChange, "endedOrders" | "seen"> {
  readonly fills: readonly SavedFill[];
}

export interface SavedStrategyEntry extends StrategyChange {
  readonly kind: "strategySaved";
  readonly agent: string;
  /** In a checkpoint. */
  readonly fills?: readonly SavedFill[];
}
