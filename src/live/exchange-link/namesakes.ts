import { DAY_MS } from "../../core/bar-interval.ts";
import { printable } from "../../core/printable.ts";
import type { Nanos } from "../../core/units.ts";
import type { NamesakeOrder } from "../../desk/model/entries/unknown-past-entry.ts";
import { Side } from "../../model/side.ts";
import type { ExchangeFill, ExchangeOrder } from "../../connectors/connector.ts";
import { decimalSum } from "../../connectors/remote/exchange-amounts.ts";
import type { ExchangeFills } from "./exchange-fills.ts";
import type { LineParts } from "./line-parts.ts";
import { askEach, patiently } from "./many-symbols.ts";
import type { IdReading } from "./namesake-ids.ts";
import { firstIdOf, readingsOf } from "./namesake-ids.ts";

/** A new journal looks at the fills of this time. Most exchanges list that much in one request. */
const RECENT_MS = 5 * DAY_MS;
/** Where fills do not name their orders, each order takes a request. The latest are looked up, within both limits. */
const LOOKUPS_MAX = 200;
const LOOKUPS_MS_MAX = 5_000;
const LOOKUPS_AT_ONCE = 10;
/** A journal's first order is looked for in so many symbols. */
const SYMBOLS_ASKED = 5;
/** One message to the desk names the latest so many. */
const ORDERS_TOLD = 1_000;

/** `accepting`: what the start finds does not wait for a person. */
export type NamesakePolicy = "blocking" | "accepting" | "off";

type Report = ExchangeOrder | ExchangeFill;

interface Suspect {
  readonly report: Report;
  /** Its id, read as the desk's. */
  readonly reading: IdReading;
}

/** What one read of the account has listed. */
export interface AccountLists {
  readonly open: readonly ExchangeOrder[];
  /** All since `sinceNs`, with the ids of their orders. */
  readonly fills: readonly ExchangeFill[];
  readonly sinceNs: Nanos;
  /** Those before it, as the exchange lists them. */
  readonly earlierFills: readonly ExchangeFill[];
}

/** Finds orders under exactly the desk's name that its journal has not sent, and tells the desk. */
export class Namesakes {
  readonly #parts: LineParts;
  readonly #fills: ExchangeFills;
  readonly #policy: NamesakePolicy;
  /** By tag: the desk whose first order the exchange has shown, if any. */
  readonly #senders = new Map<string, string | undefined>();
  /** By tag: the highest number that was found. The desk hears of it a moment later. */
  readonly #lastNumbers = new Map<string, number>();
  /** Until a read has covered all the time since the journal's end. */
  #isStarting = true;
  #hasReadPast = false;

  constructor(parts: LineParts, fills: ExchangeFills, policy: NamesakePolicy) {
    this.#parts = parts;
    this.#fills = fills;
    this.#policy = policy;
  }

  /** From when on the next read should list fills, until one has looked at the past. The desk may ask for less. */
  get pastMs(): number | undefined {
    const { connector, terms, books } = this.#parts;
    if (this.#policy === "off" || this.#hasReadPast) return undefined;
    const journalEndMs = terms.msOf(Math.max(0, books.fillsSinceNs()));
    return books.account().isOpen ? journalEndMs : Math.floor(connector.nowMs() - RECENT_MS);
  }

  /** Call it before the desk hears anything of these lists. */
  async check({ open, fills, sinceNs, earlierFills }: AccountLists): Promise<void> {
    if (this.#policy === "off") return;
    const { terms, books, tell } = this.#parts;
    const suspects = this.#suspectsAmong([...open, ...fills.toReversed(), ...(await this.#identify(earlierFills))]);
    const found: NamesakeOrder[] = [];
    for (const [tag, ofTag] of Map.groupBy(suspects, ({ reading }) => reading.tag)) {
      const isOfThisJournal = tag === terms.tag;
      const isUnknown = isOfThisJournal ? this.#isStarting && this.#areLost(ofTag) : await this.#hasOurName(ofTag);
      if (!isUnknown) continue;
      const isAccepted = this.#policy === "accepting" && this.#isStarting;
      for (const { report, reading } of latestOf(ofTag)) {
        const { number } = reading;
        found.push({ tag, number, isOfThisJournal, text: textOf(report), ...(isAccepted && { isAccepted }) });
      }
    }
    for (const { tag, number } of found) this.#lastNumbers.set(tag, Math.max(number, this.#lastNumber(tag)));
    if (found.length > 0) tell({ kind: "namesakesFound", orders: found });
    this.#hasReadPast = true;
    this.#isStarting &&= sinceNs > Math.max(0, books.fillsSinceNs());
  }

  /** Whether an open order is of a lost part of this journal. The desk must see it as somebody else's, or would cancel it. */
  isLost(order: ExchangeOrder): boolean {
    const { terms, books } = this.#parts;
    return terms.isOurs(order) && !books.hasSent(terms.deskId(order)) && this.hasFound(order);
  }

  /** Whether the desk has been told of this order, or of a later one of the same journal. */
  hasFound(report: Report): boolean {
    const reading = this.#readingOf(report);
    return reading !== undefined && reading.number <= this.#lastNumber(reading.tag);
  }

  #lastNumber(tag: string): number {
    return this.#lastNumbers.get(tag) ?? this.#parts.books.lastNamesake(tag);
  }

  /** One for each order that may be unknown, and that the desk has not been told of. */
  #suspectsAmong(reports: readonly Report[]): Suspect[] {
    const { terms } = this.#parts;
    const suspects = new Map<string | undefined, Suspect>();
    for (const report of reports) {
      if (suspects.has(report.clientOrderId) || (terms.isOurs(report) && this.#isKnown(report))) continue;
      const reading = this.#readingOf(report);
      if (reading !== undefined && !this.hasFound(report)) suspects.set(report.clientOrderId, { report, reading });
    }
    return [...suspects.values()];
  }

  #readingOf({ clientOrderId = "" }: Report): IdReading | undefined {
    return readingsOf(clientOrderId).find(({ desk }) => desk === this.#parts.terms.options.desk);
  }

  #isKnown(report: Report): boolean {
    const { terms, books } = this.#parts;
    const id = terms.deskId(report);
    if (books.hasSent(id)) return true;
    // Older fills are booked, and their orders forgotten.
    return isFill(report) && (terms.nsOf(report.timeMs) < books.fillsSinceNs() || books.hasBooked(id));
  }

  /** Exits that left while the disk failed are missing from an honest journal too. A resting stop is never risked. */
  #areLost(suspects: readonly Suspect[]): boolean {
    const { terms, books } = this.#parts;
    return suspects.some(({ report, reading }) => {
      if (!isFill(report) && report.isStop === true) return true;
      const market = terms.markets.get(report.symbol)?.number ?? -1;
      return !books.mayBeUnwrittenExit({ number: reading.number, market, side: Side[report.side] });
    });
  }

