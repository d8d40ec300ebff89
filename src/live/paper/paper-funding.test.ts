import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { expect, onTestFinished, test, vi } from "vitest";
import type { AccountListener, CandleSpan } from "../../connectors/connector.ts";
import { withFeeUnits } from "../../connectors/remote/exchange-amounts.ts";
import { HOUR_MS } from "../../core/bar-interval.ts";
import type { MarketEvent } from "../../desk/model/market-event.ts";
import { createInstrument } from "../../model/instrument.ts";
import { Side } from "../../model/side.ts";
import { PaperConnector } from "./paper-connector.ts";

const FILTERS = { symbol: "XUSD", base: "X", quote: "USD", tick: "1", lot: "1", isContract: true };
const START_MS = Date.UTC(2025, 0, 1);

/** Longs pay 1% every two hours. The book's middle is 100, and past candles close at 200. */
function openExchange() {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "Date"], now: START_MS + HOUR_MS });
  const folder = mkdtempSync(join(tmpdir(), "paper-"));
  onTestFinished(() => {
    vi.useRealTimers();
    rmSync(folder, { recursive: true, force: true });
  });
  const exchange = {
    file: join(folder, "paper.db"),
    lagMs: 0,
    isDown: false,
    reads: 0,
    dividends: [] as { timeMs: number; rate: number; listedMs: number }[],
    instruments: () => Promise.resolve([FILTERS]),
    candles: (_: string, { fromMs }: CandleSpan) =>
      Promise.resolve([{ openMs: fromMs, open: 200, high: 200, low: 200, close: 200, volume: 1 }]),
    fundingRates: (_: string, fromMs: number, toMs: number) => {
      exchange.reads++;
      if (exchange.isDown) return Promise.reject(new Error("in maintenance"));
      const rows = Array.from({ length: 40 }, (__, at) => ({ timeMs: START_MS + 2 * at * HOUR_MS + 7, rate: 0.01 }));
      rows.push(...exchange.dividends.filter(({ listedMs }) => listedMs <= toMs));
      return Promise.resolve(rows.filter(({ timeMs }) => timeMs >= fromMs && timeMs + exchange.lagMs <= toMs));
    },
  };
  return exchange;
}

async function startDesk(exchange: Omit<ReturnType<typeof openExchange>, "fundingRates">) {
  const connector = new PaperConnector(exchange, {
    file: exchange.file,
    cash: { USD: "1000" },
    chargesBoughtAsset: false,
  });
  onTestFinished(() => connector.close());
  const { caveats } = await connector.describe();
  const notices: string[] = [];
  const listener = {
    onOrder: () => undefined,
    onFill: () => undefined,
    onNotice: (text: string) => notices.push(text),
  };
  await connector.listen(listener as unknown as AccountListener);
  const book = {
    instrument: withFeeUnits(createInstrument(FILTERS)),
    levels: (side: Side) => [{ priceTicks: side === Side.buy ? 99 : 101, lots: 100 }],
  };
  const see = (event: Partial<MarketEvent>): void => connector.onMarketEvent(event as MarketEvent, book);
  see({ kind: "bookSnapshot" });
  return {
    connector,
    caveats,
    notices,
    see,
    trade: (side: "buy" | "sell", qty: string) =>
      connector.submit({
        symbol: "XUSD",
        clientOrderId: `o${Date.now()}`,
        side,
        qty,
        price: side === "buy" ? "101" : "99",
        timeInForce: "IOC",
        cancelsOwn: false,
      }),
    paid: async (sinceMs = 0) =>
      (await connector.funding(sinceMs)).map(
        ({ timeMs, amount }) => `${(timeMs - START_MS) / HOUR_MS}h: ${Number(amount)}`,
      ),
  };
}

const flatCandles = (_: string, { fromMs }: CandleSpan) =>
  Promise.resolve([{ openMs: fromMs, open: 100, high: 100, low: 100, close: 100, volume: 1 }]);
const runTo = (hours: number) => vi.advanceTimersByTimeAsync(START_MS + hours * HOUR_MS - Date.now());

