import { expect, test } from "vitest";
import { Side } from "../../model/side.ts";
import type { ModelAccount } from "./model-account.ts";
import { UnattendedDesk } from "./unattended-desk.ts";

const BID = { side: Side.buy, qtyLots: 100, limitTicks: 290_000, rests: true };
const STOP = { ...BID, side: Side.sell, stop: { triggerTicks: 290_000 } };

/** Places orders until one is refused. */
function fillUp(account: ModelAccount, terms: typeof BID | typeof STOP): { placed: number; refusal: string } {
  for (let placed = 0; ; placed++) {
    const refusal = account.place({ ...terms, clientOrderId: `~${placed}` });
    if (refusal !== undefined) return { placed, refusal };
  }
}

test.each([
  ["spot", 200, 5],
  ["contract", 500, 10],
] as const)("a market of the kind %s takes %i orders, and %i stops", (kind, ordersMax, stopsMax) => {
  expect(fillUp(new UnattendedDesk({ kind }).account, BID)).toEqual({ placed: ordersMax, refusal: "tooManyOrders" });

  const { account } = new UnattendedDesk({ kind }).byHand(Side.buy, 10_000);
  expect(fillUp(account, STOP)).toEqual({ placed: stopsMax, refusal: "tooManyOrders" });
  account.cancel(account.open[0]);
  expect(account.place({ ...STOP, clientOrderId: "~next" })).toBeUndefined();
});

test("a post-only order is refused if it would trade", () => {
  const { account } = new UnattendedDesk();
  const order = { ...BID, clientOrderId: "~1", postOnly: true };
  expect(account.place({ ...order, limitTicks: 300_010 })).toBe("postOnlyWouldTrade");
  expect(account.place({ ...order, limitTicks: 300_009 })).toBeUndefined();
});
