import type { Nanos } from "../../core/units.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import type { Incident } from "./incident.ts";

export type TwinStress = Pick<Incident, "name" | "fromNs" | "cause"> & { readonly untilNs: Nanos };

/** A twin's stresses, which reports and the dashboard show as faults. */
export function twinStresses({ twin }: Scenario): TwinStress[] {
  if (twin === undefined) return [];
  return twin.stress.map((stress) => {
    if (stress.kind === "dry") {
      const cause = `the book of ${twin.symbol} thins to ${Number((100 * stress.depth).toPrecision(6))} % of its depth`;
      return { name: "dry book", fromNs: stress.at, untilNs: stress.at + stress.for, cause };
    }
    const [name, moves] = stress.percent < 0 ? ["rally", "rises"] : ["price crash", "falls"];
    const cause = `${twin.symbol} ${moves} by ${Math.abs(stress.percent)} %`;
    return { name, fromNs: stress.at, untilNs: stress.at + stress.over, cause };
  });
}
