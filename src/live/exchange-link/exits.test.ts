import { setImmediate as turn } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import type { OutgoingOrder } from "../../desk/model/venue-port.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import { Side } from "../../model/side.ts";
import { FILL, lineWith, ORDER } from "../../testing/desk/scripted-line.ts";
import type { Connector, ExchangeOrder } from "../../connectors/connector.ts";
import { ConnectorError } from "../../connectors/connector.ts";
import type { DeskBooks } from "./line-parts.ts";

const STOP: OutgoingOrder = { ...ORDER, clientOrderId: "alpha-2-0", side: Side.sell, stop: { triggerTicks: 590_003 } };
const MARKET: OutgoingOrder = { ...ORDER, isAtMarket: true, timeInForce: TimeInForce.IOC };
const OPEN: ExchangeOrder = { ...FILL, clientOrderId: "alphazz10", filledQty: "0", status: "open" };
const never = (): Promise<never> => Promise.withResolvers<never>().promise;
const filters = (): Promise<never[]> => Promise.resolve([]);

function working(orders: readonly OutgoingOrder[]): DeskBooks["working"] {
  const rest = { number: 1, agent: 1, intent: 1, reduceOnly: false, worstTicks: 0, midHalfTicks: 0 };
  return () => orders.map((order) => ({ clientOrderId: order.clientOrderId, plan: { ...order, ...rest } }));
}

test("on coarser grids no limit gets worse and no trigger looser, and the rules count in the desk's lots", () => {
  const { terms } = lineWith({}, { filters: { tick: "0.25", lot: "0.005", minQty: "0.007", isContract: true } });
  expect(
    [STOP, { ...STOP, side: Side.buy }, { ...ORDER, limitTicks: 600_004 }, { ...ORDER, qtyLots: 11 }].map((order) =>
      terms.requestOf(order),
    ),
  ).toMatchObject([
    { stop: { triggerPrice: "59000.5" }, reduceOnly: true, isExit: true },
    { stop: { triggerPrice: "59000.0" } },
    { price: "60000.0" },
    "invalidQty",
  ]);
  expect(terms.rules).toMatchObject([{ kind: "contract", stepLots: 5, lotsMin: 10, lotsMax: 1_000 }]);
  expect(terms.gridsOf("BTCUSDT")).toMatchObject({ tick: { text: "0.05" }, lot: { text: "0.001" } });
});

test.each([
  [Side.sell, 1, ["59459.4", "49750.1", "59459.4"]],
  [Side.buy, 900_000, ["60539.4", "50250.1", "60539.4"]],
])(
  "market orders of side %d follow the price, and read the band only at first and after a refusal",
  async (side, limitTicks, prices) => {
    const band = vi
      .fn<NonNullable<Connector["band"]>>()
      .mockResolvedValue({ lowestSell: "59400", highestBuy: "60600" });
    const submit = vi
      .fn<Connector["submit"]>()
      .mockResolvedValueOnce(undefined)
      .mockRejectedValueOnce(new ConnectorError("refused", "-4024", { reason: "priceBand" }));
    let best = 0;
    const { orders, told } = lineWith({ band, submit }, { bestTicks: () => best, pause: never });
    for (best of [600_000, 500_001, 600_000]) {
      orders.submit({ ...MARKET, side, limitTicks });
      await turn();
    }
    expect(submit.mock.calls.map(([{ price }]) => price)).toEqual(prices);
    expect(band).toHaveBeenCalledTimes(2);
    expect(told).toMatchObject([{ refusal: { reason: "priceBand", isRetryable: true } }]);
  },
);

test("an exit passes a cancel that waits, and its remainder has a reason", async () => {
  const { orders, told } = lineWith(
    {
      filters,
      cancel: () => Promise.reject(new ConnectorError("limited", "429")),
      submit: () => Promise.resolve({ ...OPEN, status: "canceled" }),
    },
    { pause: never },
  );
  void orders.cancel(0, "alpha-9-0");
  await turn();
  orders.submit({ ...MARKET, reducesAccount: true });
  await turn();
  expect(told).toMatchObject([{ kind: "canceled", reason: "iocRemainder" }]);
});

test("canceling everything takes the desk's orders, listed or known, and neither its stop nor another's order", async () => {
  const open = [
    { ...OPEN, clientOrderId: "alphazz20", isStop: true },
    { ...OPEN, clientOrderId: "alphazz30" },
    { ...OPEN, clientOrderId: "web_1" },
  ];
  const cancel = vi.fn<Connector["cancel"]>();
  await lineWith(
    { filters, cancel, openOrders: () => Promise.resolve(open) },
    { books: { working: working([ORDER, STOP]) } },
  ).orders.cancelAll();
  expect(cancel.mock.calls.map(([{ clientOrderId }]) => clientOrderId)).toEqual(["alphazz10", "alphazz30"]);
});

test.each([
  ["unlessStops", [60_000, 0, "stop", 60_000, 0]],
  ["always", ["stop", 60_000, 0]],
  ["never", [0, "stop"]],
  ["untouched", ["stop"]],
] as const)(
  "with the dead-man switch %s, a stop during a slow arming, its end and the desk's give %j",
  async (deadManSwitch, expected) => {
    const arrived: unknown[] = [];
    const resting = [ORDER];
    const slow = Promise.withResolvers<void>();
    const { orders, deadMan } = lineWith(
      {
        armDeadMan: async (ms) => {
          if (ms > 0) await slow.promise;
          arrived.push(ms);
        },
        submit: () => Promise.resolve(void arrived.push("stop")),
      },
      { deadManSwitch, books: { working: working(resting) }, pause: never },
    );
    const steps = [
      () => undefined,
      () => resting.push(STOP) > 0 && orders.submit(STOP),
      slow.resolve,
      () => undefined,
      () => resting.pop(),
    ];
    for (const step of steps) {
      step();
      deadMan.tend();
      await turn();
    }
    await deadMan.release();
    expect(arrived).toEqual(expected);
  },
);

test("a desk that starts with a stop disarms the switch that its predecessor may have left", async () => {
  const armDeadMan = vi.fn<NonNullable<Connector["armDeadMan"]>>();
  lineWith({ armDeadMan, isDeadManBySymbol: true }, { books: { working: working([ORDER, STOP]) } }).deadMan.tend();
  await turn();
  expect(armDeadMan.mock.calls).toEqual([[0, ["BTCUSDT"]]]);
});
