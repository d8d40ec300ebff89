// Finds each market's funding rates in files that may hold those of several, and says what is wrong with them.
import { basename } from "node:path";
import { WEEK_MS } from "../../core/bar-interval.ts";
import { UserError } from "../../core/errors.ts";
import { namesText } from "../../core/names-text.ts";
import { printable } from "../../core/printable.ts";
import { pairKey, spellingKey } from "../../core/symbol-spelling.ts";
import type { BarOptions, Funding } from "../../data/bar-types.ts";
import { fundingOfReading } from "../../data/bars.ts";
import { dataFinding, readingNote } from "../../data/checks/data-findings.ts";
import { DEFECT_ADVICE, type DefectKind } from "../../data/checks/defects.ts";
import { joined } from "../../data/series/join-readings.ts";
import type { NoRates } from "../../data/funding/rate-columns.ts";
import { readFiles } from "../../data/formats/read-files.ts";
import type { Reading } from "../../data/formats/readings.ts";
import type { Finding } from "../../model/finding.ts";
import { coinOf, Fit, fitOf, isMarketName, marketInName, mayBeTicker } from "./funding-names.ts";

export type MarketFunding = Funding & { readonly symbol: string };

export interface FundingOptions extends BarOptions {
  /** Takes what the user should know about the rates. */
  readonly findings: Finding[];
}

/** Symbols whose sentences are given in full. */
const EXAMPLES = 3;
/** Defects that may multiply what is paid. */
const CRITICAL = new Set<DefectKind>(["scale", "spacing", "interval"]);

/**
 * @param files by the market that they are named after, and under undefined those that are named after none
 * @returns the rates of each market that has some
 * @throws {UserError} where no market has any, or they cannot be understood
 */
export async function openCheckedFunding(
  files: ReadonlyMap<string | undefined, readonly string[]>,
  symbols: readonly string[],
  options: FundingOptions,
): Promise<MarketFunding[]> {
  const paths = [...files.values()].flat();
  const lacking = symbols.filter((symbol) => !files.has(symbol));
  // A folder may hold the rates of hundreds of markets that are not traded.
  const unnamed = (files.get(undefined) ?? []).filter((file) => paths.length === 1 || marketInName(file) === undefined);
  const groups = new Map(files).set(undefined, lacking.length > 0 ? unnamed : []);
  const passedOver = lacking.length > 0 ? [] : unnamed.map((file) => `${file}: is named after no market`);
  const found = new Map<string, Reading[]>();
  const strangers: Reading[] = [];
  const lacks: NoRates[] = [];
  for (const [owner, own] of groups) {
    const readings = await readingsOf(own, options, lacks);
    const open = lacking.filter((symbol) => !found.has(symbol));
    const candidates = owner === undefined ? open : [owner, ...open];
    const fitting = byMarket(readings, candidates, options);
    const sole = owner ?? (symbols.length === 1 ? symbols[0] : undefined);
    const named = readings.filter(({ isNamed }) => isNamed);
    const taken = new Set([...fitting.values()].flat());
    for (const reading of readings) {
      const mayBeOfSole = !reading.isNamed || (named.length === 1 && taken.size === 0);
      if (sole !== undefined && mayBeOfSole && isTakenFor(sole, reading, options))
        fitting.set(sole, [...(fitting.get(sole) ?? []), reading]);
      else if (!taken.has(reading)) strangers.push(reading);
    }
    for (const [symbol, parts] of fitting) found.set(symbol, parts);
  }
  if (found.size === 0) throw lacks.at(0) ?? noneFitsError(paths, strangers, symbols);

  for (const { places } of strangers.filter(({ isNamed }) => !isNamed))
    passedOver.push(`${namesText(places)}: names no market`);
  passedOver.push(...lacks.map(({ message }) => message.split(", expected")[0]));
  if (passedOver.length > 0)
    options.findings.push(readingNote(`--funding passed over ${namesText(passedOver, "; ")}.`));
  return symbols.flatMap((symbol) => {
    const parts = found.get(symbol);
    if (parts === undefined) return [];
    return { symbol, ...fundingOfReading(parts.length === 1 ? parts[0] : joined(parts, symbol, {}), options) };
  });
}

/**
 * High rates for a few days may be those of a squeeze, and stay a doubt.
 * @throws {UserError} if the unit or the interval of some rates is in doubt, and no option has stated it
 */
export function refuseAmbiguous(all: readonly MarketFunding[], options: FundingOptions): void {
  if (options.isStoredRun === true) return;
  for (const { symbol, defects, timeMs } of all) {
    const isLasting = timeMs[timeMs.length - 1] - timeMs[0] >= WEEK_MS;
    const open = defects.find(
      ({ kind }) =>
        (kind === "scale" && isLasting && options.fundingUnit === undefined) ||
        (kind === "spacing" && options.fundingIntervalMs === undefined),
    );
    if (open !== undefined) throw new UserError(printable(`funding of ${symbol}: ${open.sentence}`));
  }
}

