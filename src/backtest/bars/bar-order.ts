import type { OrderRequest, OrderTerms } from "../../agents/hosted-agent.ts";
import type { OrderEvent } from "../../agents/port.ts";
import type { Lots, Nanos, Ticks, Units } from "../../core/units.ts";
import type { SaleRules } from "../../desk/model/dust.ts";
import { leastSaleLots } from "../../desk/model/dust.ts";
import type { ExitReason } from "../../desk/model/order-label.ts";
import type { Leg } from "../../desk/model/order-leg.ts";
import { feeOf } from "../../market/fees.ts";
import type { Instrument } from "../../model/instrument.ts";
import type { ReasonName } from "../../model/reason.ts";
import { Side } from "../../model/side.ts";
import { OrderFee } from "../../model/order-fee.ts";
import type { FixedFees } from "../../model/order-fee.ts";

/** Half a tick is paid from this share of the price on. */
export const HALF_SPREAD_MIN = 0.0002;

/** An order at the bar venue. A leg with neither trigger nor limit trades at the market. */
export interface BarOrder {
  request: OrderRequest;
  /** Whether it stands for a slice of the position's plan. Its `request` is then that of the entry. */
  readonly isExit: boolean;
  /** An exit's slice, or the one that an entry would begin; 0 until it fills. */
  sliceId: number;
  readonly expiresNs: Nanos;
  legs: readonly Leg[];
  leavesLots: Lots;
  filledLots: Lots;
  state: "new" | "working" | "done";
  /** A replace that takes effect at the next opening. */
  change: OrderTerms | undefined;
  /** What a shortage of cash leaves of a target. */
  lotsMax: Lots;
  /** Whether it was created after the current bar opened. */
  isIntrabar: boolean;
  /** Whether the limit on a bar's volume has made it wait. */
  wasHeldBack: boolean;
  readonly fee: OrderFee;
  /** The risk stage's number of its reservation. */
  reservation: number | undefined;
}

export interface BarFill {
  /** Undefined where the venue closes or rolls the position. */
  readonly order: BarOrder | undefined;
  readonly exit: ExitReason | undefined;
  readonly side: Side;
  /** On the grid, as the agent and its exits get it. Slippage is rounded against the trader. */
  readonly priceTicks: Ticks;
  /** The price that the account pays and the record has. With slippage it may lie between two coarse ticks. */
  readonly paidTicks: number;
  readonly qtyLots: Lots;
  readonly liquidity: "maker" | "taker";
  readonly feeUnits: Units;
  readonly slippageTicks: number;
  readonly spreadTicks?: number;
  readonly impactTicks?: Ticks;
  /** The rest that it leaves, if that is too small to sell. It is no longer part of the position. */
  readonly dustLots?: Lots;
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
  /** Called once for an order that a bar's volume does not let fill. */
  onHeldBack(): void;
  /** Called whenever a sale must wait, because the position is worth less than the minimum. */
  onTooSmall(): void;
}

export interface FillRules {
  readonly fixed: FixedFees;
  readonly makerMillionths: number;
  readonly takerMillionths: number;
  readonly slippageMillionths: number;
  /** Half of the narrowest spread. Where that is a noticeable share of the price, takers pay it in place of slippage. */
  readonly halfSpreadTicks?: number;
  readonly instrument: Instrument;
  /** Set where the minimum of an order holds for closing a long position too, as at a spot exchange. */
  readonly sales?: SaleRules | undefined;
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
  /** Whether it opens a session, with an auction in which resting orders get the opening price too. */
  isAuction: boolean;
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
    sliceId: 0,
    lotsMax: Infinity,
    isIntrabar: false,
    wasHeldBack: false,
    fee: new OrderFee(),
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
 * Whether a leg acts if the market moves up (direction 1) or down (-1) to `toTicks`.
 * A stop fires on a touch. A limit order fills only if the market trades through it.
 */
export function isReached({ side, triggerTicks, limitTicks }: Leg, direction: number, toTicks: Ticks): boolean {
  const isWithMove = signOf(side) === direction;
  if (triggerTicks !== undefined) return isWithMove && direction * (toTicks - triggerTicks) >= 0;
  return limitTicks !== undefined && !isWithMove && direction * (toTicks - limitTicks) > 0;
}

/** The fee of an order's next fill, which is added to the order. Its first fill pays what is charged by order. */
export function chargeFill(
  fee: OrderFee,
  { qtyLots, paidTicks, liquidity }: Pick<BarFill, "qtyLots" | "paidTicks" | "liquidity">,
  rules: FillRules,
): Units {
  const rate = liquidity === "maker" ? rules.makerMillionths : rules.takerMillionths;
  const rateUnits = feeOf(Math.round(qtyLots * Math.abs(paidTicks) * rules.instrument.tickLotUnits), rate);
  return fee.charge(rules.fixed, { lots: qtyLots, rateUnits });
}

/** A fill at the market that no order of the agent's has asked for, with the costs of one. */
export function forcedFill(lots: Lots, marketTicks: Ticks, exit: ExitReason | undefined, rules: FillRules): BarFill {
  const side = lots > 0 ? Side.buy : Side.sell;
  const paidTicks = paidByTaker({ side, triggerTicks: undefined, limitTicks: undefined }, marketTicks, rules);
  const qtyLots = Math.abs(lots);
  return {
    order: undefined,
    exit,
    side,
    priceTicks: onGrid(side, paidTicks),
    paidTicks,
    qtyLots,
    liquidity: "taker",
    feeUnits: chargeFill(new OrderFee(), { qtyLots, paidTicks, liquidity: "taker" }, rules),
    slippageTicks: Math.abs(paidTicks - marketTicks),
  };
}

/** What a taker pays, in ticks: the market's price plus slippage, within the leg's limit. */
export function paidByTaker({ side, limitTicks }: Leg, marketTicks: Ticks, rules: FillRules): number {
  const slippage = slippageAt(marketTicks, rules);
  return side === Side.buy
    ? Math.min(marketTicks + slippage, limitTicks ?? Infinity)
    : Math.max(marketTicks - slippage, limitTicks ?? rules.instrument.priceTicksMin ?? 1);
}

/** A taker's price on the grid, which is never better than the one that it pays. */
export function takerTicks(leg: Leg, marketTicks: Ticks, rules: FillRules): Ticks {
  return onGrid(leg.side, paidByTaker(leg, marketTicks, rules));
}

export function onGrid(side: Side, paidTicks: number): Ticks {
  return side === Side.buy ? Math.ceil(paidTicks) : Math.floor(paidTicks);
}

/** In whole ticks, rounded up. A coarse tick is split, because rounding would there cost far more than was stated. */
export function slippageAt(marketTicks: Ticks, { slippageMillionths, halfSpreadTicks = 0 }: FillRules): number {
  const ticks = Math.abs(marketTicks);
  const noticeableTicks = HALF_SPREAD_MIN * ticks;
  if (halfSpreadTicks > 0 && halfSpreadTicks >= noticeableTicks) return halfSpreadTicks;
  const statedTicks = (ticks * slippageMillionths) / 1e6;
  return noticeableTicks <= 0.5 ? statedTicks : Math.ceil(statedTicks);
}

/** The fewest lots by which a long position can be reduced at this price. */
export function leastLotsAt({ sales, instrument }: FillRules, priceTicks: Ticks): Lots {
  return sales === undefined ? 1 : leastSaleLots(sales, priceTicks * instrument.tickLotUnits);
}

export function isOfStrategy({ request }: BarOrder): boolean {
  return request.label?.joins !== undefined;
}
