import { expect, test } from "vitest";

import { RandomStream } from "../../src/core/random.ts";
import type { DeskEnd } from "../../src/testing/desk/desk-under-fire.ts";
import { DeskUnderFire } from "../../src/testing/desk/desk-under-fire.ts";
import { soakSettings } from "./soak-settings.ts";

/**
 * Ends the lives of a trading desk a thousand times, by SIGKILL or SIGSTOP. A standby takes over, or, one time in ten, the
 * next epoch starts from nothing:
 *
 *     TRADESWARM_SOAK_COMMANDS=100 npx vitest run --mode soak test/soak/desk-killed.soak.ts
 */
const ENDS_OF_A_MARKET = 50;
const DELAY_MS_MAX = 200;
/** Each life starts a process, so a thousand may take longer than the soak's usual hour. */
const TIMEOUT_MS_OF_A_LIFE = 30_000;
/** A stop takes as long as the lease, a kill does not. */
const STOPS_SHARE = 0.1;
const STOPS: readonly DeskEnd[] = ["stoppedInCommit", "stopped", "woken"];

const { seeds, commands: ends } = soakSettings({ seeds: 1, commands: 1_000, profiles: [{ name: "all" }] });
const timeout = Math.max(ends, ENDS_OF_A_MARKET) * TIMEOUT_MS_OF_A_LIFE;

test.each(seeds)(`${ends} lives lose no order and double none, seed %i`, { timeout }, async (seed) => {
  const random = RandomStream.named(seed, "soak", "kills");
  const takeoversMs = new Map<string, number[]>();
  for (let ended = 0; ended < ends; ended += ENDS_OF_A_MARKET) {
    const next = Math.min(ends, ended + ENDS_OF_A_MARKET);
    try {
      await using desk = await DeskUnderFire.open();
      for (let end = ended; end < next; end++) {
        const by = random.chance(STOPS_SHARE) ? STOPS[random.integer(0, STOPS.length - 1)] : "killed";
        const successor = random.chance(0.9) ? "standby" : "restart";
        const tookMs = await desk.endAfter(random.integer(0, DELAY_MS_MAX), by, successor);
        const what = `${by}, ${successor}`;
        takeoversMs.set(what, [...(takeoversMs.get(what) ?? []), tookMs]);
      }
      expect(await desk.finish()).toEqual([]);
    } finally {
      // A soak that fails late has shown something, too.
      const rows = [...takeoversMs].map(([what, times]) => `${what}: ${timesText(times)}`);
      console.info([`up to life ${next} of ${ends}:`, ...rows].join("\n"));
    }
  }
});

function timesText(timesMs: readonly number[]): string {
  const sorted = timesMs.toSorted((a, b) => a - b);
  const at = (share: number): string => `${sorted[Math.floor(share * (sorted.length - 1))].toFixed(0)} ms`;
  return `${sorted.length} times, first order after p50 ${at(0.5)}, p99 ${at(0.99)}, at most ${at(1)}`;
}