test("longs pay and shorts receive each rate once, at the mark price if there is one, with few reads", async () => {
  const exchange = openExchange();
  const { trade, paid, see, connector, caveats, notices } = await startDesk(exchange);
  await trade("buy", "3");
  await runTo(3);
  await trade("sell", "5");
  await runTo(4);
  see({ kind: "markPrice", markTicks: 150 });
  await runTo(5);
  await trade("buy", "2");
  await runTo(7);
  const { reads } = exchange;
  await runTo(9);
  expect(await paid()).toEqual(["2h: -3", "4h: 3"]);
  // The five lots that were closed have each lost the spread of 2.
  expect((await connector.holdings()).balances).toMatchObject([{ total: "990" }]);
  expect([exchange.reads, reads < 25]).toEqual([reads, true]);
  expect([caveats, notices, connector.fundingWarnings()]).toEqual([undefined, [], []]);
});

test("a mark price whose stream has stopped gives way to the middle of the book", async () => {
  const { trade, paid, see } = await startDesk(openExchange());
  await trade("buy", "3");
  await runTo(1.99);
  see({ kind: "markPrice", markTicks: 150 });
  await runTo(3);
  expect(await paid()).toEqual(["2h: -3"]);
});

test("a rate that is listed late is paid on the position that was held when it was due", async () => {
  const exchange = Object.assign(openExchange(), { lagMs: 50_000 });
  const { trade, paid } = await startDesk(exchange);
  await trade("buy", "3");
  await runTo(2.005);
  await trade("sell", "3");
  await runTo(4.005);
  await trade("buy", "7");
  await runTo(5);
  expect(await paid()).toEqual(["2h: -3"]);
});

test.for([
  { when: "with it", lateMs: 0, payments: ["2h: -6"] },
  { when: "after it", lateMs: 120_000, payments: ["2h: 3", "2h: -9"] },
])(
  "a dividend that shares the regular rate's time, and is listed $when, is paid once",
  async ({ lateMs, payments }) => {
    const exchange = openExchange();
    const timeMs = START_MS + 2 * HOUR_MS + 8;
    exchange.dividends.push({ timeMs, rate: -0.03, listedMs: timeMs + lateMs });
    const first = await startDesk(Object.assign(exchange, { candles: flatCandles }));
    await first.trade("sell", "3");
    await runTo(2.5);
    await first.connector.close();
    const second = await startDesk(exchange);
    await runTo(3.5);
    expect(await second.paid()).toEqual(payments);
  },
);

test.for(["this release", "an earlier one"])(
  "a restart pays what an account of %s has missed, and nothing twice",
  async (release) => {
    const exchange = openExchange();
    const first = await startDesk(exchange);
    await first.trade("sell", "3");
    await runTo(3);
    await first.connector.close();
    if (release === "an earlier one") {
      using database = new DatabaseSync(exchange.file);
      database.exec("DROP TABLE funded");
    }
    vi.setSystemTime(START_MS + 7 * HOUR_MS);
    const second = await startDesk(exchange);
    await second.trade("buy", "3");
    await runTo(9);
    expect(await second.paid()).toEqual(["2h: 3", "4h: 6", "6h: 6"]);
    // The desk asks only for recent payments.
    expect(await second.paid(START_MS + 7 * HOUR_MS)).toEqual(["4h: 6", "6h: 6"]);
    expect(second.notices).toEqual([expect.stringContaining("while the desk was away (payments: 2)")]);
  },
);

test("rates that cannot be read are named, and paid once they can, however old the fills are by then", async () => {
  const exchange = Object.assign(openExchange(), { isDown: true });
  const { trade, paid, connector, notices } = await startDesk(exchange);
  await trade("buy", "3");
  await runTo(3);
  await trade("sell", "3");
  vi.setSystemTime(START_MS + 50 * HOUR_MS);
  await connector.fills("XUSD", { sinceMs: Date.now() });
  expect([...notices, ...connector.fundingWarnings()]).toEqual([
    "the funding of XUSD cannot be paid for now, and is tried again: in maintenance",
    "The latest funding of XUSD may be missing from the paper account: in maintenance.",
  ]);
  exchange.isDown = false;
  await runTo(50.1);
  expect([await paid(), connector.fundingWarnings()]).toEqual([["2h: -6"], []]);
});

test("where the exchange lists no rates, the start and the report say so", async () => {
  const { caveats, connector } = await startDesk(Object.assign(openExchange(), { fundingRates: undefined }));
  expect(caveats).toEqual([expect.stringContaining("paper pays no funding on XUSD")]);
  expect(connector.fundingWarnings()).toEqual([expect.stringContaining("No funding was paid on XUSD")]);
});
