import { setTimeout as sleep } from "node:timers/promises";
import { formatOnGrid } from "../../core/decimal.ts";
import type { Connector, ExchangeOrder, PriceBand } from "../../connectors/connector.ts";
import { ConnectorError } from "../../connectors/connector.ts";
import { decimalSum } from "../../connectors/remote/exchange-amounts.ts";
import type { FlightOrder, FlightOrders, FlightTerms } from "./flight-orders.ts";
import { feesIn, patiently } from "./flight-orders.ts";
import type { FlightPlan, Quote } from "./flight-plan.ts";
import { ORDER_DISTANCE, stepsOf, STOP_DISTANCE } from "./flight-plan.ts";

/** How far through the book a first order is priced. Each further one goes twice as far. */
const SLACK = 0.002;
const ENTRIES_MAX = 3;
const EXITS_MAX = 6;
const EXIT_PAUSE_MS = 500;
const BAN_MS_MAX = 120_000;
/** The band moves while an order travels. */
const BAND_SHARE = 0.8;

export interface TripParts {
  readonly connector: Connector;
  readonly orders: FlightOrders;
  readonly plan: FlightPlan;
  /** The last one known. */
  readonly quote: () => Quote;
  /** Stops everything but the closing. */
  readonly signal: AbortSignal;
}

/** The steps of a check flight that send orders. Each returns what it saw, or throws. */
export class RoundTrip {
  readonly #parts: TripParts;
  #band: PriceBand | undefined;
  #others: readonly ExchangeOrder[] = [];

  constructor(parts: TripParts) {
    this.#parts = parts;
  }

  async rest(): Promise<string> {
    const terms = await this.restingTerms();
    await this.#expectListed(await this.#parts.orders.send(terms));
    return `a post-only order at ${terms.price} is listed, and found by its client id`;
  }

