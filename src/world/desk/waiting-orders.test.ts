import { describe, expect, test } from "vitest";

import type { NewOrder } from "../../agents/port.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import { deskWorld } from "../../testing/desk/desk-world.ts";
import type { Act } from "../../testing/desk/scripted-agent.ts";
import { hearing, quote, scripted } from "../../testing/desk/scripted-agent.ts";

const submit = (order: NewOrder): Act => {
  return (agent, market) => void agent.submit(market, order);
};

interface Run {
  readonly told: readonly string[];
  readonly position: number;
  readonly working: number;
}

/** Ann trades at a market maker that quotes 10 ticks around the mids that stand under their times. */
function run(acts: Readonly<Record<number, Act>>, mids: Readonly<Record<number, number>>, desk = ""): Run {
  const told: string[] = [];
  const quotes = Object.fromEntries(Object.entries(mids).map(([time, mid]) => [time, quote(mid)]));
  const world = deskWorld({
    inside: { ann: scripted(acts, hearing(told)) },
    outside: { maker: scripted(quotes) },
    desk,
  });
  world.kernel.run(20 * NS_PER_SECOND);
  const { path } = world.desks[0];
  return {
    told,
    position: path.portfolio.subAccounts[1].positions[0].lots,
    working: path.execution.orders.working.length,
  };
}

const buy = { side: "buy", qtyLots: 10, orderType: "market" } as const;

describe("an order with exits", () => {
  test("is closed at the market when the price reaches its stop", () => {
    const { told, position, working } = run(
      { 2: submit({ ...buy, exits: { stopTicks: 99_500, profitTicks: 101_000 } }) },
      { 1: 100_000, 3: 99_520, 4: 99_500, 5: 101_500 },
    );
    expect(told).toEqual([
      "1 accepted: 0 filled, 10 left at 0, none",
      "1 buy 10 at 100010, 0 left",
      "1 triggered: 0 filled, 10 left at 0, none",
      "1 sell 10 at 99490, 0 left",
    ]);
    expect({ position, working }).toEqual({ position: 0, working: 0 });
  });

  test("takes its profit at the venue, and its stop is gone then", () => {
    const { told, position, working } = run(
      { 2: submit({ ...buy, exits: { stopTicks: 99_500, profitTicks: 101_000 } }) },
      { 1: 100_000, 3: 101_050, 4: 99_000 },
    );
    expect(told.slice(2)).toEqual(["1 sell 10 at 101000, 0 left"]);
    expect({ position, working }).toEqual({ position: 0, working: 0 });
  });

  test("has a stop that follows the price and never goes back", () => {
    const { told } = run(
      { 2: submit({ ...buy, exits: { trailTicks: 300 } }) },
      { 1: 100_000, 3: 100_500, 4: 100_400, 5: 100_210, 6: 100_200 },
    );
    // The best bid was 100,490, so the stop stands at 100,190.
    expect(told.at(-1)).toBe("1 sell 10 at 100190, 0 left");
  });

  test("has one above a short position that follows it down", () => {
    const { told } = run(
      { 2: submit({ ...buy, side: "sell", exits: { trailTicks: 300 } }) },
      { 1: 100_000, 3: 99_500, 4: 99_600, 5: 99_790, 6: 99_800 },
    );
    // The best offer was 99,510, so the stop stands at 99,810.
    expect(told.at(-1)).toBe("1 buy 10 at 99810, 0 left");
  });

  test("is bought no further when its stop is reached", () => {
    const rests = { side: "buy", qtyLots: 10, priceTicks: 99_020, exits: { trailTicks: 300 } } as const;
    const told: string[] = [];
    const world = deskWorld({
      inside: { ann: scripted({ 2: submit(rests) }, hearing(told)) },
      outside: { maker: scripted({ 1: quote(100_000), 3: quote(99_005, 4), 4: quote(101_000), 5: quote(100_600) }) },
    });
    world.kernel.run(8 * NS_PER_SECOND);
    expect(told.slice(1)).toEqual([
      "1 buy 4 at 99020, 6 left",
      "1 triggered: 0 filled, 4 left at 0, none",
      "1 canceled: 4 filled, 0 left at 99020, canceledByOwner",
      "1 sell 4 at 100590, 0 left",
    ]);
  });

  test("leaves alone what its agent has closed itself", () => {
    const exits = { stopTicks: 99_500, profitTicks: 101_000 };
    const { position, working } = run(
      { 2: submit({ ...buy, exits }), 4: submit({ side: "sell", qtyLots: 10, orderType: "market" }) },
      { 1: 100_000, 6: 99_000, 7: 102_000 },
    );
    expect({ position, working }).toEqual({ position: 0, working: 0 });
  });

  test("gets out though a sale of its agent's own is in the way, and though the agent may send nothing more", () => {
    const limits = "limits: [{ scope: agent, of: ann-1, limit: ordersPerSecondMax, value: 1 }]";
    const exits = { stopTicks: 99_500 };
    const { told, position, working } = run(
      {
        2: submit({ ...buy, exits }),
        4: submit({ side: "sell", qtyLots: 10, priceTicks: 105_000 }),
        5: submit({ side: "buy", qtyLots: 1, priceTicks: 90_000 }),
      },
      { 1: 100_000, 5: 99_000 },
      limits,
    );
    expect(told.slice(-3)).toEqual([
      "1 triggered: 0 filled, 10 left at 0, none",
      "2 canceled: 0 filled, 0 left at 105000, canceledByOwner",
      "1 sell 10 at 98990, 0 left",
    ]);
    expect({ position, working }).toEqual({ position: 0, working: 1 });
  });

  test("has its take-profit at the venue again when the kill switch is released", () => {
    const { told, position } = run(
      { 2: submit({ ...buy, exits: { profitTicks: 101_000 } }) },
      { 1: 100_000, 12: 101_050 },
      "kill: [{ at: 3s, grade: halt }, { at: 5s, grade: release }]",
    );
    expect(told.at(-1)).toBe("1 sell 10 at 101000, 0 left");
    expect(position).toBe(0);
  });

  test("satisfies a desk that demands a stop", () => {
    const limits = "limits: [{ scope: portfolio, limit: stopRequired, value: true }]";
    const { told } = run({ 2: submit(buy), 3: submit({ ...buy, exits: { trailTicks: 100 } }) }, { 1: 100_000 }, limits);
    expect(told.slice(0, 2)).toEqual([
      "1 denied: 0 filled, 0 left at 0, stopRequired",
      "2 accepted: 0 filled, 10 left at 0, none",
    ]);
  });
});

