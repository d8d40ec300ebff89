import { beforeEach, expect, test } from "vitest";

import { TimeInForce } from "../../model/order-flags.ts";
import { Side } from "../../model/side.ts";
import { twoVenueListing } from "../../testing/desk/two-venue-listing.ts";
import type { OutgoingOrder, VenueEvent } from "../model/venue-port.ts";
import { ShadowVenue } from "./shadow-venue.ts";

const FEES = { makerMillionths: -10, takerMillionths: 30 };

let waiting: (() => void)[];
let told: string[];
let fees: number[];
let venue: ShadowVenue;

function settle(): void {
  while (waiting.length > 0) for (const run of waiting.splice(0)) run();
}

function wordOf(event: VenueEvent): string {
  if (event.kind !== "filled") return event.kind;
  const { qtyLots, priceTicks, liquidity, feeUnits } = event.fill;
  fees.push(feeUnits);
  return `${liquidity} ${qtyLots} at ${priceTicks}`;
}

beforeEach(() => {
  waiting = [];
  told = [];
  fees = [];
  venue = new ShadowVenue({
    venue: 0,
    listing: twoVenueListing(),
    fees: FEES,
    delayNs: 5,
    dayEndNs: 100,
    nowNs: () => 0,
    after: (_delayNs, run) => waiting.push(run),
    emit: (event) => told.push(wordOf(event)),
    holdings: () => ({ positions: [], balances: undefined }),
  });
  quote(100, 7, 102, 4);
});

function quote(bidTicks: number, bidLots: number, askTicks: number, askLots: number): void {
  const head = { market: 0, sequence: 1, eventNs: 0, receiveNs: 0 };
  venue.onMarketEvent({ kind: "quote", ...head, bidTicks, askTicks, bidLots, askLots });
  settle();
}

function trade(priceTicks: number, qtyLots: number, aggressor: Side): void {
  const head = { market: 0, sequence: 1, eventNs: 0, receiveNs: 0 };
  venue.onMarketEvent({ kind: "trade", ...head, tradeId: "", priceTicks, qtyLots, aggressor });
  settle();
}

function submit(order: Partial<OutgoingOrder>): void {
  venue.submit({
    market: 0,
    clientOrderId: "a",
    side: Side.buy,
    qtyLots: 10,
    limitTicks: 102,
    timeInForce: TimeInForce.GTC,
    postOnly: false,
    ...order,
  });
  settle();
}

test("a taker gets what the best price shows, each lot once, and the rest waits at its limit", () => {
  submit({});
  submit({ clientOrderId: "b", timeInForce: TimeInForce.IOC });
  expect(told).toEqual(["accepted", "taker 4 at 102", "accepted", "canceled"]);
  // A part of a unit costs a whole one.
  expect(fees).toEqual([1]);
  // Quotes that change the other side, or show fewer lots, add no liquidity.
  quote(101, 3, 102, 4);
  quote(101, 3, 102, 2);
  expect(told).toHaveLength(4);
  quote(101, 3, 102, 3);
  expect(told.at(-1)).toBe("maker 1 at 102");
  quote(101, 3, 103, 2);
  quote(101, 3, 102, 2);
  expect(told.at(-1)).toBe("maker 2 at 102");
});

test.each([
  [{ timeInForce: TimeInForce.FOK }, ["accepted", "canceled"]],
  [{ timeInForce: TimeInForce.FOK, qtyLots: 4 }, ["accepted", "taker 4 at 102"]],
  [{ limitTicks: 95, timeInForce: TimeInForce.IOC, side: Side.sell }, ["accepted", "taker 7 at 100", "canceled"]],
  [{ postOnly: true }, ["rejected"]],
  [{ postOnly: true, limitTicks: 101 }, ["accepted"]],
] as const)("%j: %j", (order, expected) => {
  submit(order);
  expect(told).toEqual(expected);
});

test("an order meets the market as it is when the order arrives", () => {
  const terms = { market: 0, clientOrderId: "a", side: Side.buy, qtyLots: 4, limitTicks: 102 } as const;
  venue.submit({ ...terms, timeInForce: TimeInForce.IOC, postOnly: false });
  quote(100, 7, 103, 4);
  expect(told).toEqual(["accepted", "canceled"]);
});

test("an order behind others is filled when they are, and not before", () => {
  submit({ limitTicks: 100, qtyLots: 5 });
  trade(100, 6, Side.sell);
  expect(told).toEqual(["accepted"]);
  trade(100, 3, Side.sell);
  expect(told.at(-1)).toBe("maker 2 at 100");
  // Aggressive buys do not match it; a sale below its price would have matched it first.
  trade(100, 9, Side.buy);
  expect(told).toHaveLength(2);
  trade(99, 1, Side.sell);
  expect(told.at(-1)).toBe("maker 1 at 100");
  venue.cancel(0, "a");
  settle();
  venue.cancel(0, "a");
  settle();
  expect(told.slice(-2)).toEqual(["canceled", "cancelRejected"]);
});

test("cancels ahead of an order advance it, and an order that improves the price is first in the queue", () => {
  submit({ limitTicks: 100, qtyLots: 5 });
  quote(100, 1, 102, 4);
  trade(100, 3, Side.sell);
  expect(told.at(-1)).toBe("maker 2 at 100");
  submit({ clientOrderId: "b", limitTicks: 101, qtyLots: 5 });
  trade(101, 1, Side.sell);
  expect(told.at(-1)).toBe("maker 1 at 101");
});

test("an order's queue position is unknown until its price is the best", () => {
  submit({ limitTicks: 99, qtyLots: 5 });
  trade(99, 50, Side.sell);
  expect(told).toEqual(["accepted"]);
  quote(99, 3, 102, 4);
  trade(99, 4, Side.sell);
  expect(told.at(-1)).toBe("maker 1 at 99");
});

test("a replaced order keeps priority only if it shrinks at the same price", () => {
  submit({ limitTicks: 100 });
  const replace = (revision: number, limitTicks: number, qtyLots: number): void => {
    venue.replace(0, "a", { revision, limitTicks, qtyLots });
    settle();
  };
  trade(100, 5, Side.sell);
  replace(1, 100, 8);
  trade(100, 4, Side.sell);
  replace(2, 102, 9);
  replace(3, 102, 2);
  expect(told).toEqual(["accepted", "replaced", "maker 2 at 100", "replaced", "taker 4 at 102", "canceled"]);
  replace(4, 102, 20);
  expect(told.at(-1)).toBe("replaceRejected");
});

test("an order that expires later than any run ends needs no timer", () => {
  submit({ limitTicks: 99, timeInForce: TimeInForce.GTD, handling: { expireTimeNs: 1.8e18 } });
  expect(told).toEqual(["accepted"]);
});

test.each(["DAY", "GTD"] as const)("a %s order expires", (name) => {
  submit({ limitTicks: 99, timeInForce: TimeInForce[name], handling: { expireTimeNs: 50 } });
  trade(98, 10, Side.sell);
  expect(told).toEqual(["accepted", "expired"]);
});
