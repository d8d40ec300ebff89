// Two vendors of one market in simulated time. Their books differ, and they share neither rules nor ids.
import { expect, onTestFinished, test, vi } from "vitest";
import { type FeedText, readFeedText } from "../../connectors/feeds/feed-text.ts";
import type { FeedLineOptions, LiveSource } from "../../connectors/feeds/live-source.ts";
import { decimalGrid } from "../../core/decimal.ts";
import type { FeedMessage } from "../../desk/ingest/feed-message.ts";
import type { FeedRules } from "../../model/feed-rules.ts";
import { Side } from "../../model/side.ts";
import { ExchangeMarket } from "../exchange-link/exchange-market.ts";
import { reportsByProvider } from "../exchange-link/provider-reports.ts";

const GRIDS = { tick: decimalGrid("1"), lot: decimalGrid("1") };

class Vendor {
  isReachable = true;
  hasSnapshots = true;
  /** Its socket stays open, and nothing comes. */
  isFrozen = false;
  connectMs = 10;
  /** How long its trades are on their way. */
  lagMs = 0;
  readonly source: LiveSource;
  readonly #bid: number;
  readonly #isNumbered: boolean;
  #line: FeedLineOptions | undefined;
  #sequence: number;
  #trades = 0;

  constructor(name: string, terms: { bid: number; sequence: number; trades: FeedRules["trades"]["goesOn"] }) {
    this.#bid = terms.bid;
    this.#sequence = terms.sequence;
    this.#isNumbered = terms.trades !== "unnumbered";
    this.source = {
      rules: {
        book: { goesOn: "one" },
        trades: { goesOn: terms.trades },
        start: "asked",
        isUnordered: false,
        countsFrames: false,
      },
      providers: [{ stream: name, snapshots: name }],
      read: (text, ...rest) =>
        text.includes("quote") ? [JSON.parse(text) as FeedMessage] : readFeedText(text, ...rest),
      createLines: ([line]) => [
        {
          open: () => void setTimeout(() => this.#answer(line), this.connectMs),
          close: () => (this.#line = undefined),
          end: () => undefined,
          tick: () => this.send({ kind: "bookDelta", sequence: ++this.#sequence, bids: [], asks: [] }),
          requestSnapshot: () => Promise.resolve(void setTimeout(() => this.#sendBook(), 10)),
        },
      ],
    };
  }

  cut(): void {
    const line = this.#line;
    this.isReachable = false;
    this.#line = undefined;
    line?.onDown();
  }

  /** The quantity tells the trades apart. */
  trade(qty: number): void {
    const id = this.#bid * 1_000 + ++this.#trades;
    const sequence = this.#isNumbered ? id : 0;
    const trade = { tradeId: String(id), sequence, firstSequence: sequence, timeMs: Date.now(), price: "100" };
    const send = (): void => this.send({ kind: "trade", ...trade, qty: String(qty), taker: "buy" });
    setTimeout(send, this.lagMs);
  }

  send(message: FeedText | FeedMessage): void {
    if (!this.isFrozen) this.#line?.onText(JSON.stringify(message));
  }

  #answer(line: FeedLineOptions): void {
    if (!this.isReachable) return line.onDown();
    this.#line = line;
    line.onUp();
  }

  #sendBook(): void {
    const [bids, asks] = [[[String(this.#bid), "1"] as const], [["110", "1"] as const]];
    if (this.hasSnapshots) this.send({ kind: "bookSnapshot", sequence: this.#sequence, bids, asks });
  }
}

function followTwo(prepare: (first: Vendor, second: Vendor) => void = () => undefined) {
  vi.useFakeTimers();
  const first = new Vendor("one", { bid: 99, sequence: 5_000_000, trades: "first" });
  const second = new Vendor("two", { bid: 95, sequence: 1, trades: "unnumbered" });
  prepare(first, second);
  const startMs = Date.now();
  /** Each book that a paper account sees, without repeats. */
  const books: string[] = [];
  const traded: number[] = [];
  const market = new ExchangeMarket({
    name: "X",
    market: 0,
    feed: [
      { vendor: "one", source: first.source },
      { vendor: "two", source: second.source },
    ],
    driver: {
      get clockNs() {
        return (Date.now() - startMs) * 1e6;
      },
      isFallingBehind: false,
    },
    instrument: { symbol: "X", ...GRIDS },
    grids: GRIDS,
    onDoubt: () => undefined,
    log: () => undefined,
    tell: () => undefined,
    tap: (event, levels) => {
      if (event.kind === "trade") traded.push(event.qtyLots);
      const bids = levels(Side.buy, 9).map(({ priceTicks }) => priceTicks);
      if (bids.join() !== books.at(-1)) books.push(bids.join());
    },
  });
  onTestFinished(() => {
    market.end();
    vi.useRealTimers();
  });
  let trades = 0;
  /** Four trades a second, which both vendors report. */
  const pass = async (seconds: number): Promise<void> => {
    for (let step = 0; step < 4 * seconds; step++) {
      trades++;
      for (const vendor of [first, second]) vendor.trade(trades);
      await vi.advanceTimersByTimeAsync(250);
    }
  };
  const shown = (): string[] =>
    reportsByProvider("X", market.providerReports()).map(
      ({ name, isActive, degraded }) => `${name}: ${isActive ? "in use" : (degraded ?? "in reserve")}`,
    );
  return { first, second, books, traded, pass, shown };
}

test.for([
  { late: "first", lagsMs: [700, 0] },
  { late: "second", lagsMs: [0, 700] },
])("with the $late one late, a switch and the way back double no trade and mix no book", async ({ lagsMs }) => {
  const { first, second, books, traded, pass, shown } = followTwo();
  [first.lagMs, second.lagMs] = lagsMs;
  await pass(10);
  expect(shown()).toEqual(["X from one: in use", "X from two: in reserve"]);
  first.cut();
  await pass(5);
  expect(shown()).toEqual(["X from one: no connection", "X from two: in use"]);
  first.isReachable = true;
  await pass(50);
  expect(books).toEqual(["99", "95"]);
  await pass(45);
  expect(books).toEqual(["99", "95", "99"]);
  expect(traded).toEqual([...new Set(traded)].toSorted((a, b) => a - b));
  // Of 440 trades, each switch loses those of a second, and the last ones may be on their way.
  expect(traded.length).toBeGreaterThanOrEqual(425);
});

test("a second provider that is down from the start costs nothing", async () => {
  const { books, traded, pass } = followTwo((_first, second) => (second.isReachable = false));
  await pass(100);
  expect([books, traded.length]).toEqual([["99"], 399]);
});

test("the second one begins if the first is down at the start", async () => {
  const { books, traded, pass } = followTwo((first) => (first.isReachable = false));
  await pass(10);
  expect([books, traded.length]).toEqual([["95"], 39]);
});

test("a first provider that is only slower to connect is used as soon as it has a book", async () => {
  const { books, pass } = followTwo((first) => (first.connectMs = 500));
  await pass(2);
  expect(books).toEqual(["95", "99"]);
});

test("a provider whose stream flows without a book gives way", async () => {
  const { books, pass, shown } = followTwo((first) => (first.hasSnapshots = false));
  await pass(8);
  expect([books.at(-1), shown()[0]]).toEqual(["95", "X from one: without a book while another has one"]);
});

test("one vendor's last quote is not laid over the next one's book", async () => {
  const { second, books, pass } = followTwo((first) => (first.connectMs = 2_500));
  await pass(2);
  const numbers = { sequence: 6_000_000, firstSequence: 0, previousSequence: 0, checksum: undefined };
  const prices = { bidTicks: 101, bidLots: 1, askTicks: 110, askLots: 1 };
  second.send({ kind: "quote", market: 0, eventNs: 2e9, receiveNs: 2e9, ...numbers, ...prices });
  await pass(2);
  expect(books).toEqual(["95", "101,95", "99"]);
});

test("a provider that hangs is not gone back to when its reserve dies, but when it talks again", async () => {
  const { first, second, books, pass, shown } = followTwo();
  await pass(5);
  first.isFrozen = true;
  await pass(10);
  second.cut();
  await pass(10);
  expect(shown()[0]).toBe("X from one: silent while another one talks");
  expect(books.slice(1)).not.toContain("99");
  first.isFrozen = false;
  await pass(10);
  expect([books.at(-1), shown()[0]]).toEqual(["99", "X from one: in use"]);
});
