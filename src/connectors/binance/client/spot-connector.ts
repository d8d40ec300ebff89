import { z } from "zod";
import { DAY_MS } from "../../../core/bar-interval.ts";
import type {
  AccountFacts,
  AccountListener,
  BalanceMovement,
  Connector,
  ExchangeFill,
  ExchangeHoldings,
  ExchangeOrder,
  ExchangeOrderRequest,
  OrderReference,
} from "../../connector.ts";
import { ConnectorError } from "../../connector.ts";
import { decimalSum } from "../../remote/exchange-amounts.ts";
import type { BinanceOrder } from "./answers.ts";
import { amountField, idField, isOwnId, MOVED_SUFFIX, PAGE_ROWS, readReport } from "./answers.ts";
import type { BinanceDialect, FeeRates } from "./binance-connector.ts";
import { BinanceConnector } from "./binance-connector.ts";
import { accountRights, forbiddenOnSpot } from "./permissions.ts";
import { readSpotMovements } from "./spot-movements.ts";
import { lastLinkOf, moveOnSpot } from "./spot-moves.ts";
import { SpotStops } from "./spot-stops.ts";
import { UserSocket } from "./user-socket.ts";

/** The list of withdrawals may be asked for ten times a minute. */
const MOVEMENTS_MS = 7_000;

const account = z.object({
  uid: idField.default(""),
  ...accountRights,
  balances: z.array(z.object({ asset: z.string(), free: amountField, locked: amountField })),
});
const ACCOUNT = { path: "account", query: { omitZeroBalances: "true" }, weight: 20 } as const;

/** An account at Binance spot, which has no dead-man switch. */
export class SpotConnector extends BinanceConnector implements Connector {
  protected readonly dialect: BinanceDialect = {
    market: "spot",
    tradingRight: "enableSpotAndMarginTrading",
    postOnly: { type: "LIMIT_MAKER" },
    cancelAllPath: "openOrders",
    fillsPath: "myTrades",
    fillsSpanMs: DAY_MS,
    pricePath: "ticker/price",
    weights: { submit: 1, order: 4, openOrders: 6, allOpenOrders: 80, fills: 20, connect: 2 },
  };
  protected readonly stops = new SpotStops(this.rest);
  #movements = { atMs: -Infinity, rows: Promise.resolve<BalanceMovement[]>([]) };

  async describe(): Promise<AccountFacts> {
    const rules = await this.rules();
    const { uid, ...rights } = await this.rest.send(ACCOUNT, account);
    const symbols = this.listings.map(({ filters: { symbol }, permissionSets }) => ({ symbol, permissionSets }));
    return { ...rules, account: uid, forbidden: rules.forbidden ?? forbiddenOnSpot(rights, symbols) };
  }

  async listen(listener: AccountListener): Promise<void> {
    this.openOrderSocket(listener);
    // The connection and the subscription weigh 2 each.
    const retryAfterMs = this.rest.budget.take("cancel", 4);
    if (retryAfterMs > 0) throw new ConnectorError("limited", "the rate limit is used up", { retryAfterMs });
    this.socket = new UserSocket({
      url: `${this.options.userStream}/ws-api/v3`,
      subscription: () => ({ id: 1, method: "userDataStream.subscribe.signature", params: this.rest.credentials() }),
      onEvent: (event) => {
        if (event["e"] !== "executionReport") return;
        const { order, fill } = readReport(event);
        if (fill !== undefined) listener.onFill(fill);
        // The order lives on in its successor. If there is none, the move's answer or a query says so.
        if (order.status === "canceled" && event["c"] === order.clientOrderId + MOVED_SUFFIX) return;
        const whole = this.stops.wholeOf(order);
        if (whole !== undefined) listener.onOrder(whole);
      },
      onLost: (reason) => listener.onLost(reason),
    });
    await this.socket.ready;
  }

  move(_order: OrderReference, to: ExchangeOrderRequest): Promise<ExchangeOrder> {
    return moveOnSpot(this.rest, to);
  }

  /** A move changes an order's number, so our own orders are canceled by their client ids. */
  override async cancel(order: OrderReference): Promise<ExchangeOrder | undefined> {
    const { symbol, clientOrderId, orderId, isStop } = order;
    if (isStop === true || clientOrderId === undefined || orderId === undefined || !isOwnId(clientOrderId))
      return super.cancel(order);
    try {
      return await super.cancel({ symbol, clientOrderId });
    } catch (error) {
      // The account's owner may have amended it, which changes its client id.
      if (error instanceof ConnectorError && error.reason === "unknownOrder") return super.cancel(order);
      throw error;
    }
  }

  countOrder({ isExit }: ExchangeOrderRequest): void {
    const retryAfterMs = this.rest.budget.take(isExit ? "exit" : "order", 0);
    if (retryAfterMs > 0) throw new ConnectorError("limited", this.rest.budget.shortage, { retryAfterMs });
  }

  async holdings(): Promise<ExchangeHoldings> {
    const { balances } = await this.rest.send(ACCOUNT, account);
    return { balances: balances.map(({ asset, free, locked }) => ({ asset, total: decimalSum(free, locked) })) };
  }

  async fills(symbol: string, of: Parameters<Connector["fills"]>[1]): Promise<readonly ExchangeFill[]> {
    if ("orderId" in of) {
      const legs = of.orderId.split("+").map((orderId) => this.fillsFrom({ symbol, orderId }, { fromId: "0" }));
      return (await Promise.all(legs)).flat();
    }
    if (this.nowMs() - of.sinceMs > DAY_MS) {
      // The latest fills nearly always reach back far enough, which saves a request for each day.
      const latest = await this.fillsPage({ symbol });
      const wanted = latest.filter(({ timeMs }) => timeMs >= of.sinceMs);
      if (wanted.length < PAGE_ROWS) return wanted;
    }
    return this.fillsFrom({ symbol }, { startTime: of.sinceMs });
  }

  movements(sinceMs: number): Promise<readonly BalanceMovement[]> {
    const { wallet } = this.options;
    if (wallet !== undefined && performance.now() - this.#movements.atMs >= MOVEMENTS_MS)
      this.#movements = { atMs: performance.now(), rows: readSpotMovements(this.rest, wallet, sinceMs) };
    return this.#movements.rows;
  }

  protected override findOrder(order: OrderReference): Promise<BinanceOrder | undefined> {
    return lastLinkOf(this.rest, order, (link) => super.findOrder(link));
  }

  protected async feeRates(): Promise<FeeRates> {
    const rates = z.object({ commissionRates: z.object({ maker: amountField, taker: amountField }) });
    const { maker, taker } = (await this.rest.send(ACCOUNT, rates)).commissionRates;
    return { makerFee: maker, takerFee: taker };
  }

  protected async bandCenter(symbol: string): Promise<string> {
    const request = { path: "avgPrice", query: { symbol }, weight: 2, security: "none" } as const;
    return (await this.rest.send(request, z.object({ price: amountField }))).price;
  }
}
