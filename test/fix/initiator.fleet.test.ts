import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { exchangeContactOf } from "../../src/live/desk/venue-contact.ts";
import { withPublicListings } from "../../src/live/exchange-link/listed-scenario.ts";
import { haltFromOutside } from "../../src/live/halt/halt-from-outside.ts";
import { eventually } from "../../src/testing/desk/connected-desk.ts";
import { parseScenario } from "../../src/world/scenario/parse.ts";
import { cutsAndKills } from "./cuts-and-kills.ts";
import { describeWithQuickFix, PASSWORD } from "./quickfix-acceptor.ts";
import { deskAtBroker } from "./scripted-broker.ts";

const BID = { side: "buy", qtyLots: 9, priceTicks: 4 * 4800 } as const;

async function withBid(...parts: Parameters<typeof deskAtBroker>) {
  const scene = await deskAtBroker(...parts);
  // A desk that stalls refuses an order.
  await eventually(() => {
    const { wanted, desk, statuses } = scene.rig;
    if (wanted.length + desk.path.execution.orders.unfinished.length === 0) wanted.push(BID);
    expect(statuses).toContain("accepted none");
  });
  /** Waits until the agent has bought one contract at each of these prices. */
  const hasBought = (...prices: number[]): Promise<unknown> =>
    eventually(() =>
      expect(scene.books()).toEqual([prices.length, prices.reduce((sum, price) => sum - 50 * price - 2, 0)]),
    );
  return { ...scene, hasBought, order: scene.broker.orders[0], acceptor: parts[0] };
}

describeWithQuickFix("a desk at a broker", (start) => {
  test.concurrent.for([1, 2])("loses and doubles nothing over cuts and kills, seed %i", (seed, context) =>
    cutsAndKills(start, { seed, incidents: 14 }, context),
  );

  test.concurrent.for([0, 60])(
    "has the fills on both sides of a weekly reset, after %i further messages",
    async (more, context) => {
      const { acceptor, broker, rig, order, hasBought } = await withBid(await start("FIX.4.4"), context);
      broker.fill(order, 1);
      await hasBought(4800);
      acceptor.cut();
      broker.fill(order, 2, 479_975);
      broker.fill(order, 1, 479_900);
      await acceptor.reset();
      broker.fill(order, 1, 479_800);
      // The new week's numbers then pass those of the old one.
      for (let sent = 0; sent < more; sent++) broker.report(order, "I");
      await eventually(() => expect(acceptor.stored().length).toBeGreaterThan(more));
      acceptor.isCut = false;
      await hasBought(4800, 4799.75, 4799.75, 4799, 4798);
      await rig.ready();
      expect(rig.log.join()).toContain("the broker has reset its numbers");
      expect(rig.log.join()).toContain("no report has come for 3 ESH99");
    },
  );

  test.concurrent.for(["FIX.4.2", "FIX.4.4"] as const)(
    "books a corrected and a canceled trade once in %s",
    async (version, context) => {
      const { broker, rig, order, hasBought } = await withBid(await start(version), context);
      const [first, second] = [broker.fill(order, 1), broker.fill(order, 1)];
      order.avgPx = 479_950;
      broker.report(order, "G", { execRefId: first, lastQty: 1, lastPx: 479_900 });
      await hasBought(4799, 4800);
      Object.assign(order, { cumQty: 1, avgPx: 479_900 });
      const execId = broker.report(order, "H", { execRefId: second });
      broker.report(order, "H", { execRefId: second, execId });
      broker.fill(order, 1, 479_700);
      await hasBought(4799, 4797);
      expect(rig.log.join()).toMatch(/has corrected trade.*has canceled trade/);
      const { alerts } = rig.desk.monitor;
      const alerted = (text: string): Promise<unknown> =>
        eventually(() =>
          expect(
            [...alerts.ended, ...alerts.active].findLast(({ kind }) => kind.name === "tradeInDoubt")?.detail,
          ).toContain(text),
        );
      await alerted("has canceled trade");
      broker.report(order, "F", { lastQty: 1, lastPx: "n/a" });
      await alerted("cannot be read, and is NOT BOOKED");
    },
  );

  test.concurrent("is halted from outside with its own id, and logs on again", async (context) => {
    const { acceptor, broker, rig, order, hasBought } = await withBid(await start("FIX.4.2"), context, { asks: [] });
    acceptor.cut();
    await rig.crash();
    acceptor.isCut = false;
    broker.fill(order, 1);
    const contact = exchangeContactOf(await withPublicListings(parseScenario(rig.scenario, "desk.yaml")), "alpha");
    for (const by of ["watcher", "operator"]) {
      const { venues } = await haltFromOutside(rig.folder, by, contact);
      expect(venues).toMatchObject([{ kind: "canceled", resting: 0, quantities: { ESH99: "1" } }]);
      expect(broker.open).toEqual([]);
    }
    await rig.start();
    await hasBought(4800);
    await rig.stop();
    expect(rig.log.join()).toContain("positions are not reconciled");
    expect(rig.log.join() + readFileSync(rig.folder.journal, "latin1")).not.toContain(PASSWORD);
  });

  test.concurrent("keeps an order whose status request fails", async (context) => {
    const { acceptor, broker, rig, order } = await withBid(await start("FIX.4.4"), context);
    const answer = acceptor.onMessage;
    acceptor.onMessage = (message) =>
      message.type === "H"
        ? void broker.report(order, "I", { ordStatus: 8, ordRejReason: 99, text: "Try later" })
        : answer(message);
    acceptor.cut();
    acceptor.isCut = false;
    await eventually(() => expect(rig.log.join()).toContain("a query failed: Try later"));
    await rig.ready();
    expect(rig.desk.path.execution.orders.working).toHaveLength(1);
  });

  test.concurrent("tells the agent and the operator of a Reject", async (context) => {
    const { rig } = await deskAtBroker(await start("FIX.4.4"), context, { tags: {} });
    await eventually(() => {
      if (rig.wanted.length + rig.desk.path.execution.orders.unfinished.length === 0) rig.wanted.push(BID);
      expect(rig.statuses.join()).toContain("rejected");
      expect(rig.log.join()).toContain("our message D was rejected: Invalid tag number (tag 1028)");
    });
  });
});
