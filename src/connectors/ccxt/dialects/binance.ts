import type { Exchange as Client, MarketInterface } from "ccxt";
import { z } from "zod";
import { exchangeInfoAnswer, restrictionsAnswer } from "../../binance/client/answers.ts";
import { accountRights, forbiddenOnSpot, permissionSetsField } from "../../binance/client/permissions.ts";
import type { ExchangeOrderRequest } from "../../connector.ts";
import type { KeyFacts } from "../account.ts";
import { Account } from "../account.ts";
import type { Dialect, Params } from "../dialect.ts";
import { cannotTrade } from "../key-permissions.ts";

const RECV_WINDOW_MS = 5_000;
const WINDOW_MS = 10_000;
/** The limit on which ccxt bases its costs. */
const WEIGHT_PER_MINUTE = 6_000;

/** `binance-ccxt`: Binance spot the way that the other exchanges are reached, which `tradeswarm exchange` can exercise. */
export function binanceDialect(): Dialect {
  const limits: Record<string, number> = { "REQUEST_WEIGHT 1 MINUTE": WEIGHT_PER_MINUTE, "ORDERS 10 SECOND": 50 };
  const updateIds = new Map<unknown, number>();
  return {
    prepare(client) {
      refuseOldBooks(client, updateIds);
      const request = client.fetch2.bind(client);
      client.fetch2 = async (...args): Promise<unknown> => {
        const answer: unknown = await request(...args);
        for (const each of args[0] === "exchangeInfo" ? exchangeInfoAnswer.parse(answer).rateLimits : [])
          limits[`${each.rateLimitType} ${each.intervalNum} ${each.interval}`] = each.limit;
        return answer;
      };
      Object.assign(client.options, {
        fetchMarkets: { types: ["spot"] },
        fetchCurrencies: false,
        fetchMargins: false,
        recvWindow: RECV_WINDOW_MS,
      });
      // ccxt recognizes the spot stream by this word, which another address lacks.
      const { ws } = client.urls.api as unknown as { ws: { spot: string } };
      if (!ws.spot.includes("/stream")) ws.spot = ws.spot.replace(/\/ws$/, "/stream/ws");
    },
    outcome: ({ status, text }) => (status < 400 || /"code":\s*-100[0167]\b/.test(text) ? "unknown" : "refused"),
    windowMs: WINDOW_MS,
    ordersMax: () => limits["ORDERS 10 SECOND"],
    bucket: (path, method) => (path === "order" && method === "POST" ? "orders" : ""),
    costMs: (bucket, usualMs) =>
      bucket === "orders"
        ? WINDOW_MS / limits["ORDERS 10 SECOND"]
        : (usualMs * WEIGHT_PER_MINUTE) / limits["REQUEST_WEIGHT 1 MINUTE"],
    usage: (headers, nowMs) => ({
      share: Number(headers.get("x-mbx-used-weight-1m")) / limits["REQUEST_WEIGHT 1 MINUTE"],
      forMs: 60_000 - (nowMs % 60_000),
    }),
    tradeIds: () => 1,
  };
}

/** ccxt accepts a snapshot that is older than the stream, and drops the changes that do not fit it. */
function refuseOldBooks(client: Client, updateIds: Map<unknown, number>): void {
  const [handle, watch] = [client.handleMessage.bind(client), client.watchOrderBook.bind(client)];
  client.handleMessage = (socket: unknown, frame: Params) => {
    if (frame["e"] === "depthUpdate") updateIds.set(frame["s"], Number(frame["u"]));
    handle(socket, frame);
  };
  client.watchOrderBook = async (symbol, depth) => {
    const book = await watch(symbol, depth);
    const expected = updateIds.get(client.marketId(symbol)) ?? 0;
    if (Number(book.nonce) < expected) throw new Error(`expected a book as of update ${expected}, found ${book.nonce}`);
    return book;
  };
}

export class BinanceAccount extends Account {
  override readonly arrivalMs = RECV_WINDOW_MS + 10_000;
  override readonly refusesLateOrders = true;

  override async key(): Promise<KeyFacts> {
    if (this.venue.options.spec.testnet === true) return super.key();
    const { uid } = await this.ask("privateGetAccount", {}, z.object({ uid: z.number() }));
    const rights = await this.ask(
      "sapiGetAccountApiRestrictions",
      {},
      z.looseObject({ enableSpotAndMarginTrading: z.boolean() }),
    );
    return {
      account: String(uid),
      withdrawalRights: restrictionsAnswer.parse(rights),
      forbidden: cannotTrade(rights.enableSpotAndMarginTrading ? undefined : "enableSpotAndMarginTrading"),
    };
  }

  override async forbiddenAmong(markets: readonly MarketInterface[]): Promise<string[]> {
    const symbols = markets.map(({ id = "", info }) => ({
      symbol: id,
      permissionSets: permissionSetsField.parse((info as Params)["permissionSets"]),
    }));
    return forbiddenOnSpot(await this.ask("privateGetAccount", {}, z.object(accountRights)), symbols);
  }

  override orderParams(order: ExchangeOrderRequest): Params {
    return {
      ...super.orderParams(order),
      ...(order.cancelsOwn && { selfTradePreventionMode: "EXPIRE_MAKER" }),
      ...(order.sparesOwn && { selfTradePreventionMode: "EXPIRE_TAKER" }),
    };
  }
}
