import { z } from "zod";
import { DAY_MS } from "../../../core/bar-interval.ts";
import { UserError } from "../../../core/errors.ts";
import type { ExchangeClosing } from "../../../desk/model/venue-fill.ts";
import type {
  AccountFacts,
  AccountListener,
  BalanceMovement,
  Connector,
  ExchangeFill,
  ExchangeHoldings,
  ExchangeOrder,
  ExchangeOrderRequest,
  FundingPayment,
  LiquidationCharge,
  OrderReference,
} from "../../connector.ts";
import { ConnectorError } from "../../connector.ts";
import { amountField, NO_SUCH_ORDER, NOTHING_TO_CANCEL, orderAnswer, readReport } from "./answers.ts";
import type { BinanceDialect, FeeRates } from "./binance-connector.ts";
import { BinanceConnector } from "./binance-connector.ts";
import { NO_SUCH_ROUTE } from "./failures.ts";
import { CANNOT_TRADE } from "./permissions.ts";
import type { Income } from "./usdm-income.ts";
import { FUNDING, HISTORY_MS, isOtherIncome, LIQUIDATION_CHARGE, OF_FILLS, readIncome } from "./usdm-income.ts";
import { ALGO_PREFIX, readAlgoUpdate, UsdmStops } from "./usdm-stops.ts";
import { UserSocket } from "./user-socket.ts";

/** A listen key expires after an hour. */
const KEEP_ALIVE_MS = 20 * 60_000;
/** The symbol of a quarterly contract ends with its day of delivery. */
const DATED_SYMBOL = /_\d{6}$/;
const FORCED_ORDERS_MAX = 100;

const balances = z.array(z.object({ accountAlias: z.string().default(""), asset: z.string(), balance: amountField }));
const positions = z.array(
  z.object({
    symbol: z.string(),
    positionAmt: amountField,
    entryPrice: amountField,
    liquidationPrice: amountField.optional().catch(undefined),
  }),
);
const BALANCES = { path: "/fapi/v3/balance", weight: 5 } as const;
const LISTEN_KEY = { path: "listenKey", weight: 1, kind: "cancel", security: "key" } as const;

/** An account at Binance USD-M, in one-way mode. */
export class UsdmConnector extends BinanceConnector implements Connector {
  protected readonly dialect: BinanceDialect = {
    market: "usdm",
    tradingRight: "enableFutures",
    postOnly: { type: "LIMIT", timeInForce: "GTX" },
    cancelAllPath: "allOpenOrders",
    fillsPath: "userTrades",
    fillsSpanMs: 7 * DAY_MS,
    pricePath: "/fapi/v2/ticker/price",
    weights: { submit: 0, order: 1, openOrders: 1, allOpenOrders: 40, fills: 5, connect: 5 },
  };
  protected readonly stops = new UsdmStops(this.rest);
  readonly isDeadManBySymbol = true;
  #keepAlive: NodeJS.Timeout | undefined;
  #listener: AccountListener | undefined;
  /** The latest time with more income than a page holds, of which the operator has been told. */
  #crowdedMs = 0;

  async describe(): Promise<AccountFacts> {
    const rules = await this.rules();
    const mode = await this.rest.send(
      { path: "positionSide/dual", weight: 30 },
      z.object({ dualSidePosition: z.boolean() }),
    );
    if (mode.dualSidePosition) throw new UserError("expected a USD-M account in one-way mode, found hedge mode");
    const wallets = await this.rest.send(BALANCES, balances);
    const holds = (code: string): boolean =>
      wallets.some(({ asset, balance }) => asset === code && Number(balance) !== 0);
    if (holds("BNFCR"))
      throw new UserError("the account is in credits trading mode, which settles in BNFCR and is not supported");
    const lacking = rules.instruments.find(({ quote }) => !holds(quote))?.quote;
    if (lacking !== undefined && (await this.#isMultiAssets()))
      throw new UserError(
        `the account is in multi-assets mode and holds no ${lacking}: other collateral is not supported`,
      );
    const config = await this.rest.send(
      { path: "accountConfig", weight: 5, absentCodes: [NO_SUCH_ROUTE] },
      z.object({ canTrade: z.boolean().default(true) }).optional(),
    );
    const forbidden = config?.canTrade === false ? [CANNOT_TRADE] : rules.forbidden;
    return { ...rules, account: wallets.at(0)?.accountAlias ?? "", forbidden };
  }

  async listen(listener: AccountListener): Promise<void> {
    this.#listener = listener;
    this.openOrderSocket(listener);
    const { listenKey } = await this.rest.send({ ...LISTEN_KEY, method: "POST" }, z.object({ listenKey: z.string() }));
    this.socket = new UserSocket({
      url: `${this.options.userStream}/private/ws?listenKey=${encodeURIComponent(listenKey)}&events=ORDER_TRADE_UPDATE/ALGO_UPDATE/listenKeyExpired`,
      onEvent: (event) => {
        const report = event["e"] === "ORDER_TRADE_UPDATE" ? readReport(event["o"]) : undefined;
        if (report?.fill !== undefined) listener.onFill(report.fill);
        const order = event["e"] === "ALGO_UPDATE" ? readAlgoUpdate(event["o"]) : report?.order;
        if (order !== undefined) listener.onOrder(order);
      },
      onLost: (reason) => listener.onLost(reason),
    });
    this.#keepAlive ??= setInterval(() => {
      this.rest
        .send({ ...LISTEN_KEY, method: "PUT" }, z.unknown())
        .catch(() => this.socket?.end("the listen key was not extended"));
    }, KEEP_ALIVE_MS);
    await this.socket.ready;
  }

