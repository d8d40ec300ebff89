import { HOUR_MS, MINUTE_MS } from "../../core/bar-interval.ts";

/** A date in any spelling, and then a plain time of day without a zone. */
const DATE_AND_CLOCK = /^([^:]{6,20}) ([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d))?$/;

/** Reading a date such as 31.12.2024 takes many patterns, so the rows of one day share the work. */
export class SameDayTimes {
  readonly #wallMsOf: (text: string) => number;
  #date = "";
  #midnightMs = NaN;

  /** @param wallMsOf reads a time without a zone, and gives NaN for anything else */
  constructor(wallMsOf: (text: string) => number) {
    this.#wallMsOf = wallMsOf;
  }

  /** The local time, shown as UTC. @returns NaN for a text that must be read as a whole */
  wallMsOf(text: string): number {
    const parts = DATE_AND_CLOCK.exec(text);
    if (parts === null) return NaN;
    const [, date, hours, minutes, seconds = "0"] = parts;
    if (date !== this.#date) {
      this.#date = date;
      this.#midnightMs = this.#wallMsOf(`${date} 00:00`);
    }
    return this.#midnightMs + Number(hours) * HOUR_MS + Number(minutes) * MINUTE_MS + Number(seconds) * 1000;
  }
}
