import { expect, test, vi } from "vitest";

import type { RunningAgent } from "../../src/agents/port.ts";
import { UnattendedDesk } from "../../src/testing/desk/unattended-desk.ts";

/** A desk has tried to move its stop while the exchange was down, so it does not know whether the old one rests. */
function afterOutage(seconds: number): UnattendedDesk {
  const rig = new UnattendedDesk({ kind: "spot" }).start();
  rig.act((agent, market) => {
    agent.submit(market, { side: "buy", qtyLots: 1_000, orderType: "market", exits: { stopTicks: 290_000 } });
  });
  rig.run(10).stream("down");
  rig.faults.isUnreachable = true;
  rig.act((agent, market) => void (agent as RunningAgent).setExits(market, { stopTicks: 295_000 }));
  rig.run(seconds);
  rig.faults.isUnreachable = false;
  return rig;
}

test.each([20, 35, 62, 75, 600])("after an outage of %i s, a moved stop rests within three seconds", (seconds) => {
  const rig = afterOutage(seconds).stream("up").run(3);
  expect(rig.account.open).toMatchObject([{ stop: { triggerTicks: 295_000 } }]);
  expect(rig.account.repeated).toEqual([]);
});

test("a position whose price is beyond the moved stop by then is closed as quickly", () => {
  const rig = afterOutage(75).stream("up").move(294_000).run(3);
  expect(rig.held()).toBe(0);
});

test("a connection that keeps breaking brings one query a second", () => {
  const rig = afterOutage(75);
  const requests = vi.spyOn(rig.account, "serve").mockReturnValue();
  for (let breaks = 0; breaks < 50; breaks++) rig.stream("up").run(0.1).stream("down").run(0.1);
  expect(requests.mock.calls.filter(([{ kind }]) => kind === "query")).toHaveLength(10);
});