  async holdings(): Promise<ExchangeHoldings> {
    const [wallets, held] = await Promise.all([
      this.rest.send(BALANCES, balances),
      this.rest.send({ path: "/fapi/v3/positionRisk", weight: 5 }, positions),
    ]);
    return {
      balances: wallets.map(({ asset, balance }) => ({ asset, total: balance })),
      positions: held.map(({ symbol, positionAmt: qty, entryPrice, liquidationPrice }) => ({
        symbol,
        qty,
        entryPrice,
        liquidationPrice,
      })),
    };
  }

  async move(_order: OrderReference, to: ExchangeOrderRequest): Promise<ExchangeOrder> {
    const { symbol, clientOrderId, side, price, qty } = to;
    const query = {
      origClientOrderId: clientOrderId,
      price,
      quantity: qty,
      side: side === "buy" ? "BUY" : "SELL",
      symbol,
    };
    let moved: ExchangeOrder;
    try {
      moved = await this.rest.send(
        {
          method: "PUT",
          path: "order",
          socketMethod: "order.modify",
          query,
          weight: 0,
          kind: "order",
          needsOpenOrder: true,
        },
        orderAnswer,
      );
    } catch (error) {
      // Binance documents that it cancels an order that would cross, but not how it answers then.
      const isCrossing = error instanceof ConnectorError && error.reason === "postOnlyWouldTrade";
      throw isCrossing ? new ConnectorError("unknown", error.message) : error;
    }
    const hasEnded = moved.status === "canceled" || moved.status === "expired";
    // The other move that ends an order is one to a quantity that has already filled.
    return hasEnded && Number(moved.filledQty) < Number(qty) ? { ...moved, reason: "postOnlyWouldTrade" } : moved;
  }

  override async cancelAll(symbol: string): Promise<void> {
    const absentCodes = [...NOTHING_TO_CANCEL, NO_SUCH_ROUTE];
    await Promise.all([
      super.cancelAll(symbol),
      this.rest.send(
        { method: "DELETE", path: "algoOpenOrders", query: { symbol }, weight: 1, kind: "cancel", absentCodes },
        z.unknown(),
      ),
    ]);
  }

  /** An order that Binance has placed by itself may be in its list of forced orders only. */
  override async order(reference: OrderReference): Promise<ExchangeOrder | undefined> {
    const found = await super.order(reference);
    const { symbol, orderId, clientOrderId } = reference;
    if (found !== undefined || clientOrderId !== undefined) return found;
    const query = { symbol, limit: FORCED_ORDERS_MAX };
    const request = { path: "forceOrders", query, weight: 20, absentCodes: [NO_SUCH_ROUTE] };
    const forced = await this.rest.send(request, orderAnswer.array().optional());
    return forced?.find((order) => order.orderId === orderId);
  }

  closingOf({ symbol, clientOrderId }: { symbol: string; clientOrderId: string }): ExchangeClosing | undefined {
    if (clientOrderId.startsWith("autoclose-")) return "liquidation";
    if (clientOrderId.startsWith("adl_autoclose")) return "deleveraging";
    if (clientOrderId.startsWith("settlement_autoclose-")) return DATED_SYMBOL.test(symbol) ? "expiry" : "delisting";
    return undefined;
  }

