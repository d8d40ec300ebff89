import { UserError } from "../../core/errors.ts";
import type { Nanos } from "../../core/units.ts";
import type { Market } from "../../agents/market.ts";
import type { FeatureSpec } from "../../desk/signal/features/feature-spec.ts";
import type { JournalOutline, ReplayOptions } from "../../runs/replay-run.ts";
import { replayRun } from "../../runs/replay-run.ts";
import { FeatureSampler } from "./feature-sampler.ts";
import type { FeatureTable } from "./feature-table.ts";

export interface SampleOptions extends Omit<ReplayOptions, "untilNs" | "eventsMax" | "onWorld"> {
  /** Which desk's features; the only one if left out. */
  readonly desk?: string | undefined;
  readonly everyNs: Nanos;
}

export const NO_FEATURES = `the desk had no features to export. Declare some, and it has them from its next start on:
  in a strategy's file  export const desk = { features: [{ name: "flow", kind: "orderFlow" }] };
  in a swarm's file     desk: { features: [{ name: flow, kind: orderFlow }] }
  in a scenario         the same list, as features of its entry under desks
A model's export const features is not exported. See docs/reference/desk-signal.md#a-table-to-train-models-on`;

export interface FeatureRows {
  readonly table: FeatureTable;
  readonly specs: readonly FeatureSpec[];
  /** By the desk's number of the market. */
  readonly markets: readonly Market[];
}

export interface SampledFeatures extends FeatureRows {
  /** Whether the journal vouches for all of it. */
  readonly isProven: boolean;
}

/**
 * Makes a run again and samples the features of a desk on the way.
 * @throws {UserError} when there is no such desk, or it has no features
 * @throws {Divergence} where the run cannot be made again as it is written
 */
export async function sampleFeatures(
  path: string,
  outline: JournalOutline,
  { desk: name, everyNs, ...options }: SampleOptions,
): Promise<SampledFeatures> {
  const made: { sampler?: FeatureSampler } = {};
  const { world, proof } = await replayRun(path, outline, {
    ...options,
    onWorld: ({ desks }) => {
      const desk = name === undefined && desks.length === 1 ? desks[0] : desks.find((each) => each.name === name);
      if (desk === undefined) {
        const isElsewhere = outline.manifest.scenario.desks.length > 0;
        const none = isElsewhere
          ? "its desk traded from a process of its own, and has left no tape here: name its results"
          : "the run has no desk";
        const known = desks.length === 0 ? none : `expected ${desks.map((each) => each.name).join(" or ")}`;
        throw new UserError(`--desk: ${known}`);
      }
      made.sampler = new FeatureSampler(desk, everyNs);
    },
  });
  const { sampler } = made;
  if (sampler === undefined || sampler.specs.length === 0) throw new UserError(NO_FEATURES);
  sampler.finish(Math.min(world.kernel.nowNs, world.endNs));
  return { table: sampler.table, specs: sampler.specs, markets: world.markets, isProven: proof === "equal" };
}
