import { HostedAgent } from "../hosted-agent.ts";
import type { Agent, NewOrder, SizedOrder } from "../port.ts";
import { notAStrategy } from "./checked-exits.ts";

/** The fields that make an order wait for something else, or trade in parts. */
const AT_ODDS = ["algorithm", "route", "oco", "signal", "expireAfter", "expireTimeNs"] as const;

/** Checks `at: "close"` on an order or on the options of a call, whose shape is checked already. @throws {TypeError} */
export function checkTiming(place: string, given: Partial<NewOrder | SizedOrder> | undefined, agent: Agent): void {
  if (given?.at === undefined) return;
  if (!(agent instanceof HostedAgent) || agent.strategy === undefined) throw notAStrategy(`${place}.at`);
  const stray = AT_ODDS.find((field) => given[field] !== undefined);
  if (stray !== undefined) throw new TypeError(`${place}.${stray}: an order with at: "close" has no ${stray}`);
  const isOrder = given.side !== undefined;
  const { orderType = "limit" } = given;
  if (isOrder && orderType !== "market")
    throw new TypeError(
      `${place}.at: an order for the close trades at the market: expected a market order without a price, found a ${orderType} order`,
    );
}
