// All that the judge of orders gets to see, in ticks and lots. Times count from the start of the case.
import type { Side } from "../judge/steps.ts";
import type { OrderCall } from "./order-steps.ts";

/** What the strategy has done and heard, as it remembers it. */
export type DiaryEntry = CallEntry | ReportEntry | FillEntry | CloseEntry;

export interface CallEntry {
  readonly kind: "call";
  readonly atMs: number;
  readonly call: OrderCall;
  /** The order that the call has made or concerns; 0 for none. */
  readonly id: number;
}

export interface ReportEntry {
  readonly kind: "report";
  readonly atMs: number;
  readonly id: number;
  readonly side: Side;
  readonly status: string;
  readonly reason: string;
  readonly priceTicks: number;
  readonly filledLots: number;
  readonly leavesLots: number;
}

export interface FillEntry {
  readonly kind: "fill";
  readonly atMs: number;
  readonly id: number;
  readonly side: Side;
  readonly priceTicks: number;
  readonly lots: number;
  readonly leavesLots: number;
  /** Set if no order of the strategy's made it. */
  readonly exit: string | undefined;
}

/** What the strategy sees at a close, before its calls. */
export interface CloseEntry {
  readonly kind: "close";
  readonly atMs: number;
  readonly priceTicks: number;
  readonly equity: number;
  readonly heldLots: number;
  readonly stopLots: number;
  readonly orders: readonly ListedOrder[];
}

export interface ListedOrder {
  readonly id: number;
  readonly side: Side;
  readonly priceTicks: number | undefined;
  readonly totalLots: number;
  readonly filledLots: number;
}

/** The exchange's record of an order that has reached it. */
export interface SentOrder {
  readonly atMs: number;
  readonly side: Side;
  /** A stop's trigger, or else the limit. */
  readonly priceTicks: number;
  readonly isStop: boolean;
  /** Whether its price reached the other side of the book. */
  readonly crosses: boolean;
  readonly carriesStop: boolean;
  readonly refusal: string | undefined;
  readonly filledLots: number;
  /** 0 unless it was canceled. */
  readonly canceledMs: number;
  /** 0 once it has ended. */
  readonly restingLots: number;
}

export interface Records {
  readonly nowMs: number;
  readonly diary: readonly DiaryEntry[];
  readonly sent: readonly SentOrder[];
  /** The exchange's fills, in lots. */
  readonly traded: Readonly<Record<Side, number>>;
  /** Each bid that the market has had, oldest first. The ask is a tick above it. */
  readonly bids: readonly { readonly atMs: number; readonly ticks: number }[];
  /** The resting stops, as `status` gives them. */
  readonly statedStops: readonly { readonly priceTicks: number; readonly lots: number }[];
  /** When a person has halted or flattened. */
  readonly haltsMs: readonly number[];
  /** The names of the alerts that were raised since the first start, and of those that are not over yet. */
  readonly raised: readonly string[];
  readonly firing: readonly string[];
}
