import { expect, test } from "vitest";
import type { ExchangeOrder, ExchangeOrderRequest, OrderReference } from "../../connectors/connector.ts";
import { assert } from "../../core/assert.ts";
import type { BareConnector } from "../../testing/desk/bare-connector.ts";
import { bareConnector, QUOTE } from "../../testing/desk/bare-connector.ts";
import type { ConnectorSubject } from "../../testing/desk/connected-desk.ts";
import { ConnectedDesk, eventually } from "../../testing/desk/connected-desk.ts";
import { exchangeContactOf } from "../desk/venue-contact.ts";
import { parseScenario } from "../../world/scenario/parse.ts";
import { openExchange } from "../../connectors/exchanges.ts";

interface Quoting extends BareConnector {
  readonly rig: ConnectedDesk;
  /** With the number that the quote had at first. */
  readonly first: OrderReference;
  readonly move: (change: Partial<ExchangeOrderRequest>) => Promise<ExchangeOrder>;
  readonly restingPrices: () => Promise<number[]>;
}

/** Binance's own connector, unless its orders go by FIX. */
export function isNativeBinance({ exchange, fix }: ConnectorSubject): boolean {
  return (exchange === "binance" || exchange === "binance-usdm") && fix === undefined;
}

/** What a connector must do when a resting quote moves in one request. */
export function moveCases(subject: ConnectorSubject): void {
  const isSpot = subject.product === "spot";
  const moves = isSpot ? "unfilled" : "always";

  if (subject.exchange.startsWith("binance"))
    test.concurrent("it says whether it moves orders, with and without a key", async () => {
      const rig = await ConnectedDesk.open(subject);
      const { connector } = await bareConnector(rig);
      const [spec] = exchangeContactOf(parseScenario(rig.scenario, "desk.yaml"), "alpha").exchanges;
      const listings = [await connector.filters?.(), await (await openExchange(spec)).instruments?.()];
      const expected = isNativeBinance(subject) ? moves : undefined;
      expect(listings.map((listing) => listing?.[0].moves)).toEqual([expected, expected]);
      expect(connector.move !== undefined).toBe(isNativeBinance(subject));
    });
  if (!isNativeBinance(subject)) return;

  test.concurrent("a moved quote stays one order, in the stream, in queries and for a cancel", async () => {
    const { rig, connector, first, move, restingPrices, orders, fills } = await quoting(subject);
    await move({ price: "3000.01" });
    const moved = await move({ price: "3000.02", qty: "0.05" });
    expect([moved.clientOrderId, moved.status, Number(moved.qty)]).toEqual(["q1", "open", 0.05]);
    expect(await restingPrices()).toEqual([3000.02]);
    const restarted = await bareConnector(rig);
    for (const reference of [first, { ...first, orderId: undefined }, { ...first, clientOrderId: undefined }])
      expect(await restarted.connector.order(reference)).toMatchObject({ orderId: moved.orderId, status: "open" });

    await rig.other("SELL", "0.011", "3000.02");
    await eventually(() => expect(fills).toMatchObject([{ clientOrderId: "q1", orderId: moved.orderId }]));
    expect(new Set(orders.map(({ clientOrderId, status }) => `${clientOrderId} ${status}`))).toEqual(
      new Set(["q1 open"]),
    );
    expect(await restarted.connector.cancel(first)).toMatchObject({ clientOrderId: "q1", status: "canceled" });
    const ended = await connector.order(first);
    expect([ended?.status, Number(ended?.filledQty)]).toEqual(["canceled", 0.011]);
    await eventually(() => expect(orders.at(-1)).toMatchObject({ clientOrderId: "q1", status: "canceled" }));
  });

  test.concurrent("a move that would cross ends the quote, and one that breaks a filter leaves it", async () => {
    const { connector, first, move, restingPrices } = await quoting(subject);
    await expect(move({ price: "3000.015" })).rejects.toMatchObject({ outcome: "refused" });
    expect(await restingPrices()).toEqual([3000]);
    const ended = { clientOrderId: "q1", orderId: first.orderId, status: "canceled" };
    expect(await move({ price: "3010.00" })).toMatchObject({ ...ended, reason: "postOnlyWouldTrade" });
    expect(await restingPrices()).toEqual([]);
    for (const reference of [first, { ...first, orderId: undefined }])
      expect(await connector.order(reference)).toMatchObject(ended);
    await expect(move({ price: "3000.01" })).rejects.toMatchObject({ outcome: "refused", reason: "unknownOrder" });
    expect(await restingPrices()).toEqual([]);
  });

  test.concurrent("no more than its quantity fills of a quote that moves after a fill", async () => {
    const { rig, connector, first, move, restingPrices } = await quoting(subject);
    await rig.other("SELL", "0.011", "3000.00");
    const moved = move({ price: "3000.01" });
    if (isSpot) await expect(moved).rejects.toMatchObject({ outcome: "refused", reason: "unknownOrder" });
    else expect(await moved).toMatchObject({ status: "open", qty: "0.037", filledQty: "0.011" });
    expect(await restingPrices()).toEqual([isSpot ? 3000 : 3000.01]);
    await rig.other("SELL", "1", "2999.00");
    const filled = await connector.order(first);
    expect([filled?.status, Number(filled?.filledQty)]).toEqual(["filled", 0.037]);
  });

  test.concurrent.each([
    { fault: "no-answer", price: "3000.01", found: "open 3000.01" },
    { fault: "unknown-executed", price: "3000.01", found: "open 3000.01" },
    { fault: "unknown-lost", price: "3000.01", found: "open 3000" },
    { fault: "no-answer", price: "3010.00", found: "canceled 3000" },
  ])("after $fault, a query shows a move to $price as $found", async ({ fault, price, found }) => {
    const { rig, connector, first, move } = await quoting(subject);
    rig.exchange.inject(`${fault} on=${isSpot ? "order.cancelReplace" : "order.modify"}`);
    // A list that lags must not make the quote look canceled.
    rig.exchange.inject("late-lists count=9 for=1h");
    await expect(move({ price })).rejects.toMatchObject({ outcome: "unknown" });
    const order = await connector.order(first);
    expect(`${order?.status} ${Number(order?.price)}`).toBe(found);
  });
}

/** A connector with one resting bid at 3000. */
async function quoting(subject: ConnectorSubject): Promise<Quoting> {
  const rig = await ConnectedDesk.open(subject);
  const bare = await bareConnector(rig);
  const { connector } = bare;
  const placed = await connector.submit(QUOTE);
  const first = { symbol: QUOTE.symbol, clientOrderId: QUOTE.clientOrderId, orderId: placed?.orderId };
  return {
    ...bare,
    rig,
    first,
    move: (change) => {
      assert(connector.move !== undefined, "the connector moves orders");
      return connector.move(first, { ...QUOTE, ...change });
    },
    restingPrices: async () => (await rig.read("openOrders")).map(({ price }) => Number(price)),
  };
}
