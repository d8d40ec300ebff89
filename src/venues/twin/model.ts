import type { Nanos } from "../../core/units.ts";

/** What happens to one side of the book. */
export const EventKind = {
  improve: 0,
  join: 1,
  addBehind: 2,
  cancelLast: 3,
  cancelBest: 4,
  cancelBehind: 5,
  takeAll: 6,
  takePart: 7,
} as const;
export const EVENT_KINDS = 8;

/** The most price levels of a side whose events are modelled. */
export const LEVELS_MAX = 10;

/** Between the classes of an order's age. The last class holds lots that nobody saw arrive. */
export const AGE_EDGES_NS: readonly Nanos[] = [1e5, 1e6, 1e7, 1e8, 3e8, 1e9, 3e9, 1e10, 3e10, 1e11, Infinity];

/** Tables that choose among fixed outcomes, with their number. */
export const CHOICES = {
  /** The kinds on the side of the last event, then those on the other. */
  kind: 2 * EVENT_KINDS,
  /** Twice a level's rank to join it, one less to stand before it. */
  slot: 2 * LEVELS_MAX,
  cancelAge: AGE_EDGES_NS.length + 1,
  cancelLevel: LEVELS_MAX,
} as const;

/** Tables that give a number. Their first outcome is a value that the situation suggests, such as a whole level. */
export const AMOUNTS = [
  "wait",
  "move",
  "improveTicks",
  "behindTicks",
  "addLots",
  "cancelOrder",
  "cancelLots",
  "takeLots",
  "revealTicks",
  "revealLots",
] as const;

export type TableName = keyof typeof CHOICES | (typeof AMOUNTS)[number];
export const TABLE_NAMES = [...Object.keys(CHOICES), ...AMOUNTS] as readonly TableName[];

/** What a table can depend on; docs/reference/twin-model.md defines each. */
export const Feature = {
  spread: 0,
  queue: 1,
  otherQueue: 2,
  imbalance: 3,
  depth: 4,
  otherDepth: 5,
  gap: 6,
  otherGap: 7,
  width: 8,
  otherWidth: 9,
  age: 10,
  otherAge: 11,
  last: 12,
  lastAndWait: 13,
  beforeLast: 14,
  wait: 15,
  burst: 16,
  activity: 17,
  trades: 18,
  buying: 19,
  pull: 20,
  time: 21,
  kind: 22,
  room: 23,
  detail: 24,
  rank: 25,
  lots2: 26,
  lots3: 27,
  lots4: 28,
  lots5: 29,
  largest: 30,
  buyingBurst: 31,
  buyingSecond: 32,
  risingBurst: 33,
  risingSecond: 34,
  value: 35,
} as const;
export type FeatureName = keyof typeof Feature;
export const FEATURE_NAMES = Object.keys(Feature) as readonly FeatureName[];

/** Numbers with spaces between them, which YAML reads many times faster than lists. */
export type Row = string;

/** An outcome's weight is its base times one factor for each feature. Both are written as 100 times their logarithm. */
export interface TableSpec {
  readonly base: Row;
  /** For an amount: the equally likely values of each outcome but the first, rising. */
  readonly values?: readonly Row[] | undefined;
  readonly by: Partial<Record<FeatureName, { readonly edges: Row; readonly factors: readonly Row[] }>>;
}

export interface TwinModel {
  /** Version 1 reacts to agents whatever their size, has a linear and lasting impact, and crashes in a straight line. */
  readonly version: 1 | 2;
  readonly levels: number;
  /** Whether whole orders are canceled, or amounts of a level. */
  readonly hasOrders: boolean;
  /** The feature `time` starts again after this. */
  readonly dayNs: Nanos;
  readonly spreadTicks: number;
  readonly takeLotsMax: number;
  /** The value moves once in this time. */
  readonly moveNs: Nanos;
  /** Each day one of these multiplies the value's moves. */
  readonly dayScales: Row;
  /** Further from the value than this, orders are taken at once. */
  readonly reachTicks: number;
  readonly impactTicksPerLot: number;
  /** From version 2 on: the impact is at most this times the root of the lots. */
  readonly impactTicksPerRootLot?: number | undefined;
  /** From version 2 on: the size of an average trade. */
  readonly tradeLots?: number | undefined;
  readonly tables: Readonly<Record<TableName, TableSpec>>;
}

export type Stress =
  | { readonly kind: "crash"; readonly at: Nanos; readonly over: Nanos; readonly percent: number }
  | { readonly kind: "dry"; readonly at: Nanos; readonly for: Nanos; readonly depth: number };

export function numbersOf(row: Row): number[] {
  return row.trim() === "" ? [] : row.trim().split(/\s+/).map(Number);
}

/** How many of the rising edges a value has reached. */
export function binOf(edges: ArrayLike<number>, value: number): number {
  let low = 0;
  for (let high = edges.length; low < high;) {
    const middle = (low + high) >> 1;
    if (value >= edges[middle]) low = middle + 1;
    else high = middle;
  }
  return low;
}
