import { parseFixedInterval } from "../../core/bar-interval.ts";
import { UserError } from "../../core/errors.ts";
import { plural } from "../../core/figure-text.ts";
import { DAY_MS, HOUR_MS, intervalText, timeText } from "../time/bar-time.ts";
import type { BarOptions } from "../bar-types.ts";
import { withExtrasAdded } from "./extra-payments.ts";
import { checkStatedInterval, INTERVALS_MS, type RateRows } from "./filled-rates.ts";
import { checkRates, logMissing, STATED_INTERVAL, usualStepMs } from "./rate-checks.ts";
import { rateOption } from "./rate-columns.ts";
import type { Reading } from "../formats/readings.ts";
import { blocksOf, forEachRow, rewritten, RowSlot, type Spool } from "../series/row-spool.ts";
import { sortRows } from "../series/sort-rows.ts";

/** So few rows show no spacing. */
const SPARSE_ROWS_MAX = 10;

/** A stamp that is nearer than this to a full hour means that hour. */
const LATE_MS = 60_000;

/**
 * Leaves one row for each payment, in time order, and logs what is doubtful about them.
 * @param sort checks and sorts the reading's rows as it does those of candles
 * @throws {UserError} where the rows cannot be payments, and nothing tells which of them are
 */
export function settleRates(reading: Reading, options: BarOptions, sort: (reading: Reading) => Spool): Spool {
  const { fundingIntervalMs: intervalMs } = options;
  const hasFundingTimes = keepLastAnnounced(reading, options);
  let spool = sort(reading);
  // So many blanks fill the rows between payments. A payment that is blank too leaves a hole.
  if (reading.log.count("empty") >= spool.count)
    reading.assumptions.add(`Rows without a rate were left out: ${plural(reading.log.drop("empty"), "row")}.`);
  if (intervalMs !== undefined) {
    const rowCount = spool.count;
    const length = intervalText(intervalMs);
    const stepMs = usualStepMs(rateRowsOf(spool).timeMs);
    if (stepMs >= DAY_MS && intervalMs < DAY_MS && rowCount > SPARSE_ROWS_MAX)
      throw new UserError(
        `${reading.places[0]}: its rows are ${intervalText(stepMs)} apart, and funding is paid every ${length}: give a row for each payment, or the sum of each day with --funding-interval 1d`,
      );
    spool = atFundingTimes(spool, reading, intervalMs);
    if (spool.count === 0)
      throw new UserError(
        `${reading.places[0]}: has no row at a time that is a multiple of --funding-interval ${length}`,
      );
    reading.assumptions.add(
      `${STATED_INTERVAL} ${length}: ${plural(rowCount, "row")} gave ${plural(spool.count, "payment")}.`,
    );
  }
  spool = withRoundedTimes(spool, reading, intervalMs);
  if (intervalMs === undefined) spool = withoutFillingZeros(spool, reading);
  checkRates(rateRowsOf(spool), reading, { ...options, hasFundingTimes });
  if ([...reading.tables.values()].every(({ at }) => at.volume < 0)) return spool;
  logMissing(rateRowsOf(spool), columnOf(spool, RowSlot.side), reading);
  return rewritten(spool, (row) => {
    row[RowSlot.side] = 0;
    return true;
  });
}

/** Reads `--funding-interval`. @throws {UserError} */
export function fundingIntervalOf(text: string | undefined): number | undefined {
  const intervalMs = parseFixedInterval(text ?? "");
  if (text !== undefined && DAY_MS % (intervalMs ?? NaN) !== 0)
    throw new UserError(`--funding-interval: expected a part of a day such as 8h, 4h or 1h, found ${text}`);
  return intervalMs;
}

export function rateRowsOf(spool: Spool): RateRows {
  const [timeMs, rate, position] = [RowSlot.time, RowSlot.close, RowSlot.position].map((slot) => columnOf(spool, slot));
  return { timeMs, rate, position };
}

