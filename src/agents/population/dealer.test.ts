import { describe, expect, test } from "vitest";

import { NS_PER_MINUTE, NS_PER_SECOND } from "../../core/units.ts";
import { ConstantLink } from "../../kernel/links.ts";
import { Side } from "../../model/side.ts";
import { AgentBench } from "../../testing/agent-bench.ts";
import { CommandLog } from "../../testing/command-log.ts";
import type { AgentFactory } from "../port.ts";
import type { DealerParameters } from "./dealer.ts";
import { dealer, defaultDealerParameters } from "./dealer.ts";

const VALUE = 100_000;

const buyer: AgentFactory<{ orders: number; qtyLots: number }> = ({ market, parameters: { orders, qtyLots } }) => ({
  onStart: (agent) => {
    for (let order = 1; order <= orders; order++) agent.setTimer((order / orders) * 10 * NS_PER_SECOND);
  },
  onTimer: (agent) => void agent.submit(market, { side: "buy", qtyLots, priceTicks: 2 * VALUE, timeInForce: "IOC" }),
});

function after(
  orders: number,
  qtyLots: number,
  changes: Partial<DealerParameters> = {},
): { leanTicks: number; heldLots: number | undefined } {
  const fundamental = { meanTicks: VALUE, kappaPerNs: 0, valueAt: () => VALUE };
  const bench = new AgentBench({ fundamental, endNs: NS_PER_MINUTE, link: new ConstantLink(NS_PER_SECOND / 20) });
  bench.add("dealer", dealer, { ...defaultDealerParameters, sizeLots: 100, leanTicks: 20, ...changes });
  bench.add("buyer", buyer, { orders, qtyLots });
  bench.run();
  const [book] = bench.venue.books;
  const leanTicks = (book.bestPriceTicks(Side.buy) + book.bestPriceTicks(Side.sell)) / 2 - VALUE;
  return { leanTicks, heldLots: bench.agents.get("dealer")?.position(bench.market) };
}

test.each([
  [1, 2_500, 100],
  [25, 100, 100],
  [1, 10_000, 200],
  [100, 100, 200],
])("%i orders of %i lots lift its price by %i ticks", (orders, qtyLots, ticks) => {
  expect(after(orders, qtyLots).leanTicks).toBeCloseTo(ticks, -1);
});

test("below linearOrders, twice the purchase lifts its price twice as far", () => {
  const [small, large] = [2_500, 5_000].map((qtyLots) => after(1, qtyLots, { linearOrders: 400 }).leanTicks);
  expect([small, large]).toEqual([expect.closeTo(25, -0.5), expect.closeTo(50, -0.5)]);
});

test("it moves an order once that is off by its slack", () => {
  const fundamental = { meanTicks: VALUE, kappaPerNs: 0, valueAt: (timeNs: number) => VALUE + timeNs / NS_PER_SECOND };
  const [tight, loose] = [0.1, 0.4].map((slack) => {
    const journal = new CommandLog();
    const bench = new AgentBench({ fundamental, journal, endNs: 10 * NS_PER_MINUTE });
    const parameters = { ...defaultDealerParameters, levels: 1, leanTicks: 200, slack };
    const account = bench.add("dealer", dealer, parameters);
    bench.run();
    return journal.submitsOf(account).filter(({ side }) => side === "buy").length;
  });
  // The value rises by 600 ticks, and the bid lies about 180 below it.
  expect([tight, loose]).toEqual([expect.closeTo(33, -1), expect.closeTo(9, -0.5)]);
});

describe("with amends", () => {
  /** A minute in which the value is `valueAt` of the second. */
  function quoting(valueAt: (second: number) => number, instrument = {}): { bench: AgentBench; sent: string[] } {
    const journal = new CommandLog();
    const fundamental = { meanTicks: VALUE, kappaPerNs: 0, valueAt: (ns: number) => valueAt(ns / NS_PER_SECOND) };
    const bench = new AgentBench({ fundamental, journal, instrument, endNs: NS_PER_MINUTE });
    const account = bench.add("dealer", dealer, { ...defaultDealerParameters, amends: true });
    bench.run();
    return { bench, sent: journal.of(account).map(({ kind }) => kind) };
  }

  test("its first orders follow jumps of the value both ways, and never meet", () => {
    const { bench, sent } = quoting((second) => VALUE + (Math.floor(second / 10) % 2) * 1_000);
    const [book] = bench.venue.books;
    expect(sent.filter((kind) => kind !== "other")).toEqual(Array.from({ length: 10 }, () => "submit"));
    expect((book.bestPriceTicks(Side.buy) + book.bestPriceTicks(Side.sell)) / 2).toBeCloseTo(VALUE + 1_000, -1);
    expect(book.tradeCount).toBe(0);
  });

  test("it cancels the orders that it may not move", () => {
    const band = { bandPercent: 1, referencePrice: "1000" };
    const { bench } = quoting((second) => (second < 10 ? VALUE : 2 * VALUE), band);
    expect(bench.venue.books[0].orderCount).toBe(0);
  });
});

test.each([false, true])("it keeps its limit although fills cross its messages (amends: %s)", (amends) => {
  expect(after(500, 500, { amends }).heldLots).toBe(1 - defaultDealerParameters.inventoryLotsMax);
});

test("it needs a fundamental", () => {
  expect(() => new AgentBench().add("d", dealer, defaultDealerParameters)).toThrow("ABM has no fundamental");
});