  async fills(symbol: string, of: Parameters<Connector["fills"]>[1]): Promise<readonly ExchangeFill[]> {
    const oldestMs = this.nowMs() - HISTORY_MS;
    if ("sinceMs" in of) return this.fillsFrom({ symbol }, { startTime: Math.max(of.sinceMs, oldestMs) });
    const { orderId } = of;
    if (orderId.startsWith(ALGO_PREFIX)) {
      const child = await this.stops.query({ algoId: orderId.slice(ALGO_PREFIX.length) });
      return child === undefined || child.orderId === orderId ? [] : this.fills(symbol, child);
    }
    // Without a time Binance looks at the last seven days only.
    const order = await this.rest.send(
      { path: "order", query: { symbol, orderId }, weight: 1, absentCodes: NO_SUCH_ORDER },
      z.object({ time: z.number().optional() }).optional(),
    );
    return this.fillsFrom(
      { symbol, orderId },
      order?.time === undefined ? {} : { startTime: Math.max(order.time - 1_000, oldestMs) },
    );
  }

  async funding(sinceMs: number): Promise<readonly FundingPayment[]> {
    return (await this.#income(sinceMs, FUNDING)).map(paymentOf);
  }

  async otherIncome(sinceMs: number): Promise<readonly FundingPayment[]> {
    return (await this.#income(sinceMs)).filter((row) => this.#isOwnOtherIncome(row)).map(paymentOf);
  }

  async liquidationCharges(sinceMs: number): Promise<readonly LiquidationCharge[]> {
    const rows = await this.#income(sinceMs, LIQUIDATION_CHARGE);
    return rows.map(({ symbol, asset, income, time }) => ({ symbol, asset, amount: income, timeMs: time }));
  }

  async movements(sinceMs: number): Promise<readonly BalanceMovement[]> {
    const isOfTrading = ({ symbol, incomeType }: Income): boolean =>
      this.options.symbols.includes(symbol) && (OF_FILLS.has(incomeType) || incomeType === FUNDING);
    return (await this.#income(sinceMs))
      .filter((row) => !isOfTrading(row) && !this.#isOwnOtherIncome(row))
      .map(({ asset, income, time }) => ({ asset, amount: income, timeMs: time }));
  }

  async armDeadMan(countdownTime: number, symbols = this.options.symbols): Promise<void> {
    const request = { method: "POST", path: "countdownCancelAll", weight: 10, kind: "cancel" } as const;
    await Promise.all(
      symbols.map((symbol) => this.rest.send({ ...request, query: { symbol, countdownTime } }, z.unknown())),
    );
  }

  override close(): Promise<void> {
    clearInterval(this.#keepAlive);
    return super.close();
  }

  protected async feeRates(symbol: string): Promise<FeeRates> {
    const rates = await this.rest.send(
      { path: "commissionRate", query: { symbol }, weight: 20 },
      z.object({ makerCommissionRate: amountField, takerCommissionRate: amountField }),
    );
    return { makerFee: rates.makerCommissionRate, takerFee: rates.takerCommissionRate };
  }

  protected async bandCenter(symbol: string): Promise<string> {
    const request = { path: "premiumIndex", query: { symbol }, weight: 1, security: "none" } as const;
    return (await this.rest.send(request, z.object({ markPrice: amountField }))).markPrice;
  }

  async #isMultiAssets(): Promise<boolean> {
    const request = { path: "multiAssetsMargin", weight: 30, absentCodes: [NO_SUCH_ROUTE] };
    const mode = await this.rest.send(request, z.object({ multiAssetsMargin: z.boolean() }).optional());
    return mode?.multiAssetsMargin === true;
  }

  #income(sinceMs: number, incomeType?: string): Promise<Income[]> {
    const onCrowded = (timeMs: number): void => {
      if (timeMs <= this.#crowdedMs) return;
      this.#crowdedMs = timeMs;
      this.#listener?.onNotice?.(
        `Binance has more income at ${new Date(timeMs).toISOString()} than it lists at once. Transfers and the payments ` +
          "in the desk's contracts are read apart; any other row of that time may show as a difference in the balance",
      );
    };
    return readIncome(this.rest, { sinceMs, incomeType, symbols: this.options.symbols, onCrowded });
  }

  /** Whether a row is paid on one of the desk's contracts, in the asset in which that settles. */
  #isOwnOtherIncome(row: Income): boolean {
    const isInQuoteAsset = row.symbol.replace(DATED_SYMBOL, "").endsWith(row.asset);
    return this.options.symbols.includes(row.symbol) && isInQuoteAsset && isOtherIncome(row);
  }
}

function paymentOf({ symbol, income, time }: Income): FundingPayment {
  return { symbol, amount: income, timeMs: time };
}
