import { expect, test } from "vitest";
import type { ExchangeOrderRequest } from "../../connector.ts";
import { submitCarrying } from "./carrying-entry.ts";
import type { Listing } from "./listings.ts";
import type { BinanceRest } from "./rest.ts";

const PURCHASE = {
  symbol: "ETHUSDT",
  clientOrderId: "entry",
  side: "buy",
  price: "100.00",
  qty: "1",
  timeInForce: "GTC",
  carries: { clientOrderId: "stop", triggerPrice: "90.00" },
} as ExchangeOrderRequest;

test.each([
  [true, { pendingType: "STOP_LOSS" }],
  [false, { pendingType: "STOP_LOSS_LIMIT", pendingPrice: "85.50" }],
])("where market stops exist: %s, a carried stop can sell below its trigger", async (hasMarketStops, stop) => {
  const sent: unknown[] = [];
  const send = ({ query }: { query: unknown }) => Promise.resolve((sent.push(query), [{ clientOrderId: "entry" }]));
  const listing = { hasMarketStops, filters: { tick: "0.01" } } as Listing;
  await submitCarrying({ send } as unknown as BinanceRest, PURCHASE, listing);
  expect(sent).toMatchObject([{ pendingSide: "SELL", pendingStopPrice: "90.00", ...stop }]);
});
