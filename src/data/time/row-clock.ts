import type { Calendar } from "../../core/calendar.ts";
import type { BarColumns } from "../columns/bar-columns.ts";
import { DAY_MS, HOUR_MS } from "./bar-time.ts";
import type { Reading } from "../formats/readings.ts";
import { calendarOf } from "./time-zones.ts";

/** Offsets are sampled at each change and once a season, up to this many. */
const OFFSETS_MAX = 64;
const ZONES = {
  metatrader: { zone: "America/New_York", aheadMs: 7 * HOUR_MS, name: "MetaTrader's broker time (New York + 7 h)" },
  histdata: { zone: "UTC", aheadMs: -5 * HOUR_MS, name: "UTC-5, as HistData writes them" },
};

/** Turns the times of one symbol's rows in a table into UTC. */
export class RowClock {
  /** Of the last row. */
  lastMs = NaN;
  readonly reading: Reading;
  readonly isZoneStated: boolean;
  readonly #calendar: Calendar;
  readonly #aheadMs: number;
  /** Trades may share a time; candles may not. */
  readonly #slackMs: number;
  #zoneNote: string | undefined;

  constructor(reading: Reading, columns: BarColumns, statedZone: string | undefined) {
    const guess = statedZone === undefined || columns.ignoresStatedZone === true ? guessedZone(columns) : undefined;
    const name = guess === undefined ? (statedZone ?? "UTC") : `${guess.name}: --time-zone names another`;
    this.reading = reading;
    this.isZoneStated = statedZone !== undefined;
    this.#calendar = calendarOf(guess?.zone ?? statedZone);
    this.#aheadMs = guess?.aheadMs ?? 0;
    this.#slackMs = columns.kind === "trades" ? 1 : 0;
    this.#zoneNote = `Times have no zone and were read as ${name}.`;
  }

  /** Places a time that was written without a zone. */
  ofWall(wallMs: number): number {
    const calendar = this.#calendar;
    if (this.#zoneNote !== undefined) {
      this.reading.assumptions.add(this.#zoneNote);
      if (this.#aheadMs === 0) this.reading.wallZone = calendar.timeZone;
      this.#zoneNote = undefined;
    }
    const localMs = wallMs - this.#aheadMs;
    return calendar.timeZone === "UTC" ? localMs : calendar.instantOf(localMs, this.lastMs - this.#slackMs);
  }

  /** Places a time that names its zone. */
  ofNamed(wallMs: number, zone: string): number {
    const timeMs = calendarOf(zone).instantOf(wallMs, this.lastMs - this.#slackMs);
    this.sampleOffset(timeMs, wallMs - timeMs, zone);
    return timeMs;
  }

  sampleOffset(timeMs: number, offsetMs: number, zone?: string): void {
    const { offsets } = this.reading;
    if (offsets.length >= OFFSETS_MAX) return;
    const last = offsets.at(-1);
    if (last?.offsetMs !== offsetMs || Math.abs(timeMs - last.timeMs) > 90 * DAY_MS)
      offsets.push({ timeMs, offsetMs, zone });
  }
}

function guessedZone({ origin, source, timeZone }: BarColumns): (typeof ZONES)["histdata"] | undefined {
  if (timeZone !== undefined) return { zone: timeZone, aheadMs: 0, name: `${timeZone}, as ${source} writes them` };
  return origin === "metatrader" || origin === "histdata" ? ZONES[origin] : undefined;
}
