import { setTimeout as sleep } from "node:timers/promises";
import type { Connector, ExchangeOrder, ExchangeOrderRequest } from "../../connectors/connector.ts";
import { ConnectorError } from "../../connectors/connector.ts";
import { persistently } from "../exchange-link/cancel-at-exchange.ts";

const PAUSE_MS = 250;
/** The longest wait for room in the rate limit, after an order was refused for it. */
const RETRY_MS_MAX = 10_000;

/** An order may still trade, so another one for the same lots might close too much. */
export class UnknownFate extends Error {}

/**
 * Sends an order that trades at once, or a stop, and finds out what has become of it.
 * @returns the ended order or the resting stop, or why there is none
 * @throws {UnknownFate}
 */
export async function sendOnce(connector: Connector, request: ExchangeOrderRequest): Promise<ExchangeOrder | Error> {
  const answer = await connector.submit(request).catch((error: unknown) => error as Error);
  if (answer instanceof ConnectorError && answer.outcome !== "unknown") {
    await sleep(Math.min(answer.retryAfterMs, RETRY_MS_MAX));
    return answer;
  }
  const { symbol, clientOrderId } = request;
  const isStop = request.stop !== undefined;
  const unknown = `the fate of order ${clientOrderId} is unknown`;
  const isSettled = ({ status }: ExchangeOrder): boolean => isStop || status !== "open";
  const untilMs = performance.now() + connector.arrivalMs;
  let order = answer instanceof Error ? undefined : answer;
  while (order === undefined || !isSettled(order)) {
    await sleep(PAUSE_MS);
    const isLate = performance.now() > untilMs;
    order = await persistently(() => connector.order({ symbol, clientOrderId, isStop })).catch((cause: unknown) => {
      throw new UnknownFate(`${unknown}: ${(cause as Error).message}`, { cause });
    });
    if (isLate && order === undefined && answer instanceof Error) return answer;
    if (isLate && order === undefined && connector.forgetsUntradedOrders === true)
      return new Error("the exchange has ended the order without a trade");
    if (isLate && (order === undefined || !isSettled(order))) throw new UnknownFate(unknown);
  }
  return order;
}
