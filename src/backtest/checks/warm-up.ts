import { plural } from "../../runs/performance/figure-text.ts";
import { heldAfter, heldAfterEach } from "../../runs/performance/held-quantity.ts";
import type { Finding, TrackFill } from "../../runs/performance/track-record.ts";
import type { CheckSubject } from "./subject.ts";

const STARTS = 8;
const BARS_PER_START = 1_000;

/**
 * Starts the agent cold at later points, where the full run has history. An agent that waits for its indicators may miss a
 * trade, but never goes long or short where the full run is not.
 */
export async function checkWarmUp({ record, rerun }: CheckSubject): Promise<Omit<Finding, "check"> | undefined> {
  const { barMs } = record;
  const { timeMs: marks } = record.curve;
  if (marks.length < 4 * STARTS) return undefined;
  const warm = Map.groupBy(record.fills, ({ instrument }) => instrument);
  const flatSpells = flatSpellsOf(record.fills);
  const lags: number[] = [];
  let traded = 0;
  for (let start = 1; start <= STARTS; start++) {
    const earliest = Math.floor((marks.length * start) / (STARTS + 2));
    const latest = Math.floor((marks.length * (start + 1)) / (STARTS + 2));
    const fromMs = startAmong(marks.slice(earliest, latest), flatSpells, record);
    // Up to the next mark at least, so that a gap cannot leave the period empty.
    const nextMarkMs = marks.find((ms) => ms > fromMs) ?? record.endMs;
    const toMs = Math.min(record.endMs, Math.max(fromMs + BARS_PER_START * barMs, nextMarkMs));
    const { fills } = await rerun({ fromMs, toMs });
    const lastMs = Math.max(
      ...Array.from(
        Map.groupBy(fills, ({ instrument }) => instrument),
        ([instrument, cold]) => lastDisagreement(cold, warm.get(instrument) ?? []) ?? -Infinity,
      ),
    );
    if (fills.length > 0) traded++;
    if (lastMs > -Infinity) lags.push(Math.ceil((lastMs - fromMs) / barMs));
  }
  if (traded === 0) return undefined;
  const [starts, otherwise, advice] =
    record.isWarmed === true
      ? ["later starts", "in the full run", "raise bars.warmUp, unless its rule depends on when it began"]
      : ["starts without history", "with it", "let its indicators warm up before it trades"];
  if (lags.length === 0)
    return {
      severity: "passed",
      sentence: `In ${STARTS} ${starts}, the agent took no position that it would not take ${otherwise}.`,
    };
  return {
    severity: "warning",
    sentence: `In ${lags.length} of ${STARTS} ${starts}, the agent took other positions for up to ${plural(Math.max(...lags), "bar")}: ${advice}.`,
  };
}

interface Spell {
  readonly fromMs: number;
  readonly toMs: number;
}

/**
 * A start from which a well warmed agent follows the full run: while that is flat, or else in the bar at whose close it
 * trades. From any other, a position that only one of them holds would part their ways.
 */
function startAmong(
  marks: readonly number[],
  flatSpells: readonly Spell[],
  { fills, barMs }: CheckSubject["record"],
): number {
  const flatMs = marks.find((ms) => isFlatAround(flatSpells, ms, barMs));
  if (flatMs !== undefined) return flatMs;
  const closes = new Set(marks);
  const later = fills.filter(({ timeMs }) => timeMs - barMs >= marks[0] && timeMs <= marks[marks.length - 1]);
  // After a weekend, the bar that decided is more than one bar back.
  const fill = later.find(({ timeMs }) => closes.has(timeMs)) ?? later.at(0);
  return fill === undefined ? marks[0] : fill.timeMs - barMs;
}

/** The times between fills in which no instrument is held. */
function flatSpellsOf(fills: readonly TrackFill[]): Spell[] {
  const positions = new Map<TrackFill["instrument"], number>();
  const spells: Spell[] = [];
  let lastMs = -Infinity;
  for (const fill of fills) {
    if (positions.size === 0) spells.push({ fromMs: lastMs, toMs: fill.timeMs });
    const { side, splitFactor = 1 } = fill;
    const qty = heldAfter(positions.get(fill.instrument) ?? 0, { side, qty: fill.qty / splitFactor });
    if (qty === 0) positions.delete(fill.instrument);
    else positions.set(fill.instrument, qty);
    lastMs = fill.timeMs;
  }
  return positions.size === 0 ? [...spells, { fromMs: lastMs, toMs: Infinity }] : spells;
}

/** A fill in the next bar was decided on before, where a later start does not decide yet. */
function isFlatAround(spells: readonly Spell[], timeMs: number, barMs: number): boolean {
  const spell = spells.find(({ toMs }) => toMs > timeMs + barMs);
  return spell !== undefined && spell.fromMs < timeMs;
}

function lastDisagreement(cold: readonly TrackFill[], warm: readonly TrackFill[]): number | undefined {
  const coldHeld = heldAfterEach(cold);
  const warmHeld = heldAfterEach(warm);
  let warmQty = 0;
  let next = 0;
  let lastMs: number | undefined;
  for (const [index, fill] of cold.entries()) {
    if (cold.at(index + 1)?.timeMs === fill.timeMs) continue;
    while (next < warm.length && warm[next].timeMs <= fill.timeMs) warmQty = warmHeld[next++];
    const coldQty = coldHeld[index];
    if (coldQty !== 0 && coldQty * warmQty <= 0) lastMs = fill.timeMs;
  }
  return lastMs;
}
