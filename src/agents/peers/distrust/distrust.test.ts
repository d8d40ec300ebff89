import { expect, test } from "vitest";

import { RandomStream } from "../../../core/random.ts";
import { median, trimmedMean } from "./aggregate.ts";
import { PeerScreen } from "./peer-screen.ts";
import { SequentialTest } from "./sequential-test.ts";

test("in 20,000 trials a minority of liars never moves a robust rule out of the honest range", () => {
  const random = RandomStream.named(1, "test", "liars");
  const lies = [1e3, -1e3, 1e308, Infinity, -Infinity, Number.NaN];
  const outside = [0, 0, 0];
  for (let trial = 0; trial < 20_000; trial++) {
    const liars = 1 + (trial % 5);
    const honest = Array.from({ length: liars + random.integer(1, 3) }, () => random.uniform());
    const values = honest.concat(Array.from({ length: liars }, () => lies[trial % lies.length]));
    for (const [rule, value = Number.NaN] of [
      median(values),
      trimmedMean(values, liars),
      trimmedMean(values, 0),
    ].entries())
      if (!(value >= Math.min(...honest) && value <= Math.max(...honest))) outside[rule]++;
  }
  expect(outside).toEqual([0, 0, 20_000]);
  expect([median([]), trimmedMean([1, 2], 1), median([4, 1, 2, 9])]).toEqual([undefined, undefined, 3]);
});

test("a claim that is only just true is ever rejected in less than 1 % of trials", () => {
  const random = RandomStream.named(1, "test", "claims");
  let rejected = 0;
  for (let trial = 0; trial < 4_000; trial++) {
    const claim = new SequentialTest({ chanceMax: 0.25, alpha: 0.01 });
    for (let round = 0; round < 300; round++) claim.observe(random.chance(0.25));
    if (claim.observe(false)) rejected++;
  }
  expect(rejected).toBeGreaterThan(0);
  expect(rejected).toBeLessThan(40);
});

test("a long good record buys a cheat only a few rounds", () => {
  const claim = new SequentialTest({ chanceMax: 0.25, alpha: 0.01 });
  for (let round = 0; round < 10_000; round++) claim.observe(false);
  expect(Array.from({ length: 30 }, () => claim.observe(true))).toContain(true);
});

const HONEST = ["h1", "h2", "h3", "h4", "h5", "h6"];
const PEERS = [...HONEST, "lone", "ring1", "ring2", "echo", "slow"];

test("the screen names each kind of cheat, and nobody else", () => {
  const random = RandomStream.named(1, "test", "screen");
  const screen = new PeerScreen(PEERS, 4);
  const lie = (): number => (random.chance(0.5) ? 20 : -20);
  const found = Array.from({ length: 500 }, () => {
    const estimates = new Map(HONEST.map((peer) => [peer, random.normal(0, 1)]));
    const plot = lie();
    estimates.set("lone", random.normal(lie(), 1));
    for (const peer of ["ring1", "ring2"]) estimates.set(peer, random.normal(plot, 1));
    estimates.set("echo", random.normal(estimates.get("h1") ?? 0, 0.1));
    if (random.chance(0.3)) estimates.set("slow", random.normal(0, 1));
    return screen.observe(estimates).map(({ peer, misconduct }) => `${peer} ${misconduct}`);
  });
  expect(found.flat().sort().join(", ")).toBe(
    "echo copy, lone liar, ring1 colluder, ring1 liar, ring2 colluder, ring2 liar, slow late",
  );
  expect(PEERS.filter((peer) => screen.trusts(peer))).toEqual(HONEST);
});

test("a receiver that is cut off from most honest peers accuses none of them", () => {
  const screen = new PeerScreen(PEERS, 4);
  const estimates = new Map(Object.entries({ h1: 0, ring1: 50, ring2: 51, lone: 52 }));
  expect(Array.from({ length: 100 }, () => screen.observe(estimates)).flat()).toEqual([]);
});