  /** A post-only order away from the market, to be sent at once. */
  async restingTerms(): Promise<FlightTerms> {
    const { plan, signal } = this.#parts;
    await this.#look();
    for (const way of [1, -1]) this.#takingPrice(way, 0);
    // Beside the flight's own position it reduces that, so that the flight never holds more than it has announced.
    const heldLots = await this.#heldLots();
    const [way, lots] = heldLots > 0 ? [-plan.way, heldLots] : [plan.way, plan.lots];
    const price = this.#beyond(-way, ORDER_DISTANCE);
    if (way === plan.way && way * (Number(price) - plan.worstEntry) > 0)
      throw new Error("the price has run away from the plan");
    signal.throwIfAborted();
    return { ...this.#terms(way, lots), price, timeInForce: "postOnly" };
  }

  /** The price of a resting order that is one tick nearer to the market. */
  nearer({ side, price }: FlightTerms): string {
    const { tick } = this.#parts.plan;
    return formatOnGrid(stepsOf(Number(price), tick, 1) + (side === "buy" ? 1 : -1), tick);
  }

  async cancel(): Promise<string> {
    const { orders } = this.#parts;
    const open = orders.unsettled;
    const results = await Promise.allSettled(open.map((order) => orders.settle(order)));
    for (const result of results) if (result.status === "rejected") throw result.reason;
    return open.map(({ state }) => state?.status).join(", ");
  }

  /** Fill or kill where the exchange has it, since a part might be too small to close. */
  async enter(): Promise<string> {
    const { orders, plan, signal } = this.#parts;
    let timeInForce: "FOK" | "IOC" = "FOK";
    for (let attempt = 0; orders.traded.length === 0; attempt++) {
      if (attempt === ENTRIES_MAX) throw new Error(`${ENTRIES_MAX} orders found nothing to trade with`);
      await this.#look();
      signal.throwIfAborted();
      const price = this.#takingPrice(plan.way, attempt);
      try {
        await orders.settle(await orders.send({ ...this.#terms(plan.way, plan.lots), price, timeInForce }));
      } catch (error) {
        const reason = error instanceof ConnectorError ? error.reason : undefined;
        if (reason === "invalidFlags") timeInForce = "IOC";
        else if (reason !== "fokNotFillable") throw error;
      }
    }
    return `${plan.way > 0 ? "bought" : "sold"} ${decimalSum(orders.traded[0].filledQty)} ${plan.filters.base}`;
  }

  /** @param restarted another connector, which must find the stop as a desk does after a crash */
  async protect(restarted: Connector): Promise<string> {
    const { orders, plan, signal } = this.#parts;
    const [triggerPrice, targetPrice] = [-plan.way, plan.way].map((way) => this.#beyond(way, STOP_DISTANCE));
    const stops = [{ triggerPrice }, ...(plan.filters.stops === "withTarget" ? [{ triggerPrice, targetPrice }] : [])];
    for (const stop of stops) {
      const terms = this.#terms(-plan.way, await this.#heldLots());
      signal.throwIfAborted();
      await this.#expectListed(
        await orders.send({ ...terms, price: triggerPrice, timeInForce: "GTC", stop }),
        restarted,
      );
      await this.cancel();
    }
    return `rested at ${triggerPrice}${stops.length > 1 ? `, also with a take-profit at ${targetPrice}` : ""}; found by a new connection, and canceled`;
  }

  /** Leaves a stop for the flight's position, or for the planned one if it has none. @returns its trigger price */
  async restStop(): Promise<string> {
    const { orders, plan, signal } = this.#parts;
    await this.#look();
    const triggerPrice = this.#beyond(-plan.way, STOP_DISTANCE);
    const terms = this.#terms(-plan.way, (await this.#heldLots()) || plan.lots);
    signal.throwIfAborted();
    await this.#expectListed(
      await orders.send({ ...terms, price: triggerPrice, timeInForce: "GTC", stop: { triggerPrice } }),
    );
    return triggerPrice;
  }

  /** Ends the flight's orders and closes what they have opened. Nothing is sent while an earlier order may still trade. */
  async close(): Promise<string> {
    const { orders, plan } = this.#parts;
    let failure: unknown = new Error(`${EXITS_MAX} orders found too little to trade with`);
    for (let attempt = 0; ; attempt++) {
      await this.cancel();
      const lots = await this.#heldLots();
      if (lots <= 0) return "nothing is left open";
      if (attempt === EXITS_MAX) throw failure;
      await sleep(
        attempt * EXIT_PAUSE_MS + (failure instanceof ConnectorError ? Math.min(BAN_MS_MAX, failure.retryAfterMs) : 0),
      );
      await this.#look().catch(() => undefined);
      try {
        await orders.send({
          ...this.#terms(-plan.way, lots),
          price: this.#takingPrice(-plan.way, attempt),
          timeInForce: "IOC",
        });
      } catch (error) {
        failure = error;
      }
    }
  }

  /** What the flight holds of the base asset; negative if short. */
  async held(): Promise<string> {
    const { orders, plan } = this.#parts;
    const changes: string[] = [];
    for (const order of orders.traded) {
      changes.push(order.side === "buy" ? order.filledQty : `-${order.filledQty}`);
      if (plan.filters.isContract === true || order.side === "sell") continue;
      // Without the fills, a fee in coins is assumed: the owner's own coins must not be sold in its place.
      const fee = await patiently(() => orders.fillsOf(order)).then(
        (fills) => feesIn(plan.filters.base, fills),
        () => (Number(order.filledQty) * plan.feeRate).toFixed(12),
      );
      if (Number(fee) > 0) changes.push(`-${fee}`);
    }
    return decimalSum(...changes);
  }

  async #heldLots(): Promise<number> {
    const { way, lot } = this.#parts.plan;
    return stepsOf(way * Number(await this.held()), lot, -1);
  }

  async #look(): Promise<void> {
    const { connector, orders, plan } = this.#parts;
    const open = await connector.openOrders(plan.filters.symbol);
    this.#others = open.filter(({ clientOrderId }) => !clientOrderId.startsWith(orders.prefix));
    this.#band = await connector.band?.(plan.filters.symbol);
  }

  async #expectListed(order: FlightOrder, connector = this.#parts.connector): Promise<void> {
    const status = await patiently(async () => {
      const found = await connector.order(order);
      if (found === undefined) throw new Error("the exchange does not find the order by its client id");
      order.state = found;
      if (
        found.status === "open" &&
        !(await connector.openOrders(order.symbol)).some(({ clientOrderId }) => clientOrderId === order.clientOrderId)
      )
        throw new Error("the list of open orders lacks the order");
      return found.status;
    }, this.#parts);
    if (status !== "open") throw new Error(`expected the order to rest, found it ${status}`);
  }

  #terms(way: number, lots: number): Omit<FlightTerms, "price" | "timeInForce"> {
    const { plan } = this.#parts;
    const exit = { isExit: true, ...(plan.filters.isContract === true && { reduceOnly: true as const }) } as const;
    return { side: way > 0 ? "buy" : "sell", qty: formatOnGrid(lots, plan.lot), ...(way !== plan.way && exit) };
  }

  /** A price above the ask (1) or below the bid (-1), inside the band. */
  #beyond(way: number, distance: number): string {
    const { quote, plan } = this.#parts;
    const [best, edge] = way > 0 ? [quote().ask, this.#band?.highestBuy] : [quote().bid, this.#band?.lowestSell];
    const room = edge === undefined ? Infinity : BAND_SHARE * Math.max(0, way * (Number(edge) - best));
    return formatOnGrid(stepsOf(best + way * Math.min(best * distance, room), plan.tick, way), plan.tick);
  }

  /** Stays short of the account's other orders, which self-trade prevention would cancel. */
  #takingPrice(way: number, attempt: number): string {
    const { quote, plan } = this.#parts;
    const { tick } = plan;
    const best = way > 0 ? quote().ask : quote().bid;
    const limits = [
      Number(this.#beyond(way, SLACK * 2 ** attempt)),
      way === plan.way ? plan.worstEntry : plan.worstExit,
      ...(plan.filters.band === undefined ? [] : [best + (way * Number(plan.filters.band)) / 2]),
    ].map((price) => stepsOf(price, tick, -way));
    for (const { side, price, orderId, isStop } of this.#others) {
      const gap = way * (Number(price) - best);
      // A stop is listed with a price on the other side of the market.
      if ((side === "buy") === way > 0 || Number(price) === 0 || (isStop === true && gap < 0)) continue;
      if (gap <= 0) throw new Error(`the account's order ${orderId} is at the best price, and a trade would meet it`);
      limits.push(stepsOf(Number(price), tick, way) - way);
    }
    return formatOnGrid(way > 0 ? Math.min(...limits) : Math.max(...limits), tick);
  }
}
