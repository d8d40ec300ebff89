// Finds the funding rates of markets for which `--funding` names none: beside their candles, or in a column of them.
import { existsSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { UserError } from "../../core/errors.ts";
import { namesText } from "../../core/names-text.ts";
import { pairKey } from "../../core/symbol-spelling.ts";
import type { Funding, GivenRates } from "../../data/bar-types.ts";
import { readingNote } from "../../data/checks/data-findings.ts";
import { ratesFilesIn } from "../../data/folders/folder-choice.ts";
import { downloadOf, ratesPathOf } from "../../data/folders/venue-files.ts";
import { NoMarketData } from "../../data/formats/readings.ts";
import { isRateColumn } from "../../data/funding/rate-columns.ts";
import { furtherNames } from "../../data/own/further-values.ts";
import { NoBars } from "../../data/series/settle-series.ts";
import type { SpooledBars } from "../../data/series/spooled-bars.ts";
import type { FundingOptions } from "./checked-funding.ts";
import { fundingOf, isFileOf, joinedFunding, openFundingOf } from "./funding-by-symbol.ts";
import { Fit, fitOf, marketInName } from "./funding-names.ts";

/** What the user has given as `--data`. */
export interface GivenData {
  readonly files: readonly string[];
  /** The tables among them that hold only funding rates. */
  readonly rates: readonly GivenRates[];
  /** Whether the user has named the venue as one of contracts. */
  readonly isOfContracts?: boolean;
}

/** A market that is known to be a spot market pays none. @throws {UserError} if the rates are ambiguous */
export async function openRatesAtHand(
  traded: readonly SpooledBars[],
  given: GivenData,
  options: FundingOptions,
): Promise<Funding | undefined> {
  const isPerpetual = ({ listed }: SpooledBars): boolean =>
    given.isOfContracts === true || listed?.isPerpetual === true;
  const perpetualPairs = new Set(traded.filter(isPerpetual).map(({ symbol }) => pairKey(symbol)));
  const mayPay = (bars: SpooledBars): boolean =>
    isPerpetual(bars) || (bars.listed?.isPerpetual === undefined && !perpetualPairs.has(pairKey(bars.symbol)));
  const finder = new RateFinder(given, traded.length === 1);
  const sources = traded
    .filter(mayPay)
    .map((bars) => ({ symbol: bars.symbol, paths: finder.pathsOf(bars, isPerpetual(bars)) }))
    .filter(({ paths }) => paths.length > 0);

  const paid = new Map<string, Funding>();
  const used = new Set<string>();
  for (const alike of Map.groupBy(sources, ({ paths }) => paths.join("\n")).values()) {
    const [{ paths }] = alike;
    const symbols = alike.map(({ symbol }) => symbol);
    const funding = await ratesIn(paths, symbols, options);
    if (funding === undefined) continue;
    for (const path of paths) used.add(path);
    for (const symbol of symbols) {
      const own = fundingOf(funding, symbol);
      if (own !== undefined) paid.set(symbol, own);
    }
  }

  const namesOf = (paths: Iterable<string>): string => namesText([...new Set(paths)].map((path) => basename(path)));
  const unused = given.rates.flatMap(({ places }) => places).filter((place) => !used.has(fileOf(place, given)));
  if (unused.length > 0)
    options.findings.push(
      readingNote(`The funding rates of ${namesOf(unused)} belong to no perpetual that is traded.`),
    );
  if (paid.size === 0) return undefined;
  options.findings.push(readingNote(`Funding is paid at the rates of ${namesOf(used)}.`));
  return joinedFunding(
    traded.flatMap(({ symbol }) => {
      const own = paid.get(symbol);
      return own === undefined ? [] : { ...own, symbol };
    }),
  );
}

class RateFinder {
  readonly #given: GivenData;
  readonly #isOnlyMarket: boolean;
  /** A folder may hold hundreds of markets, and is listed once. */
  readonly #byFolder = new Map<string, string[]>();

  constructor(given: GivenData, isOnlyMarket: boolean) {
    this.#given = given;
    this.#isOnlyMarket = isOnlyMarket;
  }

  /** The first kind of source that has any: a download's own rates, other files of rates, or a column of its candles. */
  pathsOf({ symbol, source }: SpooledBars, isPerpetual: boolean): string[] {
    const files = [...new Set(source.places?.map((place) => fileOf(place, this.#given)))];
    const downloaded = files.map((file) => ratesPathOf(file)).filter((path) => existsSync(path));
    if (downloaded.length > 0) return [...new Set(downloaded)];
    // The downloads of other exchanges may lie in the same folder.
    const isDownload = files.some((file) => downloadOf(file) !== undefined);
    const named = [...this.#givenFor(symbol), ...(isPerpetual ? this.#beside(files, symbol) : [])];
    const own = named.filter((path) => !isDownload || downloadOf(path) === undefined);
    if (own.length > 0) return [...new Map(own.map((path) => [resolve(path), path])).values()];
    return furtherNames(source.further).some(isRateColumn) ? files.filter((file) => existsSync(file)) : [];
  }

  #givenFor(symbol: string): string[] {
    const fits = (name: string | undefined): boolean =>
      name === undefined ? this.#isOnlyMarket : fitOf(name, marketInName(symbol) ?? symbol) >= Fit.sameCoin;
    return this.#given.rates
      .filter(({ places, symbol: named }) => isFileOf(places[0], symbol) || fits(named ?? marketInName(places[0])))
      .flatMap(({ places }) => places.map((place) => fileOf(place, this.#given)));
  }

  #beside(files: readonly string[], symbol: string): string[] {
    const folders = new Set(files.filter((file) => existsSync(file)).map((file) => dirname(file)));
    const names = [symbol, ...files.map((file) => marketInName(file) ?? symbol)];
    return [...folders].flatMap((folder) => {
      const all = this.#byFolder.get(folder) ?? ratesFilesIn(folder);
      this.#byFolder.set(folder, all);
      return all.filter((path) => !files.includes(path) && names.some((name) => isFileOf(path, name)));
    });
  }
}

/** A place may be a sheet of a workbook, or a member of an archive. */
function fileOf(place: string, { files }: GivenData): string {
  return existsSync(place) ? place : (files.find((file) => place.startsWith(file)) ?? place);
}

async function ratesIn(paths: string[], symbols: string[], options: FundingOptions): Promise<Funding | undefined> {
  try {
    return await openFundingOf(paths, symbols, options);
  } catch (error) {
    // Freqtrade leaves an empty file where an exchange has given no rates.
    if (error instanceof NoMarketData || error instanceof NoBars) return undefined;
    if (error instanceof UserError)
      error.message = `the funding rates at hand cannot be paid as they are (--funding names others, and --funding none leaves them out): ${error.message}`;
    throw error;
  }
}
