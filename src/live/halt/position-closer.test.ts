import { syncBuiltinESMExports } from "node:module";
import timers from "node:timers/promises";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";

import { Portfolio } from "../../desk/portfolio/portfolio.ts";
import { Side } from "../../model/side.ts";
import { BTC, FILL, lineWith } from "../../testing/desk/scripted-line.ts";
import type {
  Connector,
  ExchangeFill,
  ExchangeOrder,
  ExchangeOrderRequest,
  InstrumentFilters,
} from "../../connectors/connector.ts";
import { ConnectorError } from "../../connectors/connector.ts";
import { openExchange } from "../../connectors/exchanges.ts";
import { ExchangeMarket } from "../exchange-link/exchange-market.ts";
import { type CloserOptions, PositionCloser } from "./position-closer.ts";

const SPEC = { name: "X", exchange: "binance", address: "http://127.0.0.1:1", instruments: [BTC] };
/** No line connects: the test states the best prices. */
const SILENT_LINE = new Proxy({}, { get: () => () => undefined });
const FEED = { ...(await openExchange(SPEC)).feed, createLines: (lines: unknown[]) => lines.map(() => SILENT_LINE) };
const CONTRACT = { isContract: true, exemptsReduceOnly: true };
const STOP_ID = "alphazz10";
const NO_STOP = ". It has NO STOP at the exchange";
const REFUSED = new ConnectorError("refused", "refused");
const UNANSWERED = new ConnectorError("unknown", "unanswered");

// Pauses take no time, and move the clock.
beforeEach(() => {
  let nowMs = 0;
  vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  vi.spyOn(timers, "setTimeout").mockImplementation((ms = 0) => {
    nowMs += ms;
    if (nowMs > 600_000) return Promise.reject(new Error("it never ends"));
    return timers.setImmediate();
  });
  syncBuiltinESMExports();
});
afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

const qtyOf = (lots: number): string => (lots / 1_000).toFixed(3);

/** An account that a desk has left with a position and its stop, in a market of 60,000 to 60,100. */
class LeftAccount {
  lots = 0;
  fills: ExchangeFill[] = [];
  hasStop = true;
  /** The journal's stops, by how far they lie from 60,000. */
  journaledStops = [{ distance: 6_000, qtyLots: 100 }];
  /** Those that a flatten has put back, and that still rest. */
  stopsPutBack: ExchangeOrder[] = [];
  /** The most that one order gets. */
  depthLots = Infinity;
  forgetsUntradedOrders = false;
  readonly orders = new Map<string, ExchangeOrder>();
  readonly portfolio: Portfolio;
  readonly best = vi
    .spyOn(ExchangeMarket.prototype, "bestTicks")
    .mockImplementation((side) => (side === Side.buy ? 600_000 : 601_000));
  readonly submit = vi.fn<Connector["submit"]>((request) => Promise.resolve(this.execute(request)));
  readonly submitStop = vi.fn<Connector["submit"]>((request) => Promise.resolve(this.rest(request)));
  readonly cancel = vi.fn<() => void>(() => {
    this.hasStop = false;
    for (const stop of this.stopsPutBack.splice(0))
      this.orders.set(stop.clientOrderId, { ...stop, status: "canceled" });
  });
  readonly #sign: number;
  readonly #filters: Partial<InstrumentFilters>;
  readonly #terms;

