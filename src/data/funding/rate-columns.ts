import { UserError } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";
import { columnKey } from "../../store/import/delimited-text.ts";
import { HOUR_MS } from "../time/bar-time.ts";
import { type BarColumns, looksLikeTime, NO_COLUMNS, type RateLayout, type TableHead } from "../columns/bar-columns.ts";
import type { BarOptions, RateUnit } from "../bar-types.ts";
import { englishKeys } from "../columns/header-words.ts";
import { withoutZone } from "../time/header-zone.ts";
import { namedColumns } from "../columns/named-columns.ts";
import { NoMarketData } from "../formats/readings.ts";

const UNIT = "(?:in)?(?:pct|percent(?:age)?|bps?|basispoints|decimal|fraction)?";
/**
 * Column keys, the most trusted first. OKX's `fundingRate` is a forecast beside `realizedRate`, Kraken's is an amount
 * beside `relativeFundingRate`, and Deribit has a row an hour.
 */
const RATES = [
  /^(?:real(?:i[sz]ed)?(?:funding)?rate|relativefundingrate|(?:info)?interest1h)$/,
  new RegExp(`^(?:last|settled)?fundingrates?${UNIT}$`),
  new RegExp(`^(?:(?:\\dh|hourly)fundingrate|fundingrate(?:per)?\\dh(?:ours?)?|interest8h)${UNIT}$`),
];
/** These could be anything, except in a table that was given as funding rates. */
const VAGUE_RATES = new RegExp(`^(?:funding(?:\\dh)?|rate|fr|r)${UNIT}$`);
const OF_LONGER_TIME = /^apr|ap[ry](?:pct|percent)?$|annual|yearly|peryear|daily|cumul/;
/** When the rate is paid. OKX and ccxt also have the time of the payment after that, which they call the next. */
const FUNDING_TIMES = [
  /^(?:funding(?:rate)?(?:time(?:stamp)?|datetime|date|ts)|settle(?:ment)?time|calctime|timepoint|effectiveat)(?:utc|ms)?$/,
  /^next(?:funding|settle(?:ment)?)(?:time(?:stamp)?|datetime|ts)?(?:utc|ms)?$/,
];
const ROW_TIMES = [
  /^(?:opentime|timeopen|starttime|unix|timestamp|datetime|eventtime)/,
  /^(?:date|day$)/,
  /^(?:time(?:utc|ms|s)?|ts?|epoch|indexlevel0)$/,
  /^(?:entrytime|timeexchange|exchangetimestamp|createdat)$/,
];
const SYMBOLS = [
  /^(?:contractcode|instid|instrument(?:name|id)?)$/,
  /^(?:symbol(?:id)?|ticker|pair)$/,
  /^(?:contracts?|market|coin|asset)$/,
];
const INTERVAL = /^fundinginterval(?:hours)?$/;
/** An account's statement has what it has paid, and often the position that has paid it. */
const AMOUNT = /^(?:income|fundingfees?|funding(?:payment|paid|amount)|payment)(?:usd[tc]?)?$/;
const OF_ACCOUNT = /^(?:side|direction|qty|quantity|size|position(?:size)?|cashflow|(?:wallet|cash)?balance)$/;
/** The headers of exchanges' Chinese sites. */
const CHINESE_KEYS = [
  [/^[资資]金[费費]率/, "fundingrate"],
  [/^合[约約]$/, "symbol"],
  [/^(?:[结結]算)?[时時][间間]/, "time"],
] as const;
const PRICE = /^(?:\d?(?:open|high|low|close)|[ohlc]|closeprice)$/;

/**
 * The columns of a table whose header names a funding rate. Beside candles, it counts only if rates are wanted.
 * @throws {UserError} where wanted rates lack a time, or are not those of single payments
 */
