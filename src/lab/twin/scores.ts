import { EventKind, binOf } from "../../venues/twin/model.ts";
import type { Blocks } from "./blocks.ts";
import { blockAt } from "./blocks.ts";
import { edgesOf, evenShares, sortedOf } from "./classes.ts";
import type { EventTape } from "./event-tape.ts";
import { midOf, playTape } from "./event-tape.ts";

/** What each real half needs for a score. */
const SAMPLES_MIN = 200;
const CLASSES = 20;
/** In events at the best prices. */
const LAGS = [1, 2, 5, 10, 20, 50, 100, 200];

type Unit = "ticks" | "lots" | "ns" | "";

/** After LOB-Bench (Nagy et al. 2025), with both sides pooled: label, unit, and the levels that it needs. */
const DISTRIBUTIONS = {
  spread: ["spread", "ticks", 1],
  wait: ["time between events", "ns", 1],
  imbalance: ["imbalance", "", 1],
  life: ["time to cancel", "ns", 1],
  level1: ["volume at the best price", "lots", 1],
  level2: ["volume at level 2", "lots", 2],
  level3: ["volume at level 3", "lots", 3],
  level5: ["volume at level 5", "lots", 5],
  volume: ["volume of all levels in view", "lots", 2],
  addDepth: ["depth of new orders", "ticks", 2],
  cancelDepth: ["depth of canceled orders", "ticks", 2],
  addLevel: ["level of new orders", "", 2],
  cancelLevel: ["level of canceled orders", "", 2],
  addLots: ["size of new orders", "lots", 1],
  takeLots: ["size of trades", "lots", 1],
} as const satisfies Record<string, readonly [string, Unit, number]>;
type Name = keyof typeof DISTRIBUTIONS;
const NAMES = Object.keys(DISTRIBUTIONS) as Name[];

const RESPONSES = [
  ["takePart", "response to a trade that leaves the price"],
  ["takeAll", "response to a trade that moves the price"],
  ["join", "response to an order at the best price"],
  ["improve", "response to an order inside the spread"],
  ["cancelBest", "response to a cancel that leaves the price"],
  ["cancelLast", "response to a cancel that moves the price"],
] as const;

/** The judged half of the recording, and the three markets that are measured against it. */
export type Markets<Each> = Readonly<Record<"real" | "twin" | "otherHalf" | "default", Each>>;

export interface Score {
  readonly name: string;
  readonly label: string;
  /** A distribution's distance is the total variation, from 0 to 1. A response's is the mean difference in ticks. */
  readonly type: "distribution" | "response";
  readonly unit: Unit;
  /** In the judged half. */
  readonly samples: number;
  /** Where each class begins, or the lags in events at the best prices. */
  readonly points: readonly number[];
  /** The share of each class, or the mid's mean move in the event's direction; null where a market has no such event. */
  readonly curves: Markets<readonly number[] | null>;
  readonly distances: Omit<Markets<number | null>, "real"> & { readonly withMaker?: number | null };
}

export interface Scores {
  readonly scores: readonly Score[];
  readonly leftOut: readonly { readonly label: string; readonly reason: string }[];
}

export interface Samples {
  readonly values: Readonly<Record<Name, Float64Array>>;
  /** By kind of event. */
  readonly responses: readonly { count: number; readonly sums: number[] }[];
}

