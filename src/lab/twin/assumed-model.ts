import { exp, ln } from "../../core/portable-math.ts";
import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../../core/units.ts";
import { mean } from "../../core/statistics/descriptive.ts";
import type { TableSpec, TwinModel } from "../../venues/twin/model.ts";
import { CHOICES, EVENT_KINDS } from "../../venues/twin/model.ts";
import type { CandleFacts } from "./candle-facts.ts";
import { rounded } from "./classes.ts";
import type { Figures } from "./figures.ts";
import { sizesOf } from "./fit-model.ts";
import { weightsRow } from "./fit-table.ts";

const MOVE_SECONDS = 2;
/** By kind of event: its weight, and the direction in which it pushes its side's price. */
const WEIGHTS = [3, 1.5, 3, 3, 3, 3, 0.6, 0.6];
const PUSHES = [1, 0.3, 0, -0.7, -0.5, 0, -1.5, -1.5];
/** Mean waits within a burst and between two, as multiples of the day's mean. */
const SHORT = 0.1;
const LONG = 4.2;

/** A plain book in place of one that nobody recorded: wide spreads are entered, long queues left, and takers know the value. */
export function assumedModel(wanted: Figures, facts: CandleFacts): TwinModel {
  const { spreadTicks, eventsPerSecond, depthLots } = wanted;
  const moveTicks = wanted.moveTicks[0] * Math.sqrt(MOVE_SECONDS);
  const gapTicks = Math.max(1, wanted.moveTicks[0] / 2);
  const reachTicks = rounded(Math.max(0.5, moveTicks / 2));
  const kinds = (factor: (kind: number, isOwn: boolean) => number): string =>
    weightsRow(Array.from({ length: CHOICES.kind }, (_, each) => factor(each % EVENT_KINDS, each < EVENT_KINDS)));
  const queue = (ofOwn: boolean): NonNullable<TableSpec["by"]["queue"]> => ({
    edges: [2, 5].map((times) => rounded(times * depthLots)).join(" "),
    factors: [1, 2, 8].map((by) =>
      kinds((kind, isOwn) => (isOwn === ofOwn ? [1, 1 / by, 1, 1, by, 1, 1, 1][kind] : 1)),
    ),
  });
  const kind: TableSpec = {
    base: kinds((each) => WEIGHTS[each]),
    by: {
      spread: {
        edges: [0.5, 1.01, 1.5, 2.5].map((times) => rounded(times * spreadTicks)).join(" "),
        factors: [0.3, 0.7, 1.5, 3, 10].map((by) => kinds((each) => (each === 0 ? by : 1))),
      },
      queue: queue(true),
      otherQueue: queue(false),
      pull: {
        edges: [-2, -1, -0.25, 0.25, 1, 2].map((times) => rounded(times * Math.max(1, moveTicks))).join(" "),
        factors: [-2, -1.2, -0.6, 0, 0.6, 1.2, 2].map((by) =>
          kinds((each, isOwn) => exp((isOwn ? by : -by) * PUSHES[each])),
        ),
      },
    },
  };
  const [ticks, lots] = [amount(gapTicks, 0), amount(depthLots, 0)];
  return {
    version: 2,
    levels: 5,
    hasOrders: true,
    dayNs: facts.dayMs * NS_PER_MILLISECOND,
    spreadTicks: rounded(spreadTicks),
    takeLotsMax: Math.ceil(10 * depthLots),
    moveNs: MOVE_SECONDS * NS_PER_SECOND,
    dayScales: facts.dayScales.map((scale) => rounded(scale, 3)).join(" "),
    reachTicks,
    ...sizesOf(wanted, Math.min(gapTicks, wanted.moveTicks[0]) / depthLots / 4),
    tables: {
      kind,
      slot: even(CHOICES.slot),
      cancelAge: even(CHOICES.cancelAge),
      cancelLevel: even(CHOICES.cancelLevel),
      wait: waitTable(NS_PER_SECOND / eventsPerSecond, facts),
      move: {
        ...even(2),
        values: [
          exponential(moveTicks / Math.sqrt(mean(exponential(1).map((each) => each * each))))
            .map((each) => rounded(each))
            .join(" "),
        ],
      },
      improveTicks: amount(gapTicks, (gapTicks / spreadTicks) ** 2),
      behindTicks: ticks,
      addLots: lots,
      cancelOrder: lots,
      cancelLots: amount(depthLots, 10),
      takeLots: lots,
      revealTicks: ticks,
      revealLots: lots,
    },
  };
}

/** Busy parts of the day have fewer long waits. */
function waitTable(meanNs: number, { pattern: { partMs, shares } }: CandleFacts): TableSpec {
  const factors = shares.map((share) => {
    const long = Math.max(0.01, Math.min(0.99, (1 / share - SHORT) / (LONG - SHORT)));
    return weightsRow([1, 1 - long, long]);
  });
  const edges = shares.slice(1).map((_, part) => (part + 1) * partMs * NS_PER_MILLISECOND);
  const rows = [exponential(SHORT), exponential(LONG - 0.5).map((each) => each + 0.5)];
  return {
    ...even(3),
    values: rows.map((row) => row.map((each) => Math.round(each * meanNs)).join(" ")),
    by: { time: { edges: edges.join(" "), factors } },
  };
}

/** @param suggested the odds of the suggested value */
function amount(average: number, suggested: number): TableSpec {
  const values = exponential(average - 1).map((each) => 1 + Math.round(each));
  return { base: weightsRow([suggested, 1]), values: [values.join(" ")], by: {} };
}

function even(outcomes: number): TableSpec {
  return { base: weightsRow(new Float64Array(outcomes).fill(1)), by: {} };
}

function exponential(average: number): number[] {
  return Array.from({ length: 16 }, (_, index) => -average * ln(1 - (index + 0.5) / 16));
}
