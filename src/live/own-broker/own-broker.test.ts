import { writeFileSync } from "node:fs";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { HOUR_MS } from "../../core/bar-interval.ts";
import { decimalGrid } from "../../core/decimal.ts";
import { UserError } from "../../core/errors.ts";
import { brokerNameOf, whyNoBrokerFile } from "../../model/broker-name.ts";
import { PlayedBroker } from "../../testing/desk/played-broker.ts";
import { parseScenario } from "../../world/scenario/parse.ts";
import { openOwnBroker } from "./open-own-broker.ts";

const BUY = {
  symbol: "ACME",
  clientOrderId: "a1",
  side: "buy",
  qty: "5",
  price: "101.00",
  timeInForce: "GTC",
  cancelsOwn: false,
} as const;
const RESTING = { ...BUY, price: "99.00" };
const ALL = { sinceMs: 0 };

async function connected(broker = new PlayedBroker()) {
  const exchange = await openOwnBroker(broker.spec);
  const connector = exchange.connector({ key: "", secret: "" });
  onTestFinished(() => connector.close());
  const heard: string[] = [];
  await connector.listen({
    onOrder: () => undefined,
    onFill: () => undefined,
    onLost: (reason) => heard.push(`lost: ${reason}`),
    onDoubt: (text) => heard.push(`doubt: ${text}`),
  });
  return { broker, exchange, connector, heard };
}

async function failureOf(work: Promise<unknown>) {
  const error = await work.then(
    () => new Error("it has not failed"),
    (failure: unknown) => failure as Error,
  );
  return error instanceof UserError ? error.describe() : error.message;
}

function fakeTime() {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
}

test("a fee's coin is priced where the broker lists it, in any usual spelling", async () => {
  const { broker, connector } = await connected();
  broker.methods.instrument = (symbol) => {
    if (symbol === "BNBUSD") throw new Error("404");
    return symbol === "BNB-USD" ? { currency: "USD", base: "BNB", tick: 0.01, lot: 1 } : undefined;
  };
  expect(await connector.feePrices?.(["BNB/USD", "KCS/USD"])).toEqual(new Map([["BNB/USD", "99.99"]]));
});

test("a refusal's words are cut before anything reads them", async () => {
  const { broker, connector } = await connected();
  broker.methods.submit = () => ({ refused: "no ".repeat(1e5) });
  expect((await failureOf(connector.submit(BUY))).length).toBeLessThan(10_100);
});

