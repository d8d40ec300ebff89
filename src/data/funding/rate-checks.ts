import { UserError } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";
import { plural } from "../../core/figure-text.ts";
import { DAY_MS, HOUR_MS, intervalText, timeText } from "../time/bar-time.ts";
import type { BarOptions } from "../bar-types.ts";
import { CONVERT_ALONE } from "../checks/defects.ts";
import { type RateRows, repeatedPayments } from "./filled-rates.ts";
import { rateOption } from "./rate-columns.ts";
import type { Reading } from "../formats/readings.ts";
import { FRIDAY, weekdayOf } from "../time/time-zones.ts";

/** Payments are missing between these two. */
export interface Hole {
  readonly afterMs: number;
  readonly beforeMs: number;
}

/** How the notes on what was stated begin. An imported file keeps them, and is then not doubted again. */
export const STATED_INTERVAL = "Payments are made every";
const STATED_UNIT = "Rates are written";
const UNIT_WORDS = { fraction: "as fractions", percent: "in per cent", bps: "in basis points" } as const;
/** No exchange pays less often. */
const INTERVAL_MAX_MS = 8 * HOUR_MS;
/** No exchange pays more often than hourly. More rows than this that follow sooner are no slips. */
const CROWDED = { stepMs: HOUR_MS / 2, countMax: 10 };
/** What most exchanges charge for eight and for four hours in a calm market. */
const BASE_RATES = new Set([0.0001, 0.00005]);
/** Written in per cent, the base rate is 100 times as large. The median of a real contract stays far below half of that. */
const MEDIAN_MAX = { each: 0.003, perEightHours: 0.005 };
/** In a squeeze, shorts pay up to the exchange's cap, but only for some days. */
const SQUEEZE = { rateMax: 0.04, lengthMs: 7 * DAY_MS };
/** Fractions that were divided by 100 once more have a median below this. */
const MEDIAN_MIN = 0.000002;
/** A real contract hardly ever pays exactly 1%, which is how the base rate looks in per cent. */
const BASE_IN_PERCENT = { rate: 0.01, shareMin: 0.05 };
/** Closes that look like rates stay below the first, and mostly below the second. */
const LIKE_RATES = { sizeMax: 0.05, usualMax: 0.001, baseShareMin: 0.1 };

interface Stated extends BarOptions {
  /** Whether the table has named the funding time of each snapshot. */
  readonly hasFundingTimes: boolean;
}

/** Logs doubts about the unit and the times of payments. @throws {UserError} where the rows are clearly no payments */
export function checkRates(rows: RateRows, reading: Reading, stated: Stated): void {
  const wasStated = (start: string): boolean =>
    reading.stored.some(({ assumptions }) => assumptions.some((sentence) => sentence.startsWith(start)));
  if (stated.fundingUnit !== undefined || !wasStated(STATED_UNIT)) checkUnit(rows, reading);
  if (stated.fundingIntervalMs === undefined && !stated.hasFundingTimes && !wasStated(STATED_INTERVAL))
    checkSpacing(rows, reading);
  checkZone(rows, reading, stated);
}

/** A step is a hole if it is longer than any interval, or than both of its neighbours. A change of the interval is neither. */
export function holesIn(timeMs: Float64Array): Hole[] {
  const usualMs = usualStepMs(timeMs);
  const stepAt = (at: number): number => timeMs[at] - timeMs[at - 1];
  const holes: Hole[] = [];
  for (let at = 1; at < timeMs.length; at++) {
    const stepMs = stepAt(at);
    // The swaps of a currency pair are paid on weekdays, at a local hour.
    const isWeekend = usualMs === DAY_MS && weekdayOf(timeMs[at - 1]) === FRIDAY && stepMs <= 3 * DAY_MS + HOUR_MS;
    const isLong = stepMs >= 1.5 * Math.max(INTERVAL_MAX_MS, usualMs) && !isWeekend;
    const isAlone = stepMs > HOUR_MS && stepMs <= DAY_MS / 2 && stepMs >= 2 * Math.max(stepAt(at - 1), stepAt(at + 1));
    if (isLong || isAlone) holes.push({ afterMs: timeMs[at - 1], beforeMs: timeMs[at] });
  }
  return holes;
}

export function holeText({ afterMs, beforeMs }: Hole): string {
  return `between ${timeText(afterMs)} and ${timeText(beforeMs)}`;
}

/** Logs the holes that reach into a period. */
export function logHoles({ timeMs, position }: RateRows, { log }: Reading, period: BarOptions): void {
  const { fromMs = -Infinity, toMs = Infinity } = period;
  const holes = holesIn(timeMs).filter(({ afterMs, beforeMs }) => beforeMs > fromMs && afterMs < toMs);
  if (holes.length === 0) return;
  const longest = holes.reduce((most, each) =>
    each.beforeMs - each.afterMs > most.beforeMs - most.afterMs ? each : most,
  );
  const detail = `${holes.length > 1 ? "the longest has" : "there are"} no rates ${holeText(longest)}`;
  log.add("hole", position[timeMs.indexOf(holes[0].beforeMs)], () => detail, holes.length);
}