export function findRateColumns(head: TableHead, options: BarOptions): BarColumns | undefined {
  const { names, place, rows } = head;
  const keys = rateKeys(names);
  const isNamed = options.columns?.["rate"] !== undefined;
  const isWanted = areRatesWanted(options);
  const isBesidePrices = keys.some((key) => PRICE.test(key));
  if (!isWanted && (isBesidePrices || !namesRates(names))) return undefined;
  const width = Math.max(names.length, ...rows.map(({ length }) => length));
  // Names that were given for the candles do not concern a table of rates in the same folder.
  const areOfCandles =
    !isWanted && Object.values(options.columns ?? {}).some((name) => !names.includes(name) && !/^\d+$/.test(name));
  const named = namedColumns(areOfCandles ? {} : (options.columns ?? {}), {
    names,
    width,
    place,
    flag: rateOption("columns", options),
  });
  const misnamed = Object.keys(named).find((role) => !["time", "clock", "symbol", "rate", "next"].includes(role));
  if (misnamed !== undefined && !isWanted) return undefined;
  if (misnamed !== undefined)
    throw new UserError(`${place}: rates have no column ${misnamed}: ${columnsAdvice(options)}`);

  const cellsAt = (column: number): string[] => rows.map((row) => row[column] ?? "").filter((cell) => cell !== "");
  const find = (patterns: readonly RegExp[], fits: (column: number) => boolean): number | undefined =>
    patterns
      .map((pattern) => keys.findIndex((key, column) => pattern.test(key) && fits(column)))
      .find((column) => column >= 0);
  const isFilled = (column: number): boolean => cellsAt(column).length > 0;
  const hasTimes = (column: number): boolean => cellsAt(column).some((cell) => looksLikeTime(cell));
  const rates = [...RATES, VAGUE_RATES, ...(width === 2 ? [/^v(?:alue)?$/] : [])];
  const rate = named["rate"] ?? find(rates, isFilled) ?? find(rates.slice(1), () => true) ?? -1;
  const longer = keys.findIndex((key, at) => OF_LONGER_TIME.test(key) && (rate < 0 || rate === at));
  if (longer >= 0 && (isNamed || /fund|rate|^ap[ry]/.test(keys[longer])))
    throw new UserError(
      `${place}: ${printable(names[longer])} is a rate for a longer time, and would be paid far too often: give the rate of each payment`,
    );
  const amount = rate < 0 ? keys.findIndex((key) => AMOUNT.test(key)) : keys[rate] === "funding" ? rate : -1;
  if (amount >= 0 && !isNamed && (rate < 0 || keys.some((key) => OF_ACCOUNT.test(key))))
    throw new NoRates(
      `${place}: seems to be an account's statement with amounts under ${printable(names[amount])}, expected rates: give the exchange's history of funding rates, or name a column of rates with ${rateOption("columns", options)} rate=NAME`,
    );
  if (rate < 0) return undefined;

  // A recording may begin with rows that have neither a rate nor its time.
  const isFundingTime = (column: number): boolean => hasTimes(column) || !isFilled(rate);
  const fundingTime = named["next"] ?? ("time" in named ? undefined : find(FUNDING_TIMES, isFundingTime));
  const unnamedTime = [...Array(width).keys()].find((at) => !/time|next/.test(keys[at] ?? "") && hasTimes(at));
  const rowTime = named["time"] ?? find(ROW_TIMES, (column) => isFilled(column) || !isFilled(rate));
  const time = fundingTime ?? rowTime ?? (unnamedTime === rate ? undefined : unnamedTime);
  if (time === undefined && !isWanted) return undefined;
  if (time === undefined)
    throw new UserError(
      `${place}: found no column for the time of a payment among ${printable(names.slice(0, 20).join(", "))}: ${columnsAdvice(options)}`,
    );
  const isClock = (column: number): boolean => /^\d\d?:\d\d/.test(cellsAt(column).at(0) ?? "");
  const isDateAlone = !/^\d{9}|:/.test(cellsAt(time).at(0) ?? "");
  const at = {
    ...NO_COLUMNS,
    time,
    clock: named["clock"] ?? (isDateAlone ? find([/^time(?:utc)?$/], isClock) : undefined) ?? -1,
    close: rate,
    volume: find([INTERVAL], (column) => /^\d ?(?:h|hours?|\.0)?$/i.test(cellsAt(column).at(0) ?? "")) ?? -1,
    symbol: named["symbol"] ?? find(SYMBOLS, isFilled) ?? -1,
    announced: (fundingTime === undefined ? undefined : (rowTime ?? (unnamedTime === 0 ? 0 : undefined))) ?? -1,
  };
  if (at.announced === time) at.announced = -1;
  // ccxt gives Deribit's rate for eight hours in a row an hour, which only the exchange's own answer beside it tells.
  const isOfDeribit = cellsAt(keys.indexOf("info")).some((cell) => cell.includes("interest_8h"));
  const hours = isOfDeribit ? "8" : (/(\d)h/.exec(keys[rate] ?? "")?.[1] ?? cellsAt(at.volume).at(0)?.[0]);
  return asRates(at, {
    unit: options.fundingUnit ?? unitInName(names[rate] ?? ""),
    hasPercentSigns: cellsAt(rate).some((cell) => cell.endsWith("%")),
    isBesidePrices,
    looksAhead: "next" in named || (fundingTime !== undefined && keys.some((key) => FUNDING_TIMES[1].test(key))),
    hasOnlyNextTime: !("next" in named) && FUNDING_TIMES[1].test(keys[time] ?? ""),
    periodMs: hours === undefined ? undefined : Number(hours) * HOUR_MS,
    kindAt: find([/^(?:info)?ratetype$/], () => true),
  });
}

