import { z } from "zod";

/** The fields of an agent's group that turn a rule off. `rulesOfAgent` reads them. */
export const LEGACY_FIELDS = {
  legacyBars: z
    .boolean()
    .default(false)
    .describe("Turns off the rule strategy-layer: bars come from the trades received, without a date or a past"),
  legacySeries: z
    .boolean()
    .default(false)
    .describe(
      "Turns off the rule series: nothing is preloaded, `previous` is no number, and `donchian` and the like ignore `source`",
    ),
};
