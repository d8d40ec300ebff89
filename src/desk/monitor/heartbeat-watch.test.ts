import { expect, test } from "vitest";

import type { Beat } from "./heartbeat-watch.ts";
import { HeartbeatWatch } from "./heartbeat-watch.ts";

const POLICY = { hangsAfterMs: 2_000, goneAfterMs: 10_000 };
const beatAt = (atMs: number, state: Beat["state"] = "trading"): Beat => ({ pid: 7, life: 1, atMs, state });

/** When a watcher that looks ten times a second trips, in milliseconds. */
function tripsAt(beat: (ms: number) => Beat | undefined, isAlive: boolean, pauses: ReadonlySet<number> = new Set()) {
  const watch = new HeartbeatWatch(POLICY);
  const found: number[] = [];
  for (let ms = 0; ms <= 20_000; ms += 100) {
    if (!pauses.has(ms) && watch.look(beat(ms), ms, () => isAlive) !== undefined) found.push(ms);
  }
  return found;
}

test.each([
  { desk: "hangs", isAlive: true, found: [7_000] },
  { desk: "is gone", isAlive: false, found: [15_000] },
])("a desk that $desk is stopped once, after its own time", ({ isAlive, found }) => {
  expect(tripsAt((ms) => beatAt(Math.min(ms, 5_000)), isAlive)).toEqual(found);
});

test("a desk that comes back may fall silent again", () => {
  const beats = (ms: number): Beat => beatAt(ms < 5_000 ? 0 : Math.min(ms, 10_000));
  expect(tripsAt(beats, true)).toEqual([2_000, 12_000]);
});

test("an incomplete halt is retried while the desk stays silent", () => {
  const watch = new HeartbeatWatch(POLICY);
  const found: (string | undefined)[] = [];
  for (let ms = 0; ms <= 15_000; ms += 100) {
    const reason = watch.look(beatAt(0), ms, () => true);
    if (reason === undefined) continue;
    found.push(reason);
    // The first attempt takes five seconds, the second one reaches every venue.
    if (found.length === 1) watch.again((ms += 5_000));
  }
  expect(found).toEqual(["process 7 hangs: no heartbeat for 2.0 s", "process 7 hangs: no heartbeat for 9.0 s"]);
});

test("a desk that is alive, has ended or never started is left alone", () => {
  expect(tripsAt((ms) => beatAt(ms), true)).toEqual([]);
  expect(tripsAt(() => beatAt(0, "ended"), false)).toEqual([]);
  expect(tripsAt(() => undefined, false)).toEqual([]);
});

test("a watcher that stood still itself does not count that time", () => {
  const asleep = new Set(Array.from({ length: 100 }, (_, i) => 1_000 + 100 * i));
  expect(tripsAt(() => beatAt(0), true, asleep)).toEqual([12_100]);
});
