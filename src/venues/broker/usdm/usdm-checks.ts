import type { Amount } from "../amount.ts";
import { amountOf, amountText, larger, ONE, times } from "../amount.ts";
import { ApiError, refuse } from "../api-error.ts";
import type { BrokerMarket } from "../broker-market.ts";
import { OPEN_ORDERS_MAX, PREVENTION_MODES, SIDES } from "../client-order.ts";
import type { Params } from "../params.ts";
import type { Holding, Position } from "./usdm-account.ts";
import { POSITION_SIDES, UsdmOrder } from "./usdm-account.ts";

export const ALGO_TYPES = ["STOP", "STOP_MARKET", "TAKE_PROFIT", "TAKE_PROFIT_MARKET", "TRAILING_STOP_MARKET"] as const;
export const USDM_TYPES = ["LIMIT", "MARKET", ...ALGO_TYPES] as const;
export const TIMES_IN_FORCE = ["GTC", "IOC", "FOK", "GTX", "GTD"] as const;
/** How far the last price may be from the mark price when an order with `priceProtect` triggers. */
export const PRICE_BOUND = amountOf("0.05");

const PRICE_MATCHES = [
  "NONE",
  ...["OPPONENT", "QUEUE"].flatMap((side) => [side, `${side}_5`, `${side}_10`, `${side}_20`]),
];

export function readPosition({ account, positions }: Holding, params: Params): Position {
  const side = params.choice("positionSide", POSITION_SIDES) ?? "BOTH";
  if ((side === "BOTH") === account.isHedged) refuse(-4061, "Order's position side does not match user's setting.");
  return positions[POSITION_SIDES.indexOf(side)];
}

export function readClientId(params: Params, name: string): string {
  const id = params.text(name) ?? "";
  return /^[.A-Z:/a-z0-9_-]{0,36}$/.test(id) ? id : refuse(-4015, "Client order id is not valid.");
}

/** Reads an order, or the order that a conditional one will place. It changes nothing. */
export function readUsdmOrder(holding: Holding, params: Params, type: string, now: number): UsdmOrder {
  if (holding.contract.market.listing !== "trading") refuse(-1122, "Invalid symbol status.");
  const order = new UsdmOrder(readPosition(holding, params), params.choice("side", SIDES) ?? params.missing("side"));
  order.prevention =
    params.choice("selfTradePreventionMode", PREVENTION_MODES.slice(0, 4), [
      -5039,
      "Invalid self trade prevention mode",
    ]) ?? order.prevention;
  order.closesPosition = params.flag("closePosition") ?? false;
  if (order.closesPosition && type !== "STOP_MARKET" && type !== "TAKE_PROFIT_MARKET")
    refuse(-4136, `Target strategy invalid for orderType ${type},closePosition true`);
  if (holding.account.isHedged) params.forbid("reduceOnly");
  order.isReduceOnly =
    params.flag("reduceOnly") === true ||
    order.closesPosition ||
    order.position.side === (order.side === "BUY" ? "SHORT" : "LONG");
  if (!order.closesPosition) order.lots = readLots(order.market, params);
  else if (params.amount("quantity")) refuse(-4137, "Quantity must be zero with closePosition equals true");
  order.priceMatch = params.choice("priceMatch", PRICE_MATCHES) ?? "NONE";
  if (type.endsWith("MARKET")) {
    order.type = "MARKET";
    if (order.priceMatch !== "NONE") refuse(-5038, "Price match only supports order type: LIMIT, STOP AND TAKE_PROFIT");
    params.forbid("price");
    if (type === "MARKET") params.forbid("timeInForce");
    return order;
  }
  order.timeInForce =
    params.choice("timeInForce", TIMES_IN_FORCE) ?? (type === "LIMIT" ? params.missing("timeInForce") : "GTC");
  order.ticks = readTicks(order, params);
  if (order.timeInForce === "GTD") {
    const date = params.integer("goodTillDate") ?? params.missing("goodTillDate");
    if (date <= now + 600_000 || date >= 253_402_300_799_000)
      refuse(
        -5040,
        "The goodTillDate timestamp must be greater than the current time plus 600 seconds and smaller than 253402300799000 (UTC 9999-12-31 23:59:59)",
      );
    order.goodTillDate = date - (date % 1_000);
  }
  return order;
}

export function readLots({ lot, grid, book }: BrokerMarket, params: Params): number {
  const qty = params.amount("quantity") ?? params.missing("quantity");
  if (qty === 0n) refuse(-4003, "Quantity less than or equal to zero.");
  checkPrecision(qty, lot);
  if (qty % grid.lot !== 0n) refuse(-4023, "Qty not increased by step size.");
  const lots = Number(qty / lot);
  if (lots < book.rules.qtyLotsMin) refuse(-4004, "Quantity less than min quantity.");
  return lots <= book.rules.qtyLotsMax ? lots : refuse(-4005, "Quantity greater than max quantity.");
}

export function readTicks(order: UsdmOrder, params: Params): number {
  const match = params.choice("priceMatch", PRICE_MATCHES) ?? "NONE";
  if (match === "NONE") return usdmTicks(order.market, params.amount("price") ?? params.missing("price"));
  params.forbid("price");
  const [side, level = "1"] = match.split("_");
  return (
    order.market.levelTicks(side === "QUEUE" ? order.bookSide : order.oppositeSide, Number(level)) ||
    refuse(-5041, "No depth matches this BBO order")
  );
}

