import { decimalGrid, stepsPerUnit } from "../../core/decimal.ts";
import { firstFrom } from "../../core/first-from.ts";
import type { Bars } from "../../data/bar-types.ts";
import { twinKeyOf } from "../venues/venue-names.ts";
import type { RealSeries } from "./real-series.ts";

const PRICES = ["open", "high", "low", "close"] as const;

export interface RedrawnBars {
  readonly real: RealSeries;
  /** They have one chunk. */
  readonly bars: Bars;
  readonly tick: string;
  readonly realTimeOf: (closeMs: number) => number;
}

/** Moves alone would let one symbol's prices at two venues drift apart. This gives them the ratio that they had on the drawn day. */
export function restoreBasis(all: readonly RedrawnBars[], fromMs: number): void {
  const atVenues = all.filter(({ bars }) => bars.venue !== undefined);
  for (const twins of Map.groupBy(atVenues, ({ bars }) => twinKeyOf(bars)).values()) {
    const [leader, ...followers] = twins.toSorted((a, b) => a.bars.firstMs - b.bars.firstMs);
    for (const follower of followers) follow(follower, leader, fromMs);
  }
}

function follow(follower: RedrawnBars, leader: RedrawnBars, fromMs: number): void {
  const [rows] = follower.bars.chunks();
  const [leading] = leader.bars.chunks();
  const ticksPerUnit = stepsPerUnit(decimalGrid(follower.tick));
  let factor = 1;
  for (let row = firstFrom(rows.openMs, fromMs); row < rows.openMs.length; row++) {
    const openMs = rows.openMs[row];
    const realMs = follower.realTimeOf(openMs + 1) - 1;
    const ratio = openingAt(follower.real.rows, realMs) / openingAt(leader.real.rows, realMs);
    const wanted = openingAt(leading, openMs) * (ratio || 1);
    // Where the leader has no row, the last correction holds.
    if (wanted > 0) factor = wanted / rows.open[row];
    for (const price of PRICES)
      rows[price][row] = Math.max(1, Math.round(rows[price][row] * factor * ticksPerUnit)) / ticksPerUnit;
  }
}

/** NaN if no row opens then. */
function openingAt({ openMs, open }: RealSeries["rows"], timeMs: number): number {
  const row = firstFrom(openMs, timeMs);
  return openMs[row] === timeMs ? open[row] : NaN;
}
