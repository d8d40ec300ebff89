import { z } from "zod";

import { name } from "./fields.ts";

export const CONTEST_SEEDS_MAX = 1_000;
export const RANDOM_TRADER = "randomTrader";

const entrant = z.strictObject({
  name: name.describe("Name in the ranking, and of the folder of its runs"),
  groups: z.array(name).min(1).optional().describe("Groups that trade in its runs; the group of its name if left out"),
  against: name.optional().describe("Entrant that it is compared with, seed by seed, besides the first"),
  turnoverOf: name.optional().describe("Earlier entrant whose turnover its randomTrader copies in each seed"),
});

export const contest = z
  .strictObject({
    seeds: z.int().min(1).max(CONTEST_SEEDS_MAX).default(10).describe("Runs of each entrant; `--seeds` overrides it"),
    entrants: z.array(entrant).min(2).max(50).describe("The first is the benchmark for all others"),
  })
  .describe("Makes `run` a comparison: each entrant trades the same market on the same desk, without the others");

export type EntrantSpec = z.output<typeof entrant>;