function columnOf(spool: Spool, slot: number): Float64Array {
  const values = new Float64Array(spool.count);
  let length = 0;
  for (const block of blocksOf(spool, { slots: [RowSlot.time, slot] })) {
    values.set(block[slot], length);
    length += block[slot].length;
  }
  return values;
}

/**
 * Of snapshots of the running rate, keeps the last that was announced before each funding time. A row's time is its
 * funding time, and its `extra` the time at which it was announced.
 * @returns whether the rows were such snapshots
 */
function keepLastAnnounced(reading: Reading, options: BarOptions): boolean {
  const tables = [...reading.tables.values()];
  if (!tables.some(({ at, rates }) => at.announced >= 0 || rates?.looksAhead === true)) return false;
  const spool = reading.rows.take();
  const last = new Map<number, Float64Array>();
  const { timeMs } = rateRowsOf(spool);
  const isNewestFirst = timeMs[0] > timeMs[timeMs.length - 1];
  let isAnnouncedAgain = false;
  forEachRow(spool, (row) => {
    const fundingMs = roundedMs(row[RowSlot.time]);
    const known = last.get(fundingMs);
    const leadMs = known === undefined ? Infinity : recencyOf(row) - recencyOf(known);
    const isAhead = Math.min(row[RowSlot.extra], known?.[RowSlot.extra] ?? NaN) <= fundingMs - LATE_MS;
    isAnnouncedAgain ||= isAhead && leadMs !== 0;
    if (leadMs > 0 || (!leadMs && !isNewestFirst)) last.set(fundingMs, row.slice());
  });

  // A history may name the next payment beside each one that was made. Each row then stands where the one before points.
  const chainedCount = [...last.values()].filter((row) => last.has(roundedMs(row[RowSlot.extra]))).length;
  const isHistory =
    !isAnnouncedAgain && chainedCount > last.size / 2 && tables.every(({ rates }) => rates?.hasOnlyNextTime === true);
  if (isAnnouncedAgain || (!isHistory && tables.some(({ rates }) => rates?.looksAhead === true))) {
    for (const row of last.values()) addRow(reading, row, row[RowSlot.time]);
    noteSnapshots(reading, [...last.values()], spool.count);
    return true;
  }
  forEachRow(spool, (row) => addRow(reading, row, row[isHistory ? RowSlot.extra : RowSlot.time]));
  if (isHistory)
    reading.assumptions.add(
      `Each rate is paid at its row's own time, and not at the next funding time beside it: ${rateOption("columns", options)} next=NAME changes that.`,
    );
  return false;
}

/** Feeds repeat a funding time for some seconds after it has passed, with the rate for the next. Such rows rank last. */
function recencyOf(row: Float64Array): number {
  const announcedMs = row[RowSlot.extra];
  return announcedMs < row[RowSlot.time] ? announcedMs : -announcedMs;
}

function addRow({ rows }: Reading, row: Float64Array, timeMs: number): void {
  const payment = row.slice();
  payment[RowSlot.time] = timeMs;
  payment[RowSlot.extra] = NaN;
  rows.add(payment);
}

function noteSnapshots({ assumptions, log }: Reading, kept: readonly Float64Array[], rowCount: number): void {
  assumptions.add(
    `Each funding time pays the last rate that was announced before it: ${plural(rowCount, "row")} gave ${plural(kept.length, "payment")}.`,
  );
  const finalMs = kept.reduce((latest, row) => Math.max(latest, row[RowSlot.time]), -Infinity);
  // Every recording ends before its last funding time.
  for (const [timeMs, , , , , , , announcedMs, position] of kept)
    if (timeMs < finalMs && timeMs - announcedMs > HOUR_MS + LATE_MS)
      log.add("forecast", position, () => `the rate for ${timeText(timeMs)} was last seen at ${timeText(announcedMs)}`);
}

