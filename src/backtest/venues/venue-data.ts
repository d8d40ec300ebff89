// Reads the candles and funding rates of each venue apart, so that one symbol's series are not joined.
import { basename } from "node:path";
import { marketName, splitMarketName } from "../../agents/market-name.ts";
import { UserError } from "../../core/errors.ts";
import { namesText } from "../../core/names-text.ts";
import { pairKey } from "../../core/symbol-spelling.ts";
import type { BarOptions, Funding, GivenRates } from "../../data/bar-types.ts";
import { dataFinding, readingNote } from "../../data/checks/data-findings.ts";
import { chooseFiles, fundingFiles } from "../../data/folders/folder-choice.ts";
import { spooledBars, type SpooledBars } from "../../data/series/spooled-bars.ts";
import { openUniverse } from "../../data/folders/universe.ts";
import { downloadOf } from "../../data/folders/venue-files.ts";
import { descriptionOf, type InstrumentDescriptions } from "../../model/instrument-description.ts";
import { describedAs } from "../../model/respelt-descriptions.ts";
import type { Finding } from "../../model/finding.ts";
import { fundingOf, fundingOptionsOf, joinedFunding, openFundingOf } from "../funding/funding-by-symbol.ts";
import { openRatesAtHand } from "../funding/rates-at-hand.ts";
import { isKnownSpotExchange } from "../../data/recordings/recorded-venues.ts";
import { chainContracts } from "../instruments/contract-chain.ts";
import { symbolChoice } from "../inputs/typed-symbols.ts";
import { namedAsWanted } from "../inputs/spellings.ts";
import { checkVenue } from "./venue-options.ts";
import { type FileAtVenue, twinDownloads } from "./side-by-side.ts";
import { isNamedForContracts } from "../../model/venue-kind.ts";

/** What the user has said about a file or a folder. */
export interface VenueTag {
  /** Left out where the files' names tell it. */
  readonly venue?: string | undefined;
  readonly isFunding?: boolean;
}

interface VenueSources {
  readonly paths: readonly string[];
  /** One for each path. */
  readonly tags: readonly VenueTag[];
  readonly instruments: readonly InstrumentDescriptions[];
  readonly hasBooks: boolean;
}

interface VenueFiles {
  readonly candles: string[];
  /** Those of `--funding`. */
  readonly funding: string[];
}

export interface VenueData {
  /** As the files name them, before contracts are chained. */
  readonly read: readonly SpooledBars[];
  readonly traded: readonly SpooledBars[];
  readonly findings: Finding[];
  readonly funding?: Funding | undefined;
}

/** @throws {UserError} */
export async function openVenues(sources: VenueSources, options: BarOptions): Promise<VenueData> {
  const findings: Finding[] = [];
  const read: SpooledBars[] = [];
  const markets: { symbol: string; venue: string; bars: SpooledBars; funding: Funding | undefined }[] = [];
  const byVenue = filesByVenue(sources, options, findings);
  const typed = typedMarkets(options);
  for (const { venue } of typed) if (venue !== undefined) checkVenue("--symbol", venue, [...byVenue.keys()]);
  for (const [venue, files] of byVenue) {
    const symbols = typed.filter((name) => (name.venue ?? venue) === venue).map(({ symbol }) => symbol);
    if (typed.length > 0 && symbols.length === 0) continue;
    const own = await openVenue(venue, files, sources, { ...options, symbols: undefined, ...symbolChoice(symbols) });
    read.push(...own.read);
    findings.push(...own.findings.map((finding) => ({ ...finding, sentence: `At ${venue}: ${finding.sentence}` })));
    for (const bars of own.traded)
      markets.push({ symbol: bars.symbol, venue, bars, funding: fundingOf(own.funding, bars.symbol) });
  }

  const named = markets.map((market) => ({ ...market, symbol: marketName(market, markets) }));
  const traded = named.map(({ bars: { source }, symbol, venue }) =>
    spooledBars({ ...source, facts: { ...source.facts, symbol, venue } }),
  );
  const rates = named.flatMap(({ funding, symbol }) => (funding === undefined ? [] : { ...funding, symbol }));
  return { read, traded, findings, funding: rates.length === 0 ? undefined : joinedFunding(rates) };
}

function typedMarkets({
  symbol,
  symbols = symbol === undefined ? [] : [symbol],
}: BarOptions): ReturnType<typeof splitMarketName>[] {
  return symbols.map((name) => splitMarketName(name));
}

