import type { Exchange as Client, MarketInterface } from "ccxt";
import { z } from "zod";
import { UserError } from "../../../core/errors.ts";
import type { ExchangeHoldings, ExchangeOrderRequest, FundingPayment, OrderReference } from "../../connector.ts";
import type { AccountStream, FillQuery, FillRow, KeyFacts, OrderRow, StreamSink } from "../account.ts";
import { Account } from "../account.ts";
import { amount, amountOrZero, negated, side } from "../amounts.ts";
import type { Dialect, Params } from "../dialect.ts";
import { allPages, periodsOf } from "../pages.ts";

const RECV_WINDOW_MS = 5_000;
/** Timeouts, server errors, requests still being processed, and duplicate ids. */
const UNKNOWN = new Set([
  "0",
  "10000",
  "10014",
  "10016",
  "110072",
  "110079",
  "170001",
  "170007",
  "170032",
  "170035",
  "170141",
  "170146",
  "170147",
  "170234",
  "340099",
  "3400214",
]);
const LIMITED = new Set(["429", "10006", "10018", "10429", "170005", "170222"]);
/** Executions also list funding and settlements, each with the position's quantity. */
const TRADES = new Set(["Trade", "AdlTrade", "BustTrade", "BlockTrade"]);
const ENDS: Readonly<Partial<Record<string, OrderRow["status"]>>> = {
  Filled: "filled",
  Cancelled: "canceled",
  PartiallyFilledCanceled: "canceled",
  Deactivated: "canceled",
  Rejected: "expired",
};

interface Frame<Data> {
  readonly op?: string;
  readonly success?: boolean;
  readonly topic?: string;
  readonly type?: string;
  readonly data?: Data;
}

export const BYBIT: Dialect = {
  prepare(client, kind) {
    Object.assign(client.options, {
      fetchMarkets: { types: [kind === "spot" ? "spot" : "linear"] },
      recvWindow: RECV_WINDOW_MS,
      // `key` checks this, so ccxt need not ask before the first order.
      enableUnifiedAccount: true,
      enableUnifiedMargin: false,
    });
    client.has["fetchCurrencies"] = false;
  },
  outcome({ text }) {
    const code = /"retCode":\s*(\d+)/.exec(text)?.[1];
    if (code === undefined) return undefined;
    return UNKNOWN.has(code) ? "unknown" : LIMITED.has(code) ? "limited" : "refused";
  },
  banMs: ({ status, text }) => (status === 403 && /too frequent/i.test(text) ? 600_000 : undefined),
  windowMs: 1_000,
  bucket: (path) => path,
  /** ccxt assumes spot's 20 orders a second, and contracts have 10. */
  costMs: (path, usualMs, { category }) =>
    category === "linear" && /order\/(?:create|cancel)$/.test(path) ? 100 : usualMs,
  usage(headers) {
    const [left, limit] = [headers.get("x-bapi-limit-status"), headers.get("x-bapi-limit")];
    // The header with the time of the reset shows the present until the limit is passed.
    return left === null || limit === null ? undefined : { share: 1 - Number(left) / Number(limit), forMs: 1_000 };
  },
  depth: 200,
  continuity() {
    let last = NaN;
    return ({ topic = "", type, data }: Frame<{ readonly u: number }>) => {
      if (!topic.startsWith("orderbook.")) return undefined;
      const expected = last + 1;
      last = Number(data?.u);
      return type === "snapshot" || last === expected ? undefined : `expected update ${expected}, found ${last}`;
    };
  },
};

/** Reads Bybit's own rows: ccxt finds only recent orders, and gives funding the wrong sign. */
export class BybitAccount extends Account {
  override readonly arrivalMs = RECV_WINDOW_MS + 10_000;

  override async key(): Promise<KeyFacts> {
    const { result } = await this.ask(
      "privateGetV5UserQueryApi",
      {},
      z.object({
        result: z.object({ userID: amount, uta: amount, permissions: z.object({ Wallet: z.array(z.string()) }) }),
      }),
    );
    if (result.uta !== "1") throw new UserError("expected a unified trading account, found a classic one");
    return {
      account: result.userID,
      withdrawalRights: result.permissions.Wallet.filter((right) => /Withdraw|SubMemberTransfer/.test(right)),
    };
  }

  override orderParams(order: ExchangeOrderRequest): Params {
    return { ...super.orderParams(order), ...(order.cancelsOwn && { smpType: "CancelMaker" }) };
  }