/** Of rows that come more often than payments, the one at each funding time, or else the last one shortly before it. */
function atFundingTimes(spool: Spool, reading: Reading, intervalMs: number): Spool {
  const rows = rateRowsOf(spool);
  const { timeMs, rate } = rows;
  const hoursMs = timeMs.map((ms) => roundedMs(ms));
  const stepMs = usualStepMs(hoursMs);
  // BitMEX pays at 04:00, 12:00 and 20:00.
  const changesMs = hoursMs.filter((_, at) => at > 0 && rate[at] !== rate[at - 1]);
  const shiftedCount = changesMs.filter((ms) => ms % intervalMs === 4 * HOUR_MS).length;
  const shiftMs = intervalMs === 8 * HOUR_MS && shiftedCount > changesMs.length * 0.75 ? 4 * HOUR_MS : 0;
  checkStatedInterval({ ...rows, timeMs: hoursMs, stepMs }, reading, { intervalMs, shiftMs });
  if (!(stepMs < intervalMs)) return spool;
  const lateMs = Math.min(LATE_MS, intervalMs / 2);
  const fundingMsOf = (ms: number): number =>
    (Math.floor((ms - lateMs - shiftMs) / intervalMs) + 1) * intervalMs + shiftMs;
  let at = -1;
  return rewritten(spool, (row) => {
    const fundingMs = fundingMsOf(timeMs[++at]);
    const distanceOf = (index: number): number => Math.abs(timeMs[index] - fundingMs);
    row[RowSlot.time] = fundingMs;
    if (distanceOf(at) < lateMs) return !(distanceOf(at - 1) <= distanceOf(at) || distanceOf(at + 1) < distanceOf(at));
    return timeMs[at + 1] >= fundingMs + lateMs && distanceOf(at) <= Math.max(stepMs, HOUR_MS);
  });
}

/** Exchanges stamp a payment some milliseconds or seconds after it was due. */
function roundedMs(timeMs: number): number {
  const hourMs = Math.round(timeMs / HOUR_MS) * HOUR_MS;
  return Math.abs(timeMs - hourMs) < LATE_MS ? hourMs : Math.round(timeMs / 1000) * 1000;
}

function withRoundedTimes(spool: Spool, { assumptions, log }: Reading, intervalMs = HOUR_MS): Spool {
  // A simulated exchange may pay every few seconds.
  const isHourly =
    intervalMs >= HOUR_MS && !(usualStepMs(rateRowsOf(spool).timeMs.map((ms) => roundedMs(ms))) < LATE_MS);
  const dueMsOf = (ms: number): number => (isHourly ? roundedMs(ms) : Math.round(ms / 1000) * 1000);
  let movedCount = 0;
  const rounded = rewritten(withExtrasAdded(spool, dueMsOf, assumptions), (row) => {
    const timeMs = dueMsOf(row[RowSlot.time]);
    if (Math.abs(timeMs - row[RowSlot.time]) >= 1000) movedCount++;
    row[RowSlot.time] = timeMs;
    return true;
  });
  if (movedCount > 0)
    assumptions.add(`Times that are seconds off a full hour were moved to it: ${plural(movedCount, "payment")}.`);
  return sortRows(rounded, { isTrades: false, log });
}

/** A column that was joined to candles has 0 between its payments, which would hide the last rate from a strategy. */
function withoutFillingZeros(spool: Spool, { assumptions }: Reading): Spool {
  const { timeMs, rate } = rateRowsOf(spool);
  const paidMs = timeMs.filter((_, at) => rate[at] !== 0);
  const intervalMs = INTERVALS_MS.find((lengthMs) => paidMs.every((ms) => (ms - paidMs[0]) % lengthMs === 0));
  if (intervalMs === undefined || paidMs.length < 2 || paidMs[0] % HOUR_MS !== 0) return spool;
  const kept = rewritten(spool, (row) => (row[RowSlot.time] - paidMs[0]) % intervalMs === 0);
  if (kept.count < spool.count)
    assumptions.add(
      `Zeros between payments every ${intervalText(intervalMs)} were left out: ${plural(spool.count - kept.count, "row")}.`,
    );
  return kept;
}