/** Logs the payments that a column of intervals shows to be missing, where the times alone show no hole. */
export function logMissing({ timeMs, position }: RateRows, hours: Float64Array, { log }: Reading): void {
  const holeEndsMs = new Set(holesIn(timeMs).map(({ beforeMs }) => beforeMs));
  for (let at = 1; at < timeMs.length; at++) {
    // Where the interval changes, either row may have the one between them.
    const intervalMs = Math.max(hours[at - 1], hours[at]) * HOUR_MS;
    const count = Math.floor((timeMs[at] - timeMs[at - 1]) / intervalMs) - 1;
    if (!(Math.min(hours[at - 1], hours[at]) >= 1 && count > 0) || holeEndsMs.has(timeMs[at])) continue;
    const hole = { afterMs: timeMs[at - 1], beforeMs: timeMs[at] };
    log.add("missing", position[at], () => `nothing is paid ${holeText(hole)}`, count);
  }
}

/** Where closes are tiny, and go below zero or rest at a base rate, says so instead of doubting single prices. */
export function logRatesAsPrices({ rate, position }: RateRows, { log }: Reading): void {
  const sizes = rate.map((each) => Math.abs(each)).sort();
  if (!(sizes[sizes.length - 1] < LIKE_RATES.sizeMax && sizes[sizes.length >> 1] < LIKE_RATES.usualMax)) return;
  const baseCount = rate.filter((each) => BASE_RATES.has(each)).length;
  if (log.count("negative") === 0 && baseCount < rate.length * LIKE_RATES.baseShareMin) return;
  for (const kind of ["negative", "jump", "unit", "spike"] as const) log.drop(kind);
  log.add("rates", position[0], () => `its usual value is ${Number(sizes[sizes.length >> 1].toPrecision(3))}`);
}

/** The most frequent step between different times, and of equally frequent ones the shortest. NaN without a step. */
export function usualStepMs(timeMs: Float64Array): number {
  const counts = new Map<number, number>();
  for (let at = 1; at < timeMs.length; at++) {
    const stepMs = timeMs[at] - timeMs[at - 1];
    if (stepMs > 0) counts.set(stepMs, (counts.get(stepMs) ?? 0) + 1);
  }
  return [...counts].sort(([a, x], [b, y]) => y - x || a - b).at(0)?.[0] ?? NaN;
}

function checkUnit({ timeMs, rate, position }: RateRows, reading: Reading): void {
  const { log, assumptions, tables } = reading;
  const units = Array.from(tables.values(), ({ rates }) => (rates?.hasPercentSigns === true ? "percent" : rates?.unit));
  for (const unit of units) if (unit !== undefined) assumptions.add(`${STATED_UNIT} ${UNIT_WORDS[unit]}.`);
  const paid = rate.filter((each) => each !== 0).sort();
  if (paid.length === 0) return;

  const median = paid[paid.length >> 1];
  const size = paid.map((each) => Math.abs(each)).sort()[paid.length >> 1];
  const percentOf = (fraction: number): string => `${Number((fraction * 100).toPrecision(3))}%`;
  const isLasting = timeMs[timeMs.length - 1] - timeMs[0] >= SQUEEZE.lengthMs;
  const isLarge =
    median >= MEDIAN_MAX.each ||
    paid.filter((each) => each === BASE_IN_PERCENT.rate).length >= paid.length * BASE_IN_PERCENT.shareMin ||
    (median * INTERVAL_MAX_MS) / Math.max(HOUR_MS, usualStepMs(timeMs)) >= MEDIAN_MAX.perEightHours ||
    size > (isLasting ? MEDIAN_MAX.each : SQUEEZE.rateMax);
  // A download and Freqtrade write fractions.
  const isOfExchange =
    reading.stored.some(({ listed }) => listed?.exchange !== undefined) ||
    reading.places.every((place) => /-\d+h-funding_rate\./.test(place));
  if (isLarge && units.includes(undefined) && !isOfExchange)
    log.add(
      "scale",
      position[0],
      () =>
        `the usual rate is ${Number(size.toPrecision(3))}, or ${percentOf(size)} a payment, where exchanges mostly charge about 0.01%`,
    );
  const wereDivided = [...tables.values()].every(
    ({ rates }) => rates?.hasPercentSigns !== true && (rates?.unit ?? "fraction") !== "fraction",
  );
  if (wereDivided && size < MEDIAN_MIN)
    log.add(
      "scale",
      position[0],
      () =>
        `in the stated unit, the usual rate is only ${percentOf(size)} a payment, where exchanges mostly charge about 0.01%`,
    );
}

