import { namesText } from "../../core/names-text.ts";
import { printable } from "../../core/printable.ts";
import { formatDuration } from "../../core/duration.ts";
import { DAY_MS } from "../../core/bar-interval.ts";
import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../../core/units.ts";
import type { AlertCause } from "../../desk/monitor/alert-book.ts";
import type { DeskSeries } from "./desk-series.ts";
import type { SeriesKey } from "./series-memory.ts";

/** A file that is being replaced may be missing, empty or incomplete for this long. */
const REPLACING_MS = 2_000;

/** One series of a desk's own data, as `status` shows it. */
export interface SeriesStanding extends SeriesKey {
  /** Both are null until a row counts, and a column of text has only an age. */
  readonly value: number | null;
  readonly ageMs: number | null;
  readonly isText?: true;
  readonly isStale: boolean;
  /** Why its file cannot be read. */
  readonly fault: string | null;
}

export function standingOf(series: DeskSeries, nowMs: number): SeriesStanding {
  const { kept, fault, staleAfterMs, judgedFromMs } = series;
  const lastingFault = fault !== undefined && nowMs - fault.sinceMs >= REPLACING_MS ? fault.text : null;
  if (series.texts !== undefined) {
    const ageMs = series.texts.last(nowMs, 1, Infinity).at(0)?.ageMs ?? null;
    const isStale = (ageMs ?? Infinity) > (staleAfterMs ?? Infinity) && nowMs >= judgedFromMs;
    return { ...kept.key, value: null, ageMs, isText: true, isStale, fault: lastingFault };
  }
  const known = series.at(nowMs);
  const isOverdue = known === undefined ? fault === undefined : series.staleAt(nowMs, staleAfterMs) !== undefined;
  return {
    ...kept.key,
    value: known?.value ?? null,
    ageMs: known === undefined ? null : nowMs - known.sinceMs,
    isStale: isOverdue && nowMs >= judgedFromMs,
    fault: lastingFault,
  };
}

export function ageText(ageMs: number): string {
  if (ageMs >= 3 * DAY_MS) return `${Math.floor(ageMs / DAY_MS)}d`;
  return formatDuration(Math.ceil((ageMs * NS_PER_MILLISECOND) / NS_PER_SECOND) * NS_PER_SECOND);
}

/** Raises one alert for each column that is stale or broken, however many markets read it. */
export class SeriesWatch {
  readonly #raise: (cause: AlertCause) => void;
  readonly #lasting = new Set<string>();

  constructor(raise: (cause: AlertCause) => void) {
    this.#raise = raise;
  }

  look(standings: readonly SeriesStanding[]): void {
    this.#lasting.clear();
    for (const { name, fault } of standings) if (fault !== null) this.#alert("ownDataBroken", name, fault);
    const stale = standings.filter(({ isStale }) => isStale);
    for (const [name, all] of Map.groupBy(stale, (each) => each.name)) {
      const ages = all.map(
        ({ symbol, ageMs }) =>
          `${symbol} has ${ageMs === null ? "no value yet" : `had no new row for ${ageText(ageMs)}`}`,
      );
      this.#alert("ownDataStale", name, namesText([...new Set(ages)]));
    }
  }

  #alert(name: "ownDataBroken" | "ownDataStale", column: string, detail: string): void {
    const key = `${name} ${column}`;
    this.#lasting.add(key);
    this.#raise({ name, subject: printable(column), detail, isOver: () => !this.#lasting.has(key), settleNs: 0 });
  }
}
