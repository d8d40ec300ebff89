// A close of fewer coins than the exchange lets anyone sell must not hold its strategy up for good.
import { expect, test } from "vitest";
import { SPOT } from "../hedges/pair-rig.ts";
import { MakerRig } from "../makers/maker-rig.ts";
import { type Call, OrderRig } from "./order-rig.ts";

const bid: Call = (agent, eth) => agent.buy(eth, { qty: 1, price: 2990 });
const close: Call = (agent, eth) => agent.close(eth);
const cancel: Call = (agent, eth) => agent.cancel(eth, 1);

function seenBy(rig: OrderRig) {
  let qty = NaN;
  rig.call((agent, eth) => (qty = agent.holding(eth).qty));
  return { qty, orders: rig.known, alerts: [...rig.desk.monitor.alerts.active].map(({ kind }) => kind.name) };
}

test("the first coins of a bid are dust if the bid is canceled together with the close", () => {
  const rig = new OrderRig().call(bid).fill(0.001);
  rig.call((agent, eth) => [cancel(agent, eth), close(agent, eth)]).run(60);
  expect(seenBy(rig)).toEqual({ qty: 0, orders: [], alerts: [] });
});

test("they stay the strategy's while the bid may bring more, and are dust once it has ended", () => {
  const rig = new OrderRig().call(bid).fill(0.001).call(close).run(60);
  expect(seenBy(rig)).toMatchObject({ qty: 0.0009, alerts: ["exitBlocked"] });
  expect(seenBy(rig.call(cancel).run(60))).toEqual({ qty: 0, orders: [], alerts: [] });
});

test("without a close they stay the strategy's", () => {
  const rig = new OrderRig().call(bid).fill(0.001).call(cancel).run(60);
  expect(seenBy(rig)).toEqual({ qty: 0.0009, orders: [], alerts: [] });
});

function makerHolding(qty: number): MakerRig {
  const rig = new MakerRig({ venue: SPOT });
  rig.script.ladder = (book) => ({ bids: [{ price: book.bid, qty: 0.03 }] });
  rig.run(2).hit("buy", qty);
  return rig.run(1);
}

test("a maker that closes the first coins of a quote is flat, and quotes again", () => {
  const rig = makerHolding(0.001).plan(close).run(30);
  expect([rig.position, rig.quotes.length]).toEqual([0, 1]);
});

test("a maker quotes on while its close waits for the price to return, and sells then", () => {
  const rig = makerHolding(0.0018);
  rig.script.ladder = (book) => ({ bids: [{ price: book.bid - 100, qty: 0.03 }] });
  rig.run(1).price(2920).run(1).plan(close).run(30);
  expect([rig.position, rig.quotes.length, rig.alerts]).toEqual([0.0017, 1, ["exitBlocked"]]);
  rig.price(3010).run(30);
  expect([rig.position, rig.holds[SPOT], rig.quotes.length]).toEqual([0, 0, 1]);
});