test("a strategy in shadow has its orders protected as well, and nothing of it reaches the venue", () => {
  const { told, position } = run(
    { 2: submit({ ...buy, exits: { stopTicks: 99_500, profitTicks: 101_000 } }) },
    { 1: 100_000, 3: 99_520, 4: 99_500, 5: 101_500 },
    "strategies: [{ name: ann, state: shadow }]",
  );
  expect(told.map((line) => line.replace(/ at .*/, ""))).toEqual([
    "1 accepted: 0 filled, 10 left",
    "1 buy 10",
    "1 triggered: 0 filled, 10 left",
    "1 sell 10",
  ]);
  expect(position).toBe(0);
});

describe("an order that waits", () => {
  test("is sent when the price has come there", () => {
    const stop = {
      side: "buy",
      qtyLots: 5,
      orderType: "stopLimit",
      triggerTicks: 100_500,
      priceTicks: 100_600,
    } as const;
    const { told, position } = run({ 2: submit(stop) }, { 1: 100_000, 4: 100_490 });
    expect(told).toEqual([
      "1 accepted: 0 filled, 5 left at 100600, none",
      "1 triggered: 0 filled, 5 left at 100600, none",
      "1 buy 5 at 100500, 0 left",
    ]);
    expect(position).toBe(5);
  });

  test("an OCO order trades only one leg: the other is canceled first", () => {
    const oco = {
      side: "sell",
      qtyLots: 10,
      priceTicks: 101_000,
      reduceOnly: true,
      oco: { triggerTicks: 99_500 },
    } as const;
    const down = run({ 2: submit(buy), 3: submit(oco) }, { 1: 100_000, 4: 99_400, 6: 102_000 });
    expect(down.told.at(-1)).toBe("2 sell 10 at 99390, 0 left");
    const up = run({ 2: submit(buy), 3: submit(oco) }, { 1: 100_000, 4: 101_100, 6: 99_000 });
    expect(up.told.at(-1)).toBe("2 sell 10 at 101000, 0 left");
    for (const { position, working } of [down, up]) expect({ position, working }).toEqual({ position: 0, working: 0 });
  });

  test("breaks out to one side only", () => {
    const breakout = { side: "buy", qtyLots: 5, orderType: "stop", triggerTicks: 100_500 } as const;
    const both = submit({ ...breakout, oco: { side: "sell", triggerTicks: 99_500 } });
    expect(run({ 2: both }, { 1: 100_000, 4: 100_600, 6: 99_000 }).position).toBe(5);
    expect(run({ 2: both }, { 1: 100_000, 4: 99_000, 6: 101_000 }).position).toBe(-5);
  });

  test("is canceled while it waits", () => {
    const stop = { side: "buy", qtyLots: 5, orderType: "stop", triggerTicks: 100_500 } as const;
    const { told } = run(
      { 2: submit(stop), 3: (agent, market) => agent.cancel(market, 1) },
      { 1: 100_000, 4: 101_000 },
    );
    expect(told.slice(1)).toEqual(["1 canceled: 0 filled, 0 left at 0, canceledByOwner"]);
  });

  test("closes no more than is held when it triggers", () => {
    const stop = { side: "sell", qtyLots: 50, orderType: "stop", triggerTicks: 99_500, reduceOnly: true } as const;
    const { position, told } = run({ 2: submit(stop), 3: submit(buy) }, { 1: 100_000, 4: 99_000 });
    expect(position).toBe(0);
    expect(told.at(-1)).toBe("1 canceled: 10 filled, 0 left at 0, none");
  });
});

