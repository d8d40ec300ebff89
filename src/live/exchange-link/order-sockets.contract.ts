import { generateKeyPairSync } from "node:crypto";
import { expect, test } from "vitest";
import type { NewOrder } from "../../agents/port.ts";
import type { ApiRequest } from "../../exchange/gateway.ts";
import { bareConnector, QUOTE } from "../../testing/desk/bare-connector.ts";
import type { ConnectorSubject } from "../../testing/desk/connected-desk.ts";
import { ConnectedDesk, eventually } from "../../testing/desk/connected-desk.ts";
import { ApiError } from "../../venues/broker/api-error.ts";

export interface DeskChecks {
  /** A purchase of 0.037. It trades at once at 301,000 ticks, and rests at 300,000. */
  readonly bid: (priceTicks: number) => NewOrder;
  readonly expectSettled: (rig: ConnectedDesk, counts: { orders: number; fills: number }) => Promise<void>;
}

const BY_REST = "orders go by REST";

/** What a connector must do whose orders go over a socket, with REST as the fallback. */
export function orderSocketCases(subject: ConnectorSubject, { bid, expectSettled }: DeskChecks): void {
  test.concurrent("an order whose answer a cut socket has lost is looked up, and never sent again", async () => {
    const { rig, sent } = await overSocket(subject);
    rig.exchange.inject("late-answer for=1h on=order.place");
    rig.exchange.inject("skip-ids count=99 on=user");
    rig.wanted.push(bid(300_000));
    await eventually(() => expect(sent).toHaveLength(1));
    rig.exchange.inject("refuse-order-sockets for=1h");
    await eventually(() => expect(rig.statuses).toEqual(["accepted none"]));
    rig.exchange.server.faults.pending.length = 0;
    rig.wanted.push("cancelAll");
    await expectSettled(rig, { orders: 1, fills: 0 });
    expect(sent).toEqual(["order.place by socket", "order.cancel by REST"]);
  });

  test.concurrent("a fill that comes before its order's answer is booked once", async () => {
    const { rig, sent, probes } = await overSocket(subject);
    rig.exchange.inject("late-answer for=1h on=order.place");
    rig.wanted.push(bid(301_000));
    await eventually(() => expect(rig.fillLots).toHaveLength(1));
    // The first answer is lost, and the second is only late.
    rig.exchange.inject("kill-order-sockets");
    await eventually(() => expect(probes).toHaveLength(2));
    await rig.ready();
    rig.exchange.inject("late-answer for=500ms on=order.place");
    rig.wanted.push(bid(301_000));
    await expectSettled(rig, { orders: 2, fills: 2 });
    expect(sent).toHaveLength(2);
  });

  test.concurrent("an order that arrives after a cancel by the other way is still canceled", async () => {
    const { rig, sent } = await overSocket(subject);
    const [gateway] = rig.exchange.server.gateways.filter(({ product }) => product === subject.product);
    const answer = gateway.answer.bind(gateway);
    let held: ApiRequest | undefined;
    gateway.answer = (request) => {
      if (methodOf(request) === "order.place") {
        held = request;
        rig.exchange.inject("refuse-order-sockets for=1h");
        rig.wanted.push("cancelAll");
        return { body: {}, meters: [], delayMs: Infinity };
      }
      const reply = answer(request);
      // It arrives when the desk has been told that there is no such order.
      if (held !== undefined && reply.body instanceof ApiError) answer(held);
      if (reply.body instanceof ApiError) held = undefined;
      return reply;
    };
    rig.wanted.push(bid(300_000));
    await eventually(async () => expect(await rig.read("allOrders")).toMatchObject([{ status: "CANCELED" }]));
    await expectSettled(rig, { orders: 1, fills: 0 });
    expect(sent.filter((each) => each.startsWith("order.place"))).toEqual(["order.place by socket"]);
  });

  test.concurrent("the daily end of all connections loses no order, and the socket comes back", async () => {
    const { rig, sent, probes } = await overSocket(subject);
    rig.exchange.inject("late-answer for=1h on=order.place");
    rig.wanted.push(bid(300_001));
    await eventually(() => expect(sent).toHaveLength(1));
    rig.exchange.inject("expire-sockets");
    await rig.other("SELL", "0.037", "3000.01");
    await eventually(() => expect(probes).toHaveLength(2));
    await expectSettled(rig, { orders: 1, fills: 1 });
    rig.wanted.push(bid(301_000));
    await expectSettled(rig, { orders: 2, fills: 2 });
    expect(sent).toEqual(["order.place by socket", "order.place by socket"]);
    expect(rig.log.join()).not.toContain(BY_REST);
  });

  test.concurrent("a socket that cannot be opened means REST, with one notice, until it can", async () => {
    const { rig, sent } = await watched(subject);
    rig.exchange.inject("refuse-order-sockets for=1h");
    await rig.start();
    rig.wanted.push(bid(301_000));
    await expectSettled(rig, { orders: 1, fills: 1 });
    rig.exchange.inject("refuse-order-sockets for=0s");
    await eventually(() => expect(rig.log.join()).toContain("by the WebSocket API again"));
    rig.wanted.push(bid(301_000));
    await expectSettled(rig, { orders: 2, fills: 2 });
    expect(sent).toEqual(["order.place by REST", "order.place by socket"]);
    expect(rig.log.filter((line) => line.includes(BY_REST))).toHaveLength(1);
  });

  test.concurrent.each([
    ["HMAC", undefined],
    ["Ed25519", () => generateKeyPairSync("ed25519")],
    ["RSA", () => generateKeyPairSync("rsa", { modulusLength: 2048 })],
  ])("with an %s key, all requests go by the socket, and a refusal is not tried by REST", async (_kind, generate) => {
    const { rig, sent } = await watched(subject);
    const pair = generate?.();
    if (pair !== undefined) {
      const publicKey = pair.publicKey.export({ type: "spki", format: "pem" });
      const secret = pair.privateKey.export({ type: "pkcs8", format: "pem" });
      rig.useKeys({ apiKey: rig.exchange.account("default", { publicKey }).apiKey, secret });
    }
    const { connector, notices } = await bareConnector(rig);
    const crossing = connector.submit({ ...QUOTE, price: "3010.00" });
    await expect(crossing).rejects.toMatchObject({ outcome: "refused", reason: "postOnlyWouldTrade" });
    await connector.submit(QUOTE);
    const moved = await connector.move?.(QUOTE, { ...QUOTE, price: "3000.01" });
    expect(await connector.cancel({ symbol: QUOTE.symbol, orderId: moved?.orderId })).toHaveProperty(
      "status",
      "canceled",
    );
    const move = subject.product === "spot" ? "order.cancelReplace" : "order.modify";
    const methods = ["order.place", "order.place", move, "order.cancel"];
    expect([sent, notices]).toEqual([methods.map((method) => `${method} by socket`), []]);
  });

  test.concurrent("with orders: rest, no socket is opened for them", async () => {
    const { rig, sent, probes } = await watched(subject);
    rig.scenario = rig.scenario.replace("    keys:", "    orders: rest\n$&");
    const { connector, notices } = await bareConnector(rig);
    await connector.submit(QUOTE);
    expect([sent, probes, notices]).toEqual([["order.place by REST"], [], []]);
  });
}

