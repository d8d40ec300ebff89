import { exp } from "../../core/portable-math.ts";
import type { FeatureName, Row, TableSpec, TwinModel } from "../../venues/twin/model.ts";
import { CHOICES, EVENT_KINDS, EventKind, numbersOf } from "../../venues/twin/model.ts";
import { rounded } from "./classes.ts";
import type { Figures } from "./figures.ts";
import { weightsRow } from "./fit-table.ts";
import type { Tuning } from "./tune-model.ts";
import { tilted, tiltedKinds, withValues } from "./tune-model.ts";

/** From this multiple of the strongest usual pull on, moves away from the value keep this share of their weight. */
const BRAKE_FROM = 1.2;
const BRAKE_FACTOR = 0.25;
/** The value's distance from the mid, in its usual moves: the middle of each class, and where informed takers trade as often as fitted. */
const VALUE_CLASSES = [-1.5, -1, -0.5, 0, 0.5, 1, 1.5];
const TAKERS_PATIENCE = 0.6;

/** One correction for each mean of a twin that was counted from a recording. The gains only decide how fast they settle. */
export const correctModel: Tuning["correct"] = (model, miss) => {
  const { wait, move, addLots, revealLots, takeLots } = model.tables;
  const activity = miss(({ eventsPerSecond }) => eventsPerSecond);
  const trades = 0.6 * miss((each) => each.tradesPerSecond / each.eventsPerSecond);
  const size = miss((each) => each.lotsPerSecond / each.tradesPerSecond);
  const spread = miss(({ spreadTicks }) => spreadTicks);
  const depth = miss(({ depthLots }) => depthLots);
  const behind = miss(({ behindLots }) => behindLots);
  const moves = exp(0.7 * miss(volatilityOf));
  // A mid that lags behind the value trends, which would be a gift to momentum.
  const pull = exp(Math.max(-0.1, Math.min(0.2, 1.5 * miss((each) => each.moveTicks[0] / volatilityOf(each)))));
  let kind = tiltedKinds(model.tables.kind, {
    improve: -0.7 * spread,
    join: 0.1 * depth,
    cancelBest: -0.1 * depth,
    takeAll: trades,
    takePart: trades,
  });
  kind = withFactors(kind, "pull", (log) => log * pull);
  for (const [side, queue] of (["queue", "otherQueue"] as const).entries())
    kind = withFactors(kind, queue, (log, outcome, share) =>
      outcome === EventKind.takeAll + side * EVENT_KINDS ? log + size * (share - 0.3) : log,
    );
  const tables = {
    ...model.tables,
    kind,
    wait: larger(wait, -0.8 * activity),
    move: withValues(move, (ticks) => rounded(ticks * moves)),
    addLots: withFactors(
      addLots,
      "rank",
      (log, outcome, share, outcomes) => log + 0.8 * (share === 0 ? depth : behind) * sizeOf(outcome, outcomes),
    ),
    revealLots: larger(revealLots, 0.5 * (model.levels > 1 ? behind : depth)),
    takeLots: larger(takeLots, size),
  };
  return { ...model, tables };
};

/**
 * Shifts knowledge of the value from quotes to trades: takers wait until the value is on their side, and resting orders are slower
 * to get out of their way. The value itself still follows the seed alone.
 * @param strength from 0 for no change to 1
 * @param moveTicks a usual move of the value
 */
export function withInformedTakers(model: TwinModel, strength: number, moveTicks: number): TwinModel {
  const isTrade = (outcome: number): boolean => outcome % EVENT_KINDS >= EventKind.takeAll;
  const slower = withFactors(model.tables.kind, "pull", (log, outcome) =>
    isTrade(outcome) ? log : log * (1 - strength / 2),
  );
  const factorsAt = (moves: number): number[] =>
    Array.from({ length: CHOICES.kind }, (_, outcome) =>
      isTrade(outcome) ? exp(strength * (pushOf(outcome) * moves - TAKERS_PATIENCE)) : 1,
    );
  const value = {
    edges: VALUE_CLASSES.slice(1)
      .map((moves, at) => rounded((moveTicks * (moves + VALUE_CLASSES[at])) / 2))
      .join(" "),
    factors: VALUE_CLASSES.map((moves) => weightsRow(factorsAt(moves))),
  };
  return { ...model, tables: { ...model.tables, kind: { ...slower, by: { ...slower.by, value } } } };
}

