import { setImmediate as turn } from "node:timers/promises";
import { expect, test } from "vitest";
import { lineWith, ORDER } from "../../testing/desk/scripted-line.ts";
import { ConnectorError } from "../../connectors/connector.ts";

test("a key that may only read is refused until an order passes, and any other until the account is read", async () => {
  const refusal = new ConnectorError("refused", "expired", { isOfKey: true });
  const may = { read: true, trade: false };
  const { orders, snapshots, told } = lineWith(
    {
      nowMs: () => 0,
      openOrders: () => Promise.resolve([]),
      fills: () => Promise.resolve([]),
      holdings: () => (may.read ? Promise.resolve({ balances: [] }) : Promise.reject(refusal)),
      submit: () => (may.trade ? Promise.resolve(undefined) : Promise.reject(refusal)),
    },
    { pause: () => Promise.resolve(false) },
  );
  const newsOf = async (change: Partial<typeof may>): Promise<unknown[]> => {
    Object.assign(may, change);
    orders.submit(ORDER);
    await turn();
    await snapshots.request(0);
    return told.splice(0).flatMap((message) => (message.kind === "keyJudged" ? (message.refusal?.of ?? "works") : []));
  };
  expect(await newsOf({})).toEqual(["orders"]);
  expect(await newsOf({})).toEqual([]);
  expect(await newsOf({ trade: true })).toEqual(["works"]);
  expect(await newsOf({ read: false, trade: false })).toEqual(["orders", "account"]);
  expect(await newsOf({})).toEqual([]);
  expect(await newsOf({ read: true, trade: true })).toEqual(["works"]);
});
