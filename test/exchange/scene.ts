import { onTestFinished } from "../../src/testing/side-by-side.ts";
import type { Body, TestAccount, TestExchangeOptions } from "../../src/testing/test-exchange.ts";
import { TestExchange } from "../../src/testing/test-exchange.ts";

export const symbol = "BTCUSDT";
export const SPOT = "POST /api/v3/order";
export const USDM = "POST /fapi/v1/order";
export const PATIENCE = { timeout: 120_000, interval: 5 };

/** An exchange for one test, with empty books unless the options say otherwise. */
export async function scene(
  options: TestExchangeOptions = {},
): Promise<{ exchange: TestExchange; alice: TestAccount; bob: TestAccount }> {
  const exchange = await TestExchange.start({ market: "empty", ...options });
  onTestFinished(() => exchange.close());
  return { exchange, alice: exchange.account("alice"), bob: exchange.account("bob") };
}

/** A limit order, or without a price a market order. */
export function order(side: "BUY" | "SELL", quantity: number, price?: number, more: Body = {}): Body {
  return {
    symbol,
    side,
    quantity,
    ...(price === undefined ? { type: "MARKET" } : { type: "LIMIT", timeInForce: "GTC", price }),
    ...more,
  };
}

/** Sets the last price by a small trade of an account with itself. */
export async function tradeAt(account: TestAccount, price: number, route = SPOT): Promise<void> {
  for (const side of ["BUY", "SELL"] as const)
    await account.call(route, order(side, 0.001, price, { selfTradePreventionMode: "NONE" }));
}

/** Free and locked, by asset. */
export async function balancesOf(account: TestAccount): Promise<Record<string, number[]>> {
  const { balances } = await account.call<{ balances: Record<"asset" | "free" | "locked", string>[] }>(
    "GET /api/v3/account",
  );
  return Object.fromEntries(balances.map(({ asset, free, locked }) => [asset, [Number(free), Number(locked)]]));
}

export async function statusesOf(account: TestAccount, api = "/api/v3"): Promise<unknown[]> {
  return (await account.call<Body[]>(`GET ${api}/allOrders`, { symbol })).map(({ status }) => status);
}
