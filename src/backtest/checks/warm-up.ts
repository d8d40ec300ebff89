import { namesText } from "../../core/names-text.ts";
import { plural } from "../../runs/performance/figure-text.ts";
import { heldAfter, heldAfterEach } from "../../runs/performance/held-quantity.ts";
import type { Finding, TrackFill } from "../../runs/performance/track-record.ts";
import type { CheckSubject } from "./subject.ts";
import { isOfMaker } from "./harder-markets.ts";

const STARTS = 8;
const BARS_PER_START = 1_000;

/**
 * Starts the agent cold at later points, where the full run has history. An agent that waits for its indicators may miss a
 * trade, but never goes long or short where the full run is not.
 */
export async function checkWarmUp({ record, rerun }: CheckSubject): Promise<Omit<Finding, "check"> | undefined> {
  const { barMs } = record;
  const { timeMs: marks } = record.curve;
  // A maker's inventory always depends on when it began.
  if (isOfMaker(record) || marks.length < 4 * STARTS) return undefined;
  const traders = tradersOf(record);
  const strayed = new Set<string>();
  const lags: number[] = [];
  let traded = 0;
  for (let start = 1; start <= STARTS; start++) {
    const earliest = Math.floor((marks.length * start) / (STARTS + 2));
    const latest = Math.floor((marks.length * (start + 1)) / (STARTS + 2));
    // The members of a swarm are rarely flat together, so the starts suit them in turn.
    const suited = traders[(start - 1) % traders.length];
    const fromMs = startAmong(marks.slice(earliest, latest), suited, barMs);
    const judged = traders.filter((each) => each === suited || isFlatAround(each.flatSpells, fromMs, barMs));
    // Up to the next mark at least, so that a gap cannot leave the period empty.
    const nextMarkMs = marks.find((ms) => ms > fromMs) ?? record.endMs;
    const toMs = Math.min(record.endMs, Math.max(fromMs + BARS_PER_START * barMs, nextMarkMs));
    const { fills } = await rerun({ fromMs, toMs });
    const straysMs = judged.map((trader) => lastStrayOf(trader, fills));
    for (const [at, { name }] of judged.entries()) if (straysMs[at] > -Infinity) strayed.add(name);
    const lastMs = Math.max(...straysMs);
    if (fills.length > 0) traded++;
    if (lastMs > -Infinity) lags.push(Math.ceil((lastMs - fromMs) / barMs));
  }
  if (traded === 0) return undefined;
  const [starts, otherwise, advice] =
    record.isWarmed === true
      ? ["later starts", "in the full run", "raise bars.warmUp, unless its rule depends on when it began"]
      : ["starts without history", "with it", "let its indicators warm up before it trades"];
  const isSwarm = record.members !== undefined;
  if (lags.length === 0)
    return {
      severity: "passed",
      sentence: `In ${STARTS} ${starts}, ${isSwarm ? "the members took no position that they" : "the agent took no position that it"} would not take ${otherwise}.`,
    };
  return {
    severity: "warning",
    sentence: `In ${lags.length} of ${STARTS} ${starts}, ${namesText([...strayed])} took other positions for up to ${plural(Math.max(...lags), "bar")}: ${advice}.`,
  };
}

/** The strategy, or one member of a swarm, in the full run. */
interface Trader {
  readonly name: string;
  readonly owns: (fill: TrackFill) => boolean;
  readonly fills: readonly TrackFill[];
  readonly flatSpells: readonly Spell[];
}

function tradersOf({ members, fills: all }: CheckSubject["record"]): Trader[] {
  const traderOf = (name: string, owns: Trader["owns"]): Trader => {
    const fills = all.filter((fill) => owns(fill));
    return { name, owns, fills, flatSpells: flatSpellsOf(fills) };
  };
  if (members === undefined) return [traderOf("the agent", () => true)];
  const traders = members.map(({ name, agents }) => {
    const own = new Set(agents);
    return traderOf(name, ({ agent }) => own.has(agent));
  });
  return traders.filter(({ fills }) => fills.length > 0);
}

/** When a trader last held, after a later start, what it did not in the full run. -Infinity if it never did. */
function lastStrayOf({ owns, fills }: Trader, coldFills: readonly TrackFill[]): number {
  const warm = Map.groupBy(fills, ({ instrument }) => instrument);
  const own = coldFills.filter((fill) => owns(fill));
  return Math.max(
    ...Array.from(
      Map.groupBy(own, ({ instrument }) => instrument),
      ([instrument, cold]) => lastDisagreement(cold, warm.get(instrument) ?? []) ?? -Infinity,
    ),
  );
}

interface Spell {
  readonly fromMs: number;
  readonly toMs: number;
}

/**
 * A start from which a well warmed agent follows the full run: while that is flat, or else in the bar at whose close it
 * trades. From any other, a position that only one of them holds would part their ways.
 */
function startAmong(marks: readonly number[], { fills, flatSpells }: Trader, barMs: number): number {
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
