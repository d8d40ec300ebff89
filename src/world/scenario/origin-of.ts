import { unixMsOf } from "../../core/iso-time.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import type { Scenario } from "./schema.ts";

/** Time 0 of a run in Unix milliseconds, by which bars are dated. A desk in a real market sets `date` to that very instant. */
export function originMsOf({ date, start, recorded }: Scenario): number {
  if (date?.includes("T") === true) return unixMsOf(date);
  if (date === undefined && recorded?.startsAt !== undefined && recorded.anonymised !== true)
    return unixMsOf(recorded.startsAt);
  return unixMsOf(`${date ?? "1970-01-01"}T00:00Z`) + Math.floor(start / NS_PER_MILLISECOND);
}
