import { expect, test } from "vitest";
import type { DeskListing } from "../../desk/model/listing.ts";
import type { OrderRecord } from "../../desk/model/order-record.ts";
import { RefusalWatch } from "./refusal-watch.ts";

const LISTING = { venues: ["X"], markets: [{ venue: 0 }] } as unknown as DeskListing;

test.each([
  { orders: 60, attempts: 3, setAside: [] },
  { orders: 180, attempts: 1, setAside: [1] },
])("a strategy with $orders limit orders that are refused $attempts times", ({ orders, attempts, setAside }) => {
  const agents: number[] = [];
  const watch = new RefusalWatch(LISTING, (agent) => agents.push(agent));
  const refuse = (agent: number, orderId: number): void => {
    const plan = { agent, market: 0, limitTicks: 100, label: { orderId, joins: "nearest" } };
    watch.onFinal({ plan, reason: "rateLimited" } as OrderRecord);
  };
  for (let count = 0; count < orders * attempts; count++) refuse(1, 1 + (count % orders));
  refuse(2, 1);
  watch.onValued(0);
  expect(agents).toEqual(setAside);
});
