import type { AdjustmentColumn, AdjustmentRole } from "../columns/adjustment-columns.ts";
import { decimalsOf } from "../series/bar-grids.ts";
import { DAY_MS, HOUR_MS } from "../time/bar-time.ts";
import type { BarFacts, SeriesTerms } from "../bar-types.ts";
import { LINES_PER_FILE } from "../checks/defects.ts";
import { weekdaysBetween } from "../time/market-rests.ts";
import type { Reading } from "../formats/readings.ts";
import { forEachRow, RowSlot, type Spool } from "../series/row-spool.ts";
import { calendarOf, dayText } from "../time/time-zones.ts";
import { namesText } from "../../core/names-text.ts";

// All sizes are logarithms of an earlier price over a later one, so a dividend is positive.
const ROUNDING = 0.0005;
/** More than a usual dividend, or than an ordinary day's move. */
const LARGE = Math.log(1.12);
/** A price rises by an action only in a reverse split. */
const REVERSE_SPLIT = -Math.log(1.2);
/** Monthly dividends, and a little more. */
const ACTIONS_A_YEAR_MAX = 15;

const STATE_ACTIONS = "state any with --instrument splits.DAY=RATIO or dividends.DAY=AMOUNT";

type Terms = Pick<BarFacts, "intervalMs" | "timeZone"> & SeriesTerms;

/** The step from one trading day to the next, or from one longer bar to the next. */
interface Night {
  readonly timeMs: number;
  readonly position: number;
  readonly lastClose: number;
  readonly open: number;
  readonly close: number;
  /** The fall that the prices show. */
  readonly fall: number;
  /** Holidays or missing bars within it. */
  readonly skipped: number;
  readonly followsLostRow: boolean;
  /** The columns' values; NaN where there are none. */
  readonly previous: number;
  readonly factor: number;
  readonly lastFactor: number;
}

/** A night in which the last close was restated for splits, dividends or rights. */
export interface Restatement extends Night {
  /** The close over the restated one. Prices are computed from this, since logarithms differ between machines. */
  readonly ratio: number;
  readonly size: number;
}

export interface Restatements {
  readonly column: string;
  /** In time order. Empty if the prices allow for them already. */
  readonly events: readonly Restatement[];
  /** False for a factor that knows only splits. */
  readonly hasDividends: boolean;
}

/** What a column of factors or of previous closes says about sorted candles, if anything. */
export function findRestatements(spool: Spool, reading: Reading, terms: Terms): Restatements | undefined {
  const columns = [...reading.tables.values()].flatMap(({ adjustments = [] }) => adjustments);
  if (columns.length === 0) return undefined;
  const nights = nightsOf(spool, reading, terms);
  if (nights.length === 0) return undefined;
  const factor = columns.find(({ role }) => role === "factor");
  const previous = columns.find(({ role }) => role !== "factor");
  const byFactor = factor && ofFactors(nights, factor.name, reading);
  const found = byFactor ?? (previous && ofPreviousCloses(nights, previous, reading, terms));
  if (found === undefined) return undefined;
  const { shown = [], unshown = [] } = Object.groupBy(found.events, ({ size, fall }) =>
    Math.abs(size) > 2 * LARGE && fall / size < 0.5 ? "unshown" : "shown",
  );
  // A previous close far above calm prices is merely one that the source has not adjusted with them.
  for (const event of unsettled(unshown, terms).filter(({ size }) => size > 0))
    reading.log.add(
      "restated",
      event.position,
      () => `${eventText(event, found.column, terms)}, but the prices do not follow`,
    );
  return { ...found, events: shown };
}