export function usdmTicks(
  { tick, grid, book }: BrokerMarket,
  price: Amount,
  kind: "limit" | "trigger" = "limit",
): number {
  checkPrecision(price, tick);
  if (price < tick) refuse(-4013, "Price less than min price.");
  if (price % grid.tick !== 0n) refuse(-4014, "Price not increased by tick size.");
  if (price / tick <= book.rules.priceTicksMax) return Number(price / tick);
  if (kind === "trigger") refuse(-4007, "Stop price greater than max price.");
  refuse(-4002, "Price greater than max price.");
}

/** @returns the error if a conditional order's terms contradict each other */
export function stopRefusalOf(order: UsdmOrder, stopTicks: number, params: Params): ApiError | undefined {
  const { market, side, ticks } = order;
  if (order.closesPosition && params.flag("reduceOnly") === false)
    return new ApiError(-4138, "Reduce only must be true with closePosition equals true");
  if (!params.has("price")) return undefined;
  const sign = side === "BUY" ? 1n : -1n;
  const bound = times(market.price(stopTicks), side === "BUY" ? market.band.up : market.band.down);
  if (sign * market.price(ticks) <= sign * bound) return undefined;
  return side === "BUY"
    ? new ApiError(-4183, `Limit price can't be higher than ${amountText(bound)}.`)
    : new ApiError(-4184, `Limit price can't be lower than ${amountText(bound)}.`);
}

/** Checks a new order against its account and the market. It changes nothing. */
export function admitUsdm(order: UsdmOrder): void {
  const { open } = order.position.holding.orders;
  if (open.has(order.clientId)) refuse(-4116, "ClientOrderId is duplicated.");
  if (open.size >= OPEN_ORDERS_MAX) refuse(-2025, "Reach max open order limit.");
  if (order.isReduceOnly && order.reducibleLots === 0) refuse(-2022, "ReduceOnly Order is rejected.");
  checkMargin(order, order);
  if (order.timeInForce === "GTX" && order.wouldTake())
    refuse(
      -5022,
      "Due to the order could not be executed as maker, the Post Only order will be rejected. The order will not be recorded in the order history",
    );
  if (order.timeInForce === "FOK" && !isFillable(order))
    refuse(
      -5021,
      "Due to the order could not be filled immediately, the FOK order has been rejected. The order will not be recorded in the order history",
    );
}

/** Checks the price bounds, the notional and the margin that an order would have at this price and quantity. */
export function checkMargin(order: UsdmOrder, { ticks, lots }: Pick<UsdmOrder, "ticks" | "lots">): void {
  const { market, position, side } = order;
  const { account, contract } = position.holding;
  const price = market.price(ticks || market.book.bestPriceTicks(order.oppositeSide)) || contract.mark;
  const sign = side === "BUY" ? 1n : -1n;
  const bound = times(contract.mark, side === "BUY" ? market.band.up : market.band.down);
  if (sign * price > sign * bound) {
    if (ticks === 0) refuse(-4131, "The counterparty's best price does not meet the PERCENT_PRICE filter limit.");
    if (side === "BUY") refuse(-4016, `Limit price can't be higher than ${amountText(bound)}.`);
    refuse(-4024, `Limit price can't be lower than ${amountText(bound)}.`);
  }
  if (order.isReduceOnly) return;
  if (times(price, market.size(lots)) < market.minNotional) {
    const message = `Order's notional must be no smaller than ${Number(amountText(market.minNotional))}`;
    if (order.workingTime >= 0) refuse(-5029, message);
    refuse(-4164, `${message} (unless you choose reduce only).`);
  }
  const size = market.size(lots - order.filledLots);
  const exposure = position.exposure({
    ...position.resting,
    [side]: position.resting[side] - order.resting + times(price, size),
  });
  const added = exposure - position.exposure();
  const restingLots = position.restingLots[side] - order.restingLots + lots - order.filledLots;
  const addedLots = position.exposedLots({ ...position.restingLots, [side]: restingLots }) - position.exposedLots();
  if (contract.future ? addedLots <= 0 : added <= 0n) return;
  const openLoss = larger(0n, times(sign * (price - contract.mark), size));
  if (position.holding.marginOf(added, addedLots) + openLoss > account.available)
    refuse(-2019, "Margin is insufficient.");
  if (exposure > position.holding.notionalMax())
    refuse(-2027, "Exceeded the maximum allowable position at current leverage.");
}

function isFillable({ market: { book }, oppositeSide, side, ticks, lots }: UsdmOrder): boolean {
  let left = lots;
  let level = book.bestPriceTicks(oppositeSide);
  for (
    ;
    left > 0 && level > 0 && (side === "BUY" ? level <= ticks : level >= ticks);
    level = book.nextPriceTicks(oppositeSide, level)
  )
    left -= book.levelLots(oppositeSide, level);
  return left <= 0;
}

function checkPrecision(amount: Amount, step: Amount): void {
  let digit = ONE;
  while (step % digit !== 0n) digit /= 10n;
  if (amount % digit !== 0n) refuse(-1111, "Precision is over the maximum defined for this asset.");
}
