import type { Bar } from "../../bar.ts";
import type { HostedAgent } from "../../hosted-agent.ts";
import type { Market } from "../../market.ts";
import { isDelisted, strategyOf } from "./follow-weights.ts";
import { type FurtherColumn, furtherColumnsOf, namesFunding, PRICE_COLUMNS } from "./frame-columns.ts";
import { rowClockOf, rowTimesOf } from "./row-times.ts";
import type { RowClock } from "./table-rows.ts";

/** Keeps a page well below the size of a question. */
const PAGE_NUMBERS = 30_000;

/** Bars of one market that the other side lacks. */
export interface WindowPart extends RowClock {
  readonly symbol: string;
  readonly base: string;
  readonly quote: string;
  /** Whether it has no prices after its last bar. If not, it is only closed then. */
  readonly isDelisted: boolean;
  /** Whether they take the place of those that it has. */
  readonly isFirst: boolean;
  /** Each has the time of its row, and then the columns. */
  readonly rows: readonly (readonly (number | null)[])[];
}

interface Reader {
  /** See `MadeTable`. */
  readonly words: readonly string[];
  /** As a desk has listed them. A backtest is asked, since it answers at once. */
  readonly ownColumns: readonly string[] | undefined;
  /** Handlers know a bar by its opening, also where a table goes by its date. */
  readonly isForHandlers?: boolean;
}

/** Keeps Python's copy of a table's last bars up to date. Each bar is sent once, unless a split restates it. */
export class TableWindows {
  readonly #agent: HostedAgent;
  readonly #further = new Map<Market, readonly FurtherColumn[]>();
  /** A series makes new objects of its bars after an adjustment. */
  readonly #lastSent = new Map<Market, Bar | undefined>();
  readonly #isForHandlers: boolean;

  /** Call it at the strategy's start. */
  constructor(agent: HostedAgent, markets: readonly Market[], { words, isForHandlers = false, ...known }: Reader) {
    const { universe } = strategyOf(agent);
    const { port } = agent.host;
    this.#agent = agent;
    this.#isForHandlers = isForHandlers;
    if (namesFunding(words) || words.includes("funding_fees")) universe.readsFunding = "fundingPaid";
    let ownColumns = known.ownColumns ?? [];
    if (known.ownColumns === undefined) port.listColumns(words, (names) => void (ownColumns = names));
    const wanted = { words, ownColumns };
    for (const market of markets)
      this.#further.set(market, furtherColumnsOf({ port, universe, market, markets }, wanted));
  }

  get columnNames(): string[] {
    const [further] = this.#further.values();
    return [...PRICE_COLUMNS, ...further.map(([name]) => name)];
  }

  /**
   * What is new since the last call, in one page or more. Every market has a part, even an empty one.
   * @param lastMs the time of the last row to send
   */
  takePages(histories: ReadonlyMap<Market, readonly Bar[]>, lastMs: number): WindowPart[][] {
    const { universe } = strategyOf(this.#agent);
    const pageRows = Math.max(1, Math.floor(PAGE_NUMBERS / (this.columnNames.length + 1)));
    const pages: WindowPart[][] = [[]];
    let room = pageRows;
    for (const [market, further] of this.#further) {
      const rowMsOf = this.#isForHandlers ? (openMs: number): number => openMs : rowTimesOf(universe, market);
      const history = histories.get(market) ?? [];
      const bars = history.slice(0, history.findLastIndex(({ openMs }) => rowMsOf(openMs) <= lastMs) + 1);
      const lastSent = this.#lastSent.get(market);
      const known = bars.findLastIndex((bar) => bar === lastSent) + 1;
      this.#lastSent.set(market, bars.at(-1));
      const rows = bars.slice(known).map((bar) => rowOf(bar, rowMsOf(bar.openMs), further));
      const { base, quote } = market.instrument;
      const clock = rowClockOf(universe, market);
      const named = {
        symbol: universe.nameOf(market),
        base,
        quote,
        ...clock,
        ...(this.#isForHandlers && { hasDates: false }),
        isDelisted: isDelisted(this.#agent, market),
      };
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

function rowOf(bar: Bar, rowMs: number, further: readonly FurtherColumn[]): (number | null)[] {
  const numbers = [rowMs, ...PRICE_COLUMNS.map((name) => bar[name]), ...further.map(([, read]) => read(bar))];
  return numbers.map((value) => (Number.isFinite(value) ? value : null));
}