  constructor(lots: number, filters: Partial<InstrumentFilters> = {}, { isBroker = false } = {}) {
    this.#sign = Math.sign(lots);
    this.#filters = filters;
    this.#terms = lineWith({}, { filters, isBroker }).terms;
    this.portfolio = new Portfolio({ listing: this.#terms.options.listing, subAccounts: ["agent"] });
    this.portfolio.expect({
      clientOrderId: "alpha-0-0",
      market: 0,
      subAccount: 1,
      side: lots > 0 ? Side.buy : Side.sell,
      qtyLots: Math.abs(lots),
    });
    this.trade(lots, "alphazz00");
    this.portfolio.bookFill(this.#terms.fillOf(this.fills[0]));
  }

  /** Trades past the journal. A sale has negative lots. */
  trade(lots: number, clientOrderId = "by hand", fees: Partial<ExchangeFill> = {}): ExchangeOrder {
    const id = `${clientOrderId} ${this.fills.length}`;
    const side = lots > 0 ? "buy" : "sell";
    const qty = qtyOf(Math.abs(lots));
    const fill = { ...FILL, fillId: id, orderId: id, clientOrderId, side, qty, fee: "0", ...fees } as const;
    const order = { ...fill, clientOrderId, filledQty: qty, status: "expired" } as const;
    this.lots += lots;
    this.fills.unshift({ ...fill, timeMs: FILL.timeMs + this.fills.length });
    this.orders.set(clientOrderId, order);
    return order;
  }

  execute({ side, qty, clientOrderId }: ExchangeOrderRequest): ExchangeOrder {
    expect(this.orders.has(clientOrderId), "an id is used once").toBe(false);
    const lots = Math.min(this.depthLots, Math.round(1_000 * Number(qty)));
    return this.trade(side === "buy" ? lots : -lots, clientOrderId);
  }

  rest(request: ExchangeOrderRequest): ExchangeOrder {
    expect(this.orders.has(request.clientOrderId), "an id is used once").toBe(false);
    const stop = { ...request, orderId: request.clientOrderId, filledQty: "0", status: "open", isStop: true } as const;
    this.orders.set(stop.clientOrderId, stop);
    this.stopsPutBack.push(stop);
    return stop;
  }

  close(options: CloserOptions = {}, signal?: AbortSignal): ReturnType<PositionCloser["close"]> {
    const unfinished = this.journaledStops.map(({ distance, qtyLots }, place) => {
      const stop = { triggerTicks: 10 * (60_000 - this.#sign * distance), targetTicks: 700_000 };
      const side = this.#sign > 0 ? Side.sell : Side.buy;
      return { plan: { market: 0, side, qtyLots, stop }, clientOrderId: `alpha-${place + 1}-0` };
    });
    const parts = {
      spec: SPEC,
      feed: FEED,
      terms: this.#terms,
      connector: this.#connector(),
      explain: (error: Error) => error.message,
      journal: {
        portfolio: this.portfolio,
        entries: 1,
        lastPrices: new Map([[0, 600_000]]),
        fillsSinceNs: () => 0,
        orders: { unfinished },
      },
    };
    return new PositionCloser(parts as unknown as ConstructorParameters<typeof PositionCloser>[0], 0, options).close(
      0,
      signal,
    );
  }

  #connector(): Partial<Connector> {
    const stop = { ...FILL, clientOrderId: STOP_ID, filledQty: "0", status: "open", isStop: true } as const;
    return {
      arrivalMs: 2_000,
      forgetsUntradedOrders: this.forgetsUntradedOrders,
      submit: (request) => (request.stop ? this.submitStop(request) : this.submit(request)),
      synchronize: () => Promise.resolve(),
      openOrders: () =>
        Promise.resolve([{ ...stop, clientOrderId: "by hand" }, ...(this.hasStop ? [stop] : []), ...this.stopsPutBack]),
      cancel: () => Promise.resolve(this.cancel()).then(() => stop),
      fills: (_symbol, query) => Promise.resolve("sinceMs" in query ? this.fills : []),
      // An exchange may keep stops apart from other orders.
      order: ({ clientOrderId = "", isStop = false }) => {
        const isResting = clientOrderId === STOP_ID && this.hasStop;
        const order = this.orders.get(clientOrderId) ?? (isResting ? stop : undefined);
        return Promise.resolve(isStop === (clientOrderId === STOP_ID || order?.isStop === true) ? order : undefined);
      },
      holdings: () => {
        const qty = qtyOf(this.lots);
        const positions = [{ symbol: BTC.symbol, qty, entryPrice: "60000" }];
        return Promise.resolve(
          this.#filters.isContract === true
            ? { balances: [], positions }
            : { balances: [{ asset: "BTC", total: qty }] },
        );
      },
    };
  }
}

test.each([
  { factor: 2, priceFactor: 2, closed: "0.000", problem: "a split of 2 for 1: start the desk" },
  { factor: 0.5, priceFactor: 0.5, closed: "0.000", problem: "a split of 1 for 2: start the desk" },
  { factor: 1, priceFactor: 2, closed: "0.100", problem: "" },
  { factor: 2, priceFactor: 1, closed: "0.100", problem: "" },
])("at a broker, $factor times the shares at the price divided by $priceFactor", async (row) => {
  const account = new LeftAccount(100, {}, { isBroker: true });
  // The owner has three times as many.
  const { baseAsset, lotUnits } = account.portfolio.listing.markets[0].listed;
  account.portfolio.balances[0].add(baseAsset, BigInt(300 * lotUnits));
  account.lots = 400 * row.factor;
  account.best.mockReturnValue(600_000 / row.priceFactor);
  const { closed, problem = "" } = await account.close();
  expect([closed, problem]).toEqual([row.closed, row.problem && expect.stringContaining(row.problem)]);
});

describe.each([
  { name: "a long contract", sign: 1, filters: CONTRACT, side: "sell", price: "57000.0" },
  { name: "a short contract", sign: -1, filters: CONTRACT, side: "buy", price: "63105.0" },
  { name: "coins", sign: 1, filters: {}, side: "sell", price: "57000.0" },
])("closing $name", ({ sign, filters, side, price }) => {
  const keepsStop = filters === CONTRACT;
  const warning = keepsStop ? "" : ". Its stop is back at the exchange";
  const open = (more = {}): LeftAccount => new LeftAccount(sign * 100, { ...filters, ...more });
  const result = (closedLots: number, leftLots: number, problem?: string) => ({
    venue: "X",
    symbol: "BTCUSDT",
    closed: qtyOf(sign * closedLots),
    left: qtyOf(sign * leftLots),
    problem,
  });

  test("takes as many orders as the book needs, within 5 %, and leaves no stop and no feed", async () => {
    const end = vi.spyOn(ExchangeMarket.prototype, "end");
    const account = open();
    account.depthLots = 10;
    expect(await account.close()).toEqual(result(100, 0));
    const [[first]] = account.submit.mock.calls;
    expect(first).toMatchObject({ side, price, qty: "0.100", timeInForce: "IOC", cancelsOwn: true });
    expect(first.clientOrderId).toMatch(/^f0zz\w{10}$/);
    expect(first.reduceOnly === true).toBe(keepsStop);
    expect([account.lots, account.hasStop, end.mock.calls.length]).toEqual([0, false, 1]);
  });

  test("stays within a band", async () => {
    const account = open({ band: "400" });
    await account.close();
    expect(account.submit.mock.calls).toMatchObject([[{ price: sign > 0 ? "59800.0" : "60300.0" }]]);
  });

  test("gives up after five misses, with growing pauses", async () => {
    const account = open();
    account.depthLots = 0;
    expect(await account.close()).toEqual(
      result(0, 100, `nobody takes it within 5% and the exchange's band${warning}`),
    );
    expect([account.submit.mock.calls.length, account.hasStop]).toEqual([5, keepsStop]);
    expect(performance.now()).toBeGreaterThanOrEqual(3_750);
  });

  test.each([REFUSED, UNANSWERED])("names why its orders fail: $message", async (error) => {
    const account = open();
    account.submit.mockRejectedValue(error);
    expect(await account.close()).toEqual(result(0, 100, error.message + warning));
    expect(performance.now() > 5 * 2_000, "it waits only for orders that may arrive").toBe(error === UNANSWERED);
  });

  test("finds the order of a lost answer, and sends no second one", async () => {
    const account = open();
    account.submit.mockImplementation((request) => {
      account.execute(request);
      return Promise.reject(UNANSWERED);
    });
    expect([await account.close(), account.lots]).toEqual([result(100, 0), 0]);
  });

  test.each([true, false])("sends no second order while the first is open (listed: %s)", async (isListed) => {
    const account = open();
    account.submit.mockImplementation((request) => {
      const order = { ...request, orderId: "1", filledQty: "0", status: "open" } as const;
      if (isListed) account.orders.set(request.clientOrderId, order);
      return Promise.resolve(order);
    });
    expect((await account.close()).problem).toMatch(/^the fate of order f0\w+ is unknown/);
    expect(account.submit).toHaveBeenCalledOnce();
    expect(account.submitStop).not.toHaveBeenCalled();
  });

  test.each([true, false])(
    "goes on after a lost order only if the exchange forgets untraded ones: %s",
    async (isGone) => {
      const account = open();
      account.forgetsUntradedOrders = isGone;
      account.submit.mockResolvedValueOnce(undefined);
      expect((await account.close()).closed).toBe(qtyOf(isGone ? sign * 100 : 0));
    },
  );

  test("counts again after a refusal, since the owner may have been faster", async () => {
    const account = open();
    account.submit.mockImplementationOnce(() => {
      account.trade(-sign * 30);
      return Promise.reject(REFUSED);
    });
    expect([await account.close(), account.lots]).toEqual([result(70, 0), 0]);
  });

  test.each([
    [{ haltedAs: "BREAK" }, "trading is halted (BREAK)"],
    [{}, "the exchange shows no price to trade at"],
  ])("keeps the stop where it cannot trade: %j", async (more, problem) => {
    const account = open(more);
    account.best.mockReturnValue(0);
    expect([await account.close(), account.hasStop]).toEqual([result(0, 100, problem), true]);
  });

  test("sends no order that breaks a filter", async () => {
    expect(await open({ maxPrice: "1" }).close()).toEqual(
      result(0, 100, `the order would be refused as invalidPrice${keepsStop ? "" : NO_STOP}`),
    );
  });

  test("leaves dust without calling it a problem", async () => {
    expect(await open({ lot: "0.03" }).close()).toEqual(result(90, 10));
  });

  test("trades beside a stop that cannot be canceled only if neither can open a position", async () => {
    const account = open();
    account.cancel.mockReturnValue();
    expect((await account.close()).problem).toBe("its stop cannot be canceled");
    expect(account.lots).toBe(keepsStop ? 0 : 100);
  });

  test.each([true, false])("counts the stop's fills and its own once (listed: %s)", async (isListed) => {
    const account = open();
    account.lots += sign * 500;
    account.depthLots = 40;
    account.trade(-sign * 30, STOP_ID);
    if (!isListed) account.fills = [];
    expect(await account.close()).toEqual(result(70, 0));
    if (!isListed) account.fills = [];
    account.best.mockReturnValue(0);
    expect([await account.close(), account.lots]).toEqual([result(0, 0), sign * 500]);
  });

  test("does not take another order's fill for the stop's unlisted one", async () => {
    const account = open();
    account.trade(-sign * 30, STOP_ID);
    account.fills = [];
    account.trade(sign * 500);
    expect(await account.close()).toEqual(result(70, 0));
  });

  test.each([
    [50, 100],
    [-30, 70],
    [-150, 0],
  ])("after the owner has added %i lots by hand, closes %i", async (lots, closedLots) => {
    const account = open();
    account.trade(sign * lots);
    expect(await account.close()).toEqual(result(closedLots, 0));
  });
});

describe.each([
  { name: "coins", sign: 1, filters: {} },
  { name: "a long contract", sign: 1, filters: CONTRACT },
  { name: "a short contract", sign: -1, filters: CONTRACT },
])("beside the owner's lots, a flatten that leaves 60 lots of $name", ({ sign, filters }) => {
  const stopAt = (distance: number, lots: number) => ({
    side: sign > 0 ? "sell" : "buy",
    qty: qtyOf(lots),
    trigger: (60_000 - sign * distance).toFixed(1),
  });
  const restingIn = ({ stopsPutBack }: LeftAccount) =>
    stopsPutBack.map(({ side, qty, price }) => ({ side, qty, trigger: price }));
  function thinAccount(): LeftAccount {
    const account = new LeftAccount(sign * 100, filters);
    account.lots += sign * 500;
    account.depthLots = 0;
    account.submit.mockImplementationOnce(({ clientOrderId }) =>
      Promise.resolve(account.trade(-sign * 40, clientOrderId)),
    );
    return account;
  }

  test("puts a stop back for those, and one that is repeated cancels it", async () => {
    const account = thinAccount();
    for (let flatten = 0; flatten < 2; flatten++) {
      expect((await account.close()).problem).toMatch(/Its stop is back at the exchange$/);
      expect(restingIn(account)).toEqual([stopAt(6_000, 60)]);
    }
    expect(account.submitStop.mock.calls[0][0].stop).toEqual({ triggerPrice: stopAt(6_000, 60).trigger });
    account.depthLots = Infinity;
    expect((await account.close()).problem).toBeUndefined();
    expect([account.lots, account.stopsPutBack]).toEqual([sign * 500, []]);
  });

  test("counts the fill of that stop before the exchange lists it", async () => {
    const account = thinAccount();
    await account.close();
    const [stop] = account.stopsPutBack.splice(0);
    account.orders.set(stop.clientOrderId, { ...stop, filledQty: stop.qty, status: "filled" });
    account.lots -= sign * 60;
    account.depthLots = Infinity;
    expect([(await account.close()).problem, account.lots]).toEqual([undefined, sign * 500]);
  });

  test.each([
    { refusals: 0, stops: [stopAt(1_000, 50), stopAt(2_000, 10)], text: "Its stop is back" },
    { refusals: 1, stops: [stopAt(2_000, 30), stopAt(3_000, 20)], text: "A part of it has NO STOP" },
    { refusals: 3, stops: [], text: "It has NO STOP" },
  ])(
    "takes the nearest stops that the exchange accepts, after $refusals refusals",
    async ({ refusals, stops, text }) => {
      const account = thinAccount();
      account.journaledStops = [
        { distance: 2_000, qtyLots: 30 },
        { distance: 1_000, qtyLots: 50 },
        { distance: 3_000, qtyLots: 20 },
      ];
      for (let refusal = 0; refusal < refusals; refusal++) account.submitStop.mockRejectedValueOnce(REFUSED);
      expect((await account.close()).problem).toContain(`. ${text} at the exchange`);
      expect(restingIn(account)).toEqual(stops);
    },
  );

  test("tells of its progress, and puts the stop back when it is interrupted", async () => {
    const account = thinAccount();
    account.depthLots = Infinity;
    const interrupt = new AbortController();
    const seen: [string, boolean][] = [];
    const onProgress = ({ left }: { left: string }): void => {
      if (seen.push([left, account.hasStop]) === 2) interrupt.abort();
    };
    const { problem } = await account.close({ onProgress }, interrupt.signal);
    expect(problem).toBe("the flatten was interrupted. Its stop is back at the exchange");
    expect(restingIn(account)).toEqual([stopAt(6_000, 60)]);
    expect(seen).toEqual([
      [qtyOf(sign * 100), true],
      [qtyOf(sign * 60), false],
    ]);
  });

  test("touches nothing if it is interrupted before it begins", async () => {
    const account = thinAccount();
    const { problem } = await account.close({}, AbortSignal.abort());
    expect([problem, account.hasStop, account.lots]).toEqual(["the flatten was interrupted", true, sign * 600]);
  });

  test.each([
    { keepsStopsOff: false, stops: 1, text: "Its stop is back" },
    { keepsStopsOff: true, stops: 0, text: "It has NO STOP" },
  ])("with stops off on purpose ($keepsStopsOff), it and a repeat without prices say: $text", async (row) => {
    const account = thinAccount();
    expect((await account.close(row)).problem).toContain(row.text);
    account.best.mockReturnValue(0);
    expect((await account.close(row)).problem).toContain(`no price to trade at. ${row.text}`);
    expect(account.stopsPutBack).toHaveLength(row.stops);
  });

  test("finds the stop of a lost answer, and sends no second one", async () => {
    const account = thinAccount();
    account.submitStop.mockImplementation((request) => {
      account.rest(request);
      return Promise.reject(UNANSWERED);
    });
    expect((await account.close()).problem).toContain("Its stop is back");
    expect(restingIn(account)).toEqual([stopAt(6_000, 60)]);
  });
});

describe("beside the owner's older coins", () => {
  const inCoins = { fee: "0.0012", feeAsset: "BTC" };
  test.each<[string, (account: LeftAccount) => unknown, number]>([
    ["a sale by hand takes a purchase by hand first", (account) => [account.trade(20), account.trade(-30)], 90],
    ["a later purchase by hand gives nothing back", (account) => [account.trade(-30), account.trade(20)], 70],
    ["two sales by hand add up", (account) => [account.trade(-30), account.trade(-20)], 50],
    ["a sale by hand makes no short", (account) => account.trade(-300), 0],
    ["a stop that sold too much makes no short", (account) => account.trade(-120, STOP_ID), 0],
    ["fees in coins are gone", (account) => account.trade(10, "alphazz20", { ...inCoins, otherFees: [inCoins] }), 107],
    ["fees in cash take no coins", (account) => account.trade(10, "alphazz20", { fee: "9", feeAsset: "USDT" }), 110],
    ["a journaled fee in coins is gone", ({ portfolio }) => portfolio.subAccounts[1].fees.add(0, 1n), 99],
    ["withdrawn coins are gone", (account) => (account.lots = 60), 60],
    [
      "a stop may fill while it is canceled",
      (account) =>
        account.cancel.mockImplementation(() => {
          account.hasStop = false;
          account.trade(-40, STOP_ID);
        }),
      60,
    ],
  ])("%s", async (_, happen, closedLots) => {
    const account = new LeftAccount(100);
    account.lots += 500;
    happen(account);
    expect(await account.close()).toMatchObject({ closed: qtyOf(closedLots), left: "0.000", problem: undefined });
  });
});

test.each([
  ["5900", [[{ price: "59000.0" }]]],
  ["6001", []],
])("coins worth 6,000 are offered for no less than a minimum of %s", async (minNotional, sent) => {
  const account = new LeftAccount(100, { minNotional });
  expect((await account.close()).problem).toBeUndefined();
  expect(account.submit.mock.calls).toMatchObject(sent);
});