function nightsOf(spool: Spool, { tables, log }: Reading, { intervalMs, timeZone }: Terms): Night[] {
  const calendar = calendarOf(timeZone);
  const columnAt = (position: number, role: AdjustmentRole): AdjustmentColumn | undefined =>
    tables.get(Math.floor(position / LINES_PER_FILE))?.adjustments?.find((column) => column.role === role);
  const valueAt = (position: number, role: AdjustmentRole): number =>
    columnAt(position, role)?.get(position % LINES_PER_FILE) ?? NaN;
  const isLong = intervalMs > DAY_MS;
  const hasLostRows = log.count("impossible") + log.count("unreadable") > 0;
  const nights: Night[] = [];
  let lastMs = NaN;
  let lastClose = NaN;
  let lastPosition = NaN;
  let lastFactor = NaN;
  forEachRow(spool, (row) => {
    const timeMs = row[RowSlot.time];
    const close = row[RowSlot.close];
    const position = row[RowSlot.position];
    if (timeMs - lastMs > 6 * HOUR_MS && lastClose > 0 && row[RowSlot.low] > 0) {
      lastFactor = valueAt(lastPosition, "factor") || lastFactor;
      const beforeChange = columnAt(position, "change")?.before(close, position % LINES_PER_FILE) ?? NaN;
      nights.push({
        timeMs,
        position,
        lastClose,
        open: row[RowSlot.open],
        close,
        // Within a week or a month, only the close is sure to come after the action.
        fall: Math.log(lastClose / (isLong ? close : row[RowSlot.open])),
        skipped: isLong
          ? Math.max(0, Math.round((timeMs - lastMs) / intervalMs) - 1)
          : weekdaysBetween(calendar, lastMs, timeMs).length,
        followsLostRow: hasLostRows && Math.abs(position - lastPosition) > 1,
        previous: valueAt(position, "previous") || beforeChange,
        factor: valueAt(position, "factor"),
        lastFactor,
      });
    }
    lastMs = timeMs;
    lastClose = close;
    lastPosition = position;
  });
  return nights;
}

/** Sources use the same names for factors that accumulate or not, multiply or divide, and are applied or not. */
function ofFactors(nights: readonly Night[], column: string, { assumptions }: Reading): Restatements | undefined {
  const eventsBy = (ratioOf: (night: Night, at: number) => number): Restatement[] =>
    nights.flatMap((night, at) => {
      const event = restatement(night, ratioOf(night, at));
      return Number.isFinite(event.size) && Math.abs(event.size) > ROUNDING ? [event] : [];
    });
  const meanings = [eventsBy(({ factor, lastFactor }) => factor / lastFactor)];
  const staysChanged = nights.some(
    ({ factor }, at) => at > 0 && factor > 0 && factor !== 1 && factor === nights[at - 1].factor,
  );
  if (!staysChanged) {
    const onExDates = eventsBy(({ factor }) => factor);
    const onEves = eventsBy(({ lastFactor }, at) => (at === 0 ? lastFactor : nights[at - 1].factor));
    meanings.unshift(onExDates);
    if (onEves.some(({ size }) => Math.abs(size) > LARGE)) meanings.push(onEves);
  }
  if (meanings.every((events) => events.length === 0)) return undefined;
  const best = meanings
    .flatMap((events) => [events, events.map((event) => restatement(event, 1 / event.ratio))])
    .filter((events) => events.length > 0 && areLikeActions(events, nights))
    .sort((a, b) => evidenceFor(b) - evidenceFor(a))
    .at(0);
  if (best === undefined) {
    assumptions.add(
      `The column ${column} does not change as splits and dividends would, so it was not applied: ${STATE_ACTIONS}.`,
    );
    return undefined;
  }
  // Small dividends drown in the noise. Then the name decides: a plain `factor` mostly comes with adjusted prices.
  const noise = typical(nights.map((night) => surestFall(night)));
  const benefitOfDoubt = /^\W?factor$/i.test(column) ? 0 : 4 * noise ** 2;
  return {
    column,
    events: evidenceFor(best) + benefitOfDoubt > 0 ? best : [],
    hasDividends: best.some(({ size }) => Math.abs(size) < LARGE),
  };
}

function restatement(night: Night, ratio: number): Restatement {
  return { ...night, ratio, size: Math.log(ratio) };
}

/** By how much the events lessen the squared falls of their nights. */
function evidenceFor(events: readonly Restatement[]): number {
  return events.reduce((sum, event) => sum + event.size * (2 * surestFall(event) - event.size), 0);
}

/** A restated close has none of the market's noise. */
function surestFall({ lastClose, previous, factor, lastFactor, fall }: Night): number {
  const restated = Math.log(lastClose / previous);
  const agreesWithFactor = Math.abs(Math.abs(restated / Math.log(factor / lastFactor)) - 1) < 0.3;
  return agreesWithFactor ? restated : fall;
}

