import { expect, test } from "vitest";
import { formatDuration } from "../../core/duration.ts";
import { NS_PER_HOUR } from "../../core/units.ts";
import { conditionOf } from "./conditions.ts";
import { holdingsOf, strikeOf } from "./strike.ts";

const DAY = { seed: 1, duration: 10 * NS_PER_HOUR };
const SEEDED = formatDuration(conditionOf("crash", DAY).atNs);
const BOTH_SIDES = "00:10 buy 0.1, 00:20 buy 0.2, 00:30 sell 0.8, 00:40 buy 0.5";

test.each([
  ["crash", BOTH_SIDES, "20m1ms", 0.3],
  ["rally", BOTH_SIDES, "30m1ms", -0.5],
  ["outage", BOTH_SIDES, "30m1ms", -0.5],
  ["crash@15m", BOTH_SIDES, "15m", 0.1],
  ["crash@random", BOTH_SIDES, SEEDED, 0],
  ["crash", "00:10 sell 1, 00:20 buy 1", "10m1ms", -1],
  ["crash", "00:10 buy 1", SEEDED, 1],
  ["crash", "00:10 buy 1, 00:11 sell 1, 00:20 buy 1, 00:50 sell 1", "20m1ms", 1],
  ["crash", "09:40 buy 1", "9h40m1ms", 1],
  ["crash", "09:59 buy 1", SEEDED, 0],
])("%s after the fills %s begins at %s, on a position of %d", (stress, fills, time, qty) => {
  const rows = fills.replaceAll(/(\S+) (\w+) ([\d.]+)(?:, )?/g, "1970-01-01T$1:00Z,a,ACME,$2,$3,100,0,,\n");
  const csv = `time,agent,instrument,side,qty\n1970-01-01T00:01:00Z,a,OTHER,buy,9,1\n${rows}`;
  const holdings = holdingsOf(csv, { symbol: "ACME", lot: 0.1, originMs: 0 });
  const { atNs, heldQty } = strikeOf(conditionOf(stress, DAY), holdings);
  expect([formatDuration(atNs), heldQty]).toEqual([time, qty]);
});
