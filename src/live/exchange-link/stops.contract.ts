import type { TestContext } from "vitest";
import { expect, test } from "vitest";
import type { ConnectorSubject } from "../../testing/desk/connected-desk.ts";
import { ConnectedDesk, eventually, PRODUCTS } from "../../testing/desk/connected-desk.ts";
import { onTestFinished } from "../../testing/side-by-side.ts";
import type { Connector, ExchangeFill, ExchangeOrder, ExchangeOrderRequest } from "../../connectors/connector.ts";
import { decimalSum } from "../../connectors/remote/exchange-amounts.ts";
import { parseScenario } from "../../world/scenario/parse.ts";
import { exchangeContactOf } from "../desk/venue-contact.ts";
import { accessExchange } from "./exchange-access.ts";

const symbol = "ETHUSDT";
const STOP = { symbol, clientOrderId: "alphastop1", isStop: true } as const;

interface Scene {
  readonly rig: ConnectedDesk;
  /** The connector that has sent the stop, and what its stream has said about it. */
  readonly connector: Connector;
  readonly events: readonly ExchangeOrder[];
  readonly fills: readonly ExchangeFill[];
  /** Another connector, as after a restart. */
  readonly restart: () => Promise<Connector>;
  /** A stranger sells at 2990, which triggers the stop. */
  readonly fall: () => Promise<unknown>;
}

/** What a connector that offers stops must make of them: one order under one id. */
export function stopCases(subject: ConnectorSubject): void {
  const kinds = [{}, { targetPrice: "3005" }];

  test.concurrent.for(kinds)(
    "a stop with %j rests as one order, and is canceled after a restart",
    async (terms, context) => {
      const connector = await (await withStop(subject, terms, context)).restart();
      expect(await connector.openOrders(symbol)).toMatchObject([{ ...STOP, side: "sell", status: "open" }]);
      expect(await connector.order(STOP)).toMatchObject({ ...STOP, status: "open" });
      await connector.cancel(STOP);
      await eventually(async () => expect(await connector.order(STOP)).toMatchObject({ status: "canceled" }));
      expect(await connector.openOrders(symbol)).toEqual([]);
      expect(await connector.order({ ...STOP, clientOrderId: "alphastop2" })).toBeUndefined();
    },
  );

  test.concurrent.for(kinds)(
    "a stop with %j that triggers has its fills, also after a restart",
    async (terms, context) => {
      const { restart, fall, events, fills } = await withStop(subject, terms, context);
      await fall();
      await eventually(() => expect(qtyOf(fills.filter(({ side }) => side === "sell"))).toBe("0.1"));
      // A restarted desk meets the fill before it has asked for the order.
      const connector = await restart();
      const sale = (await connector.fills(symbol, { sinceMs: connector.nowMs() - 600_000 })).find(
        ({ side }) => side === "sell",
      );
      expect(sale?.clientOrderId ?? (await connector.order({ symbol, orderId: sale?.orderId }))?.clientOrderId).toBe(
        STOP.clientOrderId,
      );
      await expectEnded(await restart(), "0.1");
      expect(events.filter(({ status, filledQty }) => status !== "open" && Number(filledQty) < 0.1)).toEqual([]);
    },
  );

  test.concurrent.for([{ targetPrice: "3005" }, { limitPrice: "2994" }])(
    "a stop with %j stays open while a part of it can fill",
    async (terms, context) => {
      context.skip(subject.exchange === "okx" && "targetPrice" in terms, "a target there is not in the book");
      const { rig, connector, restart, fall, events } = await withStop(subject, terms, context);
      if (terms.limitPrice !== undefined) await fall();
      await rig.other("BUY", "0.03", "3005");
      await eventually(async () => expect(Number((await connector.order(STOP))?.filledQty)).toBe(0.03));
      const later = await restart();
      expect(await later.openOrders(symbol)).toMatchObject([{ ...STOP, status: "open" }]);
      expect(events.filter(({ status }) => status !== "open")).toEqual([]);
      await later.cancel(STOP);
      await expectEnded(later, "0.03");
    },
  );
}

async function expectEnded(connector: Connector, qty: string): Promise<void> {
  await eventually(async () => {
    const { status = "open", filledQty = "0", orderId = "" } = (await connector.order(STOP)) ?? {};
    expect(status).not.toBe("open");
    expect([decimalSum(filledQty), qtyOf(await connector.fills(symbol, { orderId }))]).toEqual([qty, qty]);
    expect(await connector.openOrders(symbol)).toEqual([]);
  });
}

function qtyOf(fills: readonly ExchangeFill[]): string {
  return decimalSum(...new Map(fills.map(({ fillId, qty }) => [fillId, qty])).values());
}

/** Buys 0.2 at 3000, and rests a stop for 0.1 at 2995. */
async function withStop(
  subject: ConnectorSubject,
  terms: Partial<ExchangeOrderRequest["stop"]>,
  { skip }: TestContext,
): Promise<Scene> {
  const rig = await ConnectedDesk.open(subject);
  const access = await accessExchange(
    exchangeContactOf(parseScenario(rig.scenario, "desk.yaml"), "alpha").exchanges[0],
  );
  const restart = async (): Promise<Connector> => {
    const connector = access.connect();
    onTestFinished(() => connector.close());
    await connector.synchronize();
    await connector.describe();
    return connector;
  };
  const connector = await restart();
  const [{ stops, isContract }] = (await connector.describe()).instruments;
  skip(
    stops === undefined || (terms?.targetPrice !== undefined && stops !== "withTarget"),
    "the exchange has no such stop",
  );
  const [events, fills]: [ExchangeOrder[], ExchangeFill[]] = [[], []];
  await connector.listen({
    onOrder: (order) => void (order.clientOrderId === STOP.clientOrderId && events.push(order)),
    onFill: (fill) => void fills.push(fill),
    onLost: () => undefined,
  });
  const order = { symbol, timeInForce: "GTC", cancelsOwn: false } as const;
  await rig.other("SELL", "0.2", "3000");
  await connector.submit({ ...order, clientOrderId: "alphaentry", side: "buy", price: "3000", qty: "0.2" });
  await eventually(() => expect(qtyOf(fills)).toBe("0.2"));
  await connector.submit({
    ...order,
    ...STOP,
    side: "sell",
    price: "2995",
    qty: "0.1",
    stop: { ...terms, triggerPrice: "2995" },
    ...(isContract === true && { reduceOnly: true }),
  });
  const sale = { symbol, side: "SELL", type: "MARKET", quantity: "0.05" };
  const fall = (): Promise<unknown> =>
    rig.exchange.account("third").call(`POST ${PRODUCTS[subject.product].api}/order`, sale);
  return { rig, connector, events, fills, restart, fall };
}
