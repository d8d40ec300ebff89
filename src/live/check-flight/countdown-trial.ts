import { setTimeout as sleep } from "node:timers/promises";
import { UserError } from "../../core/errors.ts";
import type { Connector, ExchangeOrder } from "../../connectors/connector.ts";
import { ConnectorError } from "../../connectors/connector.ts";
import { decimalSum } from "../../connectors/remote/exchange-amounts.ts";
import type { FlightOrder, FlightOrders } from "./flight-orders.ts";
import { patiently } from "./flight-orders.ts";
import type { RoundTrip } from "./round-trip.ts";

export type CountdownFinding = "cancelsStops" | "sparesStops";

export interface CountdownTimes {
  /** Short, because the countdown also cancels whatever else is placed in the symbol meanwhile. */
  readonly firesAfterMs: number;
  /** How long the stop must outlast the limit order. Stops have a service of their own, which may be slower. */
  readonly outlastsMs: number;
}

export const COUNTDOWN_TIMES: CountdownTimes = { firesAfterMs: 2_000, outlastsMs: 10_000 };

interface TrialParts {
  readonly connector: Connector;
  readonly symbol: string;
  readonly orders: FlightOrders;
  readonly trip: RoundTrip;
  readonly times: CountdownTimes;
  /** Stops everything but the disarming. */
  readonly signal: AbortSignal;
}

/**
 * Finds out whether an exchange's dead-man switch cancels stops. A limit order rests beside the stop, and its end shows
 * that the countdown has fired. Each step returns what it saw, or throws.
 */
export class CountdownTrial {
  finding: CountdownFinding | undefined;
  /** From the request that arms it until the exchange has confirmed its disarming. */
  mayBeArmed = false;
  readonly #parts: TrialParts;
  /** Until then a request to arm it whose answer was lost may still take effect. By the steady clock. */
  #mayArriveUntilMs = 0;

  constructor(parts: TrialParts) {
    this.#parts = parts;
  }

  /** @throws {UserError} unless the switch exists, and would cancel nothing but the flight's own orders */
  async checkAlone(): Promise<string> {
    const { connector, symbol, orders, trip } = this.#parts;
    if (connector.armDeadMan === undefined) throw new UserError("the desk has no dead-man switch at this exchange");
    if (connector.isDeadManBySymbol !== true)
      throw new UserError("this exchange's switch is for the whole account, so it could cancel orders in any symbol");
    const { positions = [] } = await connector.holdings();
    const heldQty = decimalSum(positions.find((each) => each.symbol === symbol)?.qty ?? "0");
    const advice = "choose a symbol in which the account has no order and no position";
    if (heldQty !== (await trip.held()))
      throw new UserError(
        `the account has a position of ${heldQty} in ${symbol}, which is not the flight's: ${advice}`,
      );
    const others = (await connector.openOrders(symbol)).filter((each) => !each.clientOrderId.startsWith(orders.prefix));
    if (others.length > 0)
      throw new UserError(`the countdown would cancel other orders in ${symbol} (${others.length} open): ${advice}`);
    return `the account has no other order and no position in ${symbol}`;
  }

  /** Opens a position only if the exchange lets no stop rest without one. */
  async restStop(): Promise<string> {
    const { orders, trip } = this.#parts;
    try {
      return `rests at ${await trip.restStop()}, without a position`;
    } catch (error) {
      const wasRefused = error instanceof ConnectorError && error.reason === "reduceOnlyWouldIncrease";
      const wasEnded = orders.all.size > 0 && orders.unsettled.length === 0;
      if (!wasRefused && !wasEnded) throw error;
    }
    const entry = await trip.enter();
    return `needs a position there, so the flight has ${entry}; it rests at ${await trip.restStop()}`;
  }

  async fire(): Promise<string> {
    const { orders, times, signal } = this.#parts;
    const stop = orders.unsettled.find(({ isStop }) => isStop === true);
    const limit = orders.unsettled.find(({ isStop }) => isStop !== true);
    // Otherwise an end that has another cause would pass for the countdown's.
    if (stop === undefined || limit === undefined || !(await this.#rests(stop)) || !(await this.#rests(limit)))
      throw new Error("an order has ended before the countdown was armed");
    await this.checkAlone();
    signal.throwIfAborted();
    await this.#arm();

    await sleep(times.firesAfterMs, undefined, { signal });
    await patiently(async () => {
      if (await this.#rests(limit)) throw new Error("the countdown has not canceled the limit order");
    }, this.#parts);
    expectCanceled("limit order", limit.state);
    if (await patiently(() => this.#rests(stop), this.#parts)) await sleep(times.outlastsMs, undefined, { signal });
    if (await patiently(() => this.#rests(stop), this.#parts)) {
      this.finding = "sparesStops";
      return `it has canceled the limit order, and the stop still rested ${times.outlastsMs / 1_000} s later`;
    }
    expectCanceled("stop", stop.state);
    this.finding = "cancelsStops";
    return "it has canceled both the limit order and the stop";
  }

  async disarm(): Promise<string> {
    if (!this.mayBeArmed) return "it was never armed";
    const { connector, symbol } = this.#parts;
    const disarm = (): Promise<void> => patiently(() => connector.armDeadMan?.(0, [symbol]));
    if (this.#mayArriveUntilMs > performance.now()) {
      await disarm().catch(() => undefined);
      await sleep(Math.max(0, this.#mayArriveUntilMs - performance.now()));
    }
    await disarm();
    this.mayBeArmed = false;
    return "the countdown is off";
  }

  async #arm(): Promise<void> {
    const { connector, symbol, times } = this.#parts;
    const sentMs = performance.now();
    this.mayBeArmed = true;
    try {
      await connector.armDeadMan?.(times.firesAfterMs, [symbol]);
    } catch (error) {
      const isUnknown = !(error instanceof ConnectorError) || error.outcome === "unknown";
      if (isUnknown) this.#mayArriveUntilMs = sentMs + connector.arrivalMs;
      throw error;
    }
  }

  async #rests(order: FlightOrder): Promise<boolean> {
    const found = await this.#parts.connector.order(order);
    if (found === undefined) throw new Error(`the exchange no longer finds order ${order.clientOrderId}`);
    order.state = found;
    return found.status === "open";
  }
}

function expectCanceled(what: string, order: ExchangeOrder | undefined): void {
  if (order?.status !== "canceled")
    throw new Error(`the ${what} was ${order?.status}, which says nothing about the countdown: try again`);
}
