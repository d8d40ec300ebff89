import { expect, test } from "vitest";

import { NS_PER_HOUR } from "../../src/core/units.ts";
import { UnattendedDesk } from "../../src/testing/desk/unattended-desk.ts";

const BUY = { side: "buy", qtyLots: 1_000, orderType: "market" } as const;
const stall = (rig: UnattendedDesk) => rig.crash().start().kill("halt", "watcher").run(6);
const haltsOf = (rig: UnattendedDesk) => rig.desk.kill.engaged.map(({ by }) => by);
const buys = (rig: UnattendedDesk) => rig.held() < rig.submit(BUY).run(1).held();

test("the watcher's halt ends once the desk has reconciled, and not before", () => {
  const rig = new UnattendedDesk().start();
  rig.faults.isUnreachable = true;
  expect(haltsOf(rig.kill("halt", "watcher").run(40))).toEqual(["watcher"]);
  rig.faults.isUnreachable = false;
  expect(buys(rig.run(25))).toBe(true);
});

test("the halt for a full disk ends when the disk has room again", () => {
  const rig = new UnattendedDesk().start().fillDisk().run(40);
  expect(haltsOf(rig)).toEqual(["journal"]);
  rig.faults.isDiskFull = false;
  expect(buys(rig.run(6))).toBe(true);
});

test.each(["operator", "the desk", "a changed journal", "bus"] as const)(
  "a halt by %s outlasts the watcher's",
  (by) => {
    const rig = stall(new UnattendedDesk().start().kill("halt", by).run(1)).run(60);
    expect([haltsOf(rig), buys(rig)]).toEqual([[by], false]);
  },
);

test("the sixth stall in an hour waits for a person, over restarts and checkpoints", () => {
  const rig = new UnattendedDesk().start();
  for (let count = 0; count < 5; count++) {
    expect(haltsOf(stall(rig))).toEqual([]);
    if (count === 2) rig.desk.memory.keepNow();
    expect(rig.standbyHash()).toBe(rig.desk.memory.hash());
  }
  stall(rig).crash().nowNs += 2 * NS_PER_HOUR;
  expect(haltsOf(rig.start().run(30))).toEqual(["watcher"]);
  expect(buys(rig.kill("release").run(1))).toBe(true);
});

test("the count begins anew after an hour, and after a person has resumed the desk", () => {
  const rig = stall(new UnattendedDesk({ fields: "recoveriesMax: 1" }).start());
  rig.crash().nowNs += NS_PER_HOUR;
  expect(haltsOf(stall(rig))).toEqual([]);
  expect(haltsOf(stall(rig))).toEqual(["watcher"]);
  expect(haltsOf(stall(rig.kill("release").run(1)))).toEqual([]);
});

test("with recoveriesMax: 0, every halt waits for a person", () => {
  expect(haltsOf(stall(new UnattendedDesk({ fields: "recoveriesMax: 0" }).start()).run(60))).toEqual(["watcher"]);
});
