// Finds the order books among a backtest's files, and joins the files of each market.
import { decimalGrid } from "../../core/decimal.ts";
import { UserError } from "../../core/errors.ts";
import { pairKey } from "../../core/symbol-spelling.ts";
import { NS_PER_SECOND, type Nanos } from "../../core/units.ts";
import type { BarFacts } from "../../data/bar-types.ts";
import { type DatasetAt, datasetsAt, overlapError } from "../../data/recordings/recording-files.ts";
import { exchangeOf } from "../../data/recordings/recorded-venues.ts";
import { openWhileUsed } from "../../store/scratch-file.ts";
import { gridRatio } from "../../venues/simulated/grid-ratio.ts";
import { bareSymbolOf } from "../venues/venue-names.ts";
import { chunksOf, type RecordedBook, type RowSource, unixMsOf } from "./recorded-book.ts";
import { type RowSurvey, surveyRows } from "./row-survey.ts";

/** No two venues are further apart. Delays that differ by more were measured on the clocks of two recorders. */
const LEAD_NS_MAX = NS_PER_SECOND / 2;

export interface PathAtVenue {
  readonly path: string;
  readonly venue?: string | undefined;
}

/** A dataset with an order book. */
export interface BookFile extends DatasetAt, PathAtVenue {
  readonly source: RowSource;
  readonly survey: RowSurvey;
  /** When its book is first and last whole, by the recorder's clock. */
  readonly firstMs: number;
  readonly lastMs: number;
}

/** @returns in order of time; none unless there is an order book @throws {UserError} if they overlap, or only some have one */
export function bookFilesAt(sources: readonly PathAtVenue[]): BookFile[] {
  const files: BookFile[] = [];
  const bookless: string[] = [];
  for (const { path, venue } of sources) {
    const datasets = datasetsAt(path);
    if (datasets.length === 0) bookless.push(path);
    for (const dataset of datasets) {
      const file = surveyed(dataset);
      if (file === undefined) bookless.push(dataset.path);
      else files.push({ ...file, venue });
    }
  }
  if (files.length > 0 && bookless.length > 0)
    throw new UserError(
      `--data: ${files[0].path} has an order book, and ${bookless[0]} has none: leave it out, or merge their sources with tradeswarm data import`,
    );
  files.sort((a, b) => a.firstMs - b.firstMs);
  const markets = Map.groupBy(files, ({ venue = "", header }) => `${venue} ${pairKey(header.instrument.symbol)}`);
  for (const own of markets.values()) for (let at = 1; at < own.length; at++) checkInTurn(own[at - 1], own[at]);
  return files;
}

/** The book behind a series of trades. @throws {UserError} if the grids of its files do not fit together */
export function bookBehind(
  series: Pick<BarFacts, "symbol" | "venue">,
  files: readonly BookFile[],
  { fromMs, toMs }: Pick<RecordedBook, "fromMs" | "toMs">,
): RecordedBook | undefined {
  const atVenue = files.filter(({ venue }) => venue === series.venue);
  const bySymbol = Map.groupBy(atVenue, ({ header }) => pairKey(header.instrument.symbol));
  // `--symbol` may have given the only one another name.
  const all = bySymbol.size === 1 ? atVenue : bySymbol.get(pairKey(bareSymbolOf(series)));
  if (all === undefined) return undefined;
  // Each file has its own snapshot, so those that end before the period need not be played.
  const firstAt = all.findIndex(({ lastMs, survey }) => lastMs - survey.delayNs / 1e6 >= (fromMs ?? -Infinity));
  const needed = all.slice(firstAt);
  const startUnixNs = BigInt(needed[0].header.startUnixNs);
  const parts = needed.map((file) => {
    const { tick, lot } = file.header.instrument;
    const offsetNs = Number(BigInt(file.header.startUnixNs) - startUnixNs) + lagOf(file, files);
    return { ...file.survey, source: file.source, offsetNs, tick, lot };
  });
  return {
    venue: exchangeOf(all[0].header.instrument),
    parts,
    startUnixNs,
    hasOrders: parts.every(({ hasOrders }) => hasOrders),
    bookTick: finestOf(all, "bookTick"),
    lot: finestOf(all, "lot"),
    fromMs,
    toMs,
  };
}

function surveyed({ path, header }: DatasetAt): BookFile | undefined {
  const source = openWhileUsed(path);
  const survey = surveyRows(chunksOf(source));
  const { spans } = survey;
  // A snapshot of DBN may be empty, or consist of single orders.
  const hasBook = header.source.kind.startsWith("databento") ? spans.length > 0 : survey.hasSnapshotLevels;
  if (!hasBook) return undefined;
  const firstMs = unixMsOf(BigInt(header.startUnixNs), spans[0].firstNs);
  const lastMs = unixMsOf(BigInt(header.startUnixNs), spans[spans.length - 1].lastNs);
  return { path, header, source, survey, firstMs, lastMs };
}

function checkInTurn(earlier: BookFile, later: BookFile): void {
  if (later.firstMs >= earlier.lastMs) return;
  throw overlapError([earlier.path, later.path], later.firstMs, Math.min(earlier.lastMs, later.lastMs));
}

/** How much later a venue's news reached the recorder than the nearest venue's. Without it, the further one would seem to lead. */
function lagOf(file: BookFile, files: readonly BookFile[]): Nanos {
  const beside = files.filter(({ firstMs, lastMs }) => firstMs < file.lastMs && lastMs > file.firstMs);
  const lags = beside.map(({ survey }) => file.survey.delayNs - survey.delayNs);
  return Math.max(0, ...lags.filter((lagNs) => lagNs <= LEAD_NS_MAX));
}

/** An import takes the coarsest step that its file shows, which may differ from day to day. */
function finestOf(files: readonly BookFile[], name: "bookTick" | "lot"): string {
  const stepOf = ({ header }: BookFile): string => header.instrument[name];
  const [finest] = files.toSorted((a, b) => Number(stepOf(a)) - Number(stepOf(b)));
  const odd = files.find((file) => gridRatio(decimalGrid(stepOf(file)), decimalGrid(stepOf(finest)))?.over !== 1);
  if (odd === undefined) return stepOf(finest);
  throw new UserError(
    `--data: ${finest.path} has steps of ${stepOf(finest)}, and ${odd.path} of ${stepOf(odd)}: import their sources together`,
  );
}
