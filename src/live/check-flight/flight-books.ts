import type { Connector, ExchangeFill, InstrumentFilters } from "../../connectors/connector.ts";
import { decimalSum } from "../../connectors/remote/exchange-amounts.ts";
import { fixedFeeOf } from "../../model/order-fee.ts";
import type { FlightOrders } from "./flight-orders.ts";
import { feesIn } from "./flight-orders.ts";

/** Exchanges round balances, fees and entry prices. As a share of the amounts involved. */
const ROUNDING = 1e-5;
const ENTRY_ROUNDING = 1e-7;
const FINEST = 1e-8;
/** Taxes and rounding raise a small fee. */
const FEE_FACTOR_MAX = 1.5;

/** An account's holdings, and what its lists have explained since a time. */
export interface Books {
  readonly sinceMs: number;
  readonly readMs: number;
  readonly fills: readonly ExchangeFill[];
  /** The position, for a contract. */
  readonly coins: Readonly<Record<"held" | "explained", number>>;
  /** Less the position's cost, so that it does not depend on when a profit is realized. */
  readonly cash: Readonly<Record<"held" | "explained", number>>;
  readonly positionCost: number;
}

export async function readBooks(
  connector: Connector,
  filters: InstrumentFilters,
  sinceMs: number,
  counts: (fill: ExchangeFill) => boolean = () => true,
): Promise<Books> {
  const { symbol, base, quote, isContract } = filters;
  const fills = (await connector.fills(symbol, { sinceMs })).filter((fill) => counts(fill));
  const readMs = connector.nowMs();
  const { balances, positions = [] } = await connector.holdings();
  const funding = sum((await connector.funding?.(sinceMs)) ?? [], ({ amount }) => Number(amount));
  // The step `ledger` reports a failure to read them.
  const movements = (await connector.movements?.(sinceMs).catch(() => [])) ?? [];
  const moved = (asset: string): number => sum(movements, (each) => (each.asset === asset ? Number(each.amount) : 0));
  const total = (asset: string): number => Number(balances.find((each) => each.asset === asset)?.total ?? 0);
  const { qty = 0, entryPrice = 0 } = positions.find((each) => each.symbol === symbol) ?? {};
  const bought = sum(fills, (fill) => (fill.side === "buy" ? 1 : -1) * Number(fill.qty));
  const positionCost = Number(qty) * Number(entryPrice) * Number(filters.multiplier ?? 1);
  return {
    sinceMs,
    readMs,
    fills,
    positionCost,
    coins:
      isContract === true
        ? { held: Number(qty), explained: bought }
        : { held: total(base), explained: bought + moved(base) - Number(feesIn(base, fills)) },
    cash: { held: total(quote) - positionCost, explained: cashOf(fills, filters) + moved(quote) + funding },
  };
}

/** @throws {Error} if the fees are well above the rate that the exchange states */
export function checkFees(
  fills: readonly ExchangeFill[],
  { base, quote, takerFee, multiplier, described }: InstrumentFilters,
): string {
  const assets = new Set(
    fills
      .flatMap((fill) => [fill, ...(fill.otherFees ?? [])])
      .flatMap(({ fee, feeAsset }) => (Number(fee) === 0 ? [] : feeAsset)),
  );
  const paid = [...assets].map((asset) => `${feesIn(asset, fills)} ${asset}`).join(" and ") || "nothing";
  const hasFixedFees = multiplier !== undefined || fixedFeeOf(described?.fees, 1) > 0;
  if (hasFixedFees || [...assets].some((asset) => asset !== base && asset !== quote)) return paid;
  const rate =
    (Number(feesIn(quote, fills)) + Number(feesIn(base, fills)) * Number(fills[0].price)) / sum(fills, worthOf);
  const text = `${paid}, or ${percent(rate)}`;
  if (rate > FEE_FACTOR_MAX * Number(takerFee) + ROUNDING)
    throw new Error(`${text}, where the exchange states ${percent(Number(takerFee))}`);
  return text;
}

/** @throws {Error} unless the stream has shown the flight's orders, and its fills as the lists do */
export function checkStream(fills: readonly ExchangeFill[], orders: FlightOrders): string {
  if (orders.lostBecause !== undefined) throw new Error(`it was lost: ${orders.lostBecause}`);
  const silent = [...orders.all].find(
    ({ clientOrderId, isStop }) => isStop !== true && !orders.streamedOrders.has(clientOrderId),
  );
  if (silent !== undefined) throw new Error(`it has said nothing of order ${silent.clientOrderId}`);
  for (const fill of fills) {
    const streamed = orders.streamedFills.get(fill.fillId);
    if (streamed === undefined || fillText(streamed) !== fillText(fill))
      throw new Error(
        `expected fill ${fill.fillId} as ${fillText(fill)}, found ${streamed ? fillText(streamed) : "none"}`,
      );
  }
  return `it brought the orders, and the same ${fills.length} fills as the lists`;
}

/** Compares the account's change with all of its fills, funding and movements, as a desk does. @throws {Error} */
export async function reconcile(
  connector: Connector,
  filters: InstrumentFilters,
  before: Books,
  own: readonly ExchangeFill[],
): Promise<string> {
  // An earlier fill that the first list lacked was in the first holdings all the same.
  const known = new Set([...before.fills, ...own].map(({ fillId }) => fillId));
  const after = await readBooks(
    connector,
    filters,
    before.sinceMs,
    ({ fillId, timeMs }) => known.has(fillId) || timeMs >= before.readMs,
  );
  const compare = (kind: "coins" | "cash", asset: string, slack: number): string => {
    const [found, expected] = [after[kind].held - before[kind].held, after[kind].explained - before[kind].explained];
    if (Math.abs(found - expected) <= slack + FINEST) return `${moneyText(found)} ${asset}`;
    throw new Error(`expected ${asset} to change by ${moneyText(expected)}, found ${moneyText(found)}`);
  };
  const coins = compare("coins", filters.base, ROUNDING * sum(after.fills, ({ qty }) => Number(qty)));
  const cash = compare(
    "cash",
    filters.quote,
    ROUNDING * sum(after.fills, worthOf) +
      after.fills.length * Number(filters.cashStep ?? 0) +
      ENTRY_ROUNDING * Math.abs(after.positionCost),
  );
  return `the lists explain the changes by ${coins} and ${cash}`;
}

/** What fills have brought in, after their fees in the quote asset. */
export function cashOf(fills: readonly ExchangeFill[], { quote, multiplier = "1" }: InstrumentFilters): number {
  return (
    Number(multiplier) * sum(fills, (fill) => (fill.side === "buy" ? -1 : 1) * worthOf(fill)) -
    Number(feesIn(quote, fills))
  );
}

export function moneyText(value: number): string {
  return decimalSum(value.toFixed(8));
}

function fillText({ side, qty, price, fee }: ExchangeFill): string {
  return `${side} ${decimalSum(qty)} at ${decimalSum(price)} with a fee of ${decimalSum(fee)}`;
}

function worthOf({ price, qty }: ExchangeFill): number {
  return Number(price) * Number(qty);
}

function percent(rate: number): string {
  return `${Number((100 * rate).toFixed(3))}%`;
}

function sum<Row>(rows: readonly Row[], valueOf: (row: Row) => number): number {
  return rows.reduce((total, row) => total + valueOf(row), 0);
}