function ofPreviousCloses(
  all: readonly Night[],
  { name: column, role }: AdjustmentColumn,
  { log, assumptions }: Reading,
  terms: Terms,
): Restatements | undefined {
  const nights = all.filter(({ previous }) => previous > 0);
  const decimalsIn = (price: "close" | "previous"): number =>
    nights.reduce((most, night) => decimalsOf(night[price], most), 2);
  const lastDigit = 10 ** -Math.min(decimalsIn("close"), decimalsIn("previous"));
  const differing = nights
    .filter(
      ({ lastClose, previous }) => Math.abs(lastClose - previous) > Math.max(1.5 * lastDigit, ROUNDING * lastClose),
    )
    .map((night) => restatement(night, night.lastClose / night.previous));
  if (differing.length === 0) return undefined;
  if (
    !areLikeActions(
      differing.filter(({ skipped }) => skipped === 0),
      nights,
    )
  ) {
    if (role === "previous")
      assumptions.add(
        `The column ${column} differs from the closes too often for splits and dividends, so it was not applied: ${STATE_ACTIONS}.`,
      );
    return undefined;
  }
  const move = typical(nights.map(({ previous, close }) => Math.log(previous / close)));
  // After a day without a row, the column may hold the close of that day.
  const reachOf = (skipped: number): number => Math.sqrt(skipped) * Math.max(4 * move, LARGE / Math.min(skipped, 1.5));
  const slips = slipsAmong(differing, nights);
  const { events = [], unclear = [] } = Object.groupBy(differing, (event) => {
    const mayBeMissedClose =
      event.skipped > 0 && (event.followsLostRow || Math.abs(event.size) < reachOf(event.skipped));
    return mayBeMissedClose || isSmallRise(event) || slips.has(event) ? "unclear" : "events";
  });
  const open = unsettled(unclear, terms);
  for (const event of open.filter(({ size }) => size > LARGE))
    log.add("restated", event.position, () => `${eventText(event, column, terms)}, but rows may be missing before it`);
  if (open.length > 0) {
    const days = open.map(
      ({ timeMs, position }) => `${dayText(timeMs, terms.timeZone)} (line ${position % LINES_PER_FILE})`,
    );
    assumptions.add(
      `Where ${column} may stem from a missing or faulty row it was not applied, so state any dividend with --instrument dividends.DAY=AMOUNT: ${namesText(days)}.`,
    );
  }
  return events.length === 0 ? undefined : { column, events, hasDividends: true };
}

/** Vendors fill in the opening where they lack a previous close, and sometimes lag by a row for a few days. */
function slipsAmong(differing: readonly Restatement[], nights: readonly Night[]): Set<Restatement> {
  const small = differing.filter(({ size, skipped }) => Math.abs(size) < LARGE && skipped === 0);
  const isOpening = ({ open, previous }: Night): boolean => open === previous;
  const areOpenings = small.length > 1 && small.every(isOpening) && nights.filter(isOpening).length < nights.length / 2;
  const isDayAfter = (at: number): boolean =>
    at > 0 && at < small.length && small[at].timeMs - small[at - 1].timeMs <= DAY_MS;
  return new Set(small.filter((_, at) => areOpenings || isDayAfter(at) || isDayAfter(at + 1)));
}

/** Actions are rare and lower the price. Settlement prices and signals differ often, and both ways. */
function areLikeActions(events: readonly Restatement[], nights: readonly Night[]): boolean {
  const years = (nights[nights.length - 1].timeMs - nights[0].timeMs) / (365 * DAY_MS);
  const countMax = Math.min(4 + ACTIONS_A_YEAR_MAX * years, 1 + nights.length / 2);
  return events.length <= countMax && 3 * events.filter((event) => isSmallRise(event)).length <= events.length;
}

/** The events about whose day the user has stated nothing. */
function unsettled(
  events: readonly Restatement[],
  { splits, dividends, realJumps = [], timeZone }: Terms,
): Restatement[] {
  const stated = new Set([...Object.keys({ ...splits, ...dividends }), ...realJumps]);
  return events.filter(({ timeMs }) => !stated.has(dayText(timeMs, timeZone)));
}

function isSmallRise({ size }: Restatement): boolean {
  return size < 0 && size > REVERSE_SPLIT;
}

/** A standard deviation that a few splits do not disturb. */
function typical(moves: readonly number[]): number {
  const sizes = moves.map((move) => Math.abs(move)).sort((a, b) => a - b);
  return sizes[Math.floor(0.68 * (sizes.length - 1))];
}

function eventText({ timeMs, lastClose, ratio }: Restatement, column: string, { timeZone }: Terms): string {
  const restated = Number((lastClose / ratio).toPrecision(6));
  return `on ${dayText(timeMs, timeZone)}, ${column} turns the last close of ${lastClose} into ${restated}`;
}
