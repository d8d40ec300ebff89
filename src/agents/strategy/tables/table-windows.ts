import type { Bar } from "../../bar.ts";
import type { Market } from "../../market.ts";
import type { StrategyPort } from "../strategy-port.ts";
import type { Universe } from "../universe.ts";
import { type FurtherColumn, furtherColumnsOf, PRICE_COLUMNS } from "./frame-columns.ts";

/** Keeps a page well below the size of a question. */
const PAGE_NUMBERS = 30_000;

/** Bars of one market that the other side lacks. */
export interface WindowPart {
  readonly symbol: string;
  readonly base: string;
  readonly quote: string;
  /** Whether they take the place of those that it has. */
  readonly isFirst: boolean;
  /** Each has its opening time, and then the columns. */
  readonly rows: readonly (readonly (number | null)[])[];
}

/** Keeps Python's copy of a table's last bars up to date. Each bar is sent once, unless a split restates it. */
export class TableWindows {
  readonly #universe: Universe;
  readonly #further = new Map<Market, readonly FurtherColumn[]>();
  /** A series makes new objects of its bars after an adjustment. */
  readonly #lastSent = new Map<Market, Bar | undefined>();

  constructor(
    universe: Universe,
    markets: readonly Market[],
    port: StrategyPort,
    wanted: Parameters<typeof furtherColumnsOf>[2],
  ) {
    this.#universe = universe;
    for (const market of markets) this.#further.set(market, furtherColumnsOf(market, port, wanted));
  }

  get columnNames(): string[] {
    const [further] = this.#further.values();
    return [...PRICE_COLUMNS, ...further.map(([name]) => name)];
  }

  /** What is new since the last call, in one page or more. Every market has a part, even an empty one. */
  takePages(historyOf: (market: Market) => readonly Bar[]): WindowPart[][] {
    const pageRows = Math.max(1, Math.floor(PAGE_NUMBERS / (this.columnNames.length + 1)));
    const pages: WindowPart[][] = [[]];
    let room = pageRows;
    for (const [market, further] of this.#further) {
      const bars = historyOf(market);
      const lastSent = this.#lastSent.get(market);
      const known = bars.findLastIndex((bar) => bar === lastSent) + 1;
      this.#lastSent.set(market, bars.at(-1));
      const rows = bars.slice(known).map((bar) => rowOf(bar, further));
      const { base, quote } = market.instrument;
      const named = { symbol: this.#universe.nameOf(market), base, quote };
      let isFirst = known === 0;
      do {
        if (room === 0) {
          pages.push([]);
          room = pageRows;
        }
        const part = { ...named, isFirst, rows: rows.splice(0, room) };
        pages[pages.length - 1].push(part);
        room -= part.rows.length;
        isFirst = false;
      } while (rows.length > 0);
    }
    return pages;
  }
}

function rowOf(bar: Bar, further: readonly FurtherColumn[]): (number | null)[] {
  const numbers = [bar.openMs, ...PRICE_COLUMNS.map((name) => bar[name]), ...further.map(([, read]) => read(bar))];
  return numbers.map((value) => (Number.isFinite(value) ? value : null));
}
