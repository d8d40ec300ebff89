export const INSTRUMENT_KINDS = ["coin", "share", "currency", "future", "index"] as const;
export type InstrumentKind = (typeof INSTRUMENT_KINDS)[number];

/** A share of the position's value, such as "25%", or an amount for each contract. */
export type MarginAmount = number | `${number}%`;
/** Such as "0.05%" or "5bp". */
export type RateText = 0 | `${number}%` | `${number}bp`;

/** All parts add up. Amounts are in the instrument's currency. */
export interface FeeDescription {
  readonly rate?: RateText;
  readonly makerRate?: RateText;
  /** Two names for one thing. */
  readonly perShare?: number;
  readonly perContract?: number;
  readonly perOrder?: number;
  /** Of a whole order. */
  readonly minimum?: number;
}

/** What a user states about an instrument (docs/reference/instruments.md). Days are YYYY-MM-DD in its time zone. */
export interface InstrumentDescription {
  readonly kind?: InstrumentKind;
  readonly base?: string;
  /** Of its prices. GBp means pence. */
  readonly currency?: string;
  readonly calendar?: "always" | "weekdays";
  readonly timeZone?: string;
  /** The local time from which hours belong to the next trading day, such as "17:00". */
  readonly dayEnds?: string;
  /** The local time at which it opens, such as "09:30". Bars shorter than a day count from then; by default from `dayEnds`. */
  readonly opens?: string;
  /** The local time at which it opens again after lunch, such as "13:00". Those bars then count anew. */
  readonly reopens?: string;
  /** The local time from which it does not trade until the day ends, such as "16:00". */
  readonly breakFrom?: string;
  /** Trading days on which it stays closed. */
  readonly holidays?: readonly string[];
  readonly tick?: string | number;
  readonly lot?: string | number;
  readonly minNotional?: string | number;
  readonly multiplier?: string | number;
  /** How many points beyond the market an exchange lets a purchase or a sale be priced. */
  readonly band?: string | number;
  readonly margin?: { readonly initial?: MarginAmount; readonly maintenance?: MarginAmount };
  readonly fees?: FeeDescription;
  readonly firstDay?: string;
  readonly lastDay?: string;
  /** The local time at which it expires on its last day. */
  readonly lastTime?: string;
  /** Periods such as "2020-01-01..2021-06-30". Both days count, and either may be left out. */
  readonly inUniverse?: readonly string[];
  readonly formerly?: readonly string[];
  readonly prices?: "raw" | "splitAdjusted" | "adjusted";
  readonly splits?: Readonly<Record<string, number>>;
  readonly dividends?: Readonly<Record<string, number>>;
  readonly realJumps?: readonly string[];
  readonly badDays?: readonly string[];
  /** Makes one instrument of its contracts, which rolls this many trading days before each one's last. */
  readonly rollDays?: number;
  /** Their symbols, unless those are this one with a month's letter and a year. */
  readonly contracts?: readonly string[];
  /** For a file that joins contracts as they traded: by day of a roll, the new contract's price less the old one's. */
  readonly rollGaps?: Readonly<Record<string, number>>;
}

/** By symbol, in which `*` stands for any text. */
export type InstrumentDescriptions = Readonly<Record<string, InstrumentDescription>>;

export const MONTH_CODES = "FGHJKMNQUVXZ";

/** Takes a futures contract such as ESH4, ESM24 or CLZ2024 apart. `year` has the digits that were written. Many a share looks the same. */
export function contractOf(symbol: string): { root: string; month: number; year: number } | undefined {
  const match =
    /^(?!(?:ETH|BCH)\d{4})(\d?[A-Z][A-Z\d]{0,3}?)[ _]?([FGHJKMNQUVXZ])(\d\d?|(?:19|20)\d\d)(?:\.[A-Z]+)?$/.exec(
      // Quandl writes CME_ESH2023, and Norgate ES-2023H.
      symbol
        .toUpperCase()
        .replace(/^(?:CME|ICE|EUREX)_/, "")
        .replace(/-(\d{4})([A-Z])$/, "$2$1"),
    );
  return match === null
    ? undefined
    : { root: match[1], month: MONTH_CODES.indexOf(match[2]) + 1, year: Number(match[3]) };
}

