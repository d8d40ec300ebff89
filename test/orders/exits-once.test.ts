// In a contract, an entry's stop and its take-profit are separate orders. Only one of them may close lots.
import { describe, expect, test } from "vitest";
import { OrderRig } from "./order-rig.ts";

describe.each([1, -1])("two entries of %i in a contract", (sign) => {
  /** So far from 3,000 on the winning side. */
  const at = (gain: number): number => 3000 + sign * gain;

  /** The first has 0.25 between -50 and 50, and the second has 1. */
  function entered(second: { stopPrice: number; profitPrice?: number }): OrderRig {
    return new OrderRig("contract").call((agent, eth) => {
      const side = sign > 0 ? "buy" : "sell";
      agent[side](eth, { qty: 0.25, exits: { stopPrice: at(-50), profitPrice: at(50) } });
      agent[side](eth, { qty: 1, exits: second });
    });
  }

  test.each([
    [-60, 60],
    [60, -60],
  ])("the second keeps its lots if the price goes to %i and %i while the desk is away", (first, then) => {
    const rig = entered({ stopPrice: at(-100) });
    rig.crash().price(at(first)).price(at(then)).price(at(0)).start().run(10);
    expect([rig.holds, rig.rests]).toEqual([sign, [`stop 1 at ${at(-100)}`]]);
  });

  test("a running desk takes the first one's profit", () => {
    expect(entered({ stopPrice: at(-100) }).price(at(60)).holds).toBe(sign);
  });

  test("take-profits rest if no lots outlast both prices of an entry", () => {
    const rig = entered({ stopPrice: at(-40), profitPrice: at(60) });
    expect(rig.rests.filter((order) => !order.startsWith("stop"))).toEqual([`0.25 at ${at(50)}`, `1 at ${at(60)}`]);
  });
});

test("an OCO order fills once, although a bid adds lots between its two prices", () => {
  const withOco = (): OrderRig =>
    new OrderRig("contract")
      .call((agent, eth) => agent.buy(eth, { qty: 0.2 }))
      .call((agent, eth) => agent.submit(eth, { side: "sell", qty: 0.2, price: 3020, oco: { triggerPrice: 2940 } }))
      .call((agent, eth) => agent.buy(eth, { qty: 1, price: 2950 }));
  expect(withOco().crash().price(2930).price(3030).start().run(10).holds).toBe(1);
  expect(withOco().price(3030).holds).toBe(0);
});

test.each([
  [3030, ["3: 0 of 0.3 at 3060"]],
  [2930, []],
])("only an OCO order's stop ends the other sales, although its limit also takes: at %i", (price, known) => {
  const rig = new OrderRig("contract").call((agent, eth) => agent.buy(eth, { qty: 1 }));
  rig.call((agent, eth) => {
    agent.submit(eth, { side: "sell", qty: 0.2, price: 3020, reduceOnly: true, oco: { triggerPrice: 2940 } });
    agent.sell(eth, { qty: 0.3, price: 3060 });
  });
  expect([rig.price(price).run(5).holds, rig.known]).toEqual([0.8, known]);
});
