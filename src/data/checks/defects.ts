import { namesText } from "../../core/names-text.ts";
import { plural } from "../../core/figure-text.ts";

const KINDS = {
  unreadable: ["unreadable row", "left out"],
  empty: ["empty row", "left out"],
  impossible: ["impossible bar", "left out"],
  widened: ["candle", "widened to hold an open or close that lies a rounding outside"],
  unfinished: ["unfinished candle", "left out"],
  order: ["out-of-order row", "sorted by time"],
  duplicate: ["duplicate row", "left out"],
  conflict: ["conflicting duplicate", "resolved in favour of the row with more decimals"],
  misaligned: ["misaligned candle", "moved to the nearest interval"],
  gap: ["gap", "not filled"],
  jump: ["unexplained jump", "taken as a real gain or loss"],
  unit: ["hundredfold jump", "as between pence and pounds, taken as a real gain or loss"],
  spike: ["wild bar", "far from both neighbours, kept"],
  negative: ["bar", "kept despite prices of 0 or less"],
  action: ["corporate action", "at odds with the prices"],
  dividend: ["impossible dividend", "not paid"],
  restated: ["doubtful adjustment", "not applied"],
  cut: ["cut file", "read as far as possible"],
  delisted: ["delisting", "at which a backtest closes positions and ends the market"],
  halt: ["long halt", "through which positions are held and pay funding"],
  hole: ["hole", "in which no funding is paid"],
  scale: ["doubtful unit", "which may make funding 100 times too large or too small"],
  spacing: ["doubtful interval", "which may make funding several times too large or too small"],
  interval: ["mismatched interval", "which may make funding several times too large or too small"],
  missing: ["missing payment", "by the table's own column of intervals"],
  rates: ["column", "read as prices although it looks like funding rates"],
  crowded: ["rate", "paid although it follows another within half an hour"],
  forecast: ["rate", "paid although it was announced over an hour earlier, and may have changed"],
  zone: ["doubtful time zone", "which may move each payment by hours"],
} as const;

export type DefectKind = keyof typeof KINDS;
export const DEFECT_KINDS = Object.keys(KINDS) as DefectKind[];

/** How to read a table whose markets pay at different intervals. */
export const CONVERT_ALONE =
  "convert each alone, as in `data import FILE --symbol SYMBOL --funding-interval 4h --out rates/SYMBOL.parquet`, and give --funding that folder";

/** How the user settles what is in doubt. */
export const DEFECT_ADVICE: Partial<Record<DefectKind, string>> = {
  jump: "A split or a crash? State the day under `splits` or `realJumps` in the --instruments file, or give --instrument SYMBOL:splits.DAY=RATIO.",
  unit: "In the --instruments file, `splits` of 100 or 0.01 converts the unit, `badDays` or `firstDay` leaves rows out, and `realJumps` accepts them.",
  scale: "State the unit with --funding-unit percent, bps or fraction.",
  spacing: "Say how often funding is paid, as in --funding-interval 8h.",
  interval: `Each market needs its own interval: ${CONVERT_ALONE}. If a contract has changed its interval, keep only the rows of payments.`,
  rates:
    "To read it as rates, give a data command --funding-unit fraction or percent, and a backtest the file as --funding.",
  spike: "State the day under `badDays` or `realJumps` in the --instruments file.",
  negative: "State the day under `badDays` or `realJumps` in the --instruments file.",
  dividend:
    "State true amounts under `dividends` in the --instruments file. A day under `realJumps` is paid as written, if the share is worth more.",
  restated: "State the day under `splits`, `dividends` or `realJumps` in the --instruments file.",
  action:
    "With `prices: raw` in the --instruments file, all are applied as written; with `prices: adjusted`, an adjusted close replaces them.",
};

/** All defects of one kind in a file. */
export interface Defect {
  readonly kind: DefectKind;
  readonly count: number;
  /** In JSON, Parquet and Feather files, the row. */
  readonly firstLine: number;
  readonly sentence: string;
}

/** A row's position is its file's index times this, plus its line. */
export const LINES_PER_FILE = 2 ** 36;

/** Counts defects, and remembers the first of each kind. */
export class DefectLog {
  readonly files: string[];
  readonly #found = new Map<DefectKind, { count: number; position: number; detail: string }>();

  constructor(files: string[] = []) {
    this.files = files;
  }

  count(kind: DefectKind): number {
    return this.#found.get(kind)?.count ?? 0;
  }

  /** Forgets the defects of a kind if they are the lines just before one position, or all come after another. @returns their count */
  dropOutside(kind: DefectKind, first: number, last: number): number {
    const found = this.#found.get(kind);
    if (found === undefined || (found.position + found.count !== first && found.position < last)) return 0;
    this.#found.delete(kind);
    return found.count;
  }

  /** Forgets the defects of a kind. @returns their count */
  drop(kind: DefectKind): number {
    const count = this.count(kind);
    this.#found.delete(kind);
    return count;
  }

  addAll(other: DefectLog): void {
    for (const [kind, { position, detail, count }] of other.#found) this.add(kind, position, () => detail, count);
  }

  add(kind: DefectKind, position: number, detail: () => string, count = 1): void {
    const found = this.#found.get(kind);
    if (found === undefined) this.#found.set(kind, { count, position, detail: detail() });
    else found.count += count;
  }

  /** @param damages a sentence for each file, which names it */
  addCuts(damages: readonly string[]): void {
    if (damages.length > 0) this.add("cut", 0, () => namesText(damages, "; "), damages.length);
  }

  list(): Defect[] {
    return [...this.#found].map(([kind, { count, position, detail }]) => {
      const [noun, treatment] = KINDS[kind];
      const firstLine = position % LINES_PER_FILE;
      const advice = DEFECT_ADVICE[kind];
      const file =
        this.files.length > 1 || advice !== undefined ? ` of ${this.files[Math.floor(position / LINES_PER_FILE)]}` : "";
      const place = `${count === 1 ? "" : "the first "}at line ${firstLine}${file}`;
      return {
        kind,
        count,
        firstLine,
        sentence:
          `${plural(count, noun)}, ${treatment}${kind === "cut" ? "" : `; ${place}`}: ${detail}. ${advice ?? ""}`.trim(),
      };
    });
  }
}

/** The defects that a derived file must still report. Its gaps, delistings and doubts about rates are found anew. */
export function inherited(defects: readonly Defect[]): Defect[] {
  return defects
    .filter(({ kind }) => !["gap", "delisted", "halt", "hole", "scale", "spacing", "crowded", "rates"].includes(kind))
    .map((defect) => ({ ...defect, sentence: defect.sentence.replace(/^(?=\d)/, "In the original file: ") }));
}
