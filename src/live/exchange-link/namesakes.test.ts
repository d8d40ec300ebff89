import { expect, test, vi } from "vitest";
import { DAY_MS } from "../../core/bar-interval.ts";
import { FILL, lineWith } from "../../testing/desk/scripted-line.ts";
import type { Connector, ExchangeFill, ExchangeOrder } from "../../connectors/connector.ts";
import type { DeskBooks } from "./line-parts.ts";
import type { NamesakePolicy } from "./namesakes.ts";

const TAG = "t00000";
const NOW_MS = Number.parseInt(TAG, 36) + 60_000;
const HAS_TRADED: Partial<DeskBooks> = { account: () => ({ isOpen: true, settledNs: 0 }) };

interface Account {
  readonly stops?: readonly string[];
  /** The ids of filled orders, and how long ago they filled. */
  readonly filled?: Readonly<Record<string, number>>;
  /** Further orders that the exchange remembers. */
  readonly ended?: readonly string[];
  readonly books?: Partial<DeskBooks>;
  readonly policy?: NamesakePolicy;
}

/** The line of a desk called `dip`, at an exchange whose fills do not name their orders. */
function lineAt({ stops = [], filled = {}, ended = [], books = {}, policy = "blocking" }: Account) {
  const orderOf = (id: string): ExchangeOrder => ({
    ...FILL_TERMS,
    orderId: id,
    clientOrderId: id,
    filledQty: "0",
    status: "open",
    isStop: true,
  });
  const fills = Object.entries(filled).map(([orderId, agoMs]): ExchangeFill => ({
    ...FILL,
    orderId,
    clientOrderId: undefined,
    timeMs: NOW_MS - agoMs,
  }));
  const order = vi.fn<Connector["order"]>(({ orderId, clientOrderId = orderId ?? "" }) =>
    Promise.resolve(
      [...stops, ...ended, ...Object.keys(filled)].includes(clientOrderId) ? orderOf(clientOrderId) : undefined,
    ),
  );
  const connector: Partial<Connector> = {
    nowMs: () => NOW_MS,
    filters: () => Promise.resolve([]),
    holdings: () => Promise.resolve({ balances: [] }),
    openOrders: () => Promise.resolve(stops.map(orderOf)),
    fills: (_, of) => Promise.resolve(fills.filter(({ timeMs }) => "sinceMs" in of && timeMs >= of.sinceMs)),
    order,
  };
  const pause = (): Promise<boolean> => Promise.resolve(false);
  const line = lineWith(connector, { desk: "dip", tag: TAG, namesakes: policy, books, pause });
  const found = () => line.told.flatMap((message) => (message.kind === "namesakesFound" ? message.orders : []));
  return { ...line, found, order };
}

const FILL_TERMS = { symbol: FILL.symbol, side: FILL.side, price: FILL.price, qty: FILL.qty };

test.each<[string, Account, string[]]>([
  ["a stop of another folder", { stops: ["dip3abcde20"] }, ["dip3abcde20"]],
  ["its purchase of four days ago", { filled: { dip3abcde10: 4 * DAY_MS } }, ["dip3abcde10"]],
  ["not one of six days ago", { filled: { dip3abcde10: 6 * DAY_MS } }, []],
  ["nor one before a journal that has traded", { filled: { dip3abcde10: DAY_MS }, books: HAS_TRADED }, []],
  [
    "an id that also fits a longer name",
    { stops: ["dipperabc3350"], ended: ["dipperabc10"], books: HAS_TRADED },
    ["dipperabc3350"],
  ],
  ["not an order of dipper", { stops: ["dipperabc33520"], ended: ["dipperabc33510"] }, []],
  ["not an order of dips", { stops: ["dips3abcde20"], ended: ["dips3abcde10"] }, []],
  ["not an order of di", { stops: ["dip3abcd3350"], ended: ["dip3abcd10"] }, []],
  ["in doubt, for a new journal", { stops: ["dips3abcde20"] }, ["dips3abcde20"]],
  ["not in doubt, for one that has traded", { stops: ["dips3abcde20"], books: HAS_TRADED }, []],
  [
    "not a flatten, nor an order by hand",
    { filled: { f0t000000123456789: 1_000 }, stops: ["dip_by_hand_1", "dip"] },
    [],
  ],
  ["not what was found before", { stops: ["dip3abcde20"], books: { lastNamesake: () => 2 } }, []],
  ["but what came later", { stops: ["dip3abcde30"], books: { lastNamesake: () => 2 } }, ["dip3abcde30"]],
  [
    "what an older copy lacks",
    { stops: ["dipt0000030"], filled: { dipt0000020: 1_000 }, books: HAS_TRADED },
    ["dipt0000030", "dipt0000020"],
  ],
  [
    "not what it has sent",
    { stops: ["dipt0000030"], filled: { dipt0000020: 1_000 }, books: { hasSent: () => true } },
    [],
  ],
  ["not what it has forgotten", { filled: { dipt0000020: 50_000 }, books: { fillsSinceNs: () => 20e9 } }, []],
  ["not an unwritten exit", { filled: { dipt0000020: 1_000 }, books: { mayBeUnwrittenExit: () => true } }, []],
  [
    "unless that is a resting stop",
    { stops: ["dipt0000020"], books: { mayBeUnwrittenExit: () => true } },
    ["dipt0000020"],
  ],
  ["nothing on paper", { stops: ["dip3abcde20"], policy: "off" }, []],
])("a start finds: %s", async (_, account, ids) => {
  const { snapshots, found, told } = lineAt(account);
  await snapshots.request(0);
  await snapshots.request(0);
  expect(found().map(({ text }) => text.split(":")[0])).toEqual(ids);
  expect(told[0].kind).toBe(ids.length > 0 ? "namesakesFound" : "account");
});

test("a lost stop is shown as somebody else's, and fills before the journal are not booked", async () => {
  const { snapshots, told } = lineAt({ stops: ["dipt0000030"], filled: { dip3abcde10: DAY_MS } });
  await snapshots.request(0);
  expect(told.at(-1)).toMatchObject({ account: { orders: [{ clientOrderId: "~BTCUSDT:dipt0000030" }], fills: [] } });
});

test("a take-over accepts what its start finds, and nothing later", async () => {
  const stops = ["dip3abcde20"];
  const { snapshots, found } = lineAt({ stops, policy: "accepting" });
  await snapshots.request(0);
  stops.push("dip3abcde30");
  await snapshots.request(0);
  expect(found().map(({ isAccepted }) => isAccepted)).toEqual([true, undefined]);
});

test("on a busy account only the latest orders are looked up", async () => {
  const byHand = Array.from({ length: 1_000 }, (_, place) => [`hand_${place}`, DAY_MS + place] as const);
  const { snapshots, found, order } = lineAt({ filled: { ...Object.fromEntries(byHand), dip3abcde10: DAY_MS + 150 } });
  await snapshots.request(0);
  expect(found()).toHaveLength(1);
  expect(order.mock.calls.length).toBeLessThan(210);
});

test("the first read, which asks about all symbols, goes back to the journal's end even if the desk asks for less", async () => {
  const { snapshots, found } = lineAt({ filled: { dipt0000020: 50_000 }, books: HAS_TRADED });
  await snapshots.request(30e9);
  expect(found()).toHaveLength(1);
});
