import { expect, test } from "vitest";
import type { z } from "zod";
import type { BinanceRest } from "./rest.ts";
import { UsdmConnector } from "./usdm-connector.ts";

/** A connector whose requests get these answers, by path. Any other finds nothing. */
function connectorWith(answers: Readonly<Record<string, unknown>>): UsdmConnector {
  const send = ({ path }: { path: string }, shape: z.ZodType): Promise<unknown> =>
    Promise.resolve(shape.parse(answers[path]));
  return new UsdmConnector({
    movesOrders: true,
    orderSocket: undefined,
    rest: { send } as unknown as BinanceRest,
    symbols: [],
    userStream: "",
    wallet: undefined,
  });
}

test.each([
  ["autoclose-1596107620040000020", "ETHUSDT", "liquidation"],
  ["adl_autoclose", "ETHUSDT", "deleveraging"],
  ["settlement_autoclose-1", "ETHUSDT", "delisting"],
  ["settlement_autoclose-1", "ETHUSDT_270326", "expiry"],
  ["web_autoclose-1", "ETHUSDT", undefined],
])("the order %s in %s is %s", (clientOrderId, symbol, closing) => {
  expect(connectorWith({}).closingOf({ symbol, clientOrderId })).toBe(closing);
});

test("an order that only the list of forced orders shows is found by its number", async () => {
  const ids = { symbol: "ETHUSDT", orderId: 7, clientOrderId: "adl_autoclose" };
  const forced = { ...ids, side: "SELL", price: "3000", origQty: "1", executedQty: "1", status: "FILLED" };
  const connector = connectorWith({ forceOrders: [forced] });
  expect(await connector.order({ symbol: "ETHUSDT", orderId: "7" })).toMatchObject({ clientOrderId: "adl_autoclose" });
  expect(await connector.order({ symbol: "ETHUSDT", orderId: "8" })).toBeUndefined();
});
