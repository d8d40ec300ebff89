import { namesText } from "../../core/names-text.ts";
import type { BarFacts, SeriesTerms } from "../bar-types.ts";
import { LINES_PER_FILE } from "./defects.ts";
import type { Reading } from "../formats/readings.ts";
import { type Block, RowSlot } from "../series/row-spool.ts";
import { isCoin } from "../folders/symbol-names.ts";
import { dayText } from "../time/time-zones.ts";
import { describedByName } from "../../model/known-symbols.ts";
import { DAY_MS } from "../time/bar-time.ts";

/** Prices that differ by a smaller factor agree. */
const CALM = 1.3;
/** A split of 2 for 1, on a day on which the share gains a tenth. */
const JUMP = 1.8;
/** By what factor a close, or a high or a low, stands out from its neighbours. Coins do much of that by themselves. */
const SPIKES = { share: { close: JUMP, range: 5 }, coin: { close: 5, range: 50 } };
/** News multiplies a day's volume and turnover. A split or a bad tick leaves at least one of them as it was. */
const NEWS = { volume: 4, turnover: 2.5, averagedBars: 20 };

type Series = Pick<BarFacts, "symbol" | "actions" | "timeZone" | "hasClosesOnly" | "intervalMs" | "tick" | "prices"> &
  Pick<SeriesTerms, "realJumps"> & { readonly hasWeekends: boolean };

/** A bar that moved far, with the closes around it in its own units. */
interface Move extends Readonly<
  Record<"timeMs" | "stepMs" | "position" | "open" | "high" | "low" | "close" | "before" | "earlier", number>
> {
  after: number;
  /** Its volume over the recent average. */
  readonly surge: number;
}

/** Logs the jumps that no split explains, switches between pence and pounds, and bars far from both neighbours. */
export function findJumps(blocks: Iterable<Block>, series: Series, { log, assumptions }: Reading): void {
  const found: { kind: "jump" | "unit" | "spike"; text: string; day: string; position: number }[] = [];
  const real: string[] = [];
  let spikeMs = NaN;
  for (const move of movesIn(blocks, series)) {
    // The way back from a spike is no second jump.
    const verdict = move.timeMs - move.stepMs === spikeMs ? undefined : judge(move, series);
    if (verdict === undefined) continue;
    if (verdict.kind === "spike") spikeMs = move.timeMs;
    const day = dayText(move.timeMs, series.timeZone);
    if (series.realJumps?.includes(day) === true) continue;
    if (isRealMove(move, verdict.kind, series)) real.push(day);
    else found.push({ ...verdict, day, position: move.position });
  }
  if (real.length > 0)
    assumptions.add(
      `Large moves that do not look like splits were taken as real: ${series.symbol} on ${namesText(real)}.`,
    );
  for (const [kind, [first, ...others]] of Map.groupBy(found, (each) => each.kind)) {
    const more =
      others.length === 0
        ? ""
        : `; also ${namesText(others.map(({ day, position }) => `${day} (line ${position % LINES_PER_FILE})`))}`;
    log.add(kind, first.position, () => `on ${first.day}, ${first.text}${more}`, 1 + others.length);
  }
}

function judge(move: Move, series: Series): { kind: "jump" | "unit" | "spike"; text: string } | undefined {
  const { open, high, low, close, before, earlier, after } = move;
  const tick = Number(series.tick);
  // A penny share doubles with one tick.
  if (tick < 1 && Math.max(high, before) < 5 * tick) return undefined;
  const isWild =
    isCoin(series.symbol) || (series.hasWeekends && (series.hasClosesOnly === true || move.stepMs > series.intervalMs));
  const limits = isWild || series.hasWeekends ? SPIKES.coin : SPIKES.share;
  const distance = (price: number): number => Math.min(factor(price, before), factor(price, after));
  const wild = distance(close) >= limits.close ? close : [high, low].find((price) => distance(price) >= limits.range);
  if (wild !== undefined && factor(before, after) < CALM) {
    const cause = isNear(factor(wild, before), 100, 0.15) ? ", as when pence and pounds are mixed" : "";
    return { kind: "spike", text: `${short(wild)} stands between ${short(before)} and ${short(after)}${cause}` };
  }
  if (factor(close, before) < CALM) return undefined;
  const size = factor(open, before);
  const text = `the price goes from ${short(before)} to ${short(open)}`;
  const isCalmAround = factor(earlier, before) < CALM && factor(close, after) < CALM;
  if (isNear(size, 100, 0.15) && (!isWild || isCalmAround)) return { kind: "unit", text };
  const isThreeForTwo = open < before && isNear(size, 1.5, 0.03);
  if (isWild ? !(size > 9 && isCalmAround) : size < JUMP && !isThreeForTwo) return undefined;
  const ratio = isThreeForTwo ? [3, 2] : [Math.round(size), 1];
  const isWhole = isNear(size, ratio[0] / ratio[1], 0.12);
  return {
    kind: "jump",
    text: isWhole ? `${text}, like a split of ${(open < before ? ratio : ratio.toReversed()).join(" for ")}` : text,
  };
}

function isRealMove({ open, close, before, surge }: Move, kind: string, series: Series): boolean {
  const size = factor(kind === "spike" ? close : open, before);
  // Within a day, the first bar is always a busy one.
  const isNews = series.intervalMs >= DAY_MS && surge >= NEWS.volume && (surge * close) / before >= NEWS.turnover;
  if (kind !== "jump") return isNews && size >= JUMP && size < SPIKES.share.range;
  // A source that keeps track of splits may miss one, so a jump of just that size stays in doubt.
  const isLikeSplit = size > 3 || isNear(size, Math.round(2 * size) / 2, size < JUMP ? 0.01 : 0.04);
  const knowsSplits = series.prices === "adjusted" || series.prices === "splitAdjusted";
  const cannotSplit = (describedByName(series.symbol, false).kind ?? "share") !== "share";
  return isNews || (knowsSplits && !isLikeSplit) || (cannotSplit && size < JUMP);
}

function movesIn(blocks: Iterable<Block>, { actions = [] }: Series): Move[] {
  const moves: Move[] = [];
  let last: Move | undefined;
  let earlier = NaN;
  let before = NaN;
  let lastMs = NaN;
  let usualVolume = NaN;
  let next = 0;
  for (const block of blocks) {
    const [times, open, high, low, close, volume] = block;
    for (let i = 0; i < times.length; i++) {
      if (last !== undefined) last.after = close[i];
      for (; next < actions.length && actions[next].timeMs <= times[i]; next++) {
        before = before / actions[next].split - actions[next].dividend;
        if (last !== undefined) last.after *= actions[next].split;
      }
      last = undefined;
      if ((high[i] > before * CALM || low[i] * CALM < before) && before > 0 && low[i] > 0) {
        const prices = { open: open[i], high: high[i], low: low[i], close: close[i], before, earlier, after: NaN };
        const surge = volume[i] / usualVolume;
        last = { surge, timeMs: times[i], stepMs: times[i] - lastMs, position: block[RowSlot.position][i], ...prices };
        moves.push(last);
      }
      if (volume[i] > 0) usualVolume = usualVolume + (volume[i] - usualVolume) / NEWS.averagedBars || volume[i];
      earlier = before;
      before = close[i];
      lastMs = times[i];
    }
  }
  return moves;
}

function factor(a: number, b: number): number {
  return Math.max(a / b, b / a);
}

function isNear(value: number, target: number, tolerance: number): boolean {
  return factor(value, target) <= 1 + tolerance;
}

function short(price: number): number {
  return Number(price.toPrecision(7));
}
