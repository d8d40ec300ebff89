import type { Connector, ExchangeFill, ExchangeOrder, ExchangeOrderRequest } from "../../connectors/connector.ts";
import { exchangeContactOf } from "../../live/desk/venue-contact.ts";
import { accessExchange } from "../../live/exchange-link/exchange-access.ts";
import { parseScenario } from "../../world/scenario/parse.ts";
import { onTestFinished } from "../side-by-side.ts";
import type { ConnectedDesk } from "./connected-desk.ts";

/** A connector without a desk, and what its listener has heard. */
export interface BareConnector {
  readonly connector: Connector;
  readonly orders: ExchangeOrder[];
  readonly fills: ExchangeFill[];
  readonly notices: string[];
}

/** A post-only bid below the market of a `ConnectedDesk`'s exchange. */
export const QUOTE: ExchangeOrderRequest = {
  symbol: "ETHUSDT",
  clientOrderId: "q1",
  side: "buy",
  price: "3000.00",
  qty: "0.037",
  timeInForce: "postOnly",
  cancelsOwn: false,
};

/** Connects to the account of a rig whose desk is not running, as a new process would. It ends with the test. */
export async function bareConnector({ scenario }: ConnectedDesk): Promise<BareConnector> {
  const [spec] = exchangeContactOf(parseScenario(scenario, "desk.yaml"), "alpha").exchanges;
  const connector = (await accessExchange(spec)).connect();
  onTestFinished(() => connector.close());
  const bare: BareConnector = { connector, orders: [], fills: [], notices: [] };
  await connector.synchronize();
  await connector.describe();
  await connector.listen({
    onOrder: (order) => bare.orders.push(order),
    onFill: (fill) => bare.fills.push(fill),
    onNotice: (text) => bare.notices.push(text),
    onLost: () => undefined,
  });
  // Waits for the socket, where there is one.
  await connector.keepTo?.("websocket");
  await connector.keepTo?.(undefined);
  return bare;
}