interface Watched {
  readonly rig: ConnectedDesk;
  /** The account's orders, moves and cancels, each with its way. */
  readonly sent: string[];
  /** One for each socket that the desk has tried. */
  readonly probes: unknown[];
}

/** A desk whose socket is up. It would begin to trade without. */
async function overSocket(subject: ConnectorSubject): Promise<Watched> {
  const started = await watched(subject);
  await started.rig.launch();
  await eventually(() => expect(started.probes).toHaveLength(1));
  await started.rig.ready();
  return started;
}

/** A rig whose desk has not started. */
async function watched(subject: ConnectorSubject): Promise<Watched> {
  const rig = await ConnectedDesk.open(subject);
  const sent: string[] = [];
  const probes: unknown[] = [];
  const { keys, gateways } = rig.exchange.server;
  for (const gateway of gateways) {
    const answer = gateway.answer.bind(gateway);
    gateway.answer = (request) => {
      const method = keys.find(request.apiKey)?.account === "default" ? methodOf(request) : "";
      // REST has the key in a header.
      const way = request.values["apiKey"] === undefined ? "REST" : "socket";
      if (method === "order.status" && way === "socket") probes.push(request);
      else if (method.startsWith("order.") && method !== "order.status") sent.push(`${method} by ${way}`);
      return answer(request);
    };
  }
  return { rig, sent, probes };
}

/** A request's name in the WebSocket API, whichever way it came. */
function methodOf({ route }: ApiRequest): string {
  return route instanceof ApiError ? "" : (route.names.split(", ").at(1) ?? "");
}
