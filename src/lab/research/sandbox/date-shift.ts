import { DAY_MS } from "../../../core/bar-interval.ts";

/** How much later than the real ones the times are that a strategy is shown. */
export interface DateShift {
  readonly ms: number;
  readonly years: number;
}

/**
 * 8,400 days are 23 years to within a day. They keep the weekday and the rhythm of a rule that acts every 2 to 8, 10, 20
 * or 30 days, and they move a cycle of two, four or ten years.
 */
export const DATE_SHIFT: DateShift = { ms: 8_400 * DAY_MS, years: 23 };

/** A script for the sandbox. It keeps each shifted time's month and day, which leap years would move by one. */
export function calendarScript({ ms, years }: DateShift): string {
  return `
const RealDate = Date;
const inLaterYear = {
  getUTCDate: (day) => day,
  getUTCMonth: (month) => month,
  getUTCFullYear: (year) => year + ${years},
  toISOString: (text) => Number(text.slice(0, 4)) + ${years} + text.slice(4),
};
for (const [name, moved] of Object.entries(inLaterYear)) {
  const read = RealDate.prototype[name];
  RealDate.prototype[name] = function () { return moved(read.call(new RealDate(this - ${ms}))); };
}
for (const name of ["setUTCDate", "setUTCMonth"]) {
  const write = RealDate.prototype[name];
  RealDate.prototype[name] = function (...given) { return this.setTime(write.apply(new RealDate(this - ${ms}), given) + ${ms}); };
}`;
}
