// The language of cases. Nothing in this folder imports the product.

export type Side = "buy" | "sell";
/** A `broker` has contracts without reduce-only orders, and only trades trigger its stops. */
export type Venue = "spot" | "contracts" | "broker";

export const CASH = 10_000;
export const FIRST_PRICES: Readonly<Record<string, number>> = { ETHUSDT: 3_000, BNBUSDT: 2_000 };
export const SYMBOLS = Object.keys(FIRST_PRICES);
/** Only the owner trades SOL. */
export const LISTED_PRICES: Readonly<Record<string, number>> = { ...FIRST_PRICES, SOLUSDT: 150 };
/** What a shared account holds beyond the desks' budgets. */
export const OWNER_HOLDS: Readonly<Record<string, number>> = { USDT: 8_000, ETH: 0.5 };
/** The owner's stop is at this share of the price, which no move reaches. */
export const OWNER_STOP_SHARE = 0.5;
export const LOT = 0.0001;
export const NOTIONAL_MIN = 5;
export const FEE_RATE = 0.001;

export interface Case {
  readonly venue: Venue;
  /** The exchange moves a stop by cancel-replace, and lets an entry carry its stop. */
  readonly linksOrders?: boolean;
  /** The desk hears of a move up to half a second late, and so after the fills that it has caused. */
  readonly lagsQuotes?: boolean;
  /** Whether the desks write results, and each trade's profit is compared in the end. */
  readonly comparesProfits?: boolean;
  /** Another desk shares the spot account, with the same coins or only the first one. */
  readonly secondDesk?: "allCoins" | "oneCoin" | undefined;
  readonly steps: readonly Step[];
}

/** `desk` says who acts, or whom a crash or stall hits: the first one, unless it is 1. */
export type Step = { readonly desk?: number } & (
  | CallStep
  | MoveStep
  | { readonly operator: "halt" | "flatten" | "restart" }
  | { readonly waitMs: number }
  | { readonly owner: OwnerAct; readonly trouble?: Trouble }
  | { readonly maintenance: "running" | "restarting" }
  | { readonly suspend: string }
  | { readonly reopen: string }
  /** Each strategy buys a little, to show that it can. */
  | { readonly probe: true }
  /** What another desk's step is to this one. */
  | { readonly standsBy: true }
);

/** With a symbol and a quantity. A transfer has an asset, and is negative for a withdrawal. `protect` places a stop. */
export type OwnerAct = readonly ["buy" | "sell" | "protect" | "transfer", string, number];

/** What the strategy does at one close. */
export interface CallStep {
  readonly calls: readonly Call[];
  readonly trouble?: Trouble;
  /** The book is empty at the close, and until this has happened. */
  readonly blockedUntil?: Interruption;
}

export interface MoveStep {
  readonly move: string;
  readonly to: number;
  readonly trouble?: Trouble;
}

/** Each passes by itself. Meanwhile a desk that is `away` is dead, one in a `stall` hangs, and in a `reboot` all are dead. */
export type Trouble =
  | "429"
  | "lateRelease"
  | "thinBook"
  | "reconnect"
  | "lostAnswers"
  | "maintenance"
  | "away"
  | "stall"
  | "reboot"
  | { readonly crashAfterMs: number };

/** `stop`: the price goes through the stop. `runaway`: it leaves the collar. `cancel`: the strategy cancels its market orders. */
export type Interruption = "timeout" | "restart" | "halt" | "flatten" | "cancel" | "stop" | "runaway";

/** A method of the agent and its arguments. Markets are named by symbol, and orders by tag. */
export type Call =
  | readonly ["submit" | Side, string, Order]
  | readonly ["setExits", string, ExitChange]
  | readonly ["close", string, { readonly share: number }?]
  | readonly ["cancel", string, string]
  | readonly ["target", Readonly<Record<string, number>>]
  | readonly ["cancelMarketOrders"];

export interface Order {
  readonly side?: Side;
  readonly orderType?: "market" | "limit" | "stop";
  readonly qty?: number;
  readonly value?: number;
  readonly equity?: string;
  readonly risk?: string;
  readonly price?: number;
  readonly triggerPrice?: number;
  readonly reduceOnly?: boolean;
  readonly exits?: Exits;
  readonly expireAfter?: string;
  readonly tag?: string;
}

export interface Exits {
  readonly stopPrice?: number;
  readonly stopLoss?: string;
  readonly profitPrice?: number;
  readonly takeProfit?: string | Readonly<Record<string, string>>;
  readonly afterFees?: boolean;
  readonly targets?: readonly { readonly at: string | number; readonly share?: number; readonly thenStop?: "entry" }[];
  readonly trail?: number | string;
  readonly trailAfter?: string;
  readonly holdMax?: string;
}

export type ExitChange = { readonly [Field in keyof Exits]?: Exits[Field] | null };

export function symbolsByDesk(secondDesk: Case["secondDesk"]): string[][] {
  if (secondDesk === undefined) return [SYMBOLS];
  return [SYMBOLS, secondDesk === "allCoins" ? SYMBOLS : SYMBOLS.slice(0, 1)];
}

export const coinOf = (symbol: string): string => symbol.slice(0, 3);
/** Of text such as "2%". */
export const fractionOf = (percent: string): number => Number(percent.slice(0, -1)) / 100;
/** Of text such as "3m". */
export const msOf = (minutes: string): number => Number(minutes.slice(0, -1)) * 60_000;
export const sideOf = (sign: number): Side => (sign > 0 ? "buy" : "sell");
export const totalQty = (parts: readonly { readonly qty: number }[]): number =>
  parts.reduce((sum, { qty }) => sum + qty, 0);
export const rounded = (amount: number, decimals = 4): number => Number(amount.toFixed(decimals));
