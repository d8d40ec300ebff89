import type { Exchange as Client, MarketInterface, Trade } from "ccxt";
import type { InstrumentFilters, RequestOutcome } from "../connector.ts";
import type { StatisticText } from "../feeds/feed-text.ts";

export type Params = Readonly<Record<string, unknown>>;

/** An HTTP response as it came, before ccxt interprets it. */
export interface RawAnswer {
  readonly status: number;
  readonly headers: Headers;
  readonly text: string;
}

/** Checks the frames of one socket, each after ccxt has applied it. @returns a description of the gap, if there is one */
export type FrameCheck = (frame: object) => string | undefined;

/** A public stream that tells of contracts beside their books and trades. */
export interface StatisticsStream {
  /** What it brings, in the plural, for the log. */
  readonly name: string;
  /** It counts as dead if it tells nothing of a contract for so long. */
  readonly silenceMsMax: number;
  subscribe(client: Client, market: MarketInterface): Promise<unknown>;
  /** What a frame tells of one market, after ccxt has applied it. @throws if the frame is malformed */
  read(frame: object, market: MarketInterface, client: Client): readonly StatisticText[];
}

/** What must be known about an exchange's protocol beyond ccxt. Each part has a cautious default. */
export interface Dialect {
  /** Whether its contracts are known to honor `reduceOnly`, for stops too. */
  readonly hasReduceOnly?: boolean;
  /** Sets the options of a new client, whose addresses are final. */
  prepare?(client: Client, kind: "spot" | "swap"): void;
  /** Classifies an error below HTTP 500. ccxt's error classes decide if this returns undefined. */
  outcome?(answer: RawAnswer): RequestOutcome | undefined;
  /** Reason codes by the exchange's own codes, which come before any reading of its words. */
  readonly reasons?: readonly (readonly [RegExp, string])[];
  /** Those of a market's rules that ccxt lacks or misreads. */
  filters?(market: MarketInterface): Partial<InstrumentFilters>;
  /** For how long an answer bans all requests, where no `Retry-After` says so. */
  banMs?(answer: RawAnswer): number | undefined;
  /** The period over which the exchange counts requests. */
  readonly windowMs?: number;
  /** How many orders it takes in that period, if they have a limit of their own. */
  ordersMax?(kind: "spot" | "swap"): number;
  /** The limit that a request counts against; one for all by default. */
  bucket?(path: string, method: string): string;
  /** Whether the default limit is a counter that falls steadily, and is empty after `windowMs`. */
  readonly hasCallCounter?: boolean;
  /** See `CandleRow.isFinished`. The row is the exchange's own. */
  readonly isCandleFinished?: (row: readonly unknown[]) => boolean;
  /** Corrects ccxt's cost of a request. */
  costMs?(bucket: string, usualMs: number, params: Params): number;
  /** The share of a limit that is used according to the headers, and when it resets. */
  usage?(headers: Headers, nowMs: number): { readonly share: number; readonly forMs: number } | undefined;
  /** Levels per side to subscribe to. */
  readonly depth?: number;
  continuity?(client: Client, market: MarketInterface): FrameCheck;
  /** Subscribes to whatever keeps a quiet socket open. */
  keepAlive?(client: Client): Promise<unknown>;
  /** How many consecutive ids a public trade covers, up to its own. Left out if ids are not consecutive. */
  tradeIds?(trade: Trade): number;
  /** Whether a public trade has the maker's side, where ccxt promises the taker's. */
  readonly tradesShowMaker?: boolean;
  /** The streams of its perpetuals' mark prices, funding rates and liquidations. */
  readonly statistics?: readonly StatisticsStream[];
}

/** Checks a field that rises by one with each frame that has it. */
export function consecutive(field: string): FrameCheck {
  let last: number | undefined;
  return (frame) => {
    const found = (frame as Params)[field];
    if (typeof found !== "number") return undefined;
    const expected = last === undefined ? found : last + 1;
    last = found;
    return found === expected ? undefined : `expected ${field} ${expected}, found ${found}`;
  };
}

/** Calls one of the methods that ccxt generates for an exchange's routes. */
export function invoke(client: Client, method: string, ...args: readonly unknown[]): Promise<unknown> {
  return (client as unknown as Record<string, (...args: readonly unknown[]) => Promise<unknown>>)[method](...args);
}
