import { z } from "zod";
import { NS_PER_MINUTE, NS_PER_SECOND } from "../../core/units.ts";
import { ALLOCATION_RULES } from "../../desk/strategies/allocation-rules.ts";
import { duration, name, positiveDecimal, positiveDuration } from "./fields.ts";

const allocation = z
  .strictObject({
    capital: positiveDecimal.describe("Gross exposure of all strategies together, in the reporting asset"),
    rule: z.enum(ALLOCATION_RULES).default("fixed").describe("How results tilt the weights"),
    weights: z.record(name, z.number().min(0).max(1e6)).default({}).describe("By strategy; 1 if left out"),
    capPercent: z.number().positive().max(100).default(100).describe("The largest share of one strategy"),
    every: duration
      .refine((ns) => ns >= NS_PER_MINUTE, { error: "expected at least 1m" })
      .prefault("1h")
      .describe("Time between two allocations"),
  })
  .describe("Divides capital among the desk's strategies");

const netting = z
  .strictObject({
    window: positiveDuration
      .refine((ns) => ns <= NS_PER_SECOND, { error: "expected at most 1s" })
      .prefault("1ms")
      .describe("How long a taking order waits for an opposite one"),
  })
  .describe("Crosses opposite orders of the desk's agents at the mid");

const reserve = z
  .strictObject({
    agent: name.describe("The agent that stands by, such as spare-1"),
    for: name.describe("The agent of the same strategy that it replaces when that fails"),
    at: duration.optional().describe("When it takes over even without a failure"),
  })
  .describe("An agent in reserve");

/** Fields of a desk (docs/reference/ensemble.md). */
export const ENSEMBLE_FIELDS = {
  allocation: allocation.optional(),
  netting: netting.optional(),
  reserves: z.array(reserve).optional().describe("Agents that stand by for others"),
};