  override stream(client: Client, sink: StreamSink): AccountStream {
    const subscriptions = [client.watchOrders(), client.watchMyTrades()];
    let confirmed = 0;
    return {
      subscriptions,
      onFrame: ({ op, success, topic, data = [] }: Frame<readonly Readonly<Record<string, string>>[]>) => {
        if (op === "subscribe" && success === true && ++confirmed === subscriptions.length) sink.onReady();
        if (topic !== "order" && topic !== "execution") return;
        // A spot market and its perpetual have the same symbol.
        for (const row of data.filter(({ category }) => category === this.#category)) {
          if (topic === "order") sink.onOrder(row["symbol"], orderRow.parse(row));
          else if (TRADES.has(row["execType"])) sink.onFill(row["symbol"], this.#fillOf(executionRow.parse(row)));
        }
      },
    };
  }

  override cancelAll({ symbol }: MarketInterface): Promise<unknown> {
    return this.client.cancelAllOrders(symbol);
  }

  override async order(
    { id }: MarketInterface,
    { orderId, clientOrderId }: OrderReference,
  ): Promise<OrderRow | undefined> {
    const params = { symbol: id, ...(orderId === undefined ? { orderLinkId: clientOrderId } : { orderId }) };
    return (
      (await this.#page("privateGetV5OrderRealtime", params, orderRow)).rows.at(0) ??
      (await this.#page("privateGetV5OrderHistory", params, orderRow)).rows.at(0)
    );
  }

  override openOrders({ id }: MarketInterface): Promise<OrderRow[]> {
    return allPages((cursor) => this.#page("privateGetV5OrderRealtime", { symbol: id, limit: 50, cursor }, orderRow));
  }

  override async fills({ id }: MarketInterface, of: FillQuery): Promise<FillRow[]> {
    const rows = await this.#executions({ symbol: id }, of);
    return rows.filter(({ execType }) => TRADES.has(execType)).map((row) => this.#fillOf(row));
  }

  override async balances(): Promise<ExchangeHoldings["balances"]> {
    const { rows } = await this.#page(
      "privateGetV5AccountWalletBalance",
      { accountType: "UNIFIED", category: undefined },
      z.object({ coin: z.array(z.object({ coin: z.string(), walletBalance: amount })) }),
    );
    return rows[0].coin.map(({ coin, walletBalance }) => ({
      asset: this.client.commonCurrencyCode(coin),
      total: walletBalance,
    }));
  }

  override async position({ id }: MarketInterface): Promise<{ qty: string; entryPrice: string }> {
    const { rows } = await this.#page(
      "privateGetV5PositionList",
      { symbol: id },
      z.object({ positionIdx: amount, side: z.string(), size: amountOrZero, avgPrice: amountOrZero }),
    );
    if (rows.some(({ positionIdx }) => positionIdx !== "0"))
      throw new UserError(`${id}: expected one-way mode, found hedge mode`);
    const { side: direction, size = "0", avgPrice = "0" } = rows.at(0) ?? {};
    return { qty: direction === "Sell" ? negated(size) : size, entryPrice: avgPrice };
  }

  override async funding({ id }: MarketInterface, sinceMs: number): Promise<Omit<FundingPayment, "symbol">[]> {
    const rows = await this.#executions({ symbol: id, execType: "Funding" }, { sinceMs });
    return rows.map(({ execFee, execTime }) => ({ amount: negated(execFee), timeMs: Number(execTime) }));
  }

  get #category(): string {
    return this.venue.options.kind === "spot" ? "spot" : "linear";
  }

  async #executions(params: Params, of: FillQuery): Promise<Execution[]> {
    const parts =
      "orderId" in of
        ? [of]
        : periodsOf({ ...of, nowMs: this.venue.nowMs(), days: 7 }).map(([startTime, endTime]) => ({
            startTime,
            endTime,
          }));
    const pages: Execution[][] = [];
    for (const part of parts)
      pages.push(
        await allPages((cursor) =>
          this.#page("privateGetV5ExecutionList", { ...params, ...part, limit: 100, cursor }, executionRow),
        ),
      );
    return pages.flat();
  }

  async #page<Row>(
    method: string,
    params: Params,
    row: z.ZodType<Row>,
  ): Promise<{ rows: Row[]; next: string | undefined }> {
    const { result } = await this.ask(
      method,
      { category: this.#category, ...params },
      z.object({ result: z.object({ list: z.array(row), nextPageCursor: z.string().nullish() }) }),
    );
    return { rows: result.list, next: result.nextPageCursor ?? undefined };
  }

  #fillOf(row: Execution): FillRow {
    const { base, quote, spot } = this.client.safeMarket(row.symbol, undefined, undefined, this.venue.options.kind);
    // A spot fee is taken from the asset received, and a rebate is paid in the other one.
    const isInBase = spot === true && (row.side === "buy") !== row.execFee.startsWith("-");
    return {
      fillId: row.execId,
      orderId: row.orderId,
      clientOrderId: row.orderLinkId,
      side: row.side,
      price: row.execPrice,
      qty: row.execQty,
      fee: row.execFee,
      feeAsset: row.feeCurrency === "" ? (isInBase ? base : quote) : row.feeCurrency,
      isMaker: row.isMaker,
      timeMs: Number(row.execTime),
    };
  }
}

const ids = { orderId: z.string(), orderLinkId: z.string(), side };

const orderRow = z
  .object({ ...ids, price: amountOrZero, qty: amount, cumExecQty: amountOrZero, orderStatus: z.string() })
  .transform(({ orderLinkId, cumExecQty, orderStatus, ...rest }): OrderRow => ({
    ...rest,
    clientOrderId: orderLinkId,
    filledQty: cumExecQty,
    status: ENDS[orderStatus] ?? "open",
  }));

const executionRow = z.object({
  ...ids,
  symbol: z.string(),
  execId: z.string(),
  execType: z.string(),
  execPrice: amount,
  execQty: amount,
  execFee: amount,
  feeCurrency: z.string().default(""),
  isMaker: z.boolean(),
  execTime: amount,
});
type Execution = z.infer<typeof executionRow>;
