import { describe, expect, test, vi } from "vitest";

import { UnattendedDesk } from "../../src/testing/desk/unattended-desk.ts";
import { exitReasonOf } from "../../src/desk-host/agents/fill-details.ts";

const OWNERS_LOTS = 50_000;
const ENTRY = { side: "buy", qtyLots: 1_000, priceTicks: 299_000, exits: { stopTicks: 297_000 } } as const;
const AT_MARKET = { side: "buy", qtyLots: 1_000, orderType: "market", exits: ENTRY.exits } as const;

/** With the owner's coins in the account, the exchange would accept a second stop. */
function started(fields = ""): UnattendedDesk {
  const rig = new UnattendedDesk({ fields }).changeRules({ replacesStops: true, carriesStops: true });
  rig.account.baseUnits = OWNERS_LOTS * 1e4;
  return rig.start();
}

function openOf({ account }: UnattendedDesk): string[] {
  return account.open.map(({ stop, qtyLots, filledLots }) => `${stop ? "stop" : "buy"} ${qtyLots - filledLots}`);
}

function expectFlat(rig: UnattendedDesk): void {
  expect([rig.held(0), rig.held(), rig.account.lots, rig.account.freeLots]).toEqual([0, 0, OWNERS_LOTS, OWNERS_LOTS]);
  expect(rig.desk.path.execution.orders.unfinished).toEqual([]);
}

describe("a stop that grows by cancel-replace", () => {
  /** Runs until the request is on its way. */
  function replacing(): UnattendedDesk {
    const rig = started().submit(AT_MARKET).run(2);
    rig.faults.delayMs = 200;
    rig.submit(AT_MARKET);
    for (let step = 0; step < 100 && rig.sent.size < 4; step++) rig.run(0.02);
    expect(openOf(rig)).toEqual(["stop 999"]);
    return rig;
  }

  test("rests although the desk dies, and is found by the next", () => {
    const rig = replacing().crash().run(1);
    expect(openOf(rig)).toEqual(["stop 1998"]);
    expect([openOf(rig.start().run(20)), rig.sent.size]).toEqual([["stop 1998"], 4]);
  });

  test("is not sent again when the answer is lost", () => {
    const rig = replacing();
    rig.faults.losesAnswers = true;
    rig.run(3).faults.losesAnswers = false;
    expect([openOf(rig.run(20)), rig.sent.size]).toEqual([["stop 1998"], 4]);
    expect(rig.desk.path.execution.orders.stops.size).toBe(1);
  });

  test("is not placed if the old stop fills first", () => {
    expectFlat(replacing().move(296_000).move(300_000).run(10));
  });

  test("is placed anew if only the cancel succeeds", () => {
    const rig = replacing().stream("down");
    rig.account.rules = { ...rig.account.rules, stops: "none" };
    expect(openOf(rig.run(0.3))).toEqual([]);
    expect(openOf(rig.changeRules({ stops: "alone" }).run(4))).toEqual(["stop 1998"]);
  });

  test("goes in two steps if the exchange refuses such requests", () => {
    const rig = replacing();
    rig.account.rules = { ...rig.account.rules, replacesStops: false };
    expect(openOf(rig.run(5))).toEqual(["stop 1998"]);
  });
});

describe("an entry that carries its stop", () => {
  const resting = (): UnattendedDesk => started().submit(ENTRY).run(1);

  test("is stopped out while the desk is dead", () => {
    const rig = resting().crash().move(298_000).move(296_000);
    expect(rig.account.lots).toBe(OWNERS_LOTS);
    expectFlat(rig.start().run(10));
    const [, sale] = rig.account.fills;
    expect(exitReasonOf(sale, rig.desk.path.execution.orders.of(sale.clientOrderId)!.plan)).toBe("stop");
  });

  test("is booked before the stop's fill, even if that is reported first", () => {
    const rig = resting();
    rig.faults.losesAnswers = true;
    rig.move(298_000).faults.losesAnswers = false;
    const transfer = vi.spyOn(rig.desk.path.portfolio, "transfer");
    expectFlat(rig.move(296_000).run(10));
    expect(transfer, "the sale does not pass for the owner's").not.toHaveBeenCalled();
  });

  test("leaves the stop to a halted desk, which later adds the target", () => {
    const rig = started().submit({ ...ENTRY, exits: { stopTicks: 297_000, profitTicks: 305_000 } });
    rig.run(1).crash().move(298_000).onStart = () => void rig.kill("halt");
    expect(openOf(rig.start().run(10))).toEqual(["stop 999"]);
    expect(rig.kill("release").run(3).account.open).toMatchObject([{ qtyLots: 999, stop: { targetTicks: 305_000 } }]);
  });

  test("goes on alone after a partial fill, which gets an ordinary stop", () => {
    const rig = resting();
    rig.account.fillPart(rig.account.open[0], 400);
    expect(openOf(rig.run(2)).toSorted()).toEqual(["buy 600", "stop 399"]);
    expect(rig.told.join()).not.toContain("canceled");
    rig.desk.memory.keepNow();
    expect(rig.standbyHash()).toBe(rig.desk.memory.hash());
    expect(openOf(rig.move(298_000).run(3))).toEqual(["stop 999"]);
  });

  test.each<[string, (rig: UnattendedDesk) => unknown]>([
    ["its agent", (rig) => rig.act((agent, market) => agent.cancelAll(market))],
    ["a shutdown", (rig) => rig.kill("halt", "shutdown")],
    ["the owner", (rig) => rig.account.cancel(rig.account.open[0])],
  ])("ends with the stop when %s cancels it", (_who, cancel) => {
    const rig = resting();
    cancel(rig);
    expectFlat(rig.run(1).move(298_000).run(1));
  });

  test("goes alone if the list is refused", () => {
    const rig = started();
    rig.account.rules = { ...rig.account.rules, carriesStops: false };
    expect(openOf(rig.submit(ENTRY).run(1))).toEqual(["buy 1000"]);
    expect(openOf(rig.move(298_000).run(1))).toEqual(["stop 999"]);
  });

  test("still carries it after a rate limit", () => {
    const rig = started();
    const refusal = { reason: "rateLimited", isRetryable: true, isOrdinary: true };
    vi.spyOn(rig.account, "serve").mockImplementationOnce((_request, answer) =>
      answer({ kind: "rejected", clientOrderId: [...rig.sent.keys()][0], refusal }),
    );
    expect(openOf(rig.submit(ENTRY).run(1).crash().move(298_000))).toEqual(["stop 999"]);
  });

  test("carries none if the scenario keeps stops at the desk", () => {
    expect(started("stops: desk").submit(ENTRY).run(1).account.orders.size).toBe(1);
  });
});