/** A burst feeds on itself. So this adds a class at each end of `pull`, in which the price seldom moves further from the value. */
export function withBrakes(kind: TableSpec): TableSpec {
  const { edges = "", factors = [] } = kind.by.pull ?? {};
  const lowest = Math.min(...numbersOf(edges));
  const highest = Math.max(...numbersOf(edges));
  if (lowest >= 0 || highest <= 0) return kind;
  const braked = (row: Row, push: number): Row =>
    weightsRow(numbersOf(row).map((each, outcome) => exp(each / 100) * (pushOf(outcome) === push ? BRAKE_FACTOR : 1)));
  const pull = {
    edges: `${rounded(BRAKE_FROM * lowest)} ${edges} ${rounded(BRAKE_FROM * highest)}`,
    factors: [braked(factors[0], 1), ...factors, braked(factors[factors.length - 1], -1)],
  };
  return { ...kind, by: { ...kind.by, pull } };
}

/** 1 for an outcome of `kind` that pushes the price where a positive `pull` points, -1 for the opposite, else 0. */
function pushOf(outcome: number): number {
  const kind = outcome % EVENT_KINDS;
  const side = outcome < EVENT_KINDS ? 1 : -1;
  if (kind === EventKind.improve) return side;
  return kind === EventKind.cancelLast || kind >= EventKind.takeAll ? -side : 0;
}

/** Adds a class for queues twice as long as the longest usual ones, in which they shrink. Counts cannot tell what happens there. */
export function withCeilings(kind: TableSpec): TableSpec {
  const by = { ...kind.by };
  for (const [name, add, cancel] of [
    ["queue", EventKind.join, EventKind.cancelBest],
    ["depth", EventKind.addBehind, EventKind.cancelBehind],
    ["otherQueue", EVENT_KINDS + EventKind.join, EVENT_KINDS + EventKind.cancelBest],
    ["otherDepth", EVENT_KINDS + EventKind.addBehind, EVENT_KINDS + EventKind.cancelBehind],
  ] as const) {
    if (by[name] === undefined) continue;
    const { edges, factors } = by[name];
    const row = numbersOf(factors[factors.length - 1]).map((each) => exp(each / 100));
    row[add] /= 2;
    row[cancel] *= 2;
    by[name] = { edges: `${edges} ${2 * Math.max(...numbersOf(edges))}`, factors: [...factors, weightsRow(row)] };
  }
  return { ...kind, by };
}

function volatilityOf({ moveTicks }: Figures): number {
  return moveTicks[moveTicks.length - 1];
}

function larger(table: TableSpec, by: number): TableSpec {
  return tilted(table, (outcome, outcomes) => by * sizeOf(outcome, outcomes));
}

/** Where an amount's outcome stands among the others, from -0.5 to 0.5. */
function sizeOf(outcome: number, outcomes: number): number {
  return outcome === 0 ? 0 : outcome / outcomes - 0.5;
}

/** Changes the logarithms of one feature's factors. `share` runs from 0 for its first class to 1 for its last. */
function withFactors(
  table: TableSpec,
  name: FeatureName,
  change: (log: number, outcome: number, share: number, outcomes: number) => number,
): TableSpec {
  const margin = table.by[name];
  if (margin === undefined) return table;
  const factors = margin.factors.map((row, bin, rows) =>
    weightsRow(
      numbersOf(row).map((each, outcome, all) => exp(change(each / 100, outcome, bin / (rows.length - 1), all.length))),
    ),
  );
  return { ...table, by: { ...table.by, [name]: { ...margin, factors } } };
}
