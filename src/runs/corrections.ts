import { TimeInForce, timeInForceOf } from "../model/order-flags.ts";
import type { World } from "../world/world.ts";
import type { Manifest } from "./manifest.ts";

/** A replay at its first difference from the journal. */
export interface Evidence {
  readonly world: World;
  /** The distinct flags of the orders that have reached a venue so far. */
  readonly orderFlags: readonly number[];
}

/** A change of behaviour after which an older run may replay differently. */
export interface Correction {
  /** Stored in manifests, so it never changes. */
  readonly name: string;
  /** The rule as it is today. */
  readonly rule: string;
  /** Whether the rule has come into play. Keep it narrow: a difference that no rule explains fails the replay. */
  readonly applies: (evidence: Evidence) => boolean;
}

/** Add a row with each change that alters the course of existing runs. */
export const CORRECTIONS: readonly Correction[] = [
  {
    name: "fill-or-kill",
    rule: "a fill-or-kill order trades in full or not at all",
    applies: ({ orderFlags }) => orderFlags.some((flags) => timeInForceOf(flags) === TimeInForce.FOK),
  },
];

/** The corrections made after a run was recorded. */
export function correctionsSince({ corrections = [] }: Manifest): readonly Correction[] {
  return CORRECTIONS.filter(({ name }) => !corrections.includes(name));
}
