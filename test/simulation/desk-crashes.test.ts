import { expect, test } from "vitest";

import { NS_PER_SECOND } from "../../src/core/units.ts";
import { deskFaults } from "../../src/testing/desk/desk-faults.ts";
import { liveRoughDay } from "../../src/testing/desk/rough-day.ts";
import { extent } from "../../src/testing/extent.ts";

const roughNs = 6 * NS_PER_SECOND;

test.each(extent({ quick: [1], suite: [1, 2, 3] }))(
  "a desk that dies after any of its writes, and once more soon after, loses nothing (seed %i)",
  (seed) => {
    const { writes } = liveRoughDay({ seed, roughNs }).journal;
    expect(writes).toBeGreaterThan(30);
    for (let write = 1; write <= writes; write += extent({ quick: 5, suite: 1 })) {
      const rig = liveRoughDay({ seed, roughNs, crashesAfter: [write, write + 1 + (write % 4)] });
      expect({ write, crashes: rig.crashes, faults: deskFaults(rig) }).toMatchObject({ write, faults: [] });
      expect(rig.crashes).toBeGreaterThan(0);
    }
  },
);
