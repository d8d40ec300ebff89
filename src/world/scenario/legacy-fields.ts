import { z } from "zod";

/** The fields of an agent's group by which older runs repeat. */
export const LEGACY_FIELDS = {
  // Stored scenarios of version 0.1 lack the field, which counts as true.
  legacyBars: z
    .boolean()
    .default(false)
    .describe("Bars as in release ccf46b9: from the trades received, without a date or a past"),
  // Older stored scenarios lack the field, which counts as true.
  legacySeries: z
    .boolean()
    .default(false)
    .describe(
      "Indicators as before they were series: nothing is preloaded, `previous` is no number, and `donchian` and the like ignore `source`",
    ),
};
