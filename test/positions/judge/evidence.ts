import type { Side } from "./steps.ts";
import { LOT } from "./steps.ts";

/** Fees in the coin and shares are rounded to lots, and the judge does not say which way. Orders have some 3,000 lots. */
export const QTY_SLACK = 3.5 * LOT;
/** The spread, and the rounding of averages. */
export const PRICE_SLACK = 0.06;

export const isSameQty = (a: number, b: number): boolean => Math.abs(a - b) <= QTY_SLACK;
export const isSamePrice = (a: number | undefined, b: number | undefined, slack = PRICE_SLACK): boolean =>
  a === undefined || b === undefined ? a === b : Math.abs(a - b) <= slack;

/** All that the judge gets to see, just after a close. */
export interface Evidence {
  readonly view: StrategyView;
  readonly markets: Readonly<Record<string, MarketEvidence>>;
  /** Chat messages and the names of raised alerts, since the first start. */
  readonly chat: readonly string[];
  readonly alerts: readonly string[];
  /** Alerts that are not over yet, and so are not raised again. */
  readonly firing?: readonly string[];
}

export interface MarketEvidence {
  /** The exchange's records of this desk's orders. */
  readonly fills: readonly ExchangeFill[];
  readonly open: readonly OpenOrder[];
  /** What `status` says, for all agents. */
  readonly status: readonly {
    readonly agent: string;
    readonly qty: string;
    readonly stopPrices: readonly string[];
    readonly restingQty: string;
  }[];
}

export interface ExchangeFill {
  readonly side: Side;
  readonly qty: number;
  readonly price: number;
  readonly timeMs: number;
}

export interface ExchangeOrder {
  readonly side: Side;
  /** What is left of it. */
  readonly qty: number;
  /** A stop's trigger, or else the limit. */
  readonly price: number;
  readonly isStop: boolean;
}

export interface OpenOrder extends ExchangeOrder {
  readonly id: string;
  /** Whether it is tied to another order, as a stop to its target. */
  readonly isTied: boolean;
}

/** What the strategy is told at a close, before its calls. */
export interface StrategyView {
  readonly closeMs: number;
  /** How many lists of calls it has made, and the close of the last one. */
  readonly turns: number;
  readonly calledMs: number;
  readonly closes: Readonly<Record<string, number>>;
  readonly holdings: Readonly<Record<string, Holding>>;
  readonly orders: readonly {
    readonly symbol: string;
    readonly orderType: string;
    readonly tag?: string | undefined;
    readonly qty: number;
  }[];
}

export interface Holding {
  readonly qty: number;
  readonly entryPrice: number;
  readonly stopPrice?: number | undefined;
  readonly profitPrice?: number | undefined;
  readonly stopQty?: number;
}

export const PROTECTION_STAYS = "nothing of ours cancels another's protection";
export const TRADES_AGAIN = "a healthy strategy trades again without a person";

/** The product has broken a rule. A case shrinks only to cases that break the same one. */
export class Violation extends Error {
  readonly rule: string;

  constructor(rule: string, detail: string) {
    super(`${rule}: ${detail}`);
    this.rule = rule;
  }
}

/** A step makes no sense in the present state, or has more than one right outcome. */
export class Unspecified extends Error {}

export function demand(isMet: boolean, rule: string, facts: object): void {
  if (isMet) return;
  const short = (_: string, value: unknown): unknown => (typeof value === "number" ? Number(value.toFixed(5)) : value);
  throw new Violation(rule, JSON.stringify(facts, short).replaceAll('"', ""));
}

export function assume(isMet: boolean, assumption: string): asserts isMet {
  if (!isMet) throw new Unspecified(assumption);
}
