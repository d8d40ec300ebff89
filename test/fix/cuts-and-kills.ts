import type { TestContext } from "vitest";
import { RandomStream } from "../../src/core/random.ts";
import { Tag } from "../../src/fix/trading-tags.ts";
import { summarizeDesk } from "../../src/results/summary/desk-summary.ts";
import { eventually } from "../../src/testing/desk/connected-desk.ts";
import type { StartAcceptor } from "./quickfix-acceptor.ts";
import { deskAtBroker } from "./scripted-broker.ts";
import { hasSession } from "../../src/desk/model/venue-state.ts";

/** Cuts a trading desk's wire at random bytes, and kills the desk with every third cut. QuickFIX's store is the judge. */
export async function cutsAndKills(
  start: StartAcceptor,
  { seed, incidents }: Record<"seed" | "incidents", number>,
  context: TestContext,
): Promise<void> {
  const { expect } = context;
  const acceptor = await start(seed % 2 === 0 ? "FIX.4.2" : "FIX.4.4");
  const { broker, rig, books } = await deskAtBroker(acceptor, context);
  const random = RandomStream.named(seed, "fix", "cuts");
  const trade = (): void => {
    for (const order of broker.open) if (random.uniform() < 0.3) broker.fill(order, 1);
    const [away, qtyLots] = [random.integer(0, 8), random.integer(1, 4)];
    if (rig.wanted.length > 0 || !hasSession(rig.desk.path.risk.desk.health[0].state)) return;
    if (away === 0) rig.wanted.push("cancelAll");
    else
      rig.wanted.push(
        away % 2 === 0
          ? { side: "buy", qtyLots, priceTicks: 19_200 - away }
          : { side: "sell", qtyLots, priceTicks: 19_200 + away },
      );
  };
  const trading = setInterval(trade, 30);
  context.onTestFinished(() => clearInterval(trading));
  let cut = acceptor.cutAfter(5_000);
  for (let incident = 1; incident <= incidents; incident++) {
    await cut;
    const isKill = incident % 3 === 0;
    if (isKill) await rig.crash();
    acceptor.isCut = false;
    // A short fuse blows during the Logon or the resend.
    if (incident < incidents) cut = acceptor.cutAfter(random.integer(1, 12_000));
    if (isKill) await rig.launch();
  }
  clearInterval(trading);
  await eventually(() => {
    rig.wanted.splice(0, Infinity, "cancelAll");
    const fills = acceptor.stored().filter((message) => message.get(Tag.lastQty) !== undefined);
    let [lots, dollars] = [0, 0];
    for (const fill of fills) {
      const sign = fill.get(Tag.side) === "1" ? 1 : -1;
      lots += sign;
      dollars -= (sign * 50 * fill.count(Tag.lastPx)) / 100 + 2;
    }
    expect(books()).toEqual([lots, dollars]);
    expect(fills.length).toBeGreaterThan(incidents / 3);
    expect([broker.open, rig.desk.path.execution.orders.working]).toEqual([[], []]);
  });
  expect(new Set(broker.orders.map(({ clOrdId }) => clOrdId)).size, "no order came twice").toBe(broker.orders.length);
  expect(
    acceptor
      .stored()
      .filter(({ type }) => type === "3" || type === "j")
      .map(String),
  ).toEqual([]);
  // The repairs would hide a number that was saved too early or too late.
  expect(rig.log.filter((line) => /no report has come|another process|too low|has reset/.test(line))).toEqual([]);
  expect(summarizeDesk(rig.desk).quarantined).toBe(0);
}