/** A finding for each kind of defect, and the notes on how the rates were read. Holes are weighed after the run. */
export function rateFindings(all: readonly MarketFunding[]): Finding[] {
  const defects = all.flatMap(({ symbol, defects: own }) => own.map((defect) => ({ ...defect, symbol })));
  const notes = all.flatMap(({ symbol, assumptions = [] }) => assumptions.map((sentence) => ({ symbol, sentence })));
  const textOf = (group: readonly { symbol: string; sentence: string }[], count = EXAMPLES): string => {
    const shown = group.slice(0, count).map(({ symbol, sentence }) => `Funding of ${symbol}: ${sentence}`);
    const rest = group.slice(count).map(({ symbol }) => symbol);
    return [...shown, ...(rest.length > 0 ? [`Likewise ${namesText(rest)}.`] : [])].join(" ");
  };
  const findingOf = (kind: DefectKind, group: readonly { symbol: string; sentence: string }[]): Finding => {
    const advice = DEFECT_ADVICE[kind] ?? "";
    const bare = group.map(({ symbol, sentence }) => ({ symbol, sentence: sentence.replace(advice, "").trim() }));
    // The terminal has room for one example of a critical finding, and for its advice.
    const text = `${textOf(bare, CRITICAL.has(kind) ? 1 : EXAMPLES)} ${advice}`.trim();
    return CRITICAL.has(kind)
      ? dataFinding("critical", `Do not rely on this result. ${text}`)
      : dataFinding("warning", text);
  };
  return [
    ...Array.from(
      Map.groupBy(defects, ({ kind }) => kind),
      ([kind, group]) => findingOf(kind, group),
    ),
    ...Array.from(Map.groupBy(notes, ({ sentence }) => sentence.split(": ")[0]).values(), (group) =>
      readingNote(textOf(group)),
    ),
  ];
}

/** One reading for each symbol in the files' rows, and one for all rows that name none. */
async function readingsOf(paths: readonly string[], options: FundingOptions, lacks: NoRates[]): Promise<Reading[]> {
  if (paths.length === 0) return [];
  const onOtherTable = (error: NoRates): void => void lacks.push(error);
  const { all, skipped } = await readFiles(paths, { ...options, isSingle: true, onOtherTable });
  if (skipped.length > 0) options.findings.push(dataFinding("warning", `--funding: ${namesText(skipped, "; ")}.`));
  return all;
}

/** Gives each market the rows whose symbol fits it best. Of a spot market and its perpetual, the perpetual takes them. */
function byMarket(
  readings: readonly Reading[],
  symbols: readonly string[],
  { termsOf, findings }: FundingOptions,
): Map<string, Reading[]> {
  const isPerpetual = (symbol: string): boolean => spellingKey(symbol) !== pairKey(symbol);
  const perpetuals = new Set(symbols.filter((symbol) => isPerpetual(symbol)).map((symbol) => pairKey(symbol)));
  const paying = symbols.filter((symbol) => isPerpetual(symbol) || !perpetuals.has(pairKey(symbol)));
  const byCoin = Map.groupBy(
    readings.filter(({ isNamed }) => isNamed),
    ({ symbol }) => coinOf(symbol),
  );
  const found = new Map<string, Reading[]>();
  for (const symbol of paying) {
    const taken = [symbol, ...(termsOf?.(symbol).formerly ?? [])].flatMap((name) => {
      const ofCoin = byCoin.get(coinOf(name)) ?? [];
      const best = Math.max(...ofCoin.map((reading) => fitOf(reading.symbol, name)));
      const fitting = ofCoin.filter((reading) => fitOf(reading.symbol, name) === best);
      if (fitting.some((reading) => fitOf(reading.symbol, fitting[0].symbol) !== Fit.samePair))
        throw new UserError(
          `${fitting[0].places[0]}: has rates of ${printable(namesText(fitting.map((each) => each.symbol)))}, and any may be meant for ${symbol}: give a file with one of them, or name the market with --symbol`,
        );
      if (best !== Fit.otherQuote) return fitting;
      const isOfAnother = paying.some((other) => fitOf(fitting[0].symbol, other) > best);
      if (!isOfAnother) findings.push(otherMarketFinding("warning", fitting[0], fitting[0].symbol, symbol));
      return isOfAnother ? [] : fitting;
    });
    if (taken.length > 0) found.set(symbol, [...new Set(taken)]);
  }
  return found;
}

/** Whether the only market that could pay some rates does so. Where names leave a doubt, a finding says so. */
function isTakenFor(symbol: string, reading: Reading, { findings }: FundingOptions): boolean {
  if (reading.isNamed && isMarketName(symbol) && isMarketName(reading.symbol)) return false;
  const inNames = [...reading.stored.map((facts) => facts.symbol), ...reading.places].map((name) => marketInName(name));
  const own = marketInName(symbol) ?? symbol;
  const names = reading.isNamed ? [reading.symbol] : inNames.filter((name) => name !== undefined);
  const other = names.find((name) => fitOf(name, own) < Fit.sameCoin);
  if (other === undefined) return true;
  if (isMarketName(own))
    findings.push(otherMarketFinding(fitOf(other, own) === Fit.none ? "critical" : "warning", reading, other, symbol));
  else if (mayBeTicker(own)) findings.push(otherMarketFinding("warning", reading, other, symbol));
  else
    findings.push(
      readingNote(
        `The rates of ${other} are applied to ${symbol}, whose name does not show which market it is: check that they belong together.`,
      ),
    );
  return true;
}

function otherMarketFinding(severity: Finding["severity"], { places }: Reading, name: string, symbol: string): Finding {
  const sentence = `${symbol} pays the rates of ${basename(places[0])}, which seem to be those of ${name}: give --funding its own, or correct the name.`;
  return dataFinding(
    severity,
    printable(severity === "critical" ? `Do not rely on this result. ${sentence}` : sentence),
  );
}

function noneFitsError(paths: readonly string[], strangers: readonly Reading[], symbols: readonly string[]): UserError {
  const names = strangers.filter(({ isNamed }) => isNamed).map(({ symbol }) => symbol);
  if (names.length === 0)
    return new UserError(
      `--funding: expected files named after the instruments, such as ${symbols[0]}.csv, or a table with a column symbol, found ${namesText(paths)}`,
    );
  return new UserError(
    `${strangers[0].places[0]}: has no rates of ${namesText(symbols)}, only of ${printable(namesText(names))}: give the market's own rates, or name the market with --symbol`,
  );
}
