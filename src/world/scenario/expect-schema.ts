import { z } from "zod";

/** One thing that must be true of a run's result. */
export const expected = z
  .strictObject({
    value: z
      .string()
      .regex(/^[\w-]+(\.[\w-]+)*$/, "expected names with points between them, such as desks.alpha.audit.breaches")
      .describe("Where it stands in the run's result.json; of a list, the entry of that name, or how many there are"),
    is: z.union([z.number(), z.string(), z.boolean()]).optional().describe("What it must be"),
    atLeast: z.number().optional().describe("The least that it may be"),
    atMost: z.number().optional().describe("The most that it may be"),
  })
  .refine((each) => (each.is ?? each.atLeast ?? each.atMost) !== undefined, {
    message: "expected is, atLeast or atMost beside value",
  })
  .describe(
    "Something that must be true in the end; otherwise the run's exit code is 1. Skipped for a desk in its own process",
  );

export type ExpectedValue = z.output<typeof expected>;
