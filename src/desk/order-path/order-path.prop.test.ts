import * as fc from "fast-check";
import { expect, test } from "vitest";

import type { RandomStream } from "../../core/random.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import { deskFaults } from "../../testing/desk/desk-faults.ts";
import type { DeskRig } from "../../testing/desk/desk-rig.ts";
import { liveRoughDay } from "../../testing/desk/rough-day.ts";
import { extent } from "../../testing/extent.ts";

test("behind a bad line and through crashes nothing is sent twice, nothing is lost, and all ends as the venue has it", async () => {
  let compared = 0;
  const alsoAct = (rig: DeskRig, random: RandomStream): void => {
    if (random.chance(0.03)) rig.crash(random.chance(0.5) ? "standby" : "restart");
    if (random.chance(0.03)) rig.keepCheckpoint();
    if (!random.chance(0.2)) return;
    // A follower of the journal reaches the writer's state.
    const { hashes } = rig.follow();
    if (hashes === undefined) return;
    expect(hashes[0]).toBe(hashes[1]);
    compared++;
  };
  await fc.assert(
    fc.property(fc.nat(), (seed) => {
      expect(deskFaults(liveRoughDay({ seed, roughNs: 20 * NS_PER_SECOND, alsoAct }))).toEqual([]);
    }),
    { numRuns: extent({ quick: 3, suite: 20, soak: 80 }) },
  );
  expect(compared).toBeGreaterThan(extent({ quick: 15, suite: 100 }));
});
