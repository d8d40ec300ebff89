import { z } from "zod";
import { KILL_GRADES } from "../../desk/model/kill-grade.ts";
import { name, positiveDuration } from "./fields.ts";

export const busLimits = z
  .strictObject({
    outageMax: positiveDuration.prefault("5s").describe("How long an outage may last"),
    otherwise: z
      .enum(["trade", ...KILL_GRADES])
      .default("trade")
      .describe("Then it raises an alert, and trades on or engages this grade of the kill switch"),
    needs: z.array(name).default([]).describe("Other desks whose silence counts as an outage"),
  })
  .describe("What a desk does when the bus of `live --bus` fails");

export type BusLimits = z.output<typeof busLimits>;