describe("loading", () => {
  test("names every missing method, and a misspelt one", async () => {
    const broker = new PlayedBroker();
    Reflect.deleteProperty(broker.methods, "fills");
    Object.assign(broker.methods, { cancel: 1, candels: () => [], pollMs: 1, timeInForce: ["DAY"] });
    const text = await failureOf(openOwnBroker(broker.spec));
    for (const part of [
      "played.mjs",
      "fills: this method is missing",
      "cancel: expected a method",
      "did you mean candles",
      "pollMs: expected",
      "timeInForce: expected",
    ])
      expect(text).toContain(part);
  });

  test.each([
    ["export const broker = {};", "expected a broker as default export"],
    ["export default () => {};", "to return the broker's methods, found undefined"],
    ["export default () => {", "its import threw SyntaxError"],
    [
      "export default () => {\n  throw new Error('no login');\n};",
      "its default export threw Error: no login, at line 2",
    ],
  ])("%j is refused", async (source, message) => {
    const broker = new PlayedBroker();
    writeFileSync(broker.file, source);
    expect(await failureOf(openOwnBroker(broker.spec))).toContain(message);
  });

  test("a testnet, and an address that the file does not read, are refused", async () => {
    const broker = new PlayedBroker();
    const address = "http://127.0.0.1:1/";
    expect(await failureOf(openOwnBroker({ ...broker.spec, testnet: true }))).toContain("has no testnet");
    expect(await failureOf(openOwnBroker({ ...broker.spec, address }))).toContain("would ignore");
    let seen: string | undefined;
    broker.onOpen = (settings) => (seen = settings.address);
    await openOwnBroker({ ...broker.spec, address });
    expect(seen).toBe("http://127.0.0.1:1");
  });

  test("a secret is named if it is missing, and hidden in messages", async () => {
    const broker = new PlayedBroker();
    broker.onOpen = ({ secret }) => void secret("TOKEN");
    vi.stubEnv("TRADESWARM_KEY_FILE", `${broker.folder}/keys`);
    expect(await failureOf(openOwnBroker(broker.spec))).toContain("PLAYED_TOKEN is not set");
    vi.stubEnv("PLAYED_TOKEN", "s3cr3t-token");
    const { connector } = await connected(broker);
    broker.methods.account = () => Promise.reject(new Error("401 for s3cr3t-token"));
    expect(await failureOf(connector.holdings())).toBe("played.mjs: account() threw Error: 401 for [secret]");
  });

  test("a file's name gives the exchange's, unless a built-in one has it", () => {
    expect(brokerNameOf("../brokers/My_Bank.mts")).toBe("my-bank");
    for (const file of ["localbank.ts", "kraken.ts", "binance"]) expect(whyNoBrokerFile(file)).toBeUndefined();
    for (const file of ["./local.ts", "Binance.js", "fix.ts", "x-perp.ts", "1.ts", "b.py", "./broker"])
      expect(whyNoBrokerFile(file)).toContain("expected");
  });

  test("a scenario is refused what no broker's file can do", () => {
    const scenario = (desk: string) =>
      parseScenario(
        `{ version: 1, name: a, venues: [{ name: X, exchange: ./Bank.ts, instruments: [{ symbol: A }] }], agents: [{ name: a, file: a.ts, desk: dx }], desks: [{ name: dx, ${desk} }] }`,
        "a.yaml",
      );
    expect(scenario("stops: desk").venues[0]).toMatchObject({ exchange: "bank", brokerFile: "./Bank.ts" });
    expect(() => scenario("stops: exchange, deadManSwitch: always")).toThrow("2 problems");
  });
});