/**
 * Takes the columns of prices for rates where they can be nothing else: those of Freqtrade's files under any name, one
 * for each symbol, or the second of two without a header.
 * @throws {UserError} for other prices
 */
export function pricesAsRates(columns: BarColumns, head: TableHead, options: BarOptions): BarColumns {
  const { kind, at, symbol, hasClosesOnly } = columns;
  const isEmptyAt = (column: number): boolean => head.rows.every((row) => Number(row[column] ?? 0) === 0);
  const isOfFreqtrade = kind === "candles" && at.open >= 0 && [at.high, at.low, at.close].every((i) => isEmptyAt(i));
  const isBare = hasClosesOnly === true && (symbol !== undefined || (head.above ?? head.names).length === 0);
  if (kind !== "funding" && !isOfFreqtrade && !isBare) {
    const mayBeOfRates = at.open >= 0 && at.volume < 0 && head.rows.every((row) => Math.abs(Number(row[at.open])) < 1);
    if (!mayBeOfRates) throw noRatesError(head, kind, options);
    throw new NoRates(
      `${head.place}: holds candles, expected single payments. If they are candles of the running rate, each open is about what was paid at its time: ${rateOption("columns", options)} rate=${printable(head.names[at.open] ?? String(at.open + 1))} pays those`,
    );
  }
  const close = isOfFreqtrade ? at.open : at.close;
  const hasPercentSigns = head.rows.some((row) => row[close]?.endsWith("%"));
  return {
    ...asRates(
      { ...NO_COLUMNS, time: at.time, clock: at.clock, symbol: at.symbol, close },
      { unit: options.fundingUnit, hasPercentSigns },
    ),
    ...(symbol !== undefined && { symbol }),
  };
}

/** To a data command, an option that only rates can have says that its files hold them. */
export function areRatesWanted({ wantsRates, fundingUnit, fundingIntervalMs, columns = {} }: BarOptions): boolean {
  return wantsRates ?? (fundingUnit ?? fundingIntervalMs ?? columns["rate"] ?? columns["next"]) !== undefined;
}

/** A table that was given as funding rates, and has none. In a folder it is passed over. */
export class NoRates extends NoMarketData {}

export function noRatesError({ place }: Pick<TableHead, "place">, holds: string, options: BarOptions): NoRates {
  return new NoRates(`${place}: holds ${holds}, expected a time and a column funding_rate: ${columnsAdvice(options)}`);
}

/** Whether these columns or keys can only be those of funding rates. Gate calls them `t` and `r`, and dYdX `rate`. */
export function namesRates(names: readonly string[]): boolean {
  const keys = names.map((name) => chineseKey(name) ?? columnKey(name));
  if (keys.some((key) => RATES.some((pattern) => pattern.test(key)))) return true;
  return keys.toSorted().join() === "r,t" || (keys.includes("rate") && keys.includes("effectiveat"));
}

/** Whether a column beside candles looks like funding rates. */
export function isRateColumn(name: string): boolean {
  return namesRates([name]) || columnKey(name) === "funding";
}

/** Like `namesRates`, for a table that was given as funding rates. */
export function mayNameRates(names: readonly string[]): boolean {
  const keys = names.map((name) => columnKey(name));
  return (
    namesRates(names) || keys.some((key) => [VAGUE_RATES, OF_LONGER_TIME, AMOUNT].some((pattern) => pattern.test(key)))
  );
}

/** The data commands have no options of their own for the columns and the zone of rates. */
export function rateOption(name: "columns" | "time-zone", { wantsRates }: BarOptions): string {
  return wantsRates === true ? `--funding-${name}` : `--${name}`;
}

export function columnsAdvice(options: BarOptions): string {
  return `name the columns with ${rateOption("columns", options)}, such as time=Datum,rate=Satz or time=1,rate=2`;
}

function rateKeys(names: readonly string[]): string[] {
  return englishKeys(names.map((name) => withoutZone(name))).map((key, at) => chineseKey(names[at]) ?? key);
}

function chineseKey(name: string): string | undefined {
  return CHINESE_KEYS.find(([pattern]) => pattern.test(name))?.[1];
}

function asRates(at: BarColumns["at"], rates: RateLayout): BarColumns {
  return { kind: "funding", at, origin: undefined, isStampedAtClose: false, rates };
}

function unitInName(name: string): RateUnit | undefined {
  const key = columnKey(name);
  if (/[%％]/.test(name) || /pct|percent/.test(key)) return "percent";
  if (/bps?$|basispoints/.test(key)) return "bps";
  return /decimal|fraction/.test(key) ? "fraction" : undefined;
}
