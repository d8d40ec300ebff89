import { DAY_MS } from "../../core/bar-interval.ts";
import { timeText } from "../../data/time/bar-time.ts";
import { namesText } from "../../core/names-text.ts";
import { plural } from "../../core/figure-text.ts";
import { heldAfter, heldAfterEach } from "../../results/performance/held-quantity.ts";
import type { TrackFill } from "../../results/performance/track-record.ts";
import type { Finding } from "../../model/finding.ts";
import type { CheckSubject } from "./subject.ts";
import { BUDGET_ADVICE, type RerunBudget } from "./budget.ts";

const STARTS = 8;
const BARS_PER_START = 1_000;
/** Under a budget, each start runs for at least so many bars, or at this cost in passes if that is less. */
const SHORT_START_BARS = 100;
const SHORT_START_COST = 1 / 20;
/** So many markets show a lack of warm-up in a short span, if that has a trade. */
const MANY_MARKETS = 20;
/** Bars that cost less are not worth the start of a rerun. */
const SPAN_COST_MIN = 1 / 100;

/**
 * Starts the agent cold at later points, where the full run has history. An agent that waits for its indicators may miss a
 * trade, but never goes long or short where the full run is not.
 * @param sharers among how many checks the rest of a budget is divided, including this one
 */
export async function checkWarmUp(subject: CheckSubject, sharers: number): Promise<Omit<Finding, "check"> | undefined> {
  const { record, rerun, budget } = subject;
  const { barMs } = record;
  if (record.curve.timeMs.length < 4 * STARTS) return undefined;
  const wanted = startsOf(record);
  const starts = budget === undefined ? wanted : affordable(wanted, record, budget, budget.left / sharers);
  const strayed = new Set<string>();
  const lags: number[] = [];
  let traded = 0;
  for (const { fromMs, toMs, judged } of starts) {
    budget?.spend(budget.costOf({ fromMs, toMs }));
    const { fills } = await rerun({ fromMs, toMs });
    const straysMs = judged.map((trader) => lastStrayOf(trader, fills));
    for (const [at, { name }] of judged.entries()) if (straysMs[at] > -Infinity) strayed.add(name);
    const lastMs = Math.max(...straysMs);
    if (fills.length > 0) traded++;
    if (lastMs > -Infinity) lags.push(Math.ceil((lastMs - fromMs) / barMs));
  }

  const isCut = starts !== wanted;
  if (starts.length === 0)
    return {
      severity: "not checked",
      sentence:
        "The warm-up check was skipped, because it would take too long on this much data: --check runs it anyway.",
    };
  const covered = isCut ? ` ${coverageText(starts)}` : "";
  if (traded === 0 && !isCut) return undefined;
  const [kind, otherwise, advice] =
    record.isWarmed === true
      ? ["later start", "in the full run", "raise bars.warmUp, unless its rule depends on when it began"]
      : ["start", "with it", "let its indicators warm up before it trades"];
  const made = plural(starts.length, kind) + (record.isWarmed === true ? "" : " without history");
  if (traded === 0) return { severity: "not checked", sentence: `In ${made}, the agent did not trade.${covered}` };
  const isSwarm = record.members !== undefined;
  const judgedNames = [...new Set(starts.flatMap(({ judged }) => judged.map(({ name }) => name)))];
  const members = isCut ? namesText(judgedNames) : "the members";
  if (lags.length === 0)
    return {
      severity: "passed",
      ...(isCut && { kind: "shortened" }),
      sentence: `In ${made}, ${isSwarm ? `${members} took no position that they` : "the agent took no position that it"} would not take ${otherwise}.${covered}`,
    };
  return {
    severity: "warning",
    sentence: `In ${lags.length} of ${made}, ${namesText([...strayed])} took other positions for up to ${plural(Math.max(...lags), "bar")}: ${advice}.${covered}`,
  };
}

interface Start {
  readonly fromMs: number;
  readonly toMs: number;
  readonly judged: readonly Trader[];
}

function startsOf(record: CheckSubject["record"]): Start[] {
  const { barMs } = record;
  const { timeMs: marks } = record.curve;
  const traders = tradersOf(record);
  return Array.from({ length: STARTS }, (_, at) => {
    const earliest = Math.floor((marks.length * (at + 1)) / (STARTS + 2));
    const latest = Math.floor((marks.length * (at + 2)) / (STARTS + 2));
    // The members of a swarm are rarely flat together, so the starts suit them in turn.
    const suited = traders[at % traders.length];
    const fromMs = startAmong(marks.slice(earliest, latest), suited, barMs);
    const judged = traders.filter((each) => each === suited || isFlatAround(each.flatSpells, fromMs, barMs));
    // Up to the next mark at least, so that a gap cannot leave the period empty.
    const nextMarkMs = marks.find((ms) => ms > fromMs) ?? record.endMs;
    const toMs = Math.min(record.endMs, Math.max(fromMs + BARS_PER_START * barMs, nextMarkMs));
    return { fromMs, toMs, judged };
  });
}

/**
 * The same list if it fits. Otherwise as many of its starts as can have a fair span, since a lack of warm-up shows soon.
 * Those after which the full run trades come first, and among them the early ones, which have less history to load.
 */
function affordable(
  wanted: readonly Start[],
  record: CheckSubject["record"],
  budget: RerunBudget,
  part: number,
): readonly Start[] {
  const { fills, instruments, barMs } = record;
  if (wanted.reduce((sum, start) => sum + budget.costOf(start), 0) <= part) return wanted;
  const [{ fromMs: firstMs }] = wanted;
  const fairSpan =
    budget.costOf({ fromMs: firstMs, toMs: firstMs + SHORT_START_BARS * barMs }) - budget.costToStart(firstMs);
  const leastSpan = Math.max(SPAN_COST_MIN, Math.min(fairSpan, SHORT_START_COST));
  const isActive = ({ fromMs, toMs }: Start): boolean => fills.some(({ timeMs }) => timeMs > fromMs && timeMs < toMs);
  const chosen: Start[] = [];
  let forSpans = part;
  for (const start of [...wanted.filter((each) => isActive(each)), ...wanted.filter((each) => !isActive(each))]) {
    const rest = forSpans - budget.costToStart(start.fromMs);
    if (rest < (chosen.length + 1) * leastSpan) continue;
    chosen.push(start);
    forSpans = rest;
  }
  return chosen.map(({ fromMs, toMs, judged }) => {
    const endMs = budget.endAfter(fromMs, forSpans / chosen.length);
    const nextFillMs = fills.find(({ timeMs }) => timeMs > fromMs + barMs)?.timeMs ?? Infinity;
    const shortEndMs = Math.max(budget.endAfter(fromMs, leastSpan), nextFillMs + barMs);
    const enoughMs = instruments.length >= MANY_MARKETS ? shortEndMs : Infinity;
    return { fromMs, toMs: Math.min(toMs, endMs, enoughMs), judged };
  });
}

function coverageText(starts: readonly Start[]): string {
  const days = starts.reduce((sum, { fromMs, toMs }) => sum + (toMs - fromMs) / DAY_MS, 0);
  const firstMs = Math.min(...starts.map(({ fromMs }) => fromMs));
  const lastMs = Math.max(...starts.map(({ toMs }) => toMs));
  const [first, last] = [firstMs, lastMs].map((timeMs) => timeText(timeMs).slice(0, 10));
  return `It covered ${plural(Math.ceil(days), "day")} from ${first} to ${last}: ${BUDGET_ADVICE}.`;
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