describe("orders", () => {
  test("an order is sent as it was asked for, and its fill is read", async () => {
    const { broker, connector, heard } = await connected();
    expect(await connector.submit(BUY)).toMatchObject({ orderId: "1", status: "filled", filledQty: "5" });
    expect(await connector.fills("ACME", { orderId: "1" })).toMatchObject([
      { fillId: "1", clientOrderId: "a1", qty: "5", price: "100.01", fee: "1", feeAsset: "USD" },
    ]);
    expect([broker.orders.length, heard]).toEqual([1, []]);
  });

  test("only a refusal in so many words counts as one", async () => {
    const { broker, connector, heard } = await connected();
    await expect(connector.submit({ ...BUY, side: "sell" })).rejects.toMatchObject({
      outcome: "refused",
      message: "played.mjs: not enough shares",
    });
    expect(heard).toEqual([]);
    broker.methods.submit = () => Promise.reject(new Error("500"));
    await expect(connector.submit(BUY)).rejects.toMatchObject({ outcome: "unknown" });
    expect(heard).toEqual(["lost: played.mjs: submit() threw Error: 500"]);
  });

  test("a call that hangs is named after ten seconds, and its signal aborts", async () => {
    const { broker, connector, heard } = await connected();
    fakeTime();
    let given: AbortSignal | undefined;
    broker.methods.submit = (_order, signal) => new Promise<void>(() => (given = signal));
    const sent = connector.submit(BUY).catch((error: unknown) => error);
    await vi.advanceTimersByTimeAsync(10_000);
    expect(await sent).toMatchObject({ outcome: "unknown" });
    expect([given?.aborted, heard]).toEqual([true, ["lost: played.mjs: submit() gave no answer in 10 s"]]);
  });

  test("nothing is sent once another process has the desk", async () => {
    const broker = new PlayedBroker();
    const connector = (await openOwnBroker({ ...broker.spec, maySend: () => false })).connector({
      key: "",
      secret: "",
    });
    await expect(connector.submit(BUY)).rejects.toMatchObject({ outcome: "refused" });
    expect(broker.orders).toEqual([]);
  });

  test("a cancel that comes too late is no fault, and one that fails is", async () => {
    const { broker, connector, heard } = await connected();
    await connector.submit(RESTING);
    broker.moveTo(98);
    expect([(await connector.cancel({ ...RESTING, orderId: "1" }))?.status, heard]).toEqual(["filled", []]);
    await connector.submit({ ...RESTING, clientOrderId: "a2", price: "90.00" });
    broker.methods.cancel = () => Promise.reject(new Error("503"));
    expect(await failureOf(connector.cancel({ symbol: "ACME", clientOrderId: "a2" }))).toContain("cancel() threw");
  });

  test("a cancel that stays pending is repeated less and less often, and its order is read once a poll", async () => {
    const { broker, connector } = await connected();
    await connector.submit(RESTING);
    await connector.close();
    fakeTime();
    const { methods } = broker;
    const calls = [
      vi.spyOn(methods, "cancel").mockReturnValue(undefined),
      vi.spyOn(methods, "openOrders"),
      vi.spyOn(methods, "order"),
    ];
    for (let ms = 0; ms < 1_000; ms += 10) {
      for (const order of await connector.openOrders("ACME")) await connector.cancel(order);
      expect((await connector.order(RESTING))?.status).toBe("open");
      vi.advanceTimersByTime(10);
    }
    expect(calls.map(({ mock }) => mock.calls.length)).toEqual([5, 20, 1]);
    broker.orders[0].status = "canceled";
    vi.advanceTimersByTime(50);
    expect([await connector.openOrders("ACME"), (await connector.order(RESTING))?.status]).toEqual([[], "canceled"]);
  });

  test("what the broker lacks is imitated or refused", async () => {
    const { broker, connector } = await connected();
    await expect(connector.submit({ ...BUY, timeInForce: "FOK" })).rejects.toMatchObject({ reason: "invalidFlags" });
    await expect(connector.submit({ ...BUY, price: "100.01", timeInForce: "postOnly" })).rejects.toMatchObject({
      reason: "postOnlyWouldTrade",
    });
    await connector.submit({ ...BUY, price: "100.00", timeInForce: "postOnly" });
    await connector.submit({ ...RESTING, clientOrderId: "a2", timeInForce: "IOC" });
    await connector.close();
    expect(broker.orders.map(({ status }) => status)).toEqual(["open", "canceled"]);
  });

  test("only a time in force that the broker lists reaches it", async () => {
    const broker = new PlayedBroker();
    const given: string[] = [];
    Object.assign(broker.methods, {
      timeInForce: ["IOC"],
      submit: ({ timeInForce }: typeof BUY) => void given.push(timeInForce),
    });
    const { connector } = await connected(broker);
    for (const timeInForce of ["IOC", "postOnly"] as const) await connector.submit({ ...RESTING, timeInForce });
    expect(given).toEqual(["IOC", "GTC"]);
  });

  test("an exit first cancels the desk's own orders that it would meet, and no others", async () => {
    const { broker, connector } = await connected();
    connector.keepIn?.({
      originMs: 0,
      read: () => new Map(),
      write: () => Promise.resolve(),
      isOurs: (id) => id.startsWith("a"),
      settledMs: () => 0,
    });
    broker.balances.ACME = 5;
    for (const [clientOrderId, price] of [
      ["a1", "99.00"],
      ["a2", "90.00"],
      ["other", "99.00"],
    ])
      await connector.submit({ ...BUY, clientOrderId, price });
    await connector.submit({ ...BUY, clientOrderId: "a3", side: "sell", price: "98.00", cancelsOwn: true });
    expect(broker.orders.map(({ status }) => status)).toEqual(["canceled", "open", "open", "filled"]);
  });

  test.each([
    [{ side: "sell" }, "was sent to buy 5, and is reported to sell 5"],
    [{ filledQty: 6 }, "with 6 of 5 filled"],
    [{ status: "filled" }, "is filled, with 0 of 5 filled"],
    [{ status: "new" }, "status: expected open, filled, canceled, expired or rejected, found 'new'"],
    [{ clientOrderId: "a9" }, 'was asked for a1, and returned "a9"'],
  ])("an order reported with %j is named", async (change, message) => {
    const { broker, connector } = await connected();
    await connector.submit(RESTING);
    broker.methods.order = () => ({ ...broker.orders[0], ...(change as object) });
    expect(await failureOf(connector.order(BUY))).toContain(message);
  });

  test("an order that the file has sent twice is named", async () => {
    const { broker, connector } = await connected();
    broker.methods.submit = (order) => broker.take(order) ?? broker.take(order);
    await connector.submit(RESTING);
    expect(await failureOf(connector.openOrders("ACME"))).toContain("submit() must not repeat");
  });
});