export function isFuture({ kind, multiplier, rollDays, contracts, rollGaps }: InstrumentDescription): boolean {
  return kind === undefined ? (multiplier ?? rollDays ?? contracts ?? rollGaps) !== undefined : kind === "future";
}

/** Whether it rests at the start of each day. */
export function opensLate({ dayEnds = "00:00", opens = dayEnds }: InstrumentDescription): boolean {
  return opens !== dayEnds;
}

/** Stated fields that no exchange of coins has. */
export function foreignFields(described: InstrumentDescription): string[] {
  const { kind, multiplier = 1, margin, calendar, fees = {} } = described;
  const fixed = (["perShare", "perContract", "perOrder", "minimum"] as const).filter((field) => (fees[field] ?? 0) > 0);
  return [
    ...(kind === "share" || kind === "index" ? [`kind: ${kind}`] : []),
    ...(Number(multiplier) === 1 ? [] : ["multiplier"]),
    ...(margin === undefined ? [] : ["margin"]),
    ...(calendar === "weekdays" ? ["calendar: weekdays"] : []),
    ...(opensLate(described) ? ["opens"] : []),
    ...(["breakFrom", "holidays"] as const).filter((field) => described[field] !== undefined),
    ...fixed.map((field) => `fees.${field}`),
  ];
}

const indexes = new WeakMap<InstrumentDescriptions, readonly string[]>();

/** The entries that concern a symbol, the most general first: patterns, a future's root, its own, and those for its venue. */
export function keysFor(all: InstrumentDescriptions, symbol: string, venue?: string): string[] {
  if (venue !== undefined) {
    const names = [`*@${venue}`, `${symbol}@${venue}`].map((name) => name.toLowerCase());
    const atVenue = names.flatMap((name) => Object.keys(all).filter((key) => key.toLowerCase() === name));
    return [...keysFor(all, symbol), ...atVenue];
  }
  const general =
    indexes.get(all) ??
    Object.keys(all)
      .filter((key) => key.includes("*") || all[key].contracts !== undefined)
      .sort((a, b) => Number(b.includes("*")) - Number(a.includes("*")) || a.length - b.length);
  indexes.set(all, general);
  const keys = general.filter((key) => fits(key, symbol) || all[key].contracts?.includes(symbol) === true);
  const root = contractOf(symbol)?.root;
  if (root !== undefined && Object.hasOwn(all, root) && all[root].kind !== "share") keys.push(root);
  return Object.hasOwn(all, symbol) ? [...keys, symbol] : keys;
}

/** All that is stated about a symbol. A later layer, such as the options, overrides an earlier one, such as a file. */
export function descriptionOf(
  layers: readonly InstrumentDescriptions[],
  symbol: string,
  venue?: string,
): InstrumentDescription {
  return layers
    .flatMap((all) => keysFor(all, symbol, venue).map((key) => all[key]))
    .reduce<InstrumentDescription>(
      (sum, next) => ({
        ...sum,
        ...next,
        ...(next.fees && { fees: { ...sum.fees, ...next.fees } }),
        ...(next.splits && { splits: { ...sum.splits, ...next.splits } }),
        ...(next.dividends && { dividends: { ...sum.dividends, ...next.dividends } }),
        ...(next.rollGaps && { rollGaps: { ...sum.rollGaps, ...next.rollGaps } }),
        ...(next.realJumps && { realJumps: [...(sum.realJumps ?? []), ...next.realJumps] }),
        ...(next.badDays && { badDays: [...(sum.badDays ?? []), ...next.badDays] }),
        ...(next.holidays && { holidays: [...(sum.holidays ?? []), ...next.holidays] }),
        ...(next.margin && { margin: { ...sum.margin, ...next.margin } }),
      }),
      {},
    );
}

/** As a fraction; NaN if it has no unit. */
export function fractionOf(rate: RateText): number {
  const [, digits, unit] = /^(-?\d*\.?\d+) ?(%|bp)$/.exec(String(rate)) ?? [];
  return rate === 0 ? 0 : Number(`${digits}e${unit === "%" ? -2 : -4}`);
}

function fits(pattern: string, symbol: string): boolean {
  const star = pattern.indexOf("*");
  return star >= 0 && symbol.startsWith(pattern.slice(0, star)) && symbol.slice(star).endsWith(pattern.slice(star + 1));
}
