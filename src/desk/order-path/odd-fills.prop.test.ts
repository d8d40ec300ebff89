import * as fc from "fast-check";
import { expect, test } from "vitest";

import type { RandomStream } from "../../core/random.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import type { DeskRig } from "../../testing/desk/desk-rig.ts";
import { extent } from "../../testing/extent.ts";
import { liveRoughDay } from "../../testing/desk/rough-day.ts";
import { CREDIT } from "../../testing/desk/risk-stage.ts";
import { rowsOf } from "../risk/scope.ts";
import type { VenueFill } from "../model/venue-fill.ts";

/** A fill that a venue should never report: of whatever order, in any market, of any size, and maybe once more. */
function oddFill({ path }: DeskRig, random: RandomStream): VenueFill {
  const { working } = path.execution.orders;
  const known = path.portfolio.listing.markets.flatMap(({ venue }) =>
    [...path.portfolio.orders[venue].states()].map(({ clientOrderId }) => clientOrderId),
  );
  const ids = [...working.map(({ clientOrderId }) => clientOrderId), ...known, `by hand ${random.integer(0, 3)}`];
  return {
    market: random.integer(0, 2),
    clientOrderId: ids[random.integer(0, ids.length - 1)],
    fillId: `odd ${random.integer(0, 9)}`,
    side: random.chance(0.5) ? Side.buy : Side.sell,
    priceTicks: random.integer(1, 200),
    qtyLots: random.integer(1, 30),
    feeUnits: random.integer(-5, 5),
    feeAsset: random.integer(0, 2),
    liquidity: "taker",
    venueTimeNs: 0,
  };
}

/** Checks that the portfolio's and the risk stage's positions agree and add up. */
function expectToAddUp({ path }: DeskRig): void {
  const { positions, subAccounts, balances } = path.portfolio;
  const { exposure, funds } = path.risk.desk;
  for (const [market, { lots }] of positions.entries()) {
    expect(subAccounts.reduce((sum, account) => sum + account.positions[market].lots, 0)).toBe(lots);
    expect(exposure.held(rowsOf(path.roster).total, market)).toBe(lots);
    for (const [agent, account] of subAccounts.entries()) {
      expect(exposure.held(agent, market)).toBe(account.positions[market].lots);
      // No order can have more taken from what was set aside for it than there was.
      for (const side of [Side.buy, Side.sell]) expect(exposure.working(agent, market, side)).toBeGreaterThanOrEqual(0);
    }
  }
  for (const [venue, account] of balances.entries()) {
    for (const [asset, units] of account)
      expect(funds.free(venue, asset) + funds.reserved(venue, asset)).toBe(CREDIT + Number(units));
  }
}

test("every position has an owner, whatever fills are reported or claimed, across crashes", async () => {
  let [odd, claimed, compared] = [0, 0, 0];
  const alsoAct = (rig: DeskRig, random: RandomStream): void => {
    // The books must add up under either policy.
    if (random.chance(0.05)) rig.policy[random.chance(0.5) ? "orderNotOurs" : "positionDiffers"] = "venueWins";
    if (random.chance(0.2)) {
      const fill = oddFill(rig, random);
      const { venue } = rig.path.portfolio.listing.markets[fill.market];
      rig.live(() => rig.path.onVenueEvent(venue, { kind: "filled", clientOrderId: fill.clientOrderId, fill }));
      odd++;
    }
    const waiting = rig.path.portfolio.quarantine.list();
    if (waiting.length > 0 && random.chance(0.1)) {
      const { number } = waiting[random.integer(0, waiting.length - 1)];
      rig.live(() => rig.path.claim(number, random.integer(0, 3)));
      claimed++;
    }
    if (random.chance(0.02)) rig.crash(random.chance(0.5) ? "standby" : "restart");
    if (random.chance(0.02)) rig.keepCheckpoint();
    expectToAddUp(rig);
    const { hashes } = rig.follow();
    if (hashes === undefined) return;
    expect(hashes[0]).toBe(hashes[1]);
    compared++;
  };
  await fc.assert(
    fc.property(fc.nat(), (seed) => {
      expectToAddUp(liveRoughDay({ seed, roughNs: 20 * NS_PER_SECOND, alsoAct }));
    }),
    { numRuns: extent({ quick: 3, suite: 6, soak: 200 }) },
  );
  expect(Math.min(odd, claimed, compared)).toBeGreaterThan(extent({ quick: 25, suite: 50 }));
});