/** Looks at the book before each event. @param scale brings another market to the recording's price and volume */
export function samplesOf(tape: EventTape, blocks: Blocks, scale = { ticks: 1, lots: 1 }): Samples {
  const values = Object.fromEntries(NAMES.map((name) => [name, [] as number[]])) as Record<Name, number[]>;
  const byRank = [values.level1, values.level2, values.level3, undefined, values.level5];
  const lotsOf = (lots: number): number => Math.max(1, Math.round(lots * scale.lots));
  const touches: { block: number; kind: number; sign: number; mid: number }[] = [];
  let lastNs = -1;
  playTape(tape, ({ what, timeNs, side, priceTicks, lots, id }, kind, ladders, index) => {
    const block = blockAt(blocks, timeNs);
    if (block < 0) return;
    if (block === blockAt(blocks, lastNs)) values.wait.push(timeNs - lastNs);
    lastNs = timeNs;
    const [bid, ask, mid] = [ladders[0].levels[0], ladders[1].levels[0], midOf(ladders)];
    values.spread.push(Math.max(1, Math.round((ask.priceTicks - bid.priceTicks) * scale.ticks)));
    values.imbalance.push((bid.lots - ask.lots) / (bid.lots + ask.lots));
    let volume = 0;
    for (let rank = 0, { levels } = ladders[index % 2]; rank < tape.levels; rank++) {
      byRank.at(rank)?.push(lotsOf(levels[rank].lots));
      volume += levels[rank].lots;
    }
    values.volume.push(lotsOf(volume));
    const ladder = ladders[side];
    const rank = ladder.rankOf(priceTicks);
    if (rank === 0) touches.push({ block, kind, sign: what === "add" ? ladder.sign : -ladder.sign, mid });
    if (what !== "cancel") (what === "add" ? values.addLots : values.takeLots).push(lotsOf(lots));
    if (what === "take") return;
    const depth = Math.ceil(2 * ladder.sign * (mid - priceTicks) * scale.ticks) / 2;
    (what === "add" ? values.addDepth : values.cancelDepth).push(depth);
    (what === "add" ? values.addLevel : values.cancelLevel).push(rank + 1);
    const order = what === "cancel" && id >= 0 ? ladder.levels[rank].orders.find((each) => each.id === id) : undefined;
    if (order !== undefined) values.life.push(timeNs - order.bornNs);
  });
  const responses = Object.values(EventKind).map(() => ({ count: 0, sums: LAGS.map(() => 0) }));
  for (const [index, { block, kind, sign, mid }] of touches.entries()) {
    if (touches.at(index + LAGS[LAGS.length - 1])?.block !== block) continue;
    responses[kind].count++;
    for (const [place, lag] of LAGS.entries())
      responses[kind].sums[place] += sign * (touches[index + lag].mid - mid) * scale.ticks;
  }
  const packed = NAMES.map((name) => [name, Float64Array.from(values[name])]);
  return { values: Object.fromEntries(packed) as Samples["values"], responses };
}

/** Compares three markets with the judged half, on the scores that the recording supports. */
export function scoresOf(markets: Markets<Samples>, tape: Pick<EventTape, "levels" | "hasOrders">): Scores {
  const scores: Score[] = [];
  const leftOut: Scores["leftOut"][number][] = [];
  const hasEnough = (label: string, count: (samples: Samples) => number): boolean => {
    const least = Math.min(count(markets.real), count(markets.otherHalf));
    const reason = `it needs ${SAMPLES_MIN} samples in each half, and one half has ${least}`;
    if (least < SAMPLES_MIN) leftOut.push({ label, reason });
    return least >= SAMPLES_MIN;
  };
  for (const name of NAMES) {
    const [label, unit, levels] = DISTRIBUTIONS[name];
    if (levels > tape.levels)
      leftOut.push({ label, reason: `it needs ${levels} levels a side, and the recording has ${tape.levels}` });
    else if (name === "life" && !tape.hasOrders)
      leftOut.push({ label, reason: "it needs single orders, and the recording has only price levels" });
    else if (hasEnough(label, ({ values }) => values[name].length)) {
      const sorted = sortedOf(markets.real.values[name]);
      const edges = edgesOf(sorted, evenShares(CLASSES));
      if (edges.length === 0) edges.push(sorted[0] + 1);
      const curves = mapMarkets(markets, ({ values }) => sharesOf(values[name], edges));
      const about = { name, label, unit, samples: sorted.length, points: [sorted[0], ...edges] };
      scores.push({ ...about, type: "distribution", curves, distances: distancesOf(curves, 2) });
    }
  }
  for (const [name, label] of RESPONSES) {
    const kind = EventKind[name];
    if (!hasEnough(label, ({ responses }) => responses[kind].count)) continue;
    const curves = mapMarkets(markets, ({ responses }) => {
      const { count, sums } = responses[kind];
      return count === 0 ? null : sums.map((sum) => sum / count);
    });
    const about = { name, label, samples: markets.real.responses[kind].count, points: LAGS };
    scores.push({ ...about, type: "response", unit: "ticks", curves, distances: distancesOf(curves, LAGS.length) });
  }
  return { scores, leftOut };
}

export function mapMarkets<From, To>(markets: Markets<From>, map: (market: From) => To): Markets<To> {
  const { real, twin, otherHalf } = markets;
  return { real: map(real), twin: map(twin), otherHalf: map(otherHalf), default: map(markets.default) };
}

function sharesOf(values: Float64Array, edges: readonly number[]): number[] | null {
  const counts = new Float64Array(edges.length + 1);
  for (const value of values) counts[binOf(edges, value)]++;
  return values.length === 0 ? null : Array.from(counts, (count) => count / values.length);
}

function distancesOf(curves: Score["curves"], divisor: number): Score["distances"] {
  const { real: _, ...distances } = mapMarkets(
    curves,
    (curve) => curve?.reduce((sum, each, at) => sum + Math.abs(each - (curves.real?.[at] ?? 0)) / divisor, 0) ?? null,
  );
  return distances;
}