  /**
   * Whether orders of one tag are of a desk with exactly this name. If the exchange cannot tell, a new journal takes them
   * for that, because it is about to buy. One that has traded does so only if no longer name fits.
   */
  async #hasOurName(suspects: readonly Suspect[]): Promise<boolean> {
    const { terms, books } = this.#parts;
    const { desk, tag } = suspects[0].reading;
    const readings = suspects.map(({ report }) => readingsOf(report.clientOrderId ?? ""));
    if (!this.#senders.has(tag)) {
      const symbols = new Set([...suspects.map(({ report }) => report.symbol), ...terms.markets.keys()]);
      const likeliestFirst = [suspects[0].reading, ...readings[0].filter((each) => each.desk !== desk)];
      this.#senders.set(tag, await this.#findSender(likeliestFirst, [...symbols].slice(0, SYMBOLS_ASKED)));
    }
    const sender = this.#senders.get(tag);
    if (sender !== undefined) return sender === desk;
    return !books.account().isOpen || readings.some(([longest]) => longest.desk === desk);
  }

  async #findSender(readings: readonly IdReading[], symbols: readonly string[]): Promise<string | undefined> {
    if (readings.length === 1) return readings[0].desk;
    for (const symbol of symbols)
      for (const reading of readings) if (await this.#exists(symbol, firstIdOf(reading))) return reading.desk;
    return undefined;
  }

  async #exists(symbol: string, clientOrderId: string): Promise<boolean> {
    try {
      return (await patiently(this.#parts, () => this.#parts.connector.order({ symbol, clientOrderId }))) !== undefined;
    } catch {
      // Some venues fail at an order that they never had, and exits must not wait for an answer.
      return false;
    }
  }

  /** @returns a fill of each order that could be named in time, the latest first */
  async #identify(fills: readonly ExchangeFill[]): Promise<ExchangeFill[]> {
    const byOrder = new Map(fills.map((fill) => [`${fill.symbol} ${fill.orderId}`, fill]));
    const latestFirst = [...byOrder.values()].toSorted((a, b) => b.timeMs - a.timeMs);
    const named = latestFirst.filter(({ clientOrderId }) => clientOrderId !== undefined);
    const unnamed = latestFirst.filter(({ clientOrderId }) => clientOrderId === undefined).slice(0, LOOKUPS_MAX);
    const untilMs = performance.now() + LOOKUPS_MS_MAX;
    while (unnamed.length > 0 && performance.now() < untilMs) {
      const batch = unnamed.splice(0, LOOKUPS_AT_ONCE);
      named.push(...(await askEach(batch, (fill) => patiently(this.#parts, () => this.#fills.identify(fill)))));
    }
    return named;
  }
}

function latestOf(suspects: readonly Suspect[]): Suspect[] {
  return suspects.toSorted((a, b) => b.reading.number - a.reading.number).slice(0, ORDERS_TOLD);
}

function isFill(report: Report): report is ExchangeFill {
  return "fillId" in report;
}

function textOf(report: Report): string {
  const { side, qty, symbol, clientOrderId } = report;
  const what = `${side} ${decimalSum(qty)} ${symbol}`;
  if (isFill(report)) return printable(`${clientOrderId}: ${what}, filled`);
  return printable(`${clientOrderId}: ${what}, ${report.isStop === true ? "a resting stop" : "open"}`);
}
