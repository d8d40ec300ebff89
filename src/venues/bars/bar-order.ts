import type { OrderRequest, OrderTerms } from "../../agents/hosted-agent.ts";
import type { OrderEvent } from "../../agents/port.ts";
import type { Lots, Nanos, Ticks, Units } from "../../core/units.ts";
import type { Leg } from "../../desk/model/order-leg.ts";
import type { ReasonName } from "../../model/reason.ts";
import { Side } from "../../model/side.ts";
import type { ExitReason } from "../../desk/model/order-label.ts";

/** An order at the bar venue. A leg with neither trigger nor limit trades at the market. */
export interface BarOrder {
  readonly request: OrderRequest;
  /** Whether it holds the exits of `request`, and not the entry. */
  readonly isExit: boolean;
  readonly expiresNs: Nanos;
  legs: readonly Leg[];
  leavesLots: Lots;
  filledLots: Lots;
  state: "new" | "working" | "done";
  /** A replace that takes effect at the next opening. */
  change: OrderTerms | undefined;
  exit: BarOrder | undefined;
  /** What a shortage of cash leaves of a target. */
  lotsMax: Lots;
  /** Whether it was created after the current bar opened. */
  isIntrabar: boolean;
  /** The risk stage's number of its reservation. */
  reservation: number | undefined;
}

export interface BarFill {
  /** Undefined for a liquidation or a delisting. */
  readonly order: BarOrder | undefined;
  readonly exit: ExitReason | undefined;
  readonly side: Side;
  readonly priceTicks: Ticks;
  readonly qtyLots: Lots;
  readonly liquidity: "maker" | "taker";
  readonly feeUnits: Units;
  readonly slippageTicks: Ticks;
  readonly spreadTicks?: number;
  readonly impactTicks?: Ticks;
}

/** The desk that trades at the venue. */
export interface BarClient {
  /** The quantity of an order that arrives with the market at this price. */
  lotsOf(order: BarOrder, marketTicks: Ticks): Lots;
  /** Called before a leg may trade or rest. @returns the lots allowed; the client reports a denial itself */
  admit(order: BarOrder, leg: Leg, lots: Lots, marketTicks: Ticks): Lots;
  release(order: BarOrder): void;
  onOrder(order: BarOrder, status: OrderEvent["status"], reason: ReasonName): void;
  onFill(fill: BarFill): void;
}

export interface FillRules {
  readonly makerMillionths: number;
  readonly takerMillionths: number;
  readonly slippageMillionths: number;
  readonly notionalUnitsMin: Units;
  /** Which of high and low comes first, from the trader's point of view. */
  readonly intrabar: "worst" | "best";
}

/** A bar in ticks, with the lots that may be filled in it. */
export interface TickBar {
  openNs: Nanos;
  open: Ticks;
  high: Ticks;
  low: Ticks;
  close: Ticks;
  lots: Lots;
}

export function barOrder(request: OrderRequest, expiresNs: Nanos, exitLegs?: readonly Leg[]): BarOrder {
  return {
    request,
    isExit: exitLegs !== undefined,
    expiresNs,
    legs: exitLegs ?? request.legs ?? [{ side: request.side, triggerTicks: undefined, limitTicks: request.limitTicks }],
    leavesLots: exitLegs === undefined ? request.qtyLots : 0,
    filledLots: 0,
    state: "new",
    change: undefined,
    exit: undefined,
    lotsMax: Infinity,
    isIntrabar: false,
    reservation: undefined,
  };
}

export function signOf(side: Side): 1 | -1 {
  return side === Side.buy ? 1 : -1;
}

export function onlyReduces(order: BarOrder): boolean {
  return order.isExit || order.request.reduceOnly === true;
}

/**
 * The price at which a leg acts if the market moves up (direction 1) or down (-1) to `toTicks`; 0 if it does not.
 * A stop fires on a touch. A limit order fills only if the market trades through it.
 */
export function reachedAt({ side, triggerTicks, limitTicks }: Leg, direction: number, toTicks: Ticks): Ticks {
  const isWithMove = signOf(side) === direction;
  if (triggerTicks !== undefined) return isWithMove && direction * (toTicks - triggerTicks) >= 0 ? triggerTicks : 0;
  return limitTicks !== undefined && !isWithMove && direction * (toTicks - limitTicks) > 0 ? limitTicks : 0;
}

/** What a taker pays: the market's price plus slippage, within the leg's limit. */
export function takerTicks({ side, limitTicks }: Leg, marketTicks: Ticks, rules: FillRules): Ticks {
  const slippage = Math.ceil((marketTicks * rules.slippageMillionths) / 1e6);
  return side === Side.buy
    ? Math.min(marketTicks + slippage, limitTicks ?? Infinity)
    : Math.max(marketTicks - slippage, limitTicks ?? 1);
}
