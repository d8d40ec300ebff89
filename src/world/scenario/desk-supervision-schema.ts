import { z } from "zod";
import { positiveDuration } from "./fields.ts";

export const supervision = z
  .strictObject({
    orders: z.enum(["cancel", "keep"]).default("cancel").describe("What becomes of the agent's working orders"),
    pause: positiveDuration.prefault("1s").describe("Before it is made anew; doubled with each failure in a row"),
    pauseMax: positiveDuration.prefault("1m").describe("The longest pause"),
    failures: z.int().min(1).max(1_000).default(10).describe("After how many in a row it stays out"),
    steady: positiveDuration.prefault("10m").describe("Uptime after which the count of consecutive failures is reset"),
  })
  .describe(
    "Makes agents anew that throw; left out, they are set aside. A desk in a process of its own always does it",
  );

export type SupervisionSpec = z.output<typeof supervision>;
