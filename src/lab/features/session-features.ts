import { type DeskSessions, stepsOf, type WalkOptions } from "../../runs/tapes/desk-sessions.ts";
import type { Market } from "../../agents/market.ts";
import { UserError } from "../../core/errors.ts";
import type { Nanos } from "../../core/units.ts";
import { isSameFeature } from "../../desk/signal/features/feature-spec.ts";
import { NO_FEATURES, type FeatureRows } from "./export-features.ts";
import { FeatureSampler } from "./feature-sampler.ts";
import { FeatureTable } from "./feature-table.ts";

interface SampledSession {
  readonly epoch: number;
  readonly sampler: FeatureSampler;
  readonly markets: readonly Market[];
  /** The last event that the replay has handled as the desk did. */
  untilNs: Nanos;
}

/**
 * Samples the features of a paper or live desk, as far as the replay of each session is what happened.
 * @throws {UserError} if none can be replayed, or it has no features
 */
export async function sampleSessions(
  desk: DeskSessions,
  { everyNs, ...options }: Omit<WalkOptions, "watch"> & { readonly everyNs: Nanos },
): Promise<FeatureRows> {
  const sampled: SampledSession[] = [];
  for (const session of desk.sessions) {
    const { epoch } = session;
    const watch: WalkOptions["watch"] = (replayed, { startNs }) => {
      const sampler = new FeatureSampler(replayed, everyNs, startNs);
      sampled.push({ epoch, sampler, markets: replayed.options.markets, untilNs: -Infinity });
    };
    for await (const { timeNs, isReplayed } of stepsOf(session, { ...options, watch })) {
      if (!isReplayed) break;
      sampled[sampled.length - 1].untilNs = timeNs;
    }
  }
  if (sampled.length === 0) throw new UserError(`no session of ${desk.name} can be replayed`);
  return joined(sampled, options.onGap);
}

/** One table with the features and markets of all sessions. A name means what it meant in the latest one that has it. */
function joined(sampled: readonly SampledSession[], onGap: WalkOptions["onGap"]): FeatureRows {
  const specs = [...new Map(sampled.flatMap(({ sampler }) => sampler.specs.map((spec) => [spec.name, spec]))).values()];
  if (specs.length === 0) throw new UserError(NO_FEATURES);
  const nameOf = ({ venue, symbol }: Market): string => `${symbol}@${venue}`;
  const byName = new Map(sampled.flatMap(({ markets }) => markets.map((market) => [nameOf(market), market])));
  const names = [...byName.keys()];
  const table = new FeatureTable();
  for (const { epoch, sampler, markets, untilNs } of sampled) {
    sampler.finish(untilNs);
    const places = specs.map((spec) => {
      const { name } = spec;
      const place = sampler.specs.findIndex((own) => own.name === name);
      if (place < 0 || isSameFeature(sampler.specs[place], spec)) return place;
      onGap({ kind: "changed", epoch, reason: `its feature ${name} was defined differently` });
      return -1;
    });
    const numbers = markets.map((market) => names.indexOf(nameOf(market)));
    const from = sampler.table;
    for (let row = 0; row < from.rows && from.timesNs[row] <= untilNs; row++) {
      table.begin(from.timesNs[row], numbers[from.markets[row]], from.mids[row]);
      for (const [feature, place] of places.entries()) table.add(feature, from.value(place, row));
    }
  }
  return { table, specs, markets: [...byName.values()] };
}
