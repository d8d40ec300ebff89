// The exchange's self-trade prevention ends a bid that the strategy's own resting stop meets.
import { describe, expect, test } from "vitest";
import { type Call, OrderRig } from "./order-rig.ts";

const BID = 2;

/** A long with its stop at 2,940, and a bid at 2,930. */
function ladder(kind: "spot" | "contract" = "contract"): OrderRig {
  const rig = new OrderRig(kind).call((agent, eth) => agent.buy(eth, { qty: 1, exits: { stopPrice: 2940 } }));
  rig.call((agent, eth) => agent.buy(eth, { qty: 0.5, price: 2930, exits: { stopPrice: 2900 } }));
  rig.heard.length = 0;
  return rig;
}

/** The price spikes through the bid, and is back before the desk gets a quote. */
function spike(rig: OrderRig): OrderRig {
  rig.account.move(292_500);
  return rig.price(2950).run(10);
}

describe.each(["spot", "contract"] as const)("on %s", (kind) => {
  test.each(["canceled", "expired"] as const)("a bid that is reported as %s comes back, and trades", (status) => {
    const rig = ladder(kind);
    rig.account.selfTrades = status;
    expect([spike(rig).holds, rig.rests, rig.heard, rig.givenUp]).toEqual([0, ["0.5 at 2930"], [], []]);
    expect(rig.price(2920).fills.at(-1)).toBe(`${BID} buy 0.5`);
    expect(rig.rests).toEqual([expect.stringMatching(/^stop 0\.\d+ at 2900$/)]);
  });
});

test.each<[string, Call, string[]]>([
  ["a stop-loss ends", (agent, eth) => agent.setExits(eth, { stopPrice: 2940 }), []],
  [
    "a stop order spares",
    (agent, eth) => agent.sell(eth, { qty: 0.6, triggerPrice: 2940, reduceOnly: true }),
    ["0.4 at 2930"],
  ],
])("%s the rest of a partly filled bid", (_, protect, rests) => {
  const rig = new OrderRig("contract").call((agent, eth) => agent.buy(eth, { qty: 1, price: 2930 }));
  rig.fill(0.6).call(protect).account.selfTrades = "canceled";
  expect([spike(rig).holds, rig.rests]).toEqual([0, rests]);
});

test("a bid stays out of the way of a stop that needs several attempts", () => {
  const rig = ladder();
  // The desk sees the trigger first, and finds no bid but its own.
  rig.account.bookLots = 0;
  rig.account.move = (ticks) => void (rig.account.bidTicks = ticks);
  rig.move(293_500).run(1).cancelLimits().run(8);
  expect([rig.holds, rig.rests]).toEqual([1, []]);
  rig.account.bookLots = Infinity;
  expect([rig.run(6).holds, rig.rests, rig.heard]).toEqual([0, ["0.5 at 2930"], []]);
});

test("a person's cancel is reported once, and stands when the stop fills later", () => {
  const rig = ladder().cancelLimits().run(6);
  expect([spike(rig).rests, rig.heard]).toEqual([[], [`${BID} canceled`]]);
});

test("a person's cancel of a bid that would fill before the stop is reported at once", () => {
  const rig = ladder().call((agent, eth) => agent.replace(eth, BID, { qty: 0.5, price: 2950 }));
  expect(rig.cancelLimits().run(0.5).heard).toEqual([`${BID} replaced`, `${BID} canceled`]);
});

test("Ctrl-C is not taken for a person's cancel", () => {
  const rig = ladder().restart();
  expect([rig.rests, rig.heard]).toEqual([["stop 1 at 2940", "0.5 at 2930"], []]);
});

describe("while the news of the stop's fill is still to come", () => {
  function callInDoubt(call: Call): OrderRig {
    const rig = ladder();
    rig.plan(call).run(1).cancelLimits();
    return rig.run(4);
  }

  test("a cancel holds", () => {
    const rig = spike(callInDoubt((agent, eth) => agent.cancel(eth, BID)));
    expect([rig.rests, rig.heard]).toEqual([[], [`${BID} canceled`]]);
  });

  test("a replace is carried out", () => {
    const rig = spike(callInDoubt((agent, eth) => agent.replace(eth, BID, { qty: 0.7, price: 2910 })));
    expect([rig.rests, rig.heard]).toEqual([["0.7 at 2910"], [`${BID} replaced`]]);
  });

  test("a replace does not undo a person's cancel", () => {
    const rig = callInDoubt((agent, eth) => agent.replace(eth, BID, { qty: 0.7, price: 2910 })).run(10);
    expect(rig.rests).toEqual(["stop 1 at 2940"]);
    expect(rig.heard).toEqual([`${BID} canceled`, `${BID} requestRejected unknownOrder`]);
  });
});
