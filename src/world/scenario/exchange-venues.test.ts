import { expect, test } from "vitest";
import { parseScenario } from "./parse.ts";

const INSTRUMENT = "{ symbol: X, base: WETH, quote: USDC, tick: 0.01, lot: 0.0001, referencePrice: 2500 }";
const POOL = "exchange: uniswap-v2, wallet: local";

test.each([
  [["exchange: uniswap-v3, wallet: local"], "such as uniswap-v3-500"],
  [["exchange: uniswap-v2"], "needs a wallet"],
  [["exchange: binance, wallet: local"], "only to a Uniswap exchange"],
  [[`${POOL}, testnet: true`], "the wallet names the chain"],
  [["exchange: okx, orders: rest"], "applies only to binance"],
  [["orders: rest"], "applies only to binance"],
  [["exchange: binance, orders: rest, fix: {}"], "does not apply beside fix"],
  [[POOL, POOL], "count twice"],
])("venues with %j are refused", (fields, message) => {
  const venues = fields.map((each, index) => `{ name: V${index}, ${each}, instruments: [${INSTRUMENT}] }`);
  const problems: unknown = expect.arrayContaining([
    expect.objectContaining({ message: expect.stringContaining(message) as unknown }),
  ]);
  expect(() => parseScenario(`{ version: 1, name: a, duration: 1s, venues: [${venues.join()}] }`, "a.yaml")).toThrow(
    expect.objectContaining({ problems }),
  );
});
