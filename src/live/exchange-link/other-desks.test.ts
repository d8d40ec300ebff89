import { expect, test } from "vitest";
import { DAY_MS } from "../../core/bar-interval.ts";
import type { Connector, ExchangeFill, ExchangeOrder } from "../../connectors/connector.ts";
import { otherDesksAtExchange } from "./other-desks.ts";

const NOW_MS = 100 * DAY_MS;
const symbol = "ETHUSDT";
/** The desk that starts is `dip`. */
const OWN = "dipsa1b2c";
const UP = "up9z8y7x";

interface Account {
  readonly isOwnPosition?: boolean;
  readonly open?: readonly string[];
  /** The id of each order, what it has bought, and how many days ago. Oldest first. */
  readonly traded?: readonly (readonly [id: string, qty: number, daysAgo?: number])[];
}

/** As at Binance, fills do not name their orders. @returns what the search says of each desk that it finds */
async function search({ open = [], traded = [], isOwnPosition = false }: Account): Promise<string[]> {
  const ids = [...traded.map(([id]) => id), ...open];
  const orders = ids.map((clientOrderId, at) => ({ symbol, clientOrderId, orderId: String(at) }) as ExchangeOrder);
  const fills = traded.map(([, qty, daysAgo = 0], at) => {
    const timeMs = NOW_MS - daysAgo * DAY_MS - 1_000 + at;
    return { symbol, orderId: String(at), side: qty > 0 ? "buy" : "sell", qty: String(Math.abs(qty)), timeMs };
  }) as ExchangeFill[];
  const qty = String(traded.reduce((sum, [, bought]) => sum + bought, 0));
  const connector: Partial<Connector> = {
    nowMs: () => NOW_MS,
    openOrders: () => Promise.resolve(orders.slice(traded.length)),
    holdings: () => Promise.resolve({ balances: [], positions: [{ symbol, qty, entryPrice: "1" }] }),
    fills: (_, of) => Promise.resolve(fills.filter(({ timeMs }) => "sinceMs" in of && timeMs >= of.sinceMs)),
    order: ({ orderId, clientOrderId }) =>
      Promise.resolve(orders.find((order) => order.orderId === orderId || order.clientOrderId === clientOrderId)),
  };
  const found = await otherDesksAtExchange({
    connector: connector as Connector,
    contracts: [symbol],
    desk: "dip",
    tag: OWN.slice("dip".length),
    isOwnPosition: () => isOwnPosition,
    ask: (request) => request(),
  });
  return found.map(({ name, sign }) => `${name} ${sign}`);
}

test.each<[string, Account, string]>([
  ["an order", { open: [`${UP}50`] }, "up has an open order"],
  ["an order of a longer name", { open: ["dipper1a2b3c10"] }, "dipper has an open order"],
  [
    "a second attempt",
    {
      traded: [
        [`${UP}10`, 1],
        [`${UP}20`, -1],
      ],
      open: [`${UP}31`],
    },
    "up has an open order",
  ],
  ["a position without a stop", { traded: [[`${UP}10`, 1]] }, "up holds a position"],
  ["a position of two months", { traded: [[`${UP}10`, -1, 60]] }, "up holds a position"],
  [
    "a position beneath one by hand",
    {
      traded: [
        [`${UP}10`, 1, 9],
        ["web_1", 2],
      ],
    },
    "up holds a position",
  ],
])("another desk is found by %s", async (_, account, words) => {
  expect(await search(account)).toEqual([expect.stringContaining(words)]);
});

test.each<[string, Account]>([
  ["orders by hand", { open: ["web_aB3", "", "myownorder123", "x-Cb7ytekJ1234567890"], traded: [["ios_1", 1]] }],
  ["the desk's own orders", { open: [`${OWN}20`], traded: [[`${OWN}10`, 1]] }],
  ["an own order that also reads as the first of a desk dips", { open: [`${OWN}310`] }],
  ["a position that is exactly the desk's own", { traded: [[`${UP}10`, 1]], isOwnPosition: true }],
  ["an earlier journal of the desk", { open: ["dip9z8y7x20"], traded: [["dip9z8y7x10", 1]] }],
  [
    "a desk's position that was closed by hand",
    {
      traded: [
        [`${UP}10`, 1],
        ["web_1", -1],
        ["web_2", 1],
      ],
    },
  ],
  [
    "a desk's finished trade",
    {
      traded: [
        ["web_1", 2],
        [`${UP}10`, 1],
        [`${UP}20`, -1],
      ],
    },
  ],
  [
    "a desk that was flattened",
    {
      traded: [
        ["web_1", 2],
        [`${UP}10`, 1],
        ["f09z8y7x10", -1],
      ],
    },
  ],
])("no other desk is seen in %s", async (_, account) => {
  expect(await search(account)).toEqual([]);
});