async function openVenue(
  venue: string,
  files: VenueFiles,
  { instruments, hasBooks }: VenueSources,
  given: BarOptions,
): Promise<VenueData> {
  const wanted = given.wantedSymbols?.map((name) => splitMarketName(name));
  const options: BarOptions = {
    ...given,
    wantedSymbols: wanted?.filter((name) => (name.venue ?? venue) === venue).map(({ symbol }) => symbol),
    termsOf: (symbol) => descriptionOf(describedAs(instruments, symbol), symbol, venue),
  };
  const paths = files.candles.filter((path) => downloadOf(path)?.isFunding !== true);
  const rates: GivenRates[] = files.candles
    .filter((path) => !paths.includes(path))
    .map((path) => ({ places: [path], symbol: undefined }));
  const onRates = (found: GivenRates): void => void rates.push(found);
  const { series: read, findings } = await openUniverse(paths, { ...options, onRates });
  if (!hasBooks && read.some(({ kind }) => kind !== "candles"))
    throw new UserError(
      `--data: a backtest by venue takes candles or order books, found trades at ${venue}: add --market queue if they have a book, or make candles with tradeswarm data resample`,
    );
  const traded = namedAsWanted(chainContracts(read, instruments, findings), { ...options, findings });
  const symbols = traded.map(({ symbol }) => symbol);
  const choice = chooseFiles(paths, options);
  findings.push(...choice.notes.map((note) => readingNote(note)));

  const ofRates = fundingOptionsOf(options, findings);
  if (files.funding.length > 0) {
    const funding = await openFundingOf(files.funding, symbols, ofRates);
    const names = namesText(files.funding.map((file) => basename(file)));
    findings.push(readingNote(`Funding is paid at the rates of ${names}.`));
    return { read, traded, findings, funding };
  }
  if (options.paysNoFunding === true) return { read, traded, findings };
  const data = { files: choice.files, rates, isOfContracts: isNamedForContracts(venue) };
  const paying = isKnownSpotExchange(venue) ? [] : traded;
  return { read, traded, findings, funding: await openRatesAtHand(paying, data, ofRates) };
}

/** In the order of the paths, and within a folder in that of the venues' names. */
function filesByVenue(
  { paths, tags }: VenueSources,
  options: BarOptions,
  findings: Finding[],
): Map<string, VenueFiles> {
  const byVenue = new Map<string, VenueFiles>();
  for (const [at, { venue: stated, isFunding }] of tags.entries()) {
    if (isFunding === true) continue;
    const found =
      stated === undefined ? downloadsAt(paths[at], options, findings) : statedAt(stated, paths[at], options);
    for (const { venue, path } of found) {
      const files = byVenue.get(venue) ?? { candles: [], funding: [] };
      files.candles.push(path);
      byVenue.set(venue, files);
    }
  }
  for (const [venue, { candles }] of byVenue)
    if (candles.every((path) => downloadOf(path)?.isFunding === true))
      throw new UserError(`--data: expected candles of ${venue}, found only the funding rates ${candles[0]}`);

  const venues = [...byVenue.keys()];
  for (const [at, { venue: stated, isFunding }] of tags.entries()) {
    if (isFunding !== true) continue;
    const rates = fundingFiles(paths[at]).filter((file) => downloadOf(file)?.isFunding !== false);
    if (rates.length === 0) throw new UserError(`--funding: expected funding rates in ${paths[at]}, found only prices`);
    for (const file of rates) {
      const venue = stated ?? payingVenueOf(file, venues);
      checkVenue("--funding", venue, venues);
      byVenue.get(venue)?.funding.push(file);
    }
  }
  return byVenue;
}

/** Of a folder with the downloads of several venues, a venue takes its own. */
function statedAt(venue: string, path: string, options: BarOptions): FileAtVenue[] {
  if (twinDownloads([path]).length === 0) return [{ venue, path }];
  const own = chooseFiles([path], options).files.filter((file) => downloadOf(file)?.venue === venue);
  if (own.length === 0) throw new UserError(`--data: ${path} has downloads of several venues, and none of ${venue}`);
  return own.map((file) => ({ venue, path: file }));
}

function downloadsAt(given: string, options: BarOptions, findings: Finding[]): FileAtVenue[] {
  const { files, notes, skipped } = chooseFiles([given], options);
  findings.push(...notes.map((note) => readingNote(note)));
  if (skipped.length > 0) findings.push(dataFinding("warning", `Passed over: ${namesText(skipped, "; ")}.`));
  const wanted = new Set(typedMarkets(options).map(({ symbol }) => pairKey(symbol)));
  const ofWanted = files.filter((path) => wanted.has(pairKey(downloadOf(path)?.symbol ?? path)));
  const found = (ofWanted.length > 0 ? ofWanted : files).map((path) => {
    const venue = downloadOf(path)?.venue;
    if (venue !== undefined) return { venue, path };
    throw new UserError(`--data: nothing tells the venue of ${path}: name it, as in --data binance=${path}`);
  });
  return found.sort((a, b) => Number(a.venue > b.venue) - Number(a.venue < b.venue));
}

function payingVenueOf(file: string, venues: readonly string[]): string {
  const downloadedAt = downloadOf(file)?.venue ?? "";
  if (venues.includes(downloadedAt)) return downloadedAt;
  const paying = venues.filter((venue) => isNamedForContracts(venue));
  if (paying.length === 1) return paying[0];
  throw new UserError(`--funding: name the venue that pays these rates, as in --funding ${venues.at(-1)}=${file}`);
}
