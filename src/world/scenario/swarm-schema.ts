import { z } from "zod";
import { AN_INTERVAL, parseInterval } from "../../core/bar-interval.ts";
import { ALLOCATION_RULES } from "../../desk/strategies/allocation-rules.ts";
import { name } from "./fields.ts";

export const swarm = z
  .strictObject({
    weights: z
      .record(name, z.number().min(0).max(1e12))
      .describe("By strategy: its share of the desk's budget. With 0 it opens no position"),
    venues: z
      .record(name, z.array(name).min(1))
      .optional()
      .describe("By strategy: the venues that hold its money, in equal parts; as the desk's division if left out"),
    rebalance: z
      .string()
      .refine((text) => parseInterval(text) !== undefined, `expected ${AN_INTERVAL}`)
      .optional()
      .describe("How often money moves back to the weights, such as 1mo; never if left out"),
    rebalanceBy: z.enum(ALLOCATION_RULES).optional().describe("How results tilt the weights; fixed if left out"),
    rebalanceNow: z
      .string()
      .optional()
      .describe("Any text. A start that finds another one than the last start did rebalances once, with sales"),
    fileColumns: z
      .array(z.string())
      .optional()
      .describe("Columns that are named like a member's, such as regime.bull, and come from extraData"),
  })
  .describe("Makes the desk's strategies the members of a swarm, which divide its budget and read each other's plots");
