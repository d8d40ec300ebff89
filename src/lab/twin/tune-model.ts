import { ln } from "../../core/portable-math.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import type { TableSpec, TwinModel } from "../../venues/twin/model.ts";
import { EVENT_KINDS, EventKind, numbersOf } from "../../venues/twin/model.ts";
import { allBlocks } from "./blocks.ts";
import { rounded } from "./classes.ts";
import type { Figures } from "./figures.ts";
import { figuresOf } from "./figures.ts";
import type { TwinMarket } from "./twin-scenario.ts";
import { scenarioOf, tapeTwin } from "./twin-scenario.ts";

/** How much of its miss each round corrects: less and less, so that one day's chance weighs little. */
const GAINS = [1, 1, 1, 1, 1, 0.8, 0.6, 0.4];
const DAYS_PER_ROUND_MAX = 25;
/** Far from the seeds that the report and most users take. */
const FIRST_SEED = 9_001;

export interface Tuning {
  readonly market: TwinMarket;
  readonly wanted: Figures;
  readonly blockNs: Nanos;
  readonly eventsPerRound: number;
  readonly gains?: readonly number[];
  /** Changes a model, given for any figure the logarithm of how much larger it should be. It always asks in the same order. */
  readonly correct: (model: TwinModel, miss: (read: (figures: Figures) => number) => number) => TwinModel;
  readonly onProgress: (share: number) => void;
}

/** Tables are fitted one event ahead, and their small errors add up over a day. So the twin runs, and its means are corrected. */
export async function tuneModel(first: TwinModel, tuning: Tuning): Promise<TwinModel> {
  const { wanted, correct, onProgress, gains = GAINS } = tuning;
  let model = first;
  const earlier: { last: number; caution: number }[] = [];
  for (const [round, gain] of gains.entries()) {
    onProgress(round / gains.length);
    const found = await measureModel(model, tuning, FIRST_SEED + round);
    let count = 0;
    model = correct(model, (read) => {
      const miss = Math.max(-1, Math.min(1, ln(read(wanted) / read(found)) || 0));
      const { last = 0, caution = 1 } = earlier.at(count) ?? {};
      // Long queues answer strongly to a small change of rates. A correction that has overshot takes smaller steps.
      earlier[count] = {
        last: miss,
        caution: miss * last < 0 ? Math.max(0.25, last / (last - miss)) * caution : caution,
      };
      return gain * earlier[count++].caution * miss;
    });
  }
  return model;
}

/** Flies one round, at the times of day of the fitted blocks. */
export async function measureModel(model: TwinModel, tuning: Tuning, seed: number): Promise<Figures> {
  const { market, wanted, blockNs, eventsPerRound } = tuning;
  const blocks = Math.ceil(((eventsPerRound / wanted.eventsPerSecond) * NS_PER_SECOND) / blockNs);
  const duration = Math.min(blocks * blockNs, DAYS_PER_ROUND_MAX * model.dayNs);
  const scenario = { ...scenarioOf(market, withDayOf(model, duration, blockNs)), seed };
  return figuresOf(await tapeTwin(scenario, model), allBlocks(blockNs, duration));
}

/** Adds to the logarithm of each outcome's weight. */
export function tilted(table: TableSpec, by: (outcome: number, outcomes: number) => number): TableSpec {
  const base = numbersOf(table.base).map((weight, outcome, all) => weight + 100 * by(outcome, all.length));
  return { ...table, base: base.map((weight) => Math.round(Math.max(-1_500, Math.min(1_500, weight)))).join(" ") };
}

export function tiltedKinds(table: TableSpec, by: Partial<Record<keyof typeof EventKind, number>>): TableSpec {
  const names = Object.keys(EventKind) as (keyof typeof EventKind)[];
  return tilted(table, (outcome) => by[names[outcome % EVENT_KINDS]] ?? 0);
}

export function withValues(table: TableSpec, change: (value: number) => number): TableSpec {
  return {
    ...table,
    values: table.values?.map((row) =>
      numbersOf(row)
        .map((value) => change(value))
        .join(" "),
    ),
  };
}

/** The model with the times of day of the fitted blocks stretched over another span, and with all days alike. */
function withDayOf(model: TwinModel, dayNs: Nanos, blockNs: Nanos): TwinModel {
  const fittedBy = (ns: Nanos): Nanos =>
    Math.floor(ns / (2 * blockNs)) * blockNs + Math.min(blockNs, ns % (2 * blockNs));
  const tables = Object.entries(model.tables).map(([name, table]) => {
    const { time } = table.by;
    const edges = numbersOf(time?.edges ?? "").map((ns) => rounded((dayNs * fittedBy(ns)) / fittedBy(model.dayNs)));
    return [name, { ...table, by: { ...table.by, ...(time && { time: { ...time, edges: edges.join(" ") } }) } }];
  });
  return { ...model, dayNs, dayScales: "1", tables: Object.fromEntries(tables) as TwinModel["tables"] };
}
