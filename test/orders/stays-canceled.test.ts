// An entry that was canceled for good does not come back because the desk has crashed before its strategy heard of that.
import { describe, expect, test } from "vitest";
import { type Call, OrderRig } from "./order-rig.ts";

const bid: Call = (agent, eth) => agent.buy(eth, { qty: 1, price: 2000 });
const breakout: Call = (agent, eth) => agent.buy(eth, { qty: 1, triggerPrice: 3010 });
const GRADES = ["halt", "reduceOnly", "flatten"] as const;

/** The desk dies once the exchange has canceled the limit orders, and before it hears the answer. */
function crashAtCancel(rig: OrderRig): OrderRig {
  const isResting = (): boolean => rig.account.open.some(({ stop }) => stop === undefined);
  for (let ms = 0; ms < 10_000 && isResting(); ms += 20) rig.run(0.02);
  expect(isResting()).toBe(false);
  return rig.crash();
}

describe.each(["spot", "contract"] as const)("a bid on %s stays canceled through a crash", (kind) => {
  // The chat's /pause and /flatten are such kills.
  test.each(GRADES)("after a person's %s", (grade) => {
    const rig = crashAtCancel(new OrderRig(kind).call(bid).kill(grade)).start().run(14);
    expect([rig.kill("release").run(10).rests, rig.known, rig.heard]).toEqual([[], [], ["1 accepted", "1 canceled"]]);
  });

  test("after its strategy's own cancel", () => {
    const rig = new OrderRig(kind).call(bid).plan((agent, eth) => agent.cancel(eth, 1));
    expect([crashAtCancel(rig).start().run(20).rests, rig.known]).toEqual([[], []]);
  });

  test("after a loss limit, even if the loss is gone by the next start", () => {
    const rig = new OrderRig(kind).call((agent, eth) => agent.buy(eth, { qty: 5 })).call(bid);
    crashAtCancel(rig.move(260_000)).move(300_000).start().run(20);
    expect([rig.kill("release").run(10).rests, rig.known]).toEqual([[], []]);
  });

  test("after its own stop has closed the part that had filled", () => {
    const rig = new OrderRig(kind).changeRules({ stops: "none" });
    rig.call((agent, eth) => agent.buy(eth, { qty: 1, price: 2000, exits: { stopPrice: 1900 } })).fill(0.4);
    rig.call((agent, eth) => agent.setExits(eth, { stopPrice: 2950 }));
    crashAtCancel(rig.move(294_000)).start().run(20);
    expect([rig.holds, rig.rests]).toEqual([0, []]);
  });
});

test.each([0, 14])(
  "a kill that has found the desk away ends a bid, if it is released %i s after the start",
  (seconds) => {
    const rig = new OrderRig().call(bid).crash().cancelLimits();
    rig.onStart = () => void rig.kill("halt");
    rig.faults.isFeedLost = true;
    rig.start().run(seconds).kill("release").faults.isFeedLost = false;
    expect([rig.run(20).rests, rig.known]).toEqual([[], []]);
  },
);

test("a kill ends a stop entry whose end its strategy has not saved", () => {
  const rig = new OrderRig().call(breakout).crash();
  rig.onStart = () => void rig.kill("halt");
  expect([rig.start().run(14).kill("release").price(3020).holds, rig.known]).toEqual([0, []]);
});

test.each(["shutdown", "watcher"] as const)("a bid that a halt by the %s has canceled returns after a crash", (by) => {
  const rig = crashAtCancel(new OrderRig().call(bid).kill("halt", by)).start().run(14);
  expect(rig.kill("release").run(10).rests).toEqual(["1 at 2000"]);
});

test("a bid that was canceled for a replace returns with its new price after a crash", () => {
  const rig = new OrderRig().call(bid).plan((agent, eth) => agent.replace(eth, 1, { price: 2100, qty: 1 }));
  expect(crashAtCancel(rig).start().run(20).rests).toEqual(["1 at 2100"]);
});
