// Seeds of the random test of pools, with a real wallet and Uniswap's contracts.
import { expect, test } from "vitest";
import { extent } from "../../src/testing/extent.ts";
import { AnvilStage } from "./pools/anvil-stage.ts";
import { playPoolCase } from "./pools/pool-trial.ts";
import { poolCaseOf } from "./pools/random-pools.ts";
import { failureText } from "./trial.ts";

const SEEDS = extent({ suite: [4, 16], soak: Array.from({ length: 40 }, (_, at) => 1 + at) });

test.each(SEEDS)("seed %i leaves the pool once", async (seed) => {
  const played = poolCaseOf(seed, 1);
  const outcome = await playPoolCase(played, await AnvilStage.open(played));
  expect(outcome.violation && failureText(outcome)).toBeUndefined();
});