function checkSpacing(rows: RateRows, { log, places, tables, assumptions, symbol, isNamed }: Reading): void {
  const { timeMs, rate, position } = rows;
  const stepMs = usualStepMs(timeMs);
  const place = isNamed ? `${places[0]}: ${printable(symbol)}` : places[0];
  const ofSeveral = isNamed ? `. If the table's markets pay at different intervals, ${CONVERT_ALONE}` : "";
  const refusal = (cause: string, intervalMs: number): UserError =>
    new UserError(
      `${place}: ${cause}, so its rows are not single payments: say how often funding is paid, as in --funding-interval ${intervalText(intervalMs)}${ofSeveral}`,
    );
  const crowded = [...timeMs.keys()].filter((at) => timeMs[at] - timeMs[at - 1] <= CROWDED.stepMs);
  if (crowded.length > CROWDED.countMax)
    throw refusal(
      `${plural(crowded.length, "rate")} follow another within half an hour, from ${timeText(timeMs[crowded[0]])} on, and no column tells their funding time`,
      INTERVAL_MAX_MS,
    );
  for (const at of crowded)
    log.add("crowded", position[at], () => `${timeText(timeMs[at])} follows ${timeText(timeMs[at - 1])}`);

  const layouts = [...tables.values()].map(({ rates }) => rates);
  const periodMs = Math.min(...layouts.map((rates) => rates?.periodMs ?? 0));
  const hasPeriod = timeMs.some((ms, at) => ms - timeMs[at - 1] === periodMs);
  if (stepMs < periodMs && !hasPeriod && timeMs.length > CROWDED.countMax)
    throw refusal(`it has rates for ${intervalText(periodMs)} in rows of ${intervalText(stepMs)}`, periodMs);
  const filledMs = [INTERVAL_MAX_MS, INTERVAL_MAX_MS / 2].find((lengthMs) => isFilledForward(rows, stepMs, lengthMs));
  if (filledMs !== undefined)
    throw refusal(
      `it repeats each rate for ${intervalText(filledMs)} in rows of ${intervalText(stepMs)}, as a column does that was filled forward`,
      filledMs,
    );

  const repeated = repeatedPayments(rows, stepMs);
  if (repeated !== undefined) log.add("interval", position[repeated.at], () => repeated.text);
  if (stepMs > INTERVAL_MAX_MS)
    assumptions.add(`Each row is one payment, so it must hold all funding of its time: ${intervalText(stepMs)}.`);

  // Rates that hardly change do not show whether they were filled forward.
  const isBesidePrices = layouts.some((rates) => rates?.isBesidePrices === true);
  const isCalm = rate.every((each, at) => at === 0 || each === rate[at - 1] || timeMs[at] % (4 * HOUR_MS) === 0);
  const isBaseRate = rate.filter((each) => BASE_RATES.has(each)).length > rate.length / 2;
  const mayBeFilled = stepMs < INTERVAL_MAX_MS / 2 && isCalm && (isBesidePrices || isBaseRate);
  const mayBeSampled =
    isBesidePrices && (stepMs > INTERVAL_MAX_MS || (stepMs < INTERVAL_MAX_MS && new Set(rate).size === 1));
  const isLong = timeMs.length > CROWDED.countMax && rate.some((each) => each !== 0);
  if ((mayBeFilled || mayBeSampled) && stepMs !== periodMs && isLong)
    log.add(
      "spacing",
      position[0],
      () => `each row is paid, one every ${intervalText(stepMs)}, although most contracts pay every 8h`,
    );
}

/** Whether most rates last exactly this long, or many different ones do. Real rates repeat only their base and their cap. */
function isFilledForward({ timeMs, rate }: RateRows, stepMs: number, lengthMs: number): boolean {
  if (!(stepMs < lengthMs)) return false;
  const starts = [...rate.keys()].filter((at) => at > 0 && rate[at] !== rate[at - 1]);
  const lasting = starts.filter(
    (at, nth) => timeMs[starts[nth + 1]] - timeMs[at] === lengthMs && starts[nth + 1] - at === lengthMs / stepMs,
  );
  const areMost = lasting.length >= 3 && lasting.length > starts.length / 2;
  return (
    areMost ||
    (lengthMs >= 4 * stepMs && new Set(lasting.map((at) => rate[at])).size >= 10 && lasting.length > starts.length / 10)
  );
}

/** An export from an exchange's site has the times of the browser's zone. Payments are at multiples of four hours in UTC. */
function checkZone({ timeMs, position }: RateRows, { log, wallZone, tables }: Reading, stated: Stated): void {
  const isZoneStated =
    (stated.wantsRates === true ? stated.fundingTimeZone : stated.timeZone) !== undefined ||
    [...tables.values()].every(({ timeZone }) => timeZone !== undefined);
  const isOff = (ms: number): boolean => ms % (4 * HOUR_MS) !== 0;
  const stepMs = usualStepMs(timeMs);
  if (wallZone === undefined || isZoneStated || (stepMs !== INTERVAL_MAX_MS && stepMs !== INTERVAL_MAX_MS / 2)) return;
  const first = timeMs.findIndex((ms) => isOff(ms));
  if (timeMs.filter((ms) => isOff(ms)).length > timeMs.length / 3)
    log.add(
      "zone",
      position[first],
      () =>
        `read as ${wallZone}, a payment is at ${timeText(timeMs[first])} UTC, when exchanges pay none. Name the file's zone with ${rateOption("time-zone", stated)}`,
    );
}
