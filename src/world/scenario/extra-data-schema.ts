import { z } from "zod";
import { zoneOffsets } from "./zone-offsets.ts";

const FILES_MAX = 1_000;
const DELAY = "expected a duration such as 15m, 2h or 1d";

const file = z
  .strictObject({
    file: z.string().min(1).describe("Its path, from the scenario's folder"),
    delay: z
      .string({ error: DELAY })
      .regex(/^(?:\d+(?:ms|[smhdw]))+$/, { error: DELAY })
      .optional()
      .describe("What is added to the time from which each row counts, such as 2h or 1d"),
    timeZone: z
      .string()
      .refine((zone) => zoneOffsets(zone) !== undefined, { error: "expected a zone such as America/New_York" })
      .optional()
      .describe("The zone of dates and of times written without one; UTC if left out"),
    dateOrder: z.enum(["dmy", "mdy"]).optional().describe("How to read 01/02/2024"),
    decimalMark: z.enum(["point", "comma"]).optional().describe("How to read 110.200 or 110,200"),
  })
  .describe("A table of your own data");

export const extraData = z
  .array(file)
  .max(FILES_MAX)
  .optional()
  .describe("The files that `indicators.column` reads; paper and live follow them as they change");
