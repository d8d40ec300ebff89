import { randomBytes } from "node:crypto";
import pRetry from "p-retry";
import type {
  AccountListener,
  Connector,
  ExchangeFill,
  ExchangeOrder,
  ExchangeOrderRequest,
  OrderReference,
} from "../../connectors/connector.ts";
import { ConnectorError } from "../../connectors/connector.ts";
import { decimalSum } from "../../connectors/remote/exchange-amounts.ts";

const PATIENCE_MS = 20_000;
const PAUSE_MS_MAX = 2_000;

export type FlightTerms = Omit<ExchangeOrderRequest, "symbol" | "clientOrderId" | "cancelsOwn">;

export interface FlightOrder extends OrderReference {
  readonly clientOrderId: string;
  readonly sentMs: number;
  /** The same by the exchange's clock. */
  readonly sentAtMs: number;
  /** The latest that the exchange has said about it. */
  state?: ExchangeOrder | undefined;
  isAcknowledged: boolean;
}

/** The orders of one check flight, and what the account's stream says about them. */
export class FlightOrders implements AccountListener {
  readonly prefix = `check${randomBytes(4).toString("hex")}`;
  /** Without those that are known not to exist. */
  readonly all = new Set<FlightOrder>();
  readonly streamedOrders = new Set<string>();
  /** By fill id. */
  readonly streamedFills = new Map<string, ExchangeFill>();
  lostBecause: string | undefined;
  readonly #connector: Connector;
  readonly #symbol: string;
  #count = 0;

  constructor(connector: Connector, symbol: string) {
    this.#connector = connector;
    this.#symbol = symbol;
  }

  get unsettled(): FlightOrder[] {
    return [...this.all].filter(({ state }) => (state?.status ?? "open") === "open");
  }

  get traded(): ExchangeOrder[] {
    return [...this.all].flatMap(({ state }) => (state && Number(state.filledQty) > 0 ? state : []));
  }

  onOrder({ clientOrderId }: ExchangeOrder): void {
    this.streamedOrders.add(clientOrderId);
  }

  onFill(fill: ExchangeFill): void {
    if (fill.symbol === this.#symbol) this.streamedFills.set(fill.fillId, fill);
  }

  onLost(reason: string): void {
    this.lostBecause = reason;
  }

  async send(terms: FlightTerms): Promise<FlightOrder> {
    const ids = { symbol: this.#symbol, clientOrderId: this.prefix + String(++this.#count) };
    const order: FlightOrder = {
      ...ids,
      isStop: terms.stop !== undefined,
      sentMs: performance.now(),
      sentAtMs: this.#connector.nowMs(),
      isAcknowledged: false,
    };
    this.all.add(order);
    try {
      order.state = await this.#connector.submit({ ...terms, ...ids, cancelsOwn: false });
    } catch (error) {
      if (error instanceof ConnectorError && error.outcome !== "unknown") this.all.delete(order);
      throw error;
    }
    order.isAcknowledged = true;
    return order;
  }

  /** Cancels an order if it rests, and waits until it has ended or can no longer arrive. */
  async settle(order: FlightOrder): Promise<void> {
    const connector = this.#connector;
    await patiently(
      async () => {
        let refusal: unknown;
        if (order.state?.status === "open")
          try {
            order.state = (await connector.cancel(order)) ?? order.state;
          } catch (error) {
            refusal = error;
          }
        if (!this.unsettled.includes(order)) return;
        const mayArrive = performance.now() - order.sentMs <= connector.arrivalMs;
        order.state = (await connector.order(order)) ?? order.state;
        if (order.state === undefined && !order.isAcknowledged && !mayArrive) this.all.delete(order);
        if (this.unsettled.includes(order))
          throw refusal instanceof Error ? refusal : new Error(`order ${order.clientOrderId} has not ended`);
      },
      { extraMs: order.isAcknowledged ? 0 : connector.arrivalMs },
    );
  }

  /** An order's fills from the exchange's list. @throws {Error} unless they add up to what it has filled */
  async listedFills({ symbol, orderId, clientOrderId, filledQty }: ExchangeOrder): Promise<readonly ExchangeFill[]> {
    const fills = await this.#connector.fills(symbol, { orderId });
    if (qtyOf(fills) !== decimalSum(filledQty))
      throw new Error(`order ${clientOrderId} has filled ${filledQty}, and its listed fills add up to ${qtyOf(fills)}`);
    return fills;
  }

  /** The same from the stream, if that has brought them all. */
  async fillsOf(order: ExchangeOrder): Promise<readonly ExchangeFill[]> {
    const streamed = [...this.streamedFills.values()].filter(({ orderId }) => orderId === order.orderId);
    return qtyOf(streamed) === decimalSum(order.filledQty) ? streamed : await this.listedFills(order);
  }
}

/** Repeats a check until it passes, since an exchange's lists lag. @throws its last error */
export async function patiently<T>(
  check: () => T | Promise<T>,
  { signal, extraMs = 0 }: { readonly signal?: AbortSignal; readonly extraMs?: number } = {},
): Promise<T> {
  const untilMs = performance.now() + PATIENCE_MS + extraMs;
  let failure: unknown;
  const attempt = async (): Promise<T> => {
    try {
      return await check();
    } catch (error) {
      // p-retry would give up at a TypeError, and an order must still be canceled after a malformed answer.
      failure = error;
      throw new Error("the check has failed", { cause: error });
    }
  };
  return await pRetry(attempt, {
    retries: Infinity,
    minTimeout: 100,
    maxTimeout: PAUSE_MS_MAX,
    shouldRetry: () => performance.now() <= untilMs,
    signal,
  }).catch(() => {
    signal?.throwIfAborted();
    throw failure;
  });
}

export function feesIn(asset: string, fills: readonly ExchangeFill[]): string {
  const fees = fills.flatMap((fill) => [fill, ...(fill.otherFees ?? [])]);
  return decimalSum(...fees.flatMap(({ fee, feeAsset }) => (feeAsset === asset ? fee : [])));
}

function qtyOf(fills: readonly ExchangeFill[]): string {
  return decimalSum(...fills.map(({ qty }) => qty));
}
