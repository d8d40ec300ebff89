import { z } from "zod";

import { USUAL_ADVICE } from "../../agents/advice/adviser.ts";
import { aiTraderParameters } from "./ai-trader-schema.ts";

const usd = z.number().min(0).max(1e6);

export const modelSchema = aiTraderParameters.shape.model.unwrap();

export const adviceSchema = z.strictObject({
  model: modelSchema.optional().describe("The model of advisers that name none; `otherwise` answers if left out"),
  budget: z
    .strictObject({
      usdPerDay: usd.default(USUAL_ADVICE.budget.usdPerDay),
      tokensPerDay: z.int().min(0).default(USUAL_ADVICE.budget.tokensPerDay),
      usdInAll: usd.optional().describe("The most over all days and restarts"),
      usdRate: usd.positive().optional().describe("One dollar in the desk's reporting asset, unless that is a dollar"),
    })
    .prefault({})
    .describe("What all agents of its strategy together may spend on models"),
});
