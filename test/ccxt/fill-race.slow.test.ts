import { expect, test, vi } from "vitest";
import { summarizeDesk } from "../../src/runs/summary/desk-summary.ts";
import { AccountSnapshots } from "../../src/server/connectors/account-snapshots.ts";
import { ConnectedDesk, eventually } from "../../src/testing/desk/connected-desk.ts";
import { AccountPoll } from "../../src/venues/ccxt/account-poll.ts";
import { behindFront } from "./exchange-front.ts";

// The account's poll and the desk's comparisons read the same list of fills, each by its own timer.
test.each([
  { first: "the poll", mismatches: {} },
  { first: "a comparison", mismatches: { fillMissed: 1 } },
])("a fill at Coinbase that $first finds first is booked once", async ({ first, mismatches }) => {
  const polls = vi.spyOn(AccountPoll.prototype, "step");
  const comparisons = vi.spyOn(AccountSnapshots.prototype, "request");
  const rig = await ConnectedDesk.open(behindFront("coinbase"));
  await rig.start();
  rig.wanted.push({ side: "buy", priceTicks: 300_000, qtyLots: 1_000 });
  await eventually(async () => expect(await rig.read("openOrders")).toHaveLength(1));
  await rig.ready();

  const second = first === "the poll" ? comparisons : polls;
  second.mockResolvedValue();
  await eventually(() => expect(second.mock.settledResults.map(({ type }) => type)).not.toContain("incomplete"));
  await rig.other("SELL", "0.04", "3000");
  await eventually(() => expect(rig.fillLots).toEqual([400]));
  second.mockRestore();

  // Two comparisons span a poll.
  await rig.ready();
  await rig.ready();
  expect(rig.fillLots).toEqual([400]);
  expect(summarizeDesk(rig.desk).mismatches).toEqual(mismatches);
});
