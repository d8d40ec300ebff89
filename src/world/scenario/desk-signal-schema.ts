import { z } from "zod";
import { FEATURE_KIND_NAMES } from "../../desk/signal/features/feature-kinds.ts";
import { QUIET_STEPS_MAX } from "../../desk/signal/features/steps.ts";
import { STRATEGY_STATES } from "../../desk/model/strategy-state.ts";
import { duration, money, name, positiveDuration } from "./fields.ts";

export const feature = z
  .strictObject({
    name: name.describe("By which agents read it"),
    kind: z.enum(FEATURE_KIND_NAMES).describe("What it is; docs/reference/indicators.md lists each kind's parameters"),
    every: positiveDuration.optional().describe("How long a step, or a bar, is"),
    length: z.int().min(1).max(QUIET_STEPS_MAX).optional().describe("How many steps it looks back on"),
    fast: z.int().min(1).max(QUIET_STEPS_MAX).optional().describe("Length of a MACD's fast average"),
    signal: z.int().min(1).max(QUIET_STEPS_MAX).optional().describe("Length of a MACD's signal"),
    deviations: z.number().optional().describe("Standard deviations from the middle to a Bollinger band"),
  })
  .describe("A feature of every market of a desk");

const percent = z.number().min(0).max(100);

export const strategy = z
  .strictObject({
    name: name.describe("Which strategy of the desk's agents"),
    budget: z
      .number()
      .positive()
      .max(1e15)
      .optional()
      .describe("Its own money, which all its agents share: their equity, and the most that their orders may use"),
    state: z
      .enum(STRATEGY_STATES)
      .default("enabled")
      .describe("Whether it trades; in shadow it decides, sends nothing and is scored"),
    criteria: z
      .strictObject({
        loss: money.optional().describe("Most that it may lose since it was last enabled, in the reporting asset"),
        fillRate: percent.optional().describe("Least share of what it orders that is filled, in percent"),
        slippage: percent.optional().describe("Most that fills cost beyond the mid at the decision, in percent of it"),
        errorRate: percent.optional().describe("Most orders that venues reject, in percent"),
        afterOrders: z.int().min(1).default(100).describe("How many orders must be done before shares count"),
      })
      .prefault({})
      .describe("What it must keep to while it is enabled"),
    otherwise: z.enum(["shadow", "disabled"]).default("disabled").describe("What becomes of it when it does not"),
    switches: z
      .array(
        z
          .strictObject({ at: duration.describe("When, in time of the run"), to: z.enum(STRATEGY_STATES) })
          .describe("A switch that is thrown, as a person would"),
      )
      .default([])
      .describe("When it is switched"),
  })
  .describe("Whether a strategy trades, and what it must keep to");

export type StrategyFields = z.output<typeof strategy>;
export type FeatureFields = z.output<typeof feature>;
