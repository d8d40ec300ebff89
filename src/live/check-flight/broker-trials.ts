import { setTimeout as sleep } from "node:timers/promises";
import type { Connector, Exchange, ExchangeFill } from "../../connectors/connector.ts";
import { DAY_MS, HOUR_MS } from "../../core/bar-interval.ts";
import { UserError } from "../../core/errors.ts";
import type { BrokerSpec } from "../own-broker/broker-file.ts";
import { type FlightOrders, patiently } from "./flight-orders.ts";
import type { Quote } from "./flight-plan.ts";
import type { RoundTrip } from "./round-trip.ts";

/** A desk matches fills with balances by their times, within this much. Many brokers tell whole seconds. */
const CLOCK_ERROR_MS_MAX = 2_000;
/** A fill that bears the time of its reading shows another time after this pause. */
const REREAD_MS = 1_100;
/** Longer than a weekend with holidays. */
const CANDLES_MS = 5 * DAY_MS;

interface TrialParts {
  readonly spec: BrokerSpec;
  readonly orders: FlightOrders;
  readonly trip: RoundTrip;
  readonly signal: AbortSignal;
}

/** The steps of a check flight that try a user's broker under the faults of a real day. Each returns what it saw, or throws. */
export class BrokerTrials {
  readonly #parts: TrialParts;

  constructor(parts: TrialParts) {
    this.#parts = parts;
  }

  /** Only this answer lets a desk give up an order that never arrived. */
  askForNoOrder(): Promise<string> {
    const { orders } = this.#parts;
    return this.#afterRestart(async (connector) => {
      const found = await connector.order({ symbol: this.#symbol, clientOrderId: `${orders.prefix}0` });
      if (found !== undefined) throw new Error("order() has found an order that was never sent");
      return "an id that was never sent is not found";
    });
  }

  /** As after a timeout and a crash, nothing is known of the order but its client id. */
  async hideAnswer(): Promise<string> {
    const { orders, trip } = this.#parts;
    const order = await orders.send(await trip.restingTerms());
    const reference = { symbol: order.symbol, clientOrderId: order.clientOrderId };
    await this.#afterRestart(async (connector) => {
      const find = async (): Promise<void> => {
        if ((await connector.order(reference)) === undefined)
          throw new Error("after a restart, order() does not find the order: the broker must keep its client id");
      };
      await patiently(find, this.#parts);
      const copies = (await connector.openOrders(order.symbol)).filter(
        (each) => each.clientOrderId === order.clientOrderId,
      );
      if (copies.length !== 1)
        throw new Error(`expected openOrders() to list it once, found it ${copies.length} times`);
      await connector.cancel(reference);
      await patiently(async () => {
        const { status = "not at all" } = (await connector.order(reference)) ?? {};
        if (status !== "canceled") throw new Error(`expected order() to show it canceled, found it ${status}`);
      }, this.#parts);
    });
    await trip.cancel();
    return "with its answer hidden, an order is found once by a new copy of the file, and canceled";
  }

  /** An order at the market that misses must not stay, or it would trade hours later. */
  async missMarket(): Promise<string> {
    const { orders, trip } = this.#parts;
    const order = await orders.send({ ...(await trip.restingTerms()), timeInForce: "IOC" });
    await this.#afterRestart((connector) =>
      patiently(async () => {
        order.state = (await connector.order(order)) ?? order.state;
        if ((order.state?.status ?? "open") === "open")
          throw new Error("an IOC order is still open: pass timeInForce on to the broker, or do not list IOC");
      }, this.#parts),
    );
    return "an IOC order away from the market ends by itself";
  }

  /** A desk reads each fill many times, and books it once only if it stays the same. */
  async readFillsAgain(fills: readonly ExchangeFill[]): Promise<string> {
    const sent = [...this.#parts.orders.all];
    const sinceMs = Math.min(...fills.map(({ timeMs }) => timeMs));
    const readMs = await this.#afterRestart((connector) => Promise.resolve(connector.nowMs()));
    for (const { fillId, clientOrderId, timeMs } of fills) {
      const earlyMs = (sent.find((order) => order.clientOrderId === clientOrderId)?.sentAtMs ?? timeMs) - timeMs;
      const errorMs = Math.max(earlyMs, timeMs - readMs);
      if (errorMs > CLOCK_ERROR_MS_MAX)
        throw new Error(
          `the time of fill ${fillId} is off by ${Math.round(errorMs / 1_000)} s: set this machine's clock, or add time()`,
        );
    }
    await sleep(REREAD_MS);
    const again = await this.#afterRestart((connector) => connector.fills(this.#symbol, { sinceMs }));
    const orderIds = new Set(fills.map(({ orderId }) => orderId));
    const [first, second] = [fills, again.filter(({ orderId }) => orderIds.has(orderId))].map(
      (all) =>
        all
          .map((fill) => fillText(fill))
          .toSorted()
          .join("; ") || "none",
    );
    if (first !== second) throw new Error(`expected the same fills at a second read: first ${first}, then ${second}`);
    return `a new copy of the file reads the same ${fills.length} fills, with the same ids and times`;
  }

  async readCandles({ bid }: Quote): Promise<string> {
    const { BrokerMistake } = await import("../own-broker/broker-file.ts");
    return this.#afterRestart(async (connector, exchange) => {
      const toMs = connector.nowMs();
      try {
        const all =
          (await exchange.candles?.(this.#symbol, { intervalMs: HOUR_MS, fromMs: toMs - CANDLES_MS, toMs })) ?? [];
        const last = all.at(-1);
        if (last === undefined)
          return "none of an hour has closed in five days, so a strategy would start without a past";
        if (last.close > 2 * bid || last.close < bid / 2)
          throw new Error(`the last candle closed at ${last.close}, but the bid is ${bid}`);
        return `${all.length} of an hour in five days, of which the last closed at ${last.close}`;
      } catch (error) {
        if (error instanceof UserError && !(error instanceof BrokerMistake)) return error.message;
        throw error;
      }
    });
  }

  get #symbol(): string {
    return this.#parts.spec.instruments[0].symbol;
  }

  /** Uses a new copy of the file, which remembers nothing. */
  async #afterRestart<Result>(use: (connector: Connector, exchange: Exchange) => Promise<Result>): Promise<Result> {
    const { openOwnBrokerAnew } = await import("../own-broker/open-own-broker.ts");
    const exchange = await openOwnBrokerAnew(this.#parts.spec);
    const connector = exchange.connector({ key: "", secret: "" });
    try {
      await connector.synchronize();
      return await use(connector, exchange);
    } finally {
      await connector.close();
    }
  }
}

function fillText({ fillId, side, qty, price, fee, timeMs }: ExchangeFill): string {
  return `${fillId}: ${side} ${qty} at ${price}, fee ${fee}, time ${timeMs}`;
}
