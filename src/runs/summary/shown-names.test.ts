import { expect, test } from "vitest";

import { Roster } from "../../desk/model/roster.ts";
import { lineWithShownNames } from "./shown-names.ts";

const NAMES = ["dip.BTCUSDT-1", "wide.BTCUSDT-1", "wide.ETHUSDT-1", "own-1"];
const ROSTER = new Roster(NAMES.map((name) => ({ name, strategy: name.split(/[.-]/)[0] })));

test.each([
  ["dip.BTCUSDT-1: too little history", "dip: too little history"],
  ["wide.ETHUSDT-1: too little history", "wide (ETHUSDT): too little history"],
  ["ENTRY wide.ETHUSDT-1 bought 1.0 ETHUSDT at 3003.00", "ENTRY wide bought 1.0 ETHUSDT at 3003.00"],
  ["wide.ETHUSDT-1 ETHUSDT at X: is over", "wide ETHUSDT at X: is over"],
  ["own-1 holds it: tradeswarm resume --of dip.BTCUSDT-1", "own-1 holds it: tradeswarm resume --of dip.BTCUSDT-1"],
])("a log's line %j calls an agent as its user does", (line, shown) => {
  expect(lineWithShownNames(line, ROSTER)).toBe(shown);
});
