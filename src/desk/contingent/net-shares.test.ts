import { expect, test } from "vitest";
import { netShares } from "./net-shares.ts";
import type { StopClaim } from "./net-shares.ts";

const claim = (agentName: string, rank: number, lots: number): StopClaim => ({
  agentName,
  rank,
  lots,
  leastRemainderLots: 5,
});

test.each([
  ["all fit", 300, [claim("a", 2, 100), claim("b", 1, 200)], [100, 200]],
  ["the nearest comes first", 250, [claim("a", 2, 100), claim("b", 1, 200)], [50, 200]],
  ["the farthest gets nothing", 150, [claim("a", 2, 100), claim("b", 1, 200)], [0, 150]],
  ["names decide at one price", 150, [claim("b", 1, 100), claim("a", 1, 100)], [50, 100]],
  ["nothing rests for a flat account", 0, [claim("a", 1, 100)], [0]],
  ["a remainder is enough for an order", 98, [claim("a", 1, 100), claim("b", 2, 100)], [95, 3]],
  ["a tiny stop is not split", 3, [claim("a", 1, 4)], [0]],
])("a net position is divided among stops: %s", (_, netLots, claims, shares) => {
  expect(netShares(netLots, claims)).toEqual(shares);
});
