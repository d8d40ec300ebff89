import { assert } from "../../core/assert.ts";
import type { Update } from "./protocol.ts";
import type { DashboardState, History, Row } from "./state.ts";

export const ROWS_MAX: Readonly<Record<keyof History, number>> = {
  bars: 8_000,
  points: 2_000,
  fills: 2_000,
  intents: 2_000,
  decisions: 500,
  marks: 1_000,
};

/** A backtest may have hundreds of markets, and is not drawn sixty times a second. */
export const BACKTEST_BARS_MAX = 50_000;

/** Returns the state after an update. Tables and rows that did not change keep their identity. */
export function reduce(state: DashboardState | undefined, update: Update): DashboardState {
  const { sequence, status, now, history: rows } = update;
  if (update.kind === "snapshot") return { sequence, run: update.run, status, now, history: rows };
  assert(state?.sequence === update.after, "changes apply to the state that they follow");
  const { bars, points, fills, intents, decisions, marks } = state.history;
  const history = {
    bars: merge(bars, rows.bars, state.run.isOnBars === true ? BACKTEST_BARS_MAX : ROWS_MAX.bars),
    points: merge(points, rows.points, ROWS_MAX.points),
    fills: merge(fills, rows.fills, ROWS_MAX.fills),
    intents: merge(intents, rows.intents, ROWS_MAX.intents),
    decisions: merge(decisions, rows.decisions, ROWS_MAX.decisions),
    marks: merge(marks, rows.marks, ROWS_MAX.marks),
  };
  return { sequence, run: state.run, status, now, history };
}

export function filterHistory(history: History, isKept: (row: Row) => boolean): History {
  const tables = Object.entries<readonly Row[]>({ ...history }).map(([name, rows]) => [name, rows.filter(isKept)]);
  return Object.fromEntries(tables) as History;
}

/** Numbers the rows of a desk's earlier starts so that those of this start follow them. */
export function belowZero<T extends Row>(rows: readonly T[]): T[] {
  return rows.map((row, at) => ({ ...row, id: at - rows.length }));
}

/** Puts the earlier rows before those of a table, unless that has lost its first ones already. */
export function joined<T extends Row>(earlier: readonly T[], rows: readonly T[]): readonly T[] {
  return (rows.at(0)?.id ?? 0) === 0 ? [...earlier, ...rows] : rows;
}

function merge<T extends Row>(rows: readonly T[], changed: readonly T[], max: number): readonly T[] {
  if (changed.length === 0) return rows;
  if (rows.length === 0 || changed.length === max) return changed;
  // One copy of the right length: this runs sixty times a second.
  const endId = Math.max(rows[0].id + rows.length, changed[changed.length - 1].id + 1);
  const firstId = Math.max(rows[0].id, endId - max);
  const merged = new Array<T>(endId - firstId);
  for (let from = firstId - rows[0].id, to = 0; from < rows.length;) merged[to++] = rows[from++];
  for (const row of changed) if (row.id >= firstId) merged[row.id - firstId] = row;
  return merged;
}
