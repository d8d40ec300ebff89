import { expect, test } from "vitest";

import { discardingJournal } from "../../kernel/journal-port.ts";
import { Side } from "../../model/side.ts";
import { scenarioOf } from "../../testing/scenario-text.ts";
import { World } from "../../world/world.ts";
import { watchFills } from "./desk-fills.ts";

test.each(["before", "after"])(
  "a fill that was quarantined %s the watch began is reported when it is claimed",
  (when) => {
    const scenario = scenarioOf({
      agents: ["{ name: idle, file: idle, desk: alpha }"],
      desks: ["{ name: alpha, cash: { USD: 5000000 } }"],
    });
    const world = new World(scenario, { journal: discardingJournal, factories: new Map([["idle", () => ({})]]) });
    world.kernel.run(1e9);
    const [desk] = world.desks;
    const reported: string[] = [];
    const watch = (): unknown => watchFills(desk, ({ fillId }) => reported.push(fillId));
    if (when === "after") watch();
    const order = {
      clientOrderId: "a stranger's",
      market: 0,
      side: Side.buy,
      qtyLots: 1,
      priceTicks: 100_000,
    } as const;
    for (const fillId of ["first", "second"]) {
      const fill = { ...order, fillId, feeUnits: 0, feeAsset: 0, liquidity: "maker", venueTimeNs: 0 } as const;
      desk.observers.onFill(fill, undefined, desk.path.portfolio.bookFill(fill));
    }
    if (when === "before") watch();
    expect(reported).toEqual([]);
    desk.path.claim(desk.path.portfolio.quarantine.list()[1].number, 0);
    expect(reported).toEqual(["second"]);
  },
);
