import type { Connector, OrderWay } from "../../connectors/connector.ts";
import { quantile } from "../../core/statistics/descriptive.ts";
import type { FlightOrders } from "./flight-orders.ts";
import type { RoundTrip } from "./round-trip.ts";

/** The median of three leaves out a first request that had to open its connection. */
const ROUNDS = 3;

/** From a request to its answer: the medians, in milliseconds. */
export interface WayTimes {
  readonly placeMs: number;
  /** Left out where the symbol's orders cannot be moved. */
  readonly moveMs?: number;
  readonly cancelMs: number;
}

export interface WayParts {
  readonly connector: Connector;
  readonly orders: FlightOrders;
  readonly trip: RoundTrip;
  readonly moves: boolean;
}

/** Places, moves and cancels a few orders away from the market by one way alone. Any way serves to clean up. */
export async function timeWay(way: OrderWay, { connector, orders, trip, moves }: WayParts): Promise<WayTimes> {
  const times = { place: [] as number[], move: [] as number[], cancel: [] as number[] };
  const timed = async <Answer>(name: keyof typeof times, request: () => Promise<Answer>): Promise<Answer> => {
    const startMs = performance.now();
    const answer = await request();
    times[name].push(performance.now() - startMs);
    return answer;
  };
  await connector.keepTo?.(way);
  try {
    for (let round = 0; round < ROUNDS; round++) {
      const terms = await trip.restingTerms();
      const order = await timed("place", () => orders.send(terms));
      if (moves) {
        const { symbol, clientOrderId } = order;
        const to = { ...terms, symbol, clientOrderId, cancelsOwn: false, price: trip.nearer(terms) };
        order.state = (await timed("move", async () => connector.move?.(order, to))) ?? order.state;
        if (order.state?.status !== "open" || Number(order.state.price) !== Number(to.price))
          throw new Error(
            `expected a moved order to rest at ${to.price}, found it ${order.state?.status} at ${order.state?.price}`,
          );
      }
      order.state = (await timed("cancel", () => connector.cancel(order))) ?? order.state;
    }
  } finally {
    await connector.keepTo?.(undefined);
    await trip.cancel();
  }
  return {
    placeMs: medianOf(times.place),
    ...(moves && { moveMs: medianOf(times.move) }),
    cancelMs: medianOf(times.cancel),
  };
}

export function wayText({ placeMs, moveMs, cancelMs }: WayTimes): string {
  const move = moveMs === undefined ? "" : `, a move ${moveMs} ms`;
  return `an order takes ${placeMs} ms${move}, a cancel ${cancelMs} ms (medians of ${ROUNDS})`;
}

function medianOf(times: readonly number[]): number {
  return Number(quantile(times, 0.5)?.toFixed(1));
}