describe("fills", () => {
  test.each([
    [{ qty: 50 }, "is larger than its order of 5"],
    [{ qty: 2.5 }, "is no multiple of the lot"],
    [{ qty: -5 }, "[0].qty: expected a number above 0, found -5"],
    [{ price: 101.01 }, "is worse than its order's limit of 101"],
    [{ price: 1.0001 }, "is far from its order's limit"],
    [{ price: NaN }, "[0].price: expected a number above 0, found NaN"],
    [{ fee: undefined }, "[0].fee: expected a number, found undefined"],
    [{ side: "sell" }, "belongs to an order to buy"],
    [{ clientOrderId: "" }, "has other ids than its order"],
    [{ orderId: 7 }, "has other ids than its order"],
    [{ timeMs: 1_800_000_000 }, "expected milliseconds since 1970"],
    [{ timeMs: Date.now() + HOUR_MS }, "lies in the future"],
    [{ timeMs: Date.now() - HOUR_MS }, "is older than its order"],
  ])("one with %j is named, ends the session, and is not passed on", async (change, message) => {
    const { broker, connector, heard } = await connected();
    broker.methods.fills = () => broker.trades.map((fill) => ({ ...fill, ...(change as object) }));
    await connector.submit(BUY);
    expect(await failureOf(connector.fills("ACME", ALL))).toContain(message);
    expect(heard.at(-1)).toMatch(/^lost: played\.mjs: /);
    expect(heard[0]).toMatch(/^doubt: played\.mjs: /);
  });

  test.each([
    [5, "passes"],
    [100, "has a fee far above"],
  ])("a fee of %d where 1 is stated %s", async (fee, outcome) => {
    const broker = new PlayedBroker();
    broker.methods.instrument = () => ({ currency: "USD", tick: 0.01, lot: 1, fees: { minimum: 1 } });
    broker.methods.fills = () => broker.trades.map((fill) => ({ ...fill, fee }));
    const { connector } = await connected(broker);
    await connector.submit(BUY);
    expect(await connector.fills("ACME", ALL).then(() => "passes", String)).toContain(outcome);
  });

  test("a repeated fill counts once, and one that changes its amounts or its id is named", async () => {
    const { broker, connector } = await connected();
    await connector.submit(BUY);
    broker.methods.fills = () => [...broker.trades, ...broker.trades];
    expect(await connector.fills("ACME", ALL)).toHaveLength(1);
    broker.methods.fills = () => [{ ...broker.trades[0], price: 100 }];
    expect(await failureOf(connector.fills("ACME", ALL))).toMatch(/was "buy 5 at 100\.01.*is also "buy 5 at 100,/);
    broker.methods.fills = () => [{ ...broker.trades[0], fillId: "other" }];
    expect(await failureOf(connector.fills("ACME", ALL))).toContain("add up to 10, but it has filled 5 of 5");
  });

  test("a fill waits for its open order to show it, but not for ever", async () => {
    const { broker, connector } = await connected();
    fakeTime();
    await connector.submit(RESTING);
    broker.fill(broker.orders[0], 2, 99);
    broker.orders[0].filledQty = 0;
    expect(await connector.fills("ACME", ALL)).toEqual([]);
    broker.orders[0].filledQty = 2;
    expect(await connector.fills("ACME", ALL)).toHaveLength(1);
    broker.trades.push({ ...broker.trades[0], fillId: "again" });
    expect(await connector.fills("ACME", ALL)).toHaveLength(1);
    vi.advanceTimersByTime(10_000);
    expect(await failureOf(connector.fills("ACME", ALL))).toContain("add up to 4, but it has filled 2 of 5");
  });

  test("an order whose fills are never listed is named", async () => {
    const { broker, connector } = await connected();
    fakeTime();
    broker.methods.fills = () => [];
    await connector.submit(BUY);
    expect(await connector.fills("ACME", { orderId: "1" })).toEqual([]);
    vi.advanceTimersByTime(10_000);
    expect(await failureOf(connector.fills("ACME", { orderId: "1" }))).toContain("has filled 5, but fills() lists 0");
  });

  test("one order's impossible fill does not hold back another's, and trades by hand are not judged", async () => {
    const { broker, connector } = await connected();
    await connector.submit(BUY);
    await connector.submit({ ...BUY, clientOrderId: "a2" });
    broker.trades.push({ ...broker.trades[0], fillId: "hand", orderId: "h", clientOrderId: "", qty: 0.5 });
    expect(await connector.fills("ACME", ALL)).toHaveLength(3);
    broker.trades[0] = { ...broker.trades[0], qty: 9 };
    expect(await connector.fills("ACME", { orderId: "2" })).toHaveLength(1);
  });

  test.each([
    ["buy", 100.0137, "100.01", "1.0185"],
    ["buy", 100.0063, "100.01", "0.9815"],
    ["sell", 100.0137, "100.01", "0.9815"],
    ["buy", 100.1 + 0.2, "100.3", "1"],
  ] as const)("to %s 5 at %d costs exactly that", async (side, price, booked, fee) => {
    const { broker, connector } = await connected();
    Object.assign(broker, { bid: price, ask: price });
    broker.balances.ACME = 5;
    await connector.submit({ ...BUY, side, price: side === "buy" ? "101" : "99" });
    expect(await connector.fills("ACME", ALL)).toMatchObject([{ price: booked, fee }]);
  });

  test("the fills of an order from long before a restart are found", async () => {
    const { broker, connector } = await connected();
    broker.take(BUY);
    broker.trades[0] = { ...broker.trades[0], timeMs: Date.now() - 2_000 * HOUR_MS };
    await connector.order(BUY);
    expect(await connector.fills("ACME", { orderId: "1" })).toHaveLength(1);
  });
});

