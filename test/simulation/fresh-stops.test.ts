import { describe, expect, test } from "vitest";

import { UnattendedDesk } from "../../src/testing/desk/unattended-desk.ts";

const START = 300_000;

describe.each([
  ["spot", "buy", 1],
  ["contract", "buy", 1],
  ["contract", "sell", -1],
] as const)("in a %s market, an order to %s fills before the desk has seen the move", (kind, side, sign) => {
  const order = { side, qtyLots: 1_000, orderType: "market" } as const;
  /** Its stop lies between the desk's last quote and the fill. */
  const entered = (options: { stops?: "none" } = { stops: "none" }) => {
    const rig = new UnattendedDesk({ kind, ...options }).start();
    rig.act((agent, market) => {
      rig.account.move(START + sign * 900);
      agent.submit(market, { ...order, exits: { stopTicks: START + sign * 300 } });
    });
    return rig.run(0.1);
  };

  test("the old quote does not fire its stop, which rests and fires later", () => {
    const rig = entered({}).run(5);
    expect(rig.account.fills).toHaveLength(1);
    expect(rig.account.open).toMatchObject([{ stop: { triggerTicks: START + sign * 300 } }]);
    expect(rig.move(START).run(1).held()).toBe(0);
  });

  test("a price that is worse than the old quote fires the stop at once", () => {
    const rig = entered();
    expect(rig.held()).not.toBe(0);
    expect(
      rig
        .move(START - sign)
        .run(0.2)
        .held(),
    ).toBe(0);
  });

  test("so does any price at the stop, once a quote has shown the move", () => {
    const rig = entered().run(0.6);
    expect(rig.held()).not.toBe(0);
    expect(
      rig
        .move(START + sign * 100)
        .run(0.2)
        .held(),
    ).toBe(0);
  });

  test("if the old quote was right, the stop fires after two seconds", () => {
    const rig = entered().move(START).run(1);
    expect(rig.held()).not.toBe(0);
    expect(rig.run(1.5).held()).toBe(0);
  });
});

test("further fills do not keep a stop within the spread waiting", () => {
  const rig = new UnattendedDesk({ kind: "contract", stops: "none" }).start();
  const order = { side: "buy", qtyLots: 100, orderType: "market", exits: { stopTicks: START + 5 } } as const;
  for (let count = 0; count < 6; count++) rig.submit(order).run(0.4);
  expect(rig.held()).toBeLessThanOrEqual(100);
  expect(rig.account.fills.length).toBeGreaterThan(6);
});