describe("a stop entry with exits", () => {
  const entry = {
    ...buy,
    orderType: "stop",
    triggerTicks: 100_200,
    exits: { stopTicks: 99_500, profitTicks: 101_000 },
  } as const;
  const limited = { ...entry, orderType: "stopLimit", priceTicks: 100_200 } as const;

  test.each([
    [99_500, 99_490],
    [101_050, 101_000],
  ])("is closed under its own id when the price moves to %i", (mid, exitTicks) => {
    const { told, ...rest } = run({ 2: submit(entry) }, { 1: 100_000, 3: 99_000, 4: 100_200, 5: mid });
    expect(told.filter((line) => !line.includes(":"))).toEqual([
      "1 buy 10 at 100210, 0 left",
      `1 sell 10 at ${exitTicks}, 0 left`,
    ]);
    expect(rest).toEqual({ position: 0, working: 0 });
  });

  test("can be canceled after its trigger", () => {
    const { told, working } = run(
      { 2: submit(limited), 4: (agent, market) => agent.cancel(market, 1) },
      { 1: 100_000, 3: 100_300 },
    );
    expect([told.at(-1), working]).toEqual([expect.stringContaining("1 canceled"), 0]);
  });

  test("is sized by the distance from its trigger to its stop", () => {
    const { qtyLots: _, ...terms } = entry;
    const sized: Act = (agent, market) =>
      void agent.submit(market, { ...terms, size: { kind: "fixedFraction", fraction: 0.001 } });
    const { told } = run({ 2: sized }, { 1: 100_000 });
    expect(told[0]).toContain("accepted");
    expect(run({ 2: sized }, { 1: 99_600 }).told).toEqual(told);
  });

  test("buys no more once a partial fill has been stopped out", () => {
    const told: string[] = [];
    const order = { ...limited, exits: { stopTicks: 100_200 } };
    const world = deskWorld({
      inside: { ann: scripted({ 2: submit(order) }, hearing(told)) },
      outside: {
        maker: scripted({ 1: submit({ side: "sell", qtyLots: 4, priceTicks: 100_200 }) }),
        bidder: scripted({ 1: submit({ side: "buy", qtyLots: 50, priceTicks: 100_100 }) }),
      },
    });
    world.kernel.run(20 * NS_PER_SECOND);
    expect(told).toContain("1 sell 4 at 100100, 0 left");
    expect(world.desks[0].path.execution.orders.working).toEqual([]);
  });
});

test("an IOC order with an algorithm takes once in each slice, and never rests", () => {
  const twap = {
    ...buy,
    timeInForce: "IOC",
    algorithm: { kind: "twap", durationNs: 50 * NS_PER_SECOND, slices: 5 },
  } as const;
  const below = { ...twap, orderType: "limit", priceTicks: 99_900 } as const;
  const sweep = { ...below, algorithm: { kind: "sweep", rests: true } } as const;
  expect(run({ 2: submit(twap) }, { 1: 100_000 })).toMatchObject({ position: 4, working: 0 });
  for (const order of [below, sweep])
    expect(run({ 2: submit(order) }, { 1: 100_000, 5: 99_000, 6: 100_000 })).toMatchObject({ position: 0, working: 0 });
});
