import { expect, test } from "vitest";
import type { z } from "zod";
import { readFundingRates } from "./candles.ts";
import type { BinanceRest, RestRequest } from "./rest.ts";
import { UsdmConnector } from "./usdm-connector.ts";

/** A connector whose requests get these answers, by path. Any other finds nothing. */
function connectorWith(answers: Readonly<Record<string, unknown>>): UsdmConnector {
  const send = ({ path }: { path: string }, shape: z.ZodType): Promise<unknown> =>
    Promise.resolve(shape.parse(answers[path]));
  return connectorAt({ send } as unknown as BinanceRest);
}

function connectorAt(rest: BinanceRest): UsdmConnector {
  return new UsdmConnector({
    movesOrders: true,
    orderSocket: undefined,
    rest,
    symbols: ["MUUSDT"],
    userStream: "",
    wallet: undefined,
  });
}

test.each([
  ["autoclose-1596107620040000020", "ETHUSDT", "liquidation"],
  ["adl_autoclose", "ETHUSDT", "deleveraging"],
  ["settlement_autoclose-1", "ETHUSDT", "delisting"],
  ["settlement_autoclose-1", "ETHUSDT_270326", "expiry"],
  ["web_autoclose-1", "ETHUSDT", undefined],
])("the order %s in %s is %s", (clientOrderId, symbol, closing) => {
  expect(connectorWith({}).closingOf({ symbol, clientOrderId })).toBe(closing);
});

test("an order that only the list of forced orders shows is found by its number", async () => {
  const ids = { symbol: "ETHUSDT", orderId: 7, clientOrderId: "adl_autoclose" };
  const forced = { ...ids, side: "SELL", price: "3000", origQty: "1", executedQty: "1", status: "FILLED" };
  const connector = connectorWith({ forceOrders: [forced] });
  expect(await connector.order({ symbol: "ETHUSDT", orderId: "7" })).toMatchObject({ clientOrderId: "adl_autoclose" });
  expect(await connector.order({ symbol: "ETHUSDT", orderId: "8" })).toBeUndefined();
});

type Row = Readonly<Record<string, string | number>>;

/** Lists the first rows that fit a request, oldest first. A request that it gets twice fails the test. */
function listing(rows: readonly Row[], { timeField = "time", ignoresStart = false } = {}): BinanceRest {
  const asked = new Set<string>();
  const send = ({ query = {} }: RestRequest, shape: z.ZodType): Promise<unknown> => {
    expect(query).not.toHaveProperty("page");
    expect(asked).not.toContain(JSON.stringify(query));
    asked.add(JSON.stringify(query));
    const fits = (row: Row): boolean =>
      (ignoresStart || Number(row[timeField]) >= Number(query["startTime"])) &&
      Number(row[timeField]) <= Number(query["endTime"] ?? Infinity) &&
      ["symbol", "incomeType"].every((name) => row[name] === (query[name] ?? row[name]));
    return Promise.resolve(shape.parse(rows.filter(fits).slice(0, Number(query["limit"]))));
  };
  return { send, budget: { nowMs: 10_000 } } as unknown as BinanceRest;
}

const income = (incomeType: string, tranId: number, time: number, symbol = "MUUSDT", asset = "USDT"): Row => ({
  symbol,
  incomeType,
  tranId,
  time,
  asset,
  income: `-${tranId}`,
});
const many = (count: number, rowOf: (place: number) => Row): Row[] =>
  Array.from({ length: count }, (_, at) => rowOf(at));
const FUNDINGS = many(1_080, (at) => income("FUNDING_FEE", at, 1 + Math.floor(at / 60), `C${at % 60}USDT`));

test("income is paged by time, and rows that two pages share count once", async () => {
  const payments = await connectorAt(listing(FUNDINGS)).funding(0);
  expect(payments.map(({ amount }) => amount)).toEqual(FUNDINGS.map((row) => row["income"]));
});

test.each([
  ["other contracts", "FUNDING_FEE", "BTCUSDT", "A_NAME_OF_TOMORROW"],
  ["its own fills", "COMMISSION", "MUUSDT", "SPECIAL_FUNDING_FEE"],
])("a desk's income is found behind a page of %s at the same time", async (_, crowd, symbol, kind) => {
  const rows = [...many(1_100, (at) => income(crowd, at, 5, symbol)), income(kind, 1, 5), income(kind, 2, 6)];
  expect(await connectorAt(listing(rows)).otherIncome(0)).toMatchObject([{ amount: "-1" }, { amount: "-2" }]);
});

test("each row of income is a fill's, funding, other income or a movement", async () => {
  const rows = [
    ...["COMMISSION", "REALIZED_PNL", "FUNDING_FEE"].map((kind) => income(kind, 1, 1)),
    ...["SPECIAL_FUNDING_FEE", "A_NAME_OF_TOMORROW"].map((kind) => income(kind, 2, 1)),
    ...["INTERNAL_TRANSFER", "INSURANCE_CLEAR"].map((kind) => income(kind, 3, 1)),
    income("SPECIAL_FUNDING_FEE", 3, 1, "BTCUSDT"),
    income("COMMISSION_REBATE", 3, 1, "MUUSDT", "BNB"),
  ];
  const amountsOf = async (list: "funding" | "otherIncome" | "movements"): Promise<string> =>
    (await connectorAt(listing(rows))[list](0)).map(({ amount }) => amount).join(" ");
  expect(await amountsOf("funding")).toBe("-1");
  expect(await amountsOf("otherIncome")).toBe("-2 -2");
  expect(await amountsOf("movements")).toBe("-3 -3 -3 -3");
});

test("a dividend's rate is read also where a page ends with the regular one of its time", async () => {
  const rate = (fundingTime: number, rateType: string): Row => ({ symbol: "X", fundingTime, fundingRate: 1, rateType });
  const rows = [...many(1_000, (at) => rate(at, "Regular")), rate(999, "Special")];
  expect(await readFundingRates(listing(rows, { timeField: "fundingTime" }), "X", 0, 2_000)).toHaveLength(1_001);
  const repeating = listing(rows, { timeField: "fundingTime", ignoresStart: true });
  await expect(readFundingRates(repeating, "X", 0, 2_000)).rejects.toThrow("incomplete");
});

test("a page of income or fills that is repeated ends the read with an error", async () => {
  await expect(connectorAt(listing(FUNDINGS, { ignoresStart: true })).funding(0)).rejects.toThrow("incomplete");
  const fill = { symbol: "MUUSDT", orderId: 1, side: "BUY", price: "1", qty: "1", maker: false, buyer: true, time: 1 };
  const fills = many(1_000, (id) => ({ ...fill, id, commission: "0", commissionAsset: "USDT" }) as unknown as Row);
  const fillsRead = connectorAt(listing(fills, { ignoresStart: true })).fills("MUUSDT", { sinceMs: 0 });
  await expect(fillsRead).rejects.toThrow("incomplete");
});
