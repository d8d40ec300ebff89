import type { Exchange as Client, MarketInterface } from "ccxt";
import type { ExchangeOrderRequest } from "../connector.ts";
import { ConnectorError } from "../connector.ts";
import { decimalOf } from "./amounts.ts";

/** ccxt rounds to the exchange's grids without a word. @param order with its quantity in the exchange's unit */
export function refuseRounding(client: Client, { symbol }: MarketInterface, order: ExchangeOrderRequest): void {
  check(order.qty, (qty) => client.amountToPrecision(symbol, qty), "invalidQty");
  for (const price of order.stop ? Object.values(order.stop) : [order.price])
    check(decimalOf(price), (text) => client.priceToPrecision(symbol, text), "invalidPrice");
}

export function unsupported(message: string): ConnectorError {
  return new ConnectorError("refused", message, { reason: "invalidFlags" });
}

function check(text: string, round: (text: string) => string | undefined, reason: string): void {
  try {
    if (decimalOf(round(text)) === text) return;
  } catch {
    // It throws where the result would be zero.
  }
  throw new ConnectorError("refused", `${text} is not on the exchange's grid`, { reason });
}
