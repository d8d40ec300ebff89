import { expect, test } from "vitest";
import { Side } from "../../src/model/side.ts";
import { UnattendedDesk } from "../../src/testing/desk/unattended-desk.ts";

test.each([
  ["spot", 1],
  ["contract", -1],
] as const)("on %s, exits that a journal keeps as orders become a plan, and their stops stay", (kind, sign) => {
  const rig = new UnattendedDesk({ kind }).start();
  const side = sign > 0 ? Side.sell : Side.buy;
  const stop = { side, triggerTicks: 300_000 - sign * 3_000, limitTicks: undefined };
  const target = { side, triggerTicks: undefined, limitTicks: 300_000 + sign * 4_000 };
  rig.submit({ side: sign > 0 ? "buy" : "sell", orderType: "market", qtyLots: 1_700 }).run(2);
  // As format 5 has them after a partial close: with more lots than are held.
  rig.act(() => {
    for (const legs of [[stop], [target, stop]])
      rig.desk.agents.contingent.hold({ agent: 1, market: 0, legs, lots: 1_000, isExit: true, endsWhenFlat: true });
  });
  const stops = () => rig.account.open.filter((order) => order.stop).map(({ clientOrderId }) => clientOrderId);
  rig.run(3);
  const before = stops();
  rig.crash().start().run(8);
  expect(before).not.toEqual([]);
  expect(stops()).toEqual(before);
  expect(rig.desk.agents.contingent.plans.of({ agent: 1, market: 0 })?.slices.map(({ id }) => id)).toEqual([-1, -2]);
  expect(rig.standbyHash()).toBe(rig.desk.memory.hash());
  expect(
    rig
      .move(stop.triggerTicks - sign * 100)
      .run(3)
      .held(),
  ).toBe(0);
});
