import { onTestFinished } from "vitest";
import { LOCAL_KEYS } from "../../src/connectors/local.ts";
import { sum } from "../../src/core/statistics/descriptive.ts";
import { type Body, type TestAccount, TestExchange } from "../../src/testing/test-exchange.ts";

export const SYMBOL = "ETHUSDT";
const LOT = 0.001;
export const SPOT = { api: "/api/v3", fills: "myTrades" };
export const USDM = { api: "/fapi/v1", fills: "userTrades" };

/** By the exchange's list of fills, less the fees that it took in the coin. */
export async function heldLots(exchange: TestExchange, { api, fills }: typeof SPOT): Promise<number> {
  const rows = await ask(exchange.account(), `GET ${api}/${fills}`, {});
  const changes = rows.map(({ isBuyer, buyer, qty, commission, commissionAsset }) => {
    const sign = (isBuyer ?? buyer) === true ? 1 : -1;
    return sign * Number(qty) - (commissionAsset === "ETH" ? Number(commission) : 0);
  });
  return sum(changes) / LOT;
}

export async function ask(account: TestAccount, route: string, fields: Body): Promise<Body[]> {
  const answer = await account.request(route, { symbol: SYMBOL, ...fields, recvWindow: 60_000 });
  if (!answer.ok) throw new Error(`${route}: ${await answer.text()}`);
  return (await answer.json()) as Body[];
}

/** A local exchange with one dealer, whose quotes stand still. Its made-up past has paid funding to shorts. */
export async function openExchange(product: typeof SPOT, coins: Record<string, string> = {}): Promise<TestExchange> {
  const instruments = [
    { symbol: SYMBOL, base: "ETH", quote: "USDT", referencePrice: 3_000, tick: 0.01, lot: LOT, minNotional: 5 },
  ];
  const terms = { madeUpPast: true, makerBps: 10, takerBps: 10 };
  const scenario = {
    version: 1,
    name: "still",
    start: "00:00",
    duration: "24h",
    network: { kind: "constant", delay: "1ms" },
    exchange: {
      spot: { venue: "SPOT", ...terms, balances: { USDT: 1e6, ETH: 100 } },
      usdm: { venue: "USDM", ...terms, balances: { USDT: 1e6 } },
    },
    venues: ["SPOT", "USDM"].map((name) => ({ name, instruments })),
  };
  const exchange = await TestExchange.start({
    limits: 100,
    holds: { USDT: "10000", ...coins },
    edit: () => JSON.stringify(scenario),
  });
  onTestFinished(() => exchange.close());
  exchange.server.keys.accept("default", LOCAL_KEYS);
  for (const { api } of [SPOT, USDM])
    for (const [side, price] of Object.entries({ BUY: "3000.00", SELL: "3000.01" }))
      await ask(exchange.account("dealer"), `POST ${api}/order`, {
        side,
        price,
        quantity: 30,
        type: "LIMIT",
        timeInForce: "GTC",
      });
  // Bars need trades. Those of an outage are refused.
  const customer = exchange.account("customer");
  const sale = { side: "SELL", quantity: 0.002, type: "MARKET" };
  const pulse = setInterval(() => void ask(customer, `POST ${product.api}/order`, sale).catch(() => undefined), 300);
  onTestFinished(() => clearInterval(pulse));
  return exchange;
}