describe("market data", () => {
  async function messagesOf(broker: PlayedBroker) {
    const { feed } = await openOwnBroker(broker.spec);
    const text = Promise.withResolvers<string>();
    const quiet = {
      onUp: () => undefined,
      onDown: () => undefined,
      nowMs: () => 0,
      policy: { ageNsMax: 0, silenceNsMax: 0 },
    };
    const [line] = feed.createLines([
      {
        ...feed.providers[0],
        ...quiet,
        symbol: "ACME",
        onText: text.resolve,
        log: (failure) => text.reject(new Error(failure)),
      },
    ]);
    line.open();
    const grids = { market: 0, symbol: "ACME", tick: decimalGrid("0.01"), lot: decimalGrid("1") };
    return feed.read(await text.promise.finally(() => line.end()), grids, { receiveNs: 0, epochNs: 0 });
  }

  test.each([
    [
      { bid: "99.996", ask: 100.001, bidQty: 3, askQty: "4" },
      [{ priceTicks: 9_999, lots: 3 }],
      [{ priceTicks: 10_001, lots: 4 }],
    ],
    [{ bid: 100, ask: 100 }, [{ priceTicks: 9_999 }], [{ priceTicks: 10_000 }]],
    [{ bid: 100, ask: 0 }, [{ priceTicks: 10_000 }], []],
  ])("the quote %j is a book", async (quote, bids, asks) => {
    const broker = new PlayedBroker();
    broker.methods.quote = () => quote;
    expect(await messagesOf(broker)).toMatchObject([{ status: "trading" }, { bids, asks }]);
  });

  test("a crossed quote is named", async () => {
    const broker = Object.assign(new PlayedBroker(), { bid: 101 });
    expect(await failureOf(messagesOf(broker))).toContain("quote(): expected a bid that is not above the ask");
  });

  test.each([
    ["2027-01-05T14:29:00Z", "closed"],
    ["2027-01-05T14:31:00Z", "trading"],
    ["2027-01-05T21:00:30Z", "closed"],
    ["2027-01-09T15:00:00Z", "closed"],
  ])("at %s a share in New York is %s, whatever its quote", async (time, status) => {
    vi.useFakeTimers({ toFake: ["Date"], now: Date.parse(time) });
    onTestFinished(() => void vi.useRealTimers());
    const broker = new PlayedBroker();
    const hours = { calendar: "weekdays", timeZone: "America/New_York", opens: "09:30", breakFrom: "16:00" } as const;
    broker.methods.instrument = () => ({ currency: "USD", tick: 0.01, lot: 1, ...hours });
    expect((await messagesOf(broker))[0]).toMatchObject({ status });
  });

  test.each([
    [{ tickSize: 1 }, "tickSize"],
    [{ opens: "9.30" }, "opens: expected a time of day"],
    [{ timeZone: "New York" }, "timeZone: expected a name"],
    [{ fees: { rate: 0.001 } }, "expected a rate with its unit"],
  ])("an instrument with %j is refused", async (field, message) => {
    const broker = new PlayedBroker();
    broker.methods.instrument = () => ({ currency: "USD", tick: 0.01, lot: 1, ...(field as object) });
    const exchange = await openOwnBroker(broker.spec);
    expect(await failureOf(Promise.resolve(exchange.instruments?.()))).toContain(message);
  });

  test("candles that the broker lacks, or begins at other times, are gathered from shorter ones", async () => {
    const { broker, exchange } = await connected();
    const span = { intervalMs: 2 * HOUR_MS, fromMs: Date.UTC(2020, 0), toMs: Date.UTC(2020, 0) + 4 * HOUR_MS };
    const read = () => Promise.resolve(exchange.candles?.("ACME", span));
    expect(await failureOf(read())).toContain("has no candles of 2h");
    broker.methods.candles = ({ intervalMs, fromMs, toMs }) => {
      const shiftMs = intervalMs === HOUR_MS ? HOUR_MS / 2 : 0;
      const row = (at: number) => ({
        openMs: fromMs + shiftMs + at * intervalMs,
        open: 1,
        high: "3",
        low: 1,
        close: 2,
        volume: 1,
      });
      return intervalMs > HOUR_MS
        ? undefined
        : Array.from({ length: (toMs - fromMs) / intervalMs }, (_, at) => row(at));
    };
    expect(await read()).toEqual(
      [0, 1].map((at) => ({
        openMs: span.fromMs + at * span.intervalMs,
        open: 1,
        high: 3,
        low: 1,
        close: 2,
        volume: 4,
      })),
    );
  });
});
